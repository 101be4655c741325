#include "storage/support/file_system.hpp"
#include "tests/rpc/rpc_fixture.hpp"

#include <atomic>

namespace weir::test {
namespace {

/// While `held`, the journal in `folder` cannot be synced, so that member stores entries but applies none.
struct stalled_journal : file_system {
  int fdatasync(int fd) override {
    std::error_code ignored;
    if (std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd), ignored).parent_path() == folder)
      held.wait(true);
    return file_system::fdatasync(fd);
  }
  void release() {
    held = false;
    held.notify_all();
  }

  std::filesystem::path folder;
  std::atomic<bool> held{false};
};

running_node start_member(const temp_dir& folder, const std::string& token) {
  return running_node{folder.path(), [&token](node_options& options) {
                        options.swarm = {"/ip4/127.0.0.1/tcp/0"};
                        options.cluster.create = token.empty();
                        options.cluster.join = token;
                        options.cluster.election_timeout_ms = 1000;
                      }};
}

TEST(remote_cluster, a_watch_resumes_at_a_revision_that_the_member_has_not_applied) {
  const temp_dir first, second;
  stalled_journal journal;
  journal.folder = std::filesystem::canonical(second.path()) / "records/journal";
  const file_system_scope use{journal};
  auto leader = start_member(first, {});
  auto follower = start_member(second, leader.post("/cluster/invitations").json["token"].text);
  auto io = kj::setupAsyncIo();
  remote_client client{io, "unix:" + follower.node->addresses().at("socket")};
  auto session = client.weir.authenticateRequest().send().wait(io.waitScope);
  auto reading = session.getSession().getReading();
  auto watch_from = [&](std::uint64_t revision) {
    auto call = reading.watchRequest();
    call.setFromRevision(revision);
    call.setWatcher(kj::heap<recorder>());
    return call.send();
  };

  journal.held = true;
  EXPECT_EQ(leader.post("/collections", R"({"name":"c"})").status, 201);
  const auto revision = leader.get("/cluster/peers").json["revision"].u64().value_or(0);
  auto resumed = watch_from(revision);
  client.weir.pingRequest().send().wait(io.waitScope); // so the member has the watch request
  journal.release();
  EXPECT_GE(resumed.wait(io.waitScope).getRevision(), revision);
  EXPECT_ANY_THROW(watch_from(1'000'000).wait(io.waitScope));
}

} // namespace
} // namespace weir::test
