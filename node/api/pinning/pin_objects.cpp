#include "node/api/pinning/pin_objects.hpp"

#include "actors/collections/entries.hpp"
#include "actors/collections/tables.hpp"
#include "actors/content/upload.hpp"
#include "adapters/json/build.hpp"
#include "messages/types/times.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/api/pinning/pin_filter.hpp"
#include "node/operations/core/rights.hpp"
#include "node/operations/ipfs/own_peer.hpp"
#include "node/operations/ipfs/pinning.hpp"

#include <charconv>

namespace weir::api::pinning {

namespace {

/// The specification requires between 1 and 20. Without a swarm the peer id alone is the address.
result<json::value> delegates_of(const services& node) {
  constexpr std::size_t max_delegates = 20;
  WEIR_TRY(auto self, own_peer::of(node));
  if (self.addresses.empty())
    self.addresses.push_back("/p2p/" + self.id);
  self.addresses.resize(std::min(self.addresses.size(), max_delegates));
  return json::array_of(self.addresses);
}

json::value pin_status_json(const service_pin& pin, const service_pin_status& state, const json::value& delegates) {
  auto meta = json::object(), details = json::object();
  for (const auto& [key, value] : pin.meta)
    meta.members.emplace_back(key, json::scalar(value));
  if (state.state == fetch_state::done)
    details = json::object({{"dag_size", std::to_string(state.dag_size)}, {"content_id", pin.id}});
  else if (!state.details.empty())
    details = json::object({{"status_details", state.details}});
  auto sent = json::object({{"cid", pin.cid.text()}, {"origins", json::array_of(pin.origins)}, {"meta", meta}});
  if (!pin.name.empty())
    sent.members.emplace_back("name", json::scalar(pin.name));
  auto created = cli::time_text(pin.created.value / 1000);
  created.insert(created.size() - 1, "." + std::to_string(1000 + pin.created.value % 1000).substr(1));
  return json::object({{"requestid", request_id_of(pin)},
                       {"status", std::string{status_name(state.state)}},
                       {"created", created},
                       {"pin", sent},
                       {"delegates", delegates},
                       {"info", details}});
}

result<service_pin> parse_pin_object(const json::value& body) {
  if (!body["cid"].is_string())
    return fail(errc::invalid_argument, "The body must be a JSON object with the string `cid`.");
  service_pin pin;
  WEIR_TRY(pin.cid, cid::parse(body["cid"].text));
  if (body.has("name") && !body["name"].is_string())
    return fail(errc::invalid_argument, "`name` must be a string.");
  pin.name = body["name"].text;
  WEIR_CHECK(check_pin_name(pin.name));
  const auto& origins = body["origins"];
  if (!origins.is_null()
      && (!origins.is_array() || origins.items.size() > max_origins
          || !std::ranges::all_of(origins.items, &json::value::is_string)))
    return fail(errc::invalid_argument, "`origins` must be a list of at most 20 multiaddrs.");
  for (const auto& origin : origins.items)
    if (std::ranges::count(pin.origins, origin.text) == 0)
      pin.origins.push_back(origin.text);
  if (body.has("meta")) {
    WEIR_TRY(pin.meta, parse_meta(body["meta"]));
  }
  return pin;
}

result<stored<service_pin>> find_pin_object(const records::reader& state, const owner_id& owner,
                                            const std::string& request_id) {
  unix_ms created;
  std::from_chars(request_id.data(), request_id.data() + request_id.size(), created.value);
  WEIR_TRY(auto found, state.find<service_pin>(records::table_of<service_pin>::key(owner, created)));
  if (!found || request_id_of(found->value) != request_id)
    return no_such("pin object", request_id.substr(0, 100));
  return *std::move(found);
}

result<std::optional<pending_entry>> entry_of(const context& c, const json::value& meta, const dag_fetch& fetch,
                                              bool overwrite) {
  const auto into = collections::get_collection(*c.newest(), collection_id{meta["collection"].text.substr(0, 100)});
  if (!into || into->value.owner != fetch.owner)
    return std::optional<pending_entry>{};
  WEIR_TRY(auto path, estuary::entry_path(meta["dir"].text, fetch.name.empty() ? fetch.cid.text() : fetch.name));
  WEIR_TRY(overwrite, overwrite ? may_replace(c, into->value.id, path) : false);
  return std::optional{pending_entry{fetch.owner, content_id{fetch.id}, into->value.id, std::move(path), overwrite}};
}

/// Gives requests of the same millisecond different keys, so that their commits do not conflict.
unix_ms distinct_time(unix_ms now) {
  thread_local std::int64_t last = 0;
  last = std::max(last + 1, now.value);
  return unix_ms{last};
}

} // namespace

status add_pin_object(const context& c, const json::value& body, const std::string& replaces,
                      const reply<json::value>& done, bool overwrite) {
  if (!c.node->actors.keeper)
    return not_in_this_role<keeper_actor>();
  if (!c.who.instance.value.empty())
    return fail(errc::forbidden, "An FFS instance gets deals through its storage configs. Use a user's token.");
  WEIR_TRY(auto request, parse_pin_object(body));
  WEIR_TRY(const auto delegates, delegates_of(*c.node));
  WEIR_TRY(auto fetch, new_fetch(c, request.cid, request.origins, true)); // origins are only hints
  fetch.name = check_name(request.name, upload_limits{}.name) ? request.name : "";
  fetch.is_public = may_publish(c.who);
  fetch.as_content = true;
  request.owner = fetch.owner;
  request.id = fetch.id;
  request.created = distinct_time(fetch.created);
  WEIR_TRY(const auto entry, entry_of(c, body["meta"], fetch, overwrite));
  auto build = [request, fetch, entry, replaces, now = c.current_epoch()](
                   const records::reader& newest, service_pin& added) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto queued, newest.find<dag_fetch>({fetch.owner, fetch.id}));
    if (queued) // An earlier attempt whose outcome was unknown has been committed.
      return t;
    if (!replaces.empty()) {
      WEIR_TRY(const auto old, find_pin_object(newest, request.owner, replaces));
      WEIR_TRY(t, remove_service_pin(newest, old, content_id{request.id}, now, fetch.created));
    }
    WEIR_CHECK(add_service_pin(newest, added = request, fetch, t));
    if (entry)
      t.put(*entry);
    return t;
  };
  auto view = [delegates](const service_pin& added) {
    return pin_status_json(added, {fetch_state::queued}, delegates);
  };
  return c.commit(done.from<service_pin>(view), build, {.patient = false});
}

