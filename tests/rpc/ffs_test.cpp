// Jobs, their bytes and who may see them, over the remote API.
#include "tests/rpc/ffs_fixture.hpp"
#include "tests/rpc/paused_clock.hpp"

namespace weir {
namespace {

using test::remote_client;
using test::remote_ffs;

TEST_F(remote_ffs, a_pushed_config_becomes_a_job_that_is_watched_to_done) {
  auto one = make("one");
  remote_client c{io, tcp()};
  auto s = login(c, one.token);
  EXPECT_EQ(s.getInstance().getId(), one.id.c_str());
  EXPECT_EQ(s.getScopes().size(), 4u);
  std::string data(700'000, 'x');
  data += "end";
  auto cid = stage(s, data);
  auto w = watch(s.getInstance());
  std::string job = push(s.getInstance(), cid).wait(io.waitScope).getJob().cStr();
  w.seen.until(io, [&] { return w.seen.saw(job, wire::JobState::DONE); });
  auto info = s.getInstance().getReading().getCidRequest();
  info.setCid(cid.c_str());
  auto got = info.send().wait(io.waitScope);
  EXPECT_TRUE(got.getInfo().getStored());
  EXPECT_TRUE(got.getInfo().getHot().getEnabled());
  EXPECT_FALSE(got.getInfo().getConfig().getCold().getEnabled());
  EXPECT_EQ(got.getInfo().getInfoJob(), job.c_str());
  auto log = s.getInstance().getReading().listLogRequest();
  log.setCid(cid.c_str());
  EXPECT_GT(log.send().wait(io.waitScope).getItems().size(), 1u);
}

TEST_F(remote_ffs, bytes_come_back_from_hot) {
  auto one = make("one");
  auto s = login(admin, one.token);
  auto data = std::string(600'000, 'y');
  auto cid = stage(s, data);
  struct sink final : wire::ByteSink::Server {
    std::string got;
    kj::Promise<void> write(WriteContext c) override {
      auto d = c.getParams().getData();
      got.append(reinterpret_cast<const char*>(d.begin()), d.size());
      return kj::READY_NOW;
    }
    kj::Promise<void> close(CloseContext) override { return kj::READY_NOW; }
  };
  auto fetch = [&] {
    auto to = kj::heap<sink>();
    auto& back = *to;
    auto call = s.getInstance().getReading().downloadRequest();
    call.setCid(cid.c_str());
    call.setSink(kj::mv(to));
    return std::pair{code_of(call.send().ignoreResult()), &back};
  };
  EXPECT_EQ(fetch().first, "not-found") << "staged, but nobody wants it yet";
  auto w = watch(s.getInstance());
  std::string job = push(s.getInstance(), cid).wait(io.waitScope).getJob().cStr();
  w.seen.until(io, [&] { return w.seen.saw(job, wire::JobState::DONE); });
  auto to = kj::heap<sink>();
  auto& back = *to;
  wire::ByteSink::Client kept{kj::mv(to)};
  auto call = s.getInstance().getReading().downloadRequest();
  call.setCid(cid.c_str());
  call.setSink(kept);
  EXPECT_EQ(call.send().wait(io.waitScope).getSent(), data.size());
  EXPECT_TRUE(back.got == data);
}

TEST_F(remote_ffs, scopes_are_the_capabilities) {
  auto one = make("one");
  auto s = login(admin, one.token);
  auto wish = s.getInstance().getAdmin().createTokenRequest();
  wish.setName("looks");
  wish.initScopes(1).set(0, wire::Scope::READ);
  std::string looks = wish.send().wait(io.waitScope).getText().cStr();
  auto r = login(admin, looks);
  EXPECT_EQ(code_of(r.getInstance().getReading().infoRequest().send()), "");
  EXPECT_EQ(code_of(push(r.getInstance(), "bafy")), "forbidden");
  EXPECT_EQ(code_of(r.getInstance().getWallets().listRequest().send()), "forbidden");
  EXPECT_EQ(code_of(r.getInstance().getAdmin().listTokensRequest().send()), "forbidden");
  EXPECT_EQ(code_of(r.getManager().listInstancesRequest().send()), "forbidden");
  EXPECT_EQ(code_of(s.getManager().listInstancesRequest().send()), "forbidden")
      << "admin of an instance, not of the node";
  auto alice = login(admin, token_of("alice"));
  EXPECT_EQ(code_of(alice.getInstance().getReading().infoRequest().send()), "not-found");
  EXPECT_EQ(s.getInstance().getAdmin().listTokensRequest().send().wait(io.waitScope).getItems().size(), 2u);
}

TEST_F(remote_ffs, another_instance_does_not_exist) {
  auto one = make("one"), two = make("two");
  auto s = login(admin, one.token), t = login(admin, two.token);
  auto cid = stage(s, "mine");
  std::string job = push(s.getInstance(), cid).wait(io.waitScope).getJob().cStr();
  auto get = t.getInstance().getReading().getJobRequest();
  get.setId(job.c_str());
  EXPECT_EQ(code_of(get.send()), "not-found");
  auto stop = t.getInstance().getStoring().cancelJobRequest();
  stop.setId(job.c_str());
  EXPECT_EQ(code_of(stop.send()), "not-found");
  auto info = t.getInstance().getReading().getCidRequest();
  info.setCid(cid.c_str());
  EXPECT_EQ(code_of(info.send()), "not-found");
  EXPECT_EQ(t.getInstance().getReading().listJobsRequest().send().wait(io.waitScope).getItems().size(), 0u);
  auto w = watch(t.getInstance());
  std::string own = push(t.getInstance(), stage(t, "theirs")).wait(io.waitScope).getJob().cStr();
  w.seen.until(io, [&] { return w.seen.saw(own, wire::JobState::DONE); });
  EXPECT_TRUE(std::all_of(w.seen.jobs.begin(), w.seen.jobs.end(), [&](auto& j) { return j.id == own; }));
}

TEST_F(remote_ffs, a_revoked_token_ends_calls_and_watches_at_once) {
  auto one = make("one");
  auto s = login(admin, one.token);
  auto wish = s.getInstance().getAdmin().createTokenRequest();
  wish.setName("short");
  std::string text = wish.send().wait(io.waitScope).getText().cStr();
  remote_client c{io, tcp()};
  auto other = login(c, text);
  auto w = watch(other.getInstance());
  auto revoke = s.getInstance().getAdmin().revokeTokenRequest();
  revoke.setName("short");
  EXPECT_EQ(code_of(revoke.send()), "");
  EXPECT_EQ(code_of(other.getInstance().getReading().infoRequest().send()), "unauthenticated");
  w.seen.until(io, [&] { return !w.seen.end.empty(); });
  EXPECT_EQ(w.seen.end, "unauthenticated");
}

TEST_F(remote_ffs, a_silent_watch_ends_when_its_token_expires) {
  auto one = make("one");
  auto s = login(admin, one.token);
  auto wish = s.getInstance().getAdmin().createTokenRequest();
  wish.setName("short");
  test::paused_clock clock;
  wish.setExpires(clock.next_ms());
  std::string text = wish.send().wait(io.waitScope).getText().cStr();
  auto w = watch(login(admin, text).getInstance());
  clock.resume();
  w.seen.until(io, [&] { return !w.seen.end.empty(); });
  EXPECT_EQ(w.seen.end, "unauthenticated");
}

TEST_F(remote_ffs, a_deleted_instance_ends_the_operators_watch_too) {
  auto one = make("one");
  auto open = manager.openRequest();
  open.setId(one.id.c_str());
  auto got = open.send().wait(io.waitScope);
  auto w = watch(got.getInstance());
  auto gone = manager.deleteInstanceRequest();
  gone.setId(one.id.c_str());
  EXPECT_EQ(code_of(gone.send()), "");
  w.seen.until(io, [&] { return !w.seen.end.empty(); });
  EXPECT_EQ(w.seen.end, "not-found");
  EXPECT_EQ(code_of(got.getInstance().getReading().infoRequest().send()), "not-found");
}

TEST_F(remote_ffs, a_watcher_that_stops_gets_the_newest_states_when_it_goes_on) {
  auto one = make("one");
  auto s = login(admin, one.token);
  auto w = watch(s.getInstance(), 0, 2, true);
  std::vector<std::string> jobs;
  for (int i = 0; i < 12; ++i)
    jobs.push_back(push(s.getInstance(), stage(s, "n" + std::to_string(i))).wait(io.waitScope).getJob().cStr());
  auto all = watch(s.getInstance());
  for (auto& j : jobs)
    all.seen.until(io, [&] {
      auto get = s.getInstance().getReading().getJobRequest();
      get.setId(j.c_str());
      return all.seen.saw(j, wire::JobState::DONE)
             || get.send().wait(io.waitScope).getJob().getState() == wire::JobState::DONE;
    });
  EXPECT_LE(w.seen.jobs.size(), 2u) << "no more than its window";
  EXPECT_LE(w.seen.most, 2u);
  w.seen.go_on();
  w.seen.until(io, [&] {
    return std::all_of(jobs.begin(), jobs.end(), [&](auto& j) { return w.seen.saw(j, wire::JobState::DONE); });
  });
  EXPECT_LT(w.seen.jobs.size(), 3u * jobs.size()) << "what was passed over is not told";
}

TEST_F(remote_ffs, a_watch_resumes_after_a_restart_of_the_node) {
  auto one = make("one");
  std::uint64_t last = 0;
  std::string before, after;
  {
    remote_client c{io, socket()};
    auto s = login(c, one.token);
    auto w = watch(s.getInstance());
    before = push(s.getInstance(), stage(s, "before")).wait(io.waitScope).getJob().cStr();
    w.seen.until(io, [&] { return w.seen.saw(before, wire::JobState::DONE) && w.seen.revisions.back() != 0; });
    last = w.seen.revisions.back();
    after = push(s.getInstance(), stage(s, "after")).wait(io.waitScope).getJob().cStr();
    node.node->stop();
    sessions.clear();
  }
  node.node.reset();
  auto again = runtime::start(node.options);
  ASSERT_TRUE(again) << to_string(again.error());
  node.node = std::move(*again);
  remote_client c{io, socket()};
  auto s = login(c, one.token);
  auto w = watch(s.getInstance(), last);
  w.seen.until(io,
               [&] { return w.seen.saw(after, wire::JobState::DONE) || w.seen.saw(after, wire::JobState::FAILED); });
  EXPECT_TRUE(w.seen.saw(after, wire::JobState::DONE)) << "the stop does not fail a running job";
  EXPECT_FALSE(w.seen.saw(before, wire::JobState::DONE)) << "that was dealt with";
}

} // namespace
} // namespace weir
