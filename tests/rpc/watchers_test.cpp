// Clients whose watchers answer with an exception.
#include "tests/rpc/rpc_fixture.hpp"

namespace weir {
namespace {

using test::remote_client;
using remote_watchers = test::remote_test;

template <class Interface>
struct failing final : Interface::Server, test::wakes_test {
  int told = 0;
  std::string end;
  kj::Promise<void> changed(typename Interface::Server::ChangedContext) override {
    ++told;
    return KJ_EXCEPTION(FAILED, "a passing trouble");
  }
  kj::Promise<void> ended(typename Interface::Server::EndedContext c) override {
    end = c.getParams().getProblem().getCode().cStr();
    tell();
    return kj::READY_NOW;
  }
};

/// A test that asks the node while it waits for a watcher must not miss what the watcher hears meanwhile.
TEST(waiting, hears_what_is_told_while_it_looks) {
  auto io = kj::setupAsyncIo();
  test::wakes_test w;
  bool told = false;
  w.until(io, [&] {
    bool seen = told;
    kj::evalLater([&] {
      told = true;
      w.tell();
    }).wait(io.waitScope);
    return seen;
  });
  EXPECT_TRUE(told);
}

TEST_F(remote_watchers, hear_that_their_watch_is_over_when_they_fail) {
  remote_client c{io, socket()};
  auto s = login(c);
  auto w = kj::heap<failing<wire::Watcher>>();
  auto& seen = *w;
  auto call = s.getReading().watchRequest();
  call.setWindow(1);
  call.setWatcher(kj::mv(w));
  auto watch = call.send().wait(io.waitScope);
  store(s.getStoring(), "one", "1");
  seen.until(io, [&] { return !seen.end.empty(); });
  EXPECT_EQ(seen.end, "protocol");
  EXPECT_EQ(seen.told, 1);
}

TEST_F(remote_watchers, are_released_when_the_client_abandons_the_watch) {
  remote_client c{io, socket()};
  auto s = login(c);
  for (const bool await_subscription : {true, false}) {
    auto released = kj::newPromiseAndFulfiller<void>();
    auto call = s.getReading().watchRequest();
    call.setWatcher(kj::heap<test::recorder>().attach(
        kj::defer([done = kj::mv(released.fulfiller)]() mutable { done->fulfill(); })));
    {
      auto watch = call.send();
      if (await_subscription)
        watch.wait(io.waitScope);
    }
    EXPECT_EQ(code_of(kj::mv(released.promise)), "");
  }
}

TEST_F(remote_watchers, of_jobs_hear_it_too) {
  auto one = node.post("/ffs/instances", R"({"name":"one"})").json;
  remote_client c{io, socket()};
  auto s = login(c, one["token"].text);
  auto w = kj::heap<failing<wire::JobWatcher>>();
  auto& seen = *w;
  auto call = s.getInstance().getReading().watchJobsRequest();
  call.setWindow(1);
  call.setWatcher(kj::mv(w));
  auto watch = call.send().wait(io.waitScope);
  auto get = s.getReading().getContentRequest();
  get.setId(store(s.getStoring(), "one", "1").c_str());
  auto push = s.getInstance().getStoring().pushRequest();
  push.setCid(get.send().wait(io.waitScope).getContent().getCid());
  push.initConfig().initCold().setEnabled(false);
  push.send().wait(io.waitScope);
  seen.until(io, [&] { return !seen.end.empty(); });
  EXPECT_EQ(seen.end, "protocol");
  EXPECT_EQ(seen.told, 1);
}

} // namespace
} // namespace weir