result<json::value> get_pin_object(const context& c, const std::string& request_id) {
  const auto state = c.newest();
  WEIR_TRY(const auto pin, find_pin_object(*state, c.who.owner, request_id));
  WEIR_TRY(const auto current, status_of(*state, pin.value));
  WEIR_TRY(const auto delegates, delegates_of(*c.node));
  return pin_status_json(pin.value, current, delegates);
}

status remove_pin_object(const context& c, const std::string& request_id, const reply<nothing>& done) {
  auto build = [owner = c.who.owner, request_id, now = c.current_epoch(),
                time = c.node->clock()](const records::reader& newest, nothing&) -> result<transaction_builder> {
    WEIR_TRY(const auto pin, find_pin_object(newest, owner, request_id));
    return remove_service_pin(newest, pin, {}, now, time);
  };
  return c.commit(done, build);
}

status list_pin_objects(const context& c, const http::query& query, const reply<json::value>& done) {
  WEIR_TRY(const auto filter, pin_filter::parse(query, c.node->clock()));
  WEIR_TRY(const auto delegates, delegates_of(*c.node));
  auto read = [filter, delegates, owner = c.who.owner, store = c.node->commits.records]() -> result<json::value> {
    const auto state = store->snapshot();
    auto results = json::array();
    std::uint64_t count = 0;
    auto consider = [&](const service_pin& pin) -> status {
      WEIR_TRY(const auto current, status_of(*state, pin));
      if (!filter.statuses.empty() && !filter.statuses.contains(std::string{status_name(current.state)}))
        return {};
      if (count++ < filter.limit)
        results.items.push_back(pin_status_json(pin, current, delegates));
      return {};
    };
    status outcome;
    auto visit = [&](const stored<service_pin>& pin) {
      if (filter.matches(pin.value))
        outcome = consider(pin.value);
      return outcome && pin.value.created.value > filter.after;
    };
    WEIR_CHECK(state->each<service_pin>(visit, {records::encode_prefix(owner), {}}));
    if (!outcome)
      return outcome.error();
    return json::object({{"count", count}, {"results", std::move(results)}});
  };
  return c.in_background(done, false, read);
}

} // namespace weir::api::pinning
