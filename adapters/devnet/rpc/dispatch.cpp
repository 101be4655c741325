#include "adapters/devnet/rpc/dispatch.hpp"

#include <memory>

namespace weir::devnet::rpc {

namespace {

constexpr int range_too_large = -32005;
constexpr std::string_view prefix = "Filecoin.";

json::value result_reply(const json::value& id, json::value result) {
  return json::object({{"jsonrpc", "2.0"}, {"result", std::move(result)}, {"id", id}});
}
json::value error_reply(const json::value& id, const rpc_failure& f) {
  auto failure = json::object({{"code", f.code}, {"message", f.message}});
  if (!f.data.empty())
    failure.members.emplace_back("data", json::scalar(f.data));
  return json::object({{"jsonrpc", "2.0"}, {"id", id}, {"error", std::move(failure)}});
}
/// Protocol-level errors are HTTP errors too.
int http_status(int code) {
  return code == invalid_request ? 400 : code >= parse_error && code < -32000 && code != range_too_large ? 500 : 200;
}

class view_scope {
public:
  view_scope(chain_node& node, chain_node::view older) : node_{node} { node_.show(std::move(older)); }
  view_scope(const view_scope&) = delete;
  view_scope& operator=(const view_scope&) = delete;
  ~view_scope() { node_.show({}); }

private:
  chain_node& node_;
};

rpc_failure wrong_count(const std::string& method, std::size_t got, std::size_t want) {
  return {invalid_params,
          "wrong param count (method '" + method + "'): " + std::to_string(got) + " != " + std::to_string(want)};
}

} // namespace

struct dispatcher::waiting {
  json::value id;
  cid message;
  epoch_delta confidence;
  answer done;
  std::function<bool()> alive;
};

dispatcher::dispatcher(context c) : context_{std::move(c)} {
  add_chain_methods(table_);
  add_state_methods(table_);
  add_market_methods(table_);
  add_message_methods(table_);
  add_event_methods(table_);
  add_fault_methods(table_);
  add_eth_methods(eth_table_);
  listener_ = context_.node.listen([this](const chain_changes&) { look_at_waiting(); });
}

dispatcher::~dispatcher() {
  context_.node.forget(listener_);
}

void dispatcher::handle(std::string_view text, session* ws, reply done, std::function<bool()> alive) {
  auto parsed = json::parse_external(text);
  if (!parsed) {
    done(error_reply({}, {parse_error, "Parse error"}).dump(), 500);
    return;
  }
  const auto& request = *parsed;
  if (!request.is_array()) {
    one(
        request, ws,
        [done](json::value answer, int status) { done(answer.is_null() ? std::string{} : answer.dump(), status); },
        alive);
    return;
  }
  if (request.items.empty() || request.items.size() > max_batch) {
    done(error_reply({}, {invalid_request, "Invalid request"}).dump(), 400);
    return;
  }
  struct batch {
    json::value answers = json::array();
    std::size_t missing;
  };
  auto all = std::make_shared<batch>();
  all->missing = request.items.size();
  for (auto& r : request.items)
    one(
        r, ws,
        [all, done](json::value answer, int) {
          if (!answer.is_null())
            all->answers.items.push_back(std::move(answer));
          if (--all->missing == 0)
            done(all->answers.items.empty() ? std::string{} : all->answers.dump(), 200);
        },
        alive);
}

void dispatcher::one(const json::value& request, session* ws, answer done, const std::function<bool()>& alive) {
  ++calls_;
  json::value id;
  try {
    if (!request["method"].is_string())
      throw rpc_failure{invalid_request, "Invalid request"};
    id = request["id"];
    const auto& params = request["params"];
    if (!params.is_null() && !params.is_array())
      throw rpc_failure{invalid_params, "params must be an array"};
    run(id, request["method"].text, params.items, ws, done, alive);
  } catch (const rpc_failure& f) {
    done(error_reply(id, f), http_status(f.code));
  }
}

void dispatcher::run(const json::value& id, const std::string& name, const arguments& params, session* ws,
                     const answer& done, const std::function<bool()>& alive) {
  if (subscribe(id, name, params, ws, done))
    return;
  if (name == "Filecoin.StateWaitMsg") {
    if (params.size() != 4)
      throw wrong_count(name, params.size(), 4);
    wait_message(id, params, done, alive);
    return;
  }
  const auto& methods = name.starts_with(prefix) ? table_ : eth_table_;
  auto found = methods.find(name.starts_with(prefix) ? name.substr(prefix.size()) : name);
  if (found == methods.end()
      || (context_.gateway.on && (found->first == "StateMinerFaults" || found->first == "StateMarketDeals")))
    throw rpc_failure{method_not_found, "method '" + name + "' not found"};
  const bool with_optional_block = name == "eth_estimateGas" && params.size() == 2;
  if (params.size() != found->second.params && !with_optional_block)
    throw wrong_count(name, params.size(), found->second.params);
  auto result = [&] {
    const view_scope older{context_.node,
                           ws == nullptr ? context_.backend.next_view(context_.node) : chain_node::view{}};
    return found->second.run(context_, params);
  }();
  done(id.is_null() ? json::value{} : result_reply(id, std::move(result)), 200);
}

bool dispatcher::subscribe(const json::value& id, const std::string& name, const arguments& params, session* ws,
                           const answer& done) {
  bool heads = name == "Filecoin.ChainNotify", events = name == "Filecoin.SubscribeActorEventsRaw";
  if (name == "xrpc.cancel") {
    if (ws && params.size() == 1)
      ws->cancel(params[0]);
    done({}, 200);
    return true;
  }
  if (!heads && !events)
    return false;
  if (params.size() != (heads ? 0u : 1u))
    throw wrong_count(name, params.size(), heads ? 0 : 1);
  if (!ws)
    throw rpc_failure{invalid_params, "method '" + name + "' not supported in this mode (no out channel support)"};
  auto channel = heads ? ws->chain_notify(id) : ws->actor_events(id, params[0]);
  done(result_reply(id, json::scalar(channel.number)), 200);
  channel.start();
  return true;
}

void dispatcher::wait_message(const json::value& id, const arguments& params, const answer& done,
                              std::function<bool()> alive) {
  if (waiting_.size() >= max_waiting)
    throw rpc_failure{1, "too many calls are waiting for messages"};
  auto confidence = static_cast<epoch_delta>(read_number(params[1]));
  waiting_.push_back({id, read_cid(params[0]), confidence, done, std::move(alive)});
  look_at_waiting();
}

void dispatcher::look_at_waiting() {
  std::vector<waiting> still;
  auto list = std::move(waiting_);
  waiting_.clear();
  for (auto& w : list) {
    if (!w.alive())
      continue;
    auto found = message_lookup(context_, w.message);
    bool deep =
        !found.is_null() && context_.node.head()->height().value >= read_epoch(found["Height"]).value + w.confidence;
    if (deep)
      w.done(result_reply(w.id, std::move(found)), 200);
    else
      still.push_back(std::move(w));
  }
  waiting_.insert(waiting_.end(), std::make_move_iterator(still.begin()), std::make_move_iterator(still.end()));
}

} // namespace weir::devnet::rpc
