// What a client can take of a node by downloads.
#include "messages/rpc/operations.capnp.h"
#include "tests/rpc/ffs_fixture.hpp"

namespace weir {
namespace {

using remote = test::remote_test;

/// Never answers.
struct stalled_sink final : wire::ByteSink::Server {
  explicit stalled_sink(std::function<void()> f) : first{std::move(f)} {}
  std::function<void()> first;

  kj::Promise<void> write(WriteContext) override {
    if (auto tell = std::exchange(first, nullptr))
      tell();
    return kj::NEVER_DONE;
  }
};

TEST_F(remote, downloads_that_are_asked_for_at_once_are_counted) {
  constexpr std::size_t asked = 20, allowed = 16;
  test::remote_client c{io, socket()};
  auto s = login(c);
  auto id = store(s.getStoring(), "big", std::string(2'000'000, 'x'));
  test::wakes_test news;
  std::size_t begun = 0, refused = 0;
  std::vector<kj::Promise<void>> calls;
  for (std::size_t i = 0; i < asked; ++i) {
    auto call = s.getReading().downloadRequest();
    call.setContent(id.c_str());
    call.setSink(kj::heap<stalled_sink>([&] {
      ++begun;
      news.tell();
    }));
    auto ended = [&](kj::Exception&&) {
      ++refused;
      news.tell();
    };
    calls.push_back(call.send().ignoreResult().eagerlyEvaluate(kj::mv(ended)));
  }
  news.until(io, [&] { return begun + refused >= asked; }); // a sink that is slow for a minute ends, too
  EXPECT_EQ(begun, allowed);
  EXPECT_EQ(refused, asked - allowed);
}

/// Cap'n Proto 0.9 and 1.x have different ways to let a client cancel a call.
struct abandoned_download : test::remote_ffs {
  ~abandoned_download() noexcept override {}
  std::string token = make("one").token;
  wire::Session::Reader session = login(admin, token);
  std::string data = std::string(2'000'000, 'x');
  std::string content = store(session.getStoring(), "big", data);
  test::wakes_test news;
  std::size_t started = 0, ended = 0;

  /// Sends `call` with a sink that never answers, and waits for the first bytes.
  template <class Request>
  kj::Promise<void> start_stalled(Request call) {
    const auto before = started + ended;
    call.setSink(kj::heap<stalled_sink>([this] {
      ++started;
      news.tell();
    }));
    auto running = call.send().ignoreResult().eagerlyEvaluate([this](kj::Exception&&) {
      ++ended;
      news.tell();
    });
    news.until(io, [&] { return started + ended > before; });
    return running;
  }

  auto download_request(std::uint64_t offset = 0) {
    auto call = session.getReading().downloadRequest();
    call.setContent(content.c_str());
    call.setOffset(offset);
    return call;
  }

  /// Makes `call` the last download that the connection may have, and abandons it.
  template <class Request>
  void expect_cancellation(Request call) {
    constexpr std::size_t allowed = 16;
    std::vector<kj::Promise<void>> others;
    while (others.size() < allowed - 1)
      others.push_back(start_stalled(download_request()));
    const auto try_another = [&] { return code_of(download_request(data.size() + 1).send()); };
    {
      const auto abandoned = start_stalled(kj::mv(call));
      ASSERT_EQ(started, allowed);
      ASSERT_EQ(try_another(), "overloaded");
    }
    auto code = try_another();
    while (code == "overloaded")
      code = try_another();
    EXPECT_EQ(code, "invalid-range");
    EXPECT_EQ(ended, 0U) << "There was no room until an older download timed out.";
  }
};

TEST_F(abandoned_download, of_a_content_is_cancelled) {
  expect_cancellation(download_request());
}

TEST_F(abandoned_download, from_hot_storage_is_cancelled) {
  const auto cid = stage(session, data + "other"); // a push takes over the staged contents of its CID
  auto jobs = watch(session.getInstance());
  const std::string job = push(session.getInstance(), cid).wait(io.waitScope).getJob().cStr();
  jobs.seen.until(io, [&] { return jobs.seen.saw(job, wire::JobState::DONE); });
  auto call = session.getInstance().getReading().downloadRequest();
  call.setCid(cid.c_str());
  expect_cancellation(kj::mv(call));
}

TEST_F(abandoned_download, of_a_generated_method_is_cancelled) {
  auto open = admin.weir.castAs<wire::ops::Bootstrap>().openRequest();
  open.setToken(token.c_str());
  auto call = open.send().wait(io.waitScope).getApi().getFiles().downloadRequest();
  call.initRequest().setId(content.c_str());
  expect_cancellation(kj::mv(call));
}

} // namespace
} // namespace weir
