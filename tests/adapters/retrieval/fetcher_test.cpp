#include "adapters/retrieval/fetcher.hpp"

#include "adapters/http/content.hpp"
#include "adapters/retrieval/download.hpp"
#include "storage/filecoin/multiaddr.hpp"
#include "storage/support/file.hpp"
#include "tests/adapters/client_fixture.hpp"
#include "tests/support/temp_dir.hpp"

#include <future>
#include <thread>

#include <netinet/in.h>
#include <sys/socket.h>

using namespace weir;
using http::exchange_ptr;
using http::response;

namespace {

const cid piece_id = *cid::parse("baga6ea4seaqes3nobte6ezpp4wqan2age2s5yxcatzotcvobhgcmv5wi2xh5mbi");

struct fetcher : test::client_fixture {
  fetcher() {
    for (std::size_t i = 0; i < (9u << 20) + 17; ++i)
      piece.push_back(static_cast<std::uint8_t>(i >> 3 ^ i));
    routes.add("GET", "/piece/{cid}", [this](const exchange_ptr& x) {
      ++requests;
      if (requests <= busy_for) {
        auto refusal = response::empty(429);
        if (retry_after != 0)
          refusal.fields.add("Retry-After", std::to_string(retry_after));
        return x->respond(std::move(refusal));
      }
      if (requests > healthy)
        return x->respond(response::empty(broken_status));
      if (x->request().capture("cid") != piece_id.text())
        return x->respond(response::empty(404));
      if (ignores_ranges)
        return x->respond(response::text(200, std::string{as_text(piece)}));
      http::content c;
      c.memory = piece;
      c.size = piece.size();
      http::respond_content(*x, std::move(c));
    });
    begin();
    actor = retrieval::spawn_fetcher(*host, loop, *client);
    here = {address::from_id(1000), {"/ip4/127.0.0.1/tcp/" + std::to_string(port) + "/http"}};
  }
  ~fetcher() override {
    actor = nullptr;
    end();
  }
  bytes part(std::size_t offset, std::size_t size) const { return to_bytes(bytes_view{piece}.subspan(offset, size)); }
  result<chunk> range(std::uint64_t offset, std::uint32_t length, cid what = piece_id) {
    return ask<chunk>(actor, fetch_range{here, what, offset, length});
  }
  result<chunk> retried_range() { return ask<chunk>(actor, fetch_range{here, piece_id, 0, 100, true}); }
  status whole() {
    const auto url = filecoin::base_urls(here.multiaddrs)->front() + "/piece/" + piece_id.text();
    const auto done = std::make_shared<std::promise<status>>();
    loop.run([&] {
      retrieval::download::start(loop, *client, {url, {}, piece.size(), dir / "p"},
                                 [done](const status& outcome) { done->set_value(outcome); });
    });
    return done->get_future().get();
  }

