// The devnet's control endpoints: what `weir devnet …` calls.
#include "adapters/devnet/chain/execute.hpp"
#include "adapters/devnet/core.hpp"
#include "adapters/json/build.hpp"
#include "adapters/json/external.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <algorithm>

namespace weir::devnet {

namespace {

constexpr std::uint64_t max_body = 64 << 10;
constexpr std::int64_t max_advance = 10 * 365 * epochs_per_day;

void reply(http::exchange& x, const json::value& j) {
  x.respond(http::response::json(200, j.dump() + "\n"));
}
void reply(http::exchange& x, const status& s) {
  s ? reply(x, json::object()) : x.respond(http::response::problem(s.error()));
}

error bad_field(const std::string& name, const json::value& value, const std::string& what) {
  return fail(errc::invalid_argument, "The field '" + name + "' is missing or invalid.",
              value.is_null() ? "" : value.dump(), what);
}

result<std::int64_t> whole(const json::value& j, const std::string& name, std::int64_t most) {
  auto number = json::strict_i64(j[name]);
  if (!number || *number < 0 || *number > most)
    return bad_field(name, j[name], "an integer from 0 to " + std::to_string(most));
  return *number;
}

result<std::string> text(const json::value& j, const std::string& name) {
  const auto& v = j[name];
  if (!v.is_string())
    return bad_field(name, v, "a string");
  return v.text;
}

/// `absent` is the default; without one the field is required.
result<bool> flag_field(const json::value& j, const std::string& name, std::optional<bool> absent = {}) {
  if (absent && !json::find_member(j, name))
    return *absent;
  if (!json::is_boolean(j[name]))
    return bad_field(name, j[name], "true or false");
  return j[name].flag;
}

result<address> address_field(const json::value& j, const std::string& name) {
  WEIR_TRY(auto value, text(j, name));
  if (!value.starts_with("0x"))
    return filecoin::parse_address(value);
  WEIR_TRY(const auto parsed, ethereum::parse_address(value));
  return parsed.to_filecoin();
}

json::value describe(const provider& p) {
  return json::object({{"id", filecoin::to_text(p.options().id)},
                       {"name", p.options().name},
                       {"country", p.options().country},
                       {"url", p.base_url()},
                       {"behaviour", json::object_of(show_behaviour(p.now()))},
                       {"deals", json::object_of(p.deal_counts())}});
}

/// A value of a provider's key as text, whatever JSON has for it.
std::string value_text(const json::value& v) {
  return v.is_string() ? v.text : json::is_boolean(v) ? (v.flag ? "on" : "off") : v.dump();
}

json::value show_status(core& c) {
  auto& chain = c.node->chain();
  return json::object({{"network", chain.params().reported_name()},
                       {"head", chain.head()->height().value},
                       {"finalized", chain.finalized().value},
                       {"clock", std::string{to_string(c.clock->mode())}},
                       {"pending", c.clock->pending()},
                       {"pool", chain.pool().all().size()},
                       {"deals", chain.state().deals.rows().size()},
                       {"reorgs", chain.reorgs()},
                       {"inSync", c.node->in_sync()},
                       {"rpcOutage", c.rpc->outage()},
                       {"networkVersion", chain.params().network_version},
                       {"gateway", c.rpc->gateway().on},
                       {"rpcCalls", c.rpc->client_calls()},
                       {"rateLimited", c.rpc->rate_limited()},
                       {"subscribers", c.rpc->subscribers()},
                       {"seed", chain.params().seed},
                       {"master", filecoin::to_text(c.people.master.address())},
                       {"rpc", c.url + "/rpc/v1"},
                       {"timestamp", chain.head()->block.timestamp}});
}

status set_gateway(core& c, const json::value& j) {
  auto limits = c.rpc->gateway();
  WEIR_TRY(limits.on, flag_field(j, "on", true));
  if (json::find_member(j, "callsPerMinute")) {
    WEIR_TRY(limits.calls_per_minute, whole(j, "callsPerMinute", 1'000'000));
  }
  if (json::find_member(j, "lookBack")) {
    WEIR_TRY(limits.look_back, whole(j, "lookBack", max_advance));
  }
  if (json::find_member(j, "finalizedDepth")) {
    WEIR_TRY(limits.finalized_depth, whole(j, "finalizedDepth", c.node->chain().params().finality));
  }
  auto backend = c.rpc->backend();
  if (json::find_member(j, "lag")) {
    WEIR_TRY(backend.lag, whole(j, "lag", c.node->chain().params().finality));
  }
  if (json::find_member(j, "every")) {
    WEIR_TRY(const auto every, whole(j, "every", 1000));
    if (every == 0)
      return bad_field("every", j["every"], "an integer from 1 to 1000");
    backend.every = static_cast<std::uint64_t>(every);
  }
  if (json::find_member(j, "stuck")) {
    WEIR_TRY(const bool is_stuck, flag_field(j, "stuck"));
    backend.set_stuck(*c.node, is_stuck);
  }
  c.rpc->gateway() = limits;
  c.rpc->backend() = std::move(backend);
  return {};
}

result<foreign_provider> read_foreign(const json::value& j) {
  foreign_provider who;
  WEIR_TRY(auto named, address_field(j, "address"));
  bool by_id = named.kind() == address::protocol::id;
  if (by_id)
    who.wanted = named;
  if (!by_id && !json::find_member(j, "worker")) {
    who.worker = named;
  } else {
    WEIR_TRY(who.worker, address_field(j, "worker"));
  }
  if (who.worker.kind() == address::protocol::id)
    return bad_field("worker", j["worker"], "a key address (f1…)");
  if (json::find_member(j, "multiaddr")) {
    WEIR_TRY(auto value, text(j, "multiaddr"));
    WEIR_TRY(auto parsed, filecoin::multiaddr::parse(value));
    who.multiaddr = parsed.data();
  }
  if (json::find_member(j, "peer")) {
    WEIR_TRY(auto value, text(j, "peer"));
    WEIR_TRY(who.peer_id, filecoin::parse_peer_id(value));
  }
  return who;
}

/// on or off, perhaps for a time.
status switch_for(const json::value& j, const std::function<void(bool, std::uint64_t)>& set) {
  if (json::find_member(j, "seconds")) {
    WEIR_TRY(auto seconds, whole(j, "seconds", 86400 * 365));
    set(seconds > 0, static_cast<std::uint64_t>(seconds));
    return {};
  }
  WEIR_TRY(auto on, flag_field(j, "on"));
  set(on, 0);
  return {};
}

using action = std::function<void(const http::exchange_ptr&, const json::value&)>;

/// Reads a JSON object and hands it on; JSON only, so that no form can post here.
http::handler with_json(action what) {
  return [what](const http::exchange_ptr& x) {
    x->read_all(max_body, [x, what](result<std::string> body) {
      if (!body)
        return x->respond(http::response::problem(body.error()));
      auto j = body->empty() ? json::object() : json::parse_external(*body).value_or({});
      if (!j.is_object())
        return x->respond(http::response::problem(fail(errc::malformed, "The request body must be a JSON object.")));
      what(x, j);
    });
  };
}

template <class T>
core::done<T> answer_to(const http::exchange_ptr& x, std::function<json::value(const T&)> show) {
  return [x, show](result<T> r) { r ? reply(*x, show(*r)) : x->respond(http::response::problem(r.error())); };
}

/// Advances to `target`, and makes tipsets only while something is pending or where something is due.
void skip_to(core& c, epoch target, const core::done<epoch>& answer) {
  const auto head = c.node->chain().head()->height();
  if (head >= target)
    return answer(head);
  auto next = c.clock->needs_each_epoch() ? head + 1 : target;
  auto stop_at = [&](epoch due) { next = due > head ? std::min(next, due) : next; };
  stop_at(next_due(c.node->chain().state()));
  if (const auto& params = c.node->chain().params(); params.is_public()) // the tipset that is final at the end
    stop_at(target - params.finality);
  for (const auto& p : c.providers)
    stop_at(p->activity().due);
  if (next > head + 1) // the clock makes the last epoch, and waits for providers and clients
    if (const auto skipped = c.node->advance(next - 1); !skipped)
      return answer(skipped.error());
  c.clock->advance(
      1, [&c, target, answer](const result<epoch>& made) { made ? skip_to(c, target, answer) : answer(made); });
}

void do_advance(core& c, const http::exchange_ptr& x, const json::value& j) {
  auto epochs = whole(j, "epochs", max_advance);
  const auto skip = flag_field(j, "skip", false);
  if (!epochs || !skip)
    return reply(*x, status{epochs ? skip.error() : epochs.error()});
  auto answer = answer_to<epoch>(x, [](const epoch& e) { return json::object({{"head", e.value}}); });
  if (!*skip)
    return c.clock->advance(*epochs, answer);
  c.clock->advance(0, [&c, epochs = *epochs, answer](const result<epoch>& head) {
    head ? skip_to(c, *head + epochs, answer) : answer(head);
  });
}

void send_as_owner(core& c, const http::exchange_ptr& x, result<warm_network::owner_messages> messages) {
  if (!messages)
    return reply(*x, status{messages.error()});
  c.send_all(*std::move(messages), answer_to<epoch>(x, [](const epoch&) { return json::object(); }));
}

void do_set_provider(core& c, const http::exchange_ptr& x, const json::value& j) {
  std::vector<std::pair<std::string, std::string>> changes;
  for (auto& [key, value] : j.members)
    changes.emplace_back(key, value_text(value));
  const auto name = x->request().capture("id");
  if (name.starts_with("warm"))
    return send_as_owner(c, x, c.warm_storage->configure(name, changes));
  auto who = filecoin::parse_address(name);
  if (!who)
    return reply(*x, status{who.error()});
  c.set_provider(*who, changes, answer_to<epoch>(x, [](const epoch&) { return json::object(); }));
}

void do_fund(core& c, const http::exchange_ptr& x, const json::value& j) {
  auto to = address_field(j, "address");
  auto words = text(j, "amount");
  const bool usdfc = words && is_usdfc_amount(*words);
  auto amount = usdfc   ? parse_usdfc_amount(*words)
                : words ? token_amount::parse_fil(*words)
                        : result<token_amount>{words.error()};
  if (!to || !amount)
    return reply(*x, status{to ? amount.error() : to.error()});
  auto answer = answer_to<receipt>(x, [](const receipt&) { return json::object(); });
  usdfc ? c.fund_usdfc(*to, *amount, answer) : c.fund(*to, *amount, answer);
}

void do_datacap(core& c, const http::exchange_ptr& x, const json::value& j) {
  auto to = address_field(j, "address");
  auto bytes = whole(j, "bytes", std::int64_t{1} << 60);
  if (!to || !bytes)
    return reply(*x, status{to ? bytes.error() : to.error()});
  c.grant_datacap(*to, static_cast<std::uint64_t>(*bytes),
                  answer_to<receipt>(x, [](const receipt&) { return json::object(); }));
}

void do_slash(core& c, const http::exchange_ptr& x, const json::value& j) {
  auto deal = whole(j, "deal", INT64_MAX);
  if (!deal)
    return reply(*x, status{deal.error()});
  c.slash(static_cast<std::uint64_t>(*deal), answer_to<receipt>(x, [](const receipt&) { return json::object(); }));
}

void do_join(core& c, const http::exchange_ptr& x, const json::value& j) {
  auto who = read_foreign(j);
  if (!who)
    return reply(*x, status{who.error()});
  c.join(*std::move(who), answer_to<address>(x, [](const address& id) {
    return json::object({{"id", filecoin::to_text(id)}});
  }));
}

status do_reorg(core& c, const json::value& j) {
  const auto tag_depth = c.rpc->gateway().finalized_depth;
  WEIR_TRY(auto depth, whole(j, "depth", tag_depth != 0 ? tag_depth : 1'000'000));
  WEIR_TRY(auto drop, flag_field(j, "drop", false));
  return c.reorg(static_cast<std::size_t>(depth), drop ? reverted_messages::drop : reverted_messages::return_to_pool);
}

status set_clock(core& c, const json::value& j) {
  WEIR_TRY(auto name, text(j, "mode"));
  auto mode = clock_mode_from(name);
  if (!mode)
    return bad_field("mode", j["mode"], "automatic, still or fast");
  c.clock->set_mode(*mode);
  return {};
}

} // namespace

void core::add_control(http::router& routes) {
  auto on_post = [&](const char* path, action what) { routes.add("POST", path, with_json(std::move(what))); };
  routes.add("GET", "/devnet/status", [this](http::exchange_ptr x) { reply(*x, show_status(*this)); });
  routes.add("GET", "/devnet/providers", [this](http::exchange_ptr x) {
    auto list = json::array();
    for (auto& p : providers)
      list.items.push_back(describe(*p));
    reply(*x, list);
  });
  routes.add("GET", "/devnet/warm", [this](http::exchange_ptr x) {
    auto described = warm_storage->describe();
    described ? reply(*x, *described) : reply(*x, status{described.error()});
  });
  on_post("/devnet/warm", [this](auto& x, auto& j) { send_as_owner(*this, x, warm_storage->upgrade(j)); });
  on_post("/devnet/advance", [this](auto& x, auto& j) { do_advance(*this, x, j); });
  on_post("/devnet/clock", [this](auto& x, auto& j) { reply(*x, set_clock(*this, j)); });
  on_post("/devnet/providers", [this](auto& x, auto& j) { do_join(*this, x, j); });
  on_post("/devnet/providers/{id}", [this](auto& x, auto& j) { do_set_provider(*this, x, j); });
  on_post("/devnet/gateway", [this](auto& x, auto& j) { reply(*x, set_gateway(*this, j)); });
  on_post("/devnet/fund", [this](auto& x, auto& j) { do_fund(*this, x, j); });
  on_post("/devnet/datacap", [this](auto& x, auto& j) { do_datacap(*this, x, j); });
  on_post("/devnet/slash", [this](auto& x, auto& j) { do_slash(*this, x, j); });
  on_post("/devnet/reorg", [this](auto& x, auto& j) { reply(*x, do_reorg(*this, j)); });
  on_post("/devnet/rpc-outage", [this](auto& x, auto& j) {
    reply(*x, switch_for(j, [this](bool on, std::uint64_t s) { set_outage(on, s); }));
  });
  on_post("/devnet/out-of-sync", [this](auto& x, auto& j) {
    reply(*x, switch_for(j, [this](bool on, std::uint64_t s) { set_in_sync(!on, s); }));
  });
}

} // namespace weir::devnet
