#include "tests/rpc/rpc_fixture.hpp"

namespace weir::test {
namespace {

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

  for (int i = 0; i < 200; ++i) { // the follower is behind only for a moment
    ASSERT_EQ(leader.post("/collections", R"({"name":"c)" + std::to_string(i) + R"("})").status, 201);
    const auto revision = leader.get("/cluster/peers").json["revision"].u64().value_or(0);
    ASSERT_GE(watch_from(revision).wait(io.waitScope).getRevision(), revision);
  }
  EXPECT_ANY_THROW(watch_from(1'000'000).wait(io.waitScope));
}

} // namespace
} // namespace weir::test