  test::temp_dir dir;
  bytes piece;
  std::atomic<int> requests{0};
  std::atomic<int> healthy{1000000}; ///< requests before it breaks
  std::atomic<int> busy_for{0};      ///< the first requests get 429
  std::atomic<int> retry_after{0};
  int broken_status = 404;
  bool ignores_ranges = false;
  fetcher_actor actor;
  provider_endpoint here;
};

/// The provider sends at most `per_response` bytes of its budget, and then closes the connection or stalls. It has a
/// socket of its own, because the HTTP server would reset the connection, which can discard bytes that were sent.
struct interrupted_fetcher : fetcher {
  void SetUp() override {
    sockaddr_in at{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof at;
    ASSERT_EQ(::bind(listener.get(), reinterpret_cast<sockaddr*>(&at), size), 0);
    ASSERT_EQ(::listen(listener.get(), 16), 0);
    ASSERT_EQ(::getsockname(listener.get(), reinterpret_cast<sockaddr*>(&at), &size), 0);
    here.multiaddrs = {"/ip4/127.0.0.1/tcp/" + std::to_string(ntohs(at.sin_port)) + "/http"};
    serving = std::jthread{[this] {
      while (file_descriptor connection{::accept(listener.get(), nullptr, nullptr)})
        answer(std::move(connection));
    }};
  }
  void TearDown() override { ::shutdown(listener.get(), SHUT_RDWR); }

  void answer(file_descriptor connection) {
    std::string request;
    for (char next = 0; !request.ends_with("\r\n\r\n"); request += next)
      if (::read(connection.get(), &next, 1) != 1)
        return;
    ++requests;
    const auto range = request.substr(request.find("bytes=") + 6);
    const std::uint64_t first = std::stoull(range), last = std::stoull(range.substr(range.find('-') + 1));
    const auto size = std::min({last + 1 - first, per_response.load(), budget.load()});
    budget -= size;
    auto text = "HTTP/1.1 206 Partial Content\r\nConnection: close\r\nContent-Length: "
                + std::to_string(last + 1 - first) + "\r\nContent-Range: bytes " + std::to_string(first) + "-"
                + std::to_string(last) + "/" + std::to_string(piece.size()) + "\r\n\r\n";
    text += as_text(piece).substr(first, size);
    (void)write_all(connection.get(), as_bytes(text), "socket");
    if (stalls)
      stalled.push_back(std::move(connection));
  }

  std::atomic<std::uint64_t> budget{0}, per_response{100'000};
  std::atomic<bool> stalls{false};
  std::vector<file_descriptor> stalled;
  file_descriptor listener{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::jthread serving;
};

TEST_F(fetcher, a_range_is_exactly_what_was_asked_for) {
  auto got = range(1234567, 4096);
  ASSERT_TRUE(got.ok()) << to_string(got.error());
  EXPECT_EQ(**got, bytes(piece.begin() + 1234567, piece.begin() + 1234567 + 4096));
}

TEST_F(fetcher, a_piece_that_is_served_without_its_zeros_is_completed) {
  const auto size = 2 * piece.size() - 2;
  auto padded = piece;
  padded.resize(size);
  for (const auto offset : {piece.size() - 50, piece.size(), size - 100}) {
    const auto got = range(offset, 100);
    ASSERT_TRUE(got.ok()) << to_string(got.error());
    EXPECT_EQ(**got, to_bytes(bytes_view{padded}.subspan(offset, 100)));
  }
}

TEST_F(fetcher, nothing_is_requested_before_a_retry_after_has_passed) {
  busy_for = 1;
  retry_after = 3000;
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(range(0, 100).error().code, errc::unreachable);
  EXPECT_EQ(retried_range().error().code, errc::unreachable);
  EXPECT_EQ(requests, 1);
}

TEST_F(fetcher, a_range_can_wait_three_times_for_a_busy_provider) {
  actor = retrieval::spawn_fetcher(*host, loop, *client, {.busy_pause = loop::milliseconds{1}});
  busy_for = 7;
  EXPECT_EQ(retried_range().error().code, errc::unreachable);
  EXPECT_TRUE(retried_range().ok());
  EXPECT_EQ(requests, 8);
}

TEST_F(fetcher, every_way_to_fail_has_its_code) {
  EXPECT_EQ(range(0, 100, *cid::parse("bafkqaaa")).error().code, errc::not_found);
  EXPECT_EQ(range(2 * piece.size(), 100).error().code, errc::protocol); // 416, and no piece is sent that short
  EXPECT_EQ(range(0, 0).error().code, errc::too_large);
  EXPECT_EQ(range(0, (12 << 20) + 1).error().code, errc::too_large);
  ignores_ranges = true;
  EXPECT_EQ(range(10, 100).error().code, errc::protocol);
  broken_status = 503;
  healthy = 0;
  EXPECT_EQ(range(10, 100).error().code, errc::unreachable);
  here.multiaddrs = {"/dns/example.com/tcp/24001"};
  EXPECT_EQ(range(10, 100).error().code, errc::unsupported);
}

TEST_F(fetcher, the_next_address_is_tried) {
  test::dead_port nobody;
  here.multiaddrs.insert(here.multiaddrs.begin(), "/ip4/127.0.0.1/tcp/" + std::to_string(nobody.number()) + "/http");
  auto got = range(7, 9);
  ASSERT_TRUE(got.ok()) << to_string(got.error());
  EXPECT_EQ((*got)->size(), 9u);
}

TEST_F(fetcher, a_whole_piece_arrives_in_ranges) {
  auto got = whole();
  ASSERT_TRUE(got.ok()) << to_string(got.error());
  EXPECT_EQ(*read_small_file(dir / "p", 1 << 26), as_text(piece));
  EXPECT_EQ(requests, 3); // 4 MiB each
  EXPECT_FALSE(std::filesystem::exists(dir / "p.part"));
  EXPECT_FALSE(std::filesystem::exists(dir / "p.done"));
}

TEST_F(fetcher, a_broken_download_goes_on_where_it_stopped) {
  {
    // What an earlier try left: the first chunk is there and marked.
    bytes part = piece;
    std::fill(part.begin() + (4 << 20), part.end(), 0);
    ASSERT_TRUE(write_file_durably(dir / "p.part", part).ok());
    ASSERT_TRUE(write_file_durably(dir / "p.done", bytes{1, 0, 0}).ok());
  }
  auto got = whole();
  ASSERT_TRUE(got.ok()) << to_string(got.error());
  EXPECT_EQ(requests, 2);
  EXPECT_EQ(*read_small_file(dir / "p", 1 << 26), as_text(piece));
}

TEST_F(interrupted_fetcher, a_range_that_is_cut_off_continues_where_it_stopped) {
  budget = 1'000'000;
  const auto got = range(77, 1'000'000);
  ASSERT_TRUE(got.ok()) << to_string(got.error());
  EXPECT_EQ(**got, part(77, 1'000'000));
  EXPECT_EQ(requests, 10);
}

TEST_F(interrupted_fetcher, a_range_continues_after_an_outage_but_only_with_the_same_provider) {
  budget = 600'000;
  ASSERT_EQ(range(0, 1'000'000).error().code, errc::unreachable);
  ASSERT_EQ(range(0, 1'000'000).error().code, errc::unreachable);
  budget = 1'000'000;
  const auto first = std::exchange(here.provider, address::from_id(1001));
  ASSERT_TRUE(range(0, 1'000'000).ok());
  EXPECT_EQ(budget, 0U);
  here.provider = first;
  budget = 500'000;
  const auto got = range(100'000, 1'000'000);
  ASSERT_TRUE(got.ok()) << to_string(got.error());
  EXPECT_EQ(**got, part(100'000, 1'000'000));
}

TEST_F(interrupted_fetcher, a_provider_that_sends_a_few_bytes_for_each_request_fails) {
  budget = 1'000'000;
  per_response = 100;
  EXPECT_EQ(range(0, 1'000'000).error().code, errc::unreachable);
  EXPECT_EQ(requests, 1);
}

TEST_F(interrupted_fetcher, a_provider_that_stalls_times_out) {
  actor = retrieval::spawn_fetcher(*host, loop, *client, {.progress_period = loop::milliseconds{20}});
  budget = 1'000'000;
  stalls = true;
  EXPECT_EQ(range(0, 1'000'000).error().code, errc::timeout);
}

TEST_F(interrupted_fetcher, a_piece_continues_inside_its_chunks_after_an_outage) {
  per_response = 1 << 20;
  budget = 5 << 20;
  ASSERT_EQ(whole().error().code, errc::unreachable);
  budget = piece.size() - (3 << 20); // the server may still answer two requests that the client has cancelled
  const auto got = whole();
  ASSERT_TRUE(got.ok()) << to_string(got.error());
  EXPECT_EQ(*read_small_file(dir / "p", 1 << 26), as_text(piece));
}

TEST_F(fetcher, marks_without_their_bytes_count_for_nothing) {
  ASSERT_TRUE(write_file_durably(dir / "p.done", bytes{1, 9, 0}).ok());
  ASSERT_TRUE(whole().ok());
  EXPECT_EQ(*read_small_file(dir / "p", 1 << 26), as_text(piece));
}

TEST_F(fetcher, parallel_ranges_that_fail_together_count_as_one_attempt) {
  piece.resize(20 << 20); // five ranges at once
  busy_for = 5;
  auto got = whole();
  ASSERT_TRUE(got.ok()) << to_string(got.error());
  EXPECT_EQ(requests, 10);
  EXPECT_EQ(*read_small_file(dir / "p", 1 << 26), as_text(piece));
}

TEST_F(fetcher, a_download_without_hope_ends_and_keeps_what_it_has) {
  healthy = 0;
  EXPECT_EQ(whole().error().code, errc::not_found);
  EXPECT_TRUE(std::filesystem::exists(dir / "p.part"));
  EXPECT_FALSE(std::filesystem::exists(dir / "p"));
  healthy = 1000000;
  EXPECT_TRUE(whole().ok());
}

} // namespace
