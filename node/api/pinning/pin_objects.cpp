#include "node/api/pinning/pin_objects.hpp"

#include "actors/collections/entries.hpp"
#include "actors/ipfs/fetches.hpp"
#include "actors/store/content/upload.hpp"
#include "adapters/json/build.hpp"
#include "adapters/libp2p/core/transport_address.hpp"
#include "messages/types/times.hpp"
#include "node/api/pinning/pin_filter.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/operations/ipfs/own_peer.hpp"
#include "node/operations/ipfs/requests.hpp"

namespace weir::api::pinning {

namespace {

/// The specification requires between 1 and 20. Without a swarm the peer id alone is the address.
task<json::value> delegates_of(const context& c) {
  return own_peer::load(c).map([](own_peer self) {
    constexpr std::size_t max_delegates = 20;
    if (self.addresses.empty())
      self.addresses.push_back("/p2p/" + self.id);
    self.addresses.resize(std::min(self.addresses.size(), max_delegates));
    return json::array_of(self.addresses);
  });
}

json::value pin_status_json(const ipfs::pin_object_view& pin, const json::value& delegates) {
  auto meta = json::object(), details = json::object();
  for (const auto& [key, value] : pin.meta)
    meta.members.emplace_back(key, json::scalar(value));
  if (pin.status == status_name(fetch_state::done))
    details = json::object({{"dag_size", std::to_string(pin.dag_size)}, {"content_id", pin.content.value}});
  else if (!pin.details.empty())
    details = json::object({{"status_details", pin.details}});
  auto sent = json::object({{"cid", pin.cid.text()}, {"origins", json::array_of(pin.origins)}, {"meta", meta}});
  if (!pin.name.empty())
    sent.members.emplace_back("name", json::scalar(pin.name));
  auto created = weir::time_text(pin.created.value / 1000);
  created.insert(created.size() - 1, "." + std::to_string(1000 + pin.created.value % 1000).substr(1));
  return json::object({{"requestid", pin.request_id},
                       {"status", pin.status},
                       {"created", created},
                       {"pin", sent},
                       {"delegates", delegates},
                       {"info", details}});
}

/// Calls an operation that returns a pin object, and returns its PinStatus.
template <class Request>
task<json::value> call_for_status(context c, Request request) {
  WEIR_AWAIT(const auto delegates, delegates_of(c));
  WEIR_AWAIT(const auto pin, call(c, std::move(request)));
  co_return pin_status_json(pin, delegates);
}

result<ipfs::pin_object_fields> parse_pin_object(const json::value& body) {
  if (!body["cid"].is_string())
    return fail(errc::invalid_argument, "The body must be a JSON object with the string `cid`.");
  ipfs::pin_object_fields pin;
  WEIR_TRY(pin.cid, cid::parse(body["cid"].text));
  if (body.has("name") && !body["name"].is_string())
    return fail(errc::invalid_argument, "`name` must be a string.");
  pin.name = body["name"].text;
  const auto& origins = body["origins"];
  if (!origins.is_null() && (!origins.is_array() || !std::ranges::all_of(origins.items, &json::value::is_string)))
    return fail(errc::invalid_argument, "`origins` must be a list of multiaddrs.");
  for (const auto& origin : origins.items)
    pin.origins.push_back(origin.text);
  if (body.has("meta")) {
    WEIR_TRY(const auto meta, parse_meta(body["meta"]));
    for (const auto& [key, value] : meta)
      pin.meta.emplace_back(key, value);
  }
  return pin;
}

/// The specification allows 20 origins, but Kubo sends all of its addresses. Those that a fetch can use are kept first,
/// and their transports take turns, because the one that works may be listed last.
void limit_origins(const context& c, std::vector<std::string>& origins) {
  if (origins.size() <= max_origins)
    return;
  std::map<libp2p::transport_kind, std::size_t> counts;
  std::multimap<std::size_t, std::string> ranked;
  for (const auto& text : origins) {
    const auto parsed = ipfs::origin::parse(text);
    const bool is_usable = parsed && parsed->is_dialable() && c.node->ipfs->check_origin(text, c.who.admin);
    const bool has_address = is_usable && parsed->peer && !parsed->peer->addresses.empty();
    const auto kind = has_address ? libp2p::transport_of(parsed->peer->addresses[0]) : libp2p::transport_kind::none;
    ranked.emplace(is_usable ? counts[kind]++ : SIZE_MAX, text);
  }
  origins.resize(max_origins);
  auto next = ranked.begin();
  for (auto& kept : origins)
    kept = std::move(next++->second);
}

/// A `meta.collection` that names no collection of the caller is ordinary metadata.
status read_collection(const context& c, const json::value& meta, ipfs::pin_object_fields& pin) {
  const auto into = collections::get_collection(*c.newest(), collection_id{meta["collection"].text.substr(0, 100)});
  if (!into || into->value.owner != c.who.owner)
    return {};
  pin.collection = into->value.id;
  const auto name = check_name(pin.name, upload_limits{}.name) ? pin.name : pin.cid.text();
  WEIR_TRY(pin.path, entry_path(meta["dir"].text, name));
  return {};
}

result<json::value> read_pin_results(const records::reader& state, const owner_id& owner, const pin_filter& filter,
                                     const json::value& delegates) {
  auto results = json::array();
  std::uint64_t count = 0;
  auto consider = [&](const service_pin& pin) -> status {
    WEIR_TRY(const auto current, status_of(state, pin));
    if (!filter.statuses.empty() && !filter.statuses.contains(std::string{status_name(current.state)}))
      return {};
    if (count++ < filter.limit)
      results.items.push_back(pin_status_json(ipfs::pin_object_view::of(pin, current), delegates));
    return {};
  };
  status outcome;
  auto visit = [&](const stored<service_pin>& pin) {
    if (filter.matches(pin.value))
      outcome = consider(pin.value);
    return outcome && pin.value.created.value > filter.after;
  };
  WEIR_CHECK(state.each<service_pin>(visit, {records::encode_prefix(owner), {}}));
  if (!outcome)
    return outcome.error();
  return json::object({{"count", count}, {"results", std::move(results)}});
}

} // namespace

result<std::string> entry_path(const std::string& dir, const std::string& name) {
  if (!dir.empty() && !dir.starts_with('/'))
    return fail(errc::invalid_argument, "`dir` must start with /.");
  auto path = std::filesystem::path{"/" + dir + "/" + name}.lexically_normal().string();
  path.erase(path.find_last_not_of('/') + 1);
  path.erase(0, path.find_first_not_of('/'));
  if (!name.empty())
    WEIR_CHECK(collections::check_path(path));
  return path;
}

task<json::value> add_pin_object(const context& c, const json::value& body, const std::string& replaces,
                                 bool overwrite) {
  WEIR_TRY(auto pin, parse_pin_object(body));
  limit_origins(c, pin.origins);
  WEIR_CHECK(read_collection(c, body["meta"], pin));
  pin.overwrite = overwrite;
  return replaces.empty() ? call_for_status(c, ipfs::add_pin_object_request{pin})
                          : call_for_status(c, ipfs::replace_pin_object_request{pin, replaces});
}

task<json::value> get_pin_object(const context& c, const std::string& request_id) {
  return call_for_status(c, get_pin_object_request{{request_id}});
}

task<nothing> remove_pin_object(const context& c, const std::string& request_id) {
  return call(c, ipfs::remove_pin_object_request{{request_id}});
}

task<json::value> list_pin_objects(context c, http::query query) {
  WEIR_CO_TRY(const auto filter, pin_filter::parse(query, c.now()));
  WEIR_AWAIT(const auto delegates, delegates_of(c));
  auto read = [filter, delegates, owner = c.who.owner, store = c.node->commits.records] {
    return read_pin_results(*store->snapshot(), owner, filter, delegates);
  };
  WEIR_AWAIT(auto results, c.run_blocking(pool_lane::read, read));
  co_return results;
}

} // namespace weir::api::pinning
