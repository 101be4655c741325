#pragma once
// A Lotus node of a few lines: answers are set by method, the WebSocket's
// values are sent by hand.
#include "adapters/chain/lotus_chain.hpp"
#include "adapters/http/websocket.hpp"
#include "tests/adapters/chain/ear.hpp"
#include "tests/adapters/client_fixture.hpp"

#include <nlohmann/json.hpp>

#include <atomic>
#include <mutex>

namespace weir::test {

struct fake_node : client_fixture {
  using json = nlohmann::json; // hides the namespace weir::json

  fake_node();
  ~fake_node() override;
  void begin();
  void listen();

  void set(const std::string& method, json result) {
    std::lock_guard lock{mutex};
    answers[method] = {{"result", std::move(result)}};
  }
  void set_error(const std::string& method, int code, const std::string& message) {
    std::lock_guard lock{mutex};
    answers[method] = {{"error", {{"code", code}, {"message", message}}}};
  }
  /// The result, or an error object, for these parameters.
  void set_made(const std::string& method, std::function<json(const json&)> make) {
    std::lock_guard lock{mutex};
    made[method] = std::move(make);
  }
  int calls_of(const std::string& method) {
    std::lock_guard lock{mutex};
    return calls[method];
  }
  static json tipset(std::int64_t height);
  static json change(const char* type, std::int64_t height) { return {{"Type", type}, {"Val", tipset(height)}}; }
  /// Sends on the subscription.
  void notify(const json& changes) {
    EXPECT_TRUE(eventually([this] { return subscribed; }));
    loop.run([&] { socket->send_text(json{{"method", "xrpc.ch.val"}, {"params", {7, changes}}}.dump()); });
  }
  void cut() {
    loop.run([&] { socket->close(); });
  }

  json reply(const json& request);
  void posted(const http::exchange_ptr& x);
  void upgraded(const http::exchange_ptr& x);

  lotus::chain_options how;
  chain_actor chain;
  chain_listener listener;
  ear hears;
  std::mutex mutex;
  std::map<std::string, json> answers;
  std::map<std::string, std::function<json(const json&)>> made;
  std::map<std::string, int> calls;
  json last_params;
  std::string token, garbage;
  std::atomic<int> status{200};
  bool offers_websocket = true, cuts_websocket = false, offers_notify = true, subscribed = false;
  int connections = 0;
  http::websocket_ptr socket;
};

} // namespace weir::test
