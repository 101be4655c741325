// The devnet's words, as JSON on the way to its control and back.
#include "adapters/http/url.hpp"
#include "adapters/json/value.hpp"
#include "adapters/json/writer.hpp"
#include "node/desk/node_desk.hpp"

namespace weir {

namespace {

constexpr std::chrono::minutes devnet_time{16}; ///< the request to it ends before, and says why

epoch epoch_in(const json::value& v) {
  return epoch{v.i64().value_or(no_epoch.value)};
}

rpc::devnet_provider provider_in(const json::value& v) {
  rpc::devnet_provider p{v["id"].string(), v["name"].string(), v["country"].string(), v["url"].string(), {}};
  for (const auto& [name, value] : v["behaviour"].members)
    p.behaviour.emplace_back(name, value.string());
  return p;
}

/// What `read` makes of the JSON of an answer.
template <class T, class Read>
rpc::node_services::answer<std::string> parsed(rpc::node_services::answer<T> done, Read read) {
  return [done, read](result<std::string> text) {
    auto body = text ? json::parse(*text) : result<json::value>{text.error()};
    body ? done(read(*body)) : done(body.error());
  };
}

} // namespace

void node_desk::control(asker who, const std::string& verb, const std::string& path, std::string body,
                        answer<std::string> done) const {
  if (!p_.devnet)
    return done(fail(errc::precondition, "This node runs no devnet: start it with --devnet."));
  ask(who, p_.devnet, devnet_time, std::move(done), verb, path, std::move(body));
}

void node_desk::order(asker who, const std::string& path, std::string body, answer<nothing> done) const {
  control(who, "POST", path, std::move(body), [done](result<std::string> r) { r ? done(nothing{}) : done(r.error()); });
}

void node_desk::devnet_now(asker who, answer<rpc::devnet_status> done) {
  auto read = [](const json::value& v) {
    return rpc::devnet_status{v["network"].string(), epoch_in(v["head"]),          epoch_in(v["finalized"]),
                              v["clock"].string(),   v["deals"].u64().value_or(0), v["inSync"].boolean(),
                              v["rpc"].string()};
  };
  control(who, "GET", "/status", {}, parsed(std::move(done), read));
}

void node_desk::devnet_advance(asker who, epoch_delta by, answer<epoch> done) {
  json::writer w;
  w.begin_object().member("epochs", by).end_object();
  control(who, "POST", "/advance", w.take(),
          parsed(std::move(done), [](const json::value& v) { return epoch_in(v["head"]); }));
}

void node_desk::devnet_clock(asker who, const std::string& mode, answer<nothing> done) {
  json::writer w;
  w.begin_object().member("mode", mode).end_object();
  order(who, "/clock", w.take(), std::move(done));
}

void node_desk::devnet_providers(asker who, answer<std::vector<rpc::devnet_provider>> done) {
  auto read = [](const json::value& v) {
    std::vector<rpc::devnet_provider> all;
    for (const auto& p : v.items)
      all.push_back(provider_in(p));
    return all;
  };
  control(who, "GET", "/providers", {}, parsed(std::move(done), read));
}

void node_desk::devnet_set(asker who, const std::string& provider, const rpc::named_values& changes,
                           answer<nothing> done) {
  if (provider.empty() || changes.empty())
    return done(fail(errc::invalid_argument, "A change names a provider, and at least one key with its value."));
  json::writer w;
  w.begin_object();
  for (const auto& [name, value] : changes)
    w.member(name, value);
  w.end_object();
  order(who, "/providers/" + http::percent_encode(provider, false), w.take(), std::move(done));
}

void node_desk::devnet_join(asker who, const rpc::foreign_provider& one, answer<std::string> done) {
  json::writer w;
  w.begin_object().member("address", one.addr);
  for (const auto& [name, value] :
       {std::pair{"worker", &one.worker}, {"multiaddr", &one.multiaddr}, {"peer", &one.peer}})
    if (!value->empty())
      w.member(name, *value);
  w.end_object();
  control(who, "POST", "/providers", w.take(),
          parsed(std::move(done), [](const json::value& v) { return v["id"].string(); }));
}

void node_desk::devnet_fund(asker who, const std::string& addr, const token_amount& amount, answer<nothing> done) {
  json::writer w;
  w.begin_object().member("address", addr).member("amount", amount.decimal()).end_object();
  order(who, "/fund", w.take(), std::move(done));
}

void node_desk::devnet_datacap(asker who, const std::string& addr, std::uint64_t bytes, answer<nothing> done) {
  json::writer w;
  w.begin_object().member("address", addr).member("bytes", bytes).end_object();
  order(who, "/datacap", w.take(), std::move(done));
}

} // namespace weir
