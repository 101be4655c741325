#include "adapters/http/client.hpp"
#include "adapters/http/websocket.hpp"
#include "tests/adapters/http/server_fixture.hpp"

#include <curl/curl.h>

#include <future>

using namespace weir;
using namespace std::chrono_literals;

namespace {

bool uses_curl_queue() {
  return curl_version_info(CURLVERSION_NOW)->version_num < CURL_VERSION_BITS(8, 8, 0);
}

/// A client whose only connection is taken by a request that the server holds.
struct http_client_queue : test::server_fixture {
  using reply = std::future<result<http::client_response>>;

  void SetUp() override {
    routes.add("GET", "/held", [this](const http::exchange_ptr& exchange) { held.set_value(exchange); });
    routes.add("GET", "/silent", [](const http::exchange_ptr& exchange) { exchange->on_close([exchange] {}); });
    routes.add("GET", "/ok",
               [](const http::exchange_ptr& exchange) { exchange->respond(http::response::text(200, "ok")); });
    routes.add("GET", "/ws",
               [this](const http::exchange_ptr& exchange) { http::websocket::accept(exchange, loop, {}, {}); });
    serve();
    client = std::make_unique<http::client>(loop, http::client_options{.connections_per_host = 1});
    base = "http://127.0.0.1:" + std::to_string(port);
    fetch(*client, {.url = base + "/held"});
    held_exchange = held.get_future().get();
  }

  void TearDown() override {
    client->stop();
    stop();
  }

  reply fetch(http::client& sender, http::client_request request) {
    auto done = std::make_shared<std::promise<result<http::client_response>>>();
    auto future = done->get_future();
    loop.run([&] {
      last_call = sender.fetch(std::move(request), [done](auto response) { done->set_value(std::move(response)); });
    });
    return future;
  }

  void free_connection() {
    loop.run([this] { held_exchange->respond(http::response::text(200, "")); });
  }

  static void expect_error(reply pending, errc code) {
    auto response = pending.get();
    ASSERT_FALSE(response);
    EXPECT_EQ(response.error().code, code);
  }

  std::unique_ptr<http::client> client;
  std::promise<http::exchange_ptr> held;
  http::exchange_ptr held_exchange;
  http::call_ptr last_call;
  std::string base;
};

} // namespace

TEST_F(http_client_queue, waiting_does_not_count_against_the_connect_timeout) {
  auto waiting = fetch(*client, {.url = base + "/ok", .connect_timeout = 1s});
  // libcurl has no clock to set. A longer timeout shows that the shorter one would have expired.
  http::client other{loop};
  expect_error(fetch(other, {.url = base + "/silent", .timeout = 1200ms}), errc::timeout);
  free_connection();
  auto response = waiting.get();
  ASSERT_TRUE(response) << to_string(response.error());
  EXPECT_EQ(response->body, "ok");
}

TEST_F(http_client_queue, waiting_counts_against_the_total_timeout) {
  if (uses_curl_queue())
    GTEST_SKIP() << "this libcurl queues the requests itself";
  expect_error(fetch(*client, {.url = base + "/ok", .timeout = 1ms}), errc::timeout);
  auto waiting = fetch(*client, {.url = base + "/silent", .stall_timeout = 24h, .timeout = 200ms});
  free_connection();
  expect_error(std::move(waiting), errc::timeout);
}

TEST_F(http_client_queue, a_cancelled_request_gives_up_its_place) {
  auto cancelled = fetch(*client, {.url = base + "/silent"});
  loop.run([this] { last_call->cancel(); });
  expect_error(std::move(cancelled), errc::cancelled);
  auto next = fetch(*client, {.url = base + "/ok"});
  free_connection();
  EXPECT_TRUE(next.get());
}

TEST_F(http_client_queue, stop_cancels_waiting_requests) {
  auto waiting = fetch(*client, {.url = base + "/ok", .timeout = 1h});
  client->stop();
  expect_error(std::move(waiting), errc::cancelled);
}

TEST_F(http_client_queue, a_websocket_neither_waits_for_a_connection_nor_takes_one) {
  if (uses_curl_queue())
    GTEST_SKIP() << "this libcurl queues the requests itself";
  auto opened = std::make_shared<std::promise<bool>>();
  auto is_open = opened->get_future();
  loop.run([&] {
    http::websocket::connect(*client, {.url = "ws://127.0.0.1:" + std::to_string(port) + "/ws"}, {}, {},
                             [opened](const auto& socket) { opened->set_value(static_cast<bool>(socket)); });
  });
  ASSERT_EQ(is_open.wait_for(30s), std::future_status::ready);
  ASSERT_TRUE(is_open.get());
  auto next = fetch(*client, {.url = base + "/ok"});
  free_connection();
  EXPECT_TRUE(next.get());
}
