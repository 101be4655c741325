// Actor events (FIP-0083).
#include "adapters/devnet/rpc/methods.hpp"

#include <algorithm>

namespace weir::devnet::rpc {

namespace {

constexpr std::size_t max_events = 10'000;
constexpr epoch_delta max_range = 2880 * 30;

std::vector<bytes> read_values(const json::value& list) {
  std::vector<bytes> values;
  for (auto& v : read_array(list))
    values.push_back(read_base64(member(v, "value")));
  return values;
}

/// Lotus indexes the events of a tipset when its child is applied, so a range must end below the head.
json::value get_events(context& c, const arguments& p) {
  auto filter = read_filter(c, p[0]);
  auto head = c.node.head()->height();
  check_look_back(c, filter.from);
  if (filter.to == epoch{INT64_MAX})
    filter.to = head - 1;
  if (c.gateway.on && filter.to - filter.from > c.gateway.event_range)
    throw rpc_failure{-32005, "block range exceeds maximum of " + std::to_string(c.gateway.event_range)};
  if (filter.to > head)
    throw rpc_failure{1, "range end is in the future, highest epoch: " + std::to_string(head.value)};
  if (filter.to == head)
    throw rpc_failure{1, "failed to get events: not found in index"};
  return collect_events(c, filter);
}

} // namespace

bool event_filter::matches(const actor_event& e) const {
  if (!emitters.empty() && std::find(emitters.begin(), emitters.end(), e.emitter) == emitters.end())
    return false;
  return std::all_of(fields.begin(), fields.end(), [&](auto& wanted) {
    return std::any_of(e.entries.begin(), e.entries.end(), [&](auto& entry) {
      return entry.key == wanted.first
             && std::find(wanted.second.begin(), wanted.second.end(), entry.value) != wanted.second.end();
    });
  });
}

event_filter read_filter(context& c, const json::value& j) {
  event_filter f;
  f.from = std::max(epoch{0}, c.node.head()->height() - c.node.chain().params().finality);
  f.to = epoch{INT64_MAX};
  if (read_object(j).empty())
    return f;
  for (auto& a : read_array(j["addresses"]))
    f.emitters.push_back(need_actor(c.node.state(), read_address(a)));
  for (auto& [key, values] : read_object(j["fields"]))
    f.fields[key] = read_values(values);
  if (const auto& key = j["tipsetKey"]; !key.is_null()) {
    f.from = f.to = tipset_of(c, key)->height();
    return f;
  }
  if (const auto& from = j["fromHeight"]; !from.is_null())
    f.from = read_epoch(from);
  if (const auto& to = j["toHeight"]; !to.is_null() && read_epoch(to) >= epoch{0})
    f.to = read_epoch(to);
  if (f.to != epoch{INT64_MAX} && f.to - f.from > max_range)
    throw rpc_failure{-32005, "invalid epoch range: to height is more than " + std::to_string(max_range)
                                  + " epochs after from height"};
  return f;
}

json::value collect_events(context& c, const event_filter& filter) {
  auto list = json::array();
  for (auto& t : c.node.chain().between(filter.from, std::min(filter.to, c.node.head()->height())))
    for (auto& e : t->events)
      if (filter.matches(e)) {
        if (list.items.size() == max_events)
          throw rpc_failure{1, "filter matches too many events, try a more restricted filter"};
        list.items.push_back(show(e, *t, false));
      }
  return list;
}

void add_event_methods(method_table& table) {
  table["GetActorEventsRaw"] = {1, get_events};
}

} // namespace weir::devnet::rpc
