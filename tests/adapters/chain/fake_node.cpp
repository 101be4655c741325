#include "tests/adapters/chain/fake_node.hpp"

namespace weir::test {

using nlohmann::json;

fake_node::fake_node() {
  options.drain_timeout = loop::milliseconds{10};
  routes.add("POST", "/rpc/v1", [this](const http::exchange_ptr& x) { posted(x); });
  routes.add("GET", "/rpc/v1", [this](const http::exchange_ptr& x) { upgraded(x); });
  set("ChainGetFinalizedTipSet", tipset(1));
}

fake_node::~fake_node() {
  caf::anon_send_exit(listener, caf::exit_reason::user_shutdown);
  listener = nullptr;
  chain = nullptr;
  if (host)
    host->shutdown();
  if (client)
    client->stop();
  if (server)
    server->stop();
  loop.run([this] { socket.reset(); });
  end();
}

void fake_node::begin() {
  client_fixture::begin();
  how.url = base + "/rpc/v1";
  how.first_pause = how.shortest_poll = loop::milliseconds{1};
  auto made = lotus::spawn_lotus_chain(*host, loop, *client, how);
  ASSERT_TRUE(made) << to_string(made.error());
  chain = *made;
}

void fake_node::listen() {
  listener = system->spawn(listening, &hears);
  auto heard = ask<nothing>(chain, atom::subscribe_v, listener);
  EXPECT_TRUE(heard) << to_string(heard.error());
}

json fake_node::tipset(std::int64_t height) {
  return {{"Cids", {{{"/", cid::v1(codec::dag_cbor, hash_code::identity, as_bytes(std::to_string(height))).text()}}}},
          {"Blocks", {{{"Height", height}, {"Timestamp", 1000 + 30 * height}}}},
          {"Height", height}};
}

json fake_node::reply(const json& request) {
  std::lock_guard lock{mutex};
  auto method = request["method"].get<std::string>();
  if (!method.starts_with("eth_"))
    method.erase(0, std::string_view{"Filecoin."}.size());
  ++calls[method];
  last_params = request["params"];
  auto out =
      answers.contains(method) ? answers[method] : json{{"error", {{"code", -32601}, {"message", "no " + method}}}};
  if (made.contains(method)) {
    auto result = made[method](request["params"]);
    out = {{result.is_object() && result.contains("code") ? "error" : "result", result}};
  }
  out["id"] = request["id"];
  return out;
}

void fake_node::posted(const http::exchange_ptr& x) {
  x->read_all(1 << 20, [this, x](result<std::string> body) {
    token = std::string{x->request().header("Authorization").value_or("")};
    auto answer = reply(json::parse(*body));
    int now = status; // once: a test changes it meanwhile
    if (now == 0)
      return x->abort();
    x->respond(garbage.empty() ? http::response::json(now, answer.dump()) : http::response::text(now, garbage));
  });
}

void fake_node::upgraded(const http::exchange_ptr& x) {
  if (cuts_websocket)
    return x->abort();
  if (!offers_websocket)
    return x->respond(http::response::text(404, "no"));
  ++connections;
  subscribed = false;
  socket =
      http::websocket::accept(x, loop, {}, {.message = [this](bool, const std::string& text) {
                                auto request = json::parse(text);
                                json answer{{"id", request["id"]}, {"result", 7}};
                                if (!offers_notify)
                                  answer = {{"id", request["id"]}, {"error", {{"code", -32601}, {"message", "no"}}}};
                                socket->send_text(answer.dump());
                                subscribed = true;
                              }});
}

} // namespace weir::test
