// How the deal tracker reads the market's events, and remembers across a restart how far it came.
#include "actors/filecoin/deals/tracker/tracker_state.hpp"
#include "actors/model/deals/unrecorded_deals.hpp"
#include "messages/support/log.hpp"
#include "messages/types/varint.hpp"

namespace weir {

namespace {

constexpr std::chrono::minutes events_timeout{30}; ///< a node without events is asked for each message
constexpr std::size_t max_filtered_clients = 64;   ///< with more, the events of the whole market are requested
constexpr epoch_delta noticeable_gap = 20;
constexpr const char* gapless_cursor_key = "events-read"; ///< from versions that did not record what they skipped

/// The epochs of a row, each stored plus `offset`. Empty if there is no such row.
std::vector<epoch> read_epochs(const domain& d, const char* key, std::int64_t offset) {
  std::vector<epoch> epochs;
  auto text = d.records().local_find(event_cursor_table, key);
  if (!text || !*text)
    return epochs;
  auto rest = as_bytes(**text);
  while (auto value = take_varint(rest))
    epochs.push_back(epoch{static_cast<std::int64_t>(*value) - offset});
  return epochs;
}

} // namespace

/// Goes on where the last run ended. For a deal of unknown fate the past is read again: this chain node may have more.
void deal_tracker::start_cursor() {
  auto saved = read_epochs(env(), event_cursor_key, 1);
  bool complete = saved.size() == 2;
  if (saved.empty())
    saved = read_epochs(env(), gapless_cursor_key, 0);
  auto from = saved.empty() ? head - 1 : std::min(head - 1, saved[0]);
  forget_late(from);
  begin_adoption(from);
  if (complete && std::none_of(deals.begin(), deals.end(), [](auto& x) { return x.second.fate_unknown; })) {
    cursor.emplace(from, saved[1]);
    return;
  }
  for (auto& [id, x] : deals)
    if (x.id == deal_id{} && x.created_at != no_epoch)
      from = std::min(from, x.created_at - 1);
  cursor.emplace(from, no_epoch);
}

/// Only when everything that the events led to is committed.
void deal_tracker::save_cursor() {
  if (!cursor || cursor->read_until() == saved_until || !candidates.empty() || queued_items() > 0)
    return;
  if (std::any_of(deals.begin(), deals.end(), [](auto& x) { return x.second.missing_since != no_epoch; }))
    return; // which is not final yet
  std::string value;
  for (auto at : {cursor->read_until(), cursor->gap_until()})
    put_varint(value, static_cast<std::uint64_t>(at.value + 1));
  records::local_mutation row{event_cursor_table, event_cursor_key, std::move(value)};
  if (auto written = env().records().local_write({&row, 1}, records::durability::lazy); written)
    saved_until = cursor->read_until();
}

std::uint64_t deal_tracker::actor_id_of(const address& client) const {
  if (!client.empty() && client.kind() == address::protocol::id)
    return client.id();
  auto known = client_ids.find(client);
  return known == client_ids.end() ? 0 : known->second.id();
}

/// Reads up to the head, which may move meanwhile, or until a range must wait for the next head.
task<nothing> deal_tracker::read_events() {
  is_reading_events = true;
  for (bool reads_on = true; reads_on;) {
    skip_unneeded_events();
    if (!cursor->can_request(head))
      break;
    const auto client = client_to_resolve();
    if (client) {
      WEIR_AWAIT_RESULT(const auto id, ask(tracker_timeout, parts.chain, chain::lookup_id{*client}));
      if (id)
        client_ids[*client] = *id;
      unresolved_clients.insert(*client); // also an answer that is no id must not be requested in a loop
      continue;
    }
    WEIR_AWAIT_RESULT(const auto more, read_next_range());
    reads_on = more.value_or(false);
    if (!reads_on || cursor->read_until() >= head - 1)
      mark_undecided();
  }
  is_reading_events = false;
  co_return nothing{};
}

void deal_tracker::skip_unneeded_events() {
  if (deals.empty()) {
    cursor->skip(head - 1);
    report_outcome("market events", {});
  } else if (cursor->read_until() >= adopt_until && head - cursor->read_until() > epochs_per_day
             && clients(true).empty()) {
    cursor->skip(head - noticeable_gap); // the deals themselves say what became of them
    mark_due(true, false);
  }
}

std::set<address> deal_tracker::clients(bool only_without_id) const {
  std::set<address> found;
  for (const auto& [uuid, x] : deals)
    if (!only_without_id || x.id == deal_id{})
      found.insert(x.client);
  return found;
}

/// A client whose actor id is needed for the filter or to recognize a publication, and was not requested at this head.
std::optional<address> deal_tracker::client_to_resolve() const {
  auto needed = clients(false);
  if (needed.size() > max_filtered_clients)
    needed = clients(true);
  for (const auto& client : needed)
    if (!client.empty() && actor_id_of(client) == 0 && !unresolved_clients.contains(client))
      return client;
  return std::nullopt;
}

/// Empty for the whole market.
std::vector<std::uint64_t> deal_tracker::client_filter() const {
  std::vector<std::uint64_t> ids;
  for (const auto& client : clients(false))
    if (ids.emplace_back(actor_id_of(client)) == 0 || ids.size() > max_filtered_clients)
      return {};
  return ids;
}

/// Returns whether the next range can be requested at once.
task<bool> deal_tracker::read_next_range() {
  const auto range = cursor->request(head);
  const chain::get_market_events query{range.from, range.to, client_filter()};
  WEIR_AWAIT_RESULT(const auto events, ask(events_timeout, parts.chain, query));
  const auto gap_before = cursor->gap_until(), read_before = cursor->read_until();
  bool reads_on = true;
  if (events) {
    on_market_events(*events);
    cursor->succeeded(head);
    check_candidates();
  } else {
    reads_on = cursor->failed(events.error().code, head);
  }
  // A healthy chain node lacks the newest and the oldest events too.
  if (events || (events.error().code != errc::out_of_sync && events.error().code != errc::compacted))
    report_outcome("market events", to_status(events));
  if (cursor->gap_until() > gap_before && cursor->gap_until() - read_before > noticeable_gap) {
    spdlog::warn("deal_tracker: the chain node does not have the market events of epochs {} to {}",
                 read_before.value + 1, cursor->gap_until().value);
    mark_due(true, false);
  }
  co_return reads_on;
}

void deal_tracker::on_market_events(const std::vector<market_event>& events) {
  std::set<std::pair<address, std::uint64_t>> awaited; // provider and client; client 0: its id is not known
  for (auto& [id, x] : deals)
    if (x.id == deal_id{})
      awaited.emplace(x.provider, actor_id_of(x.client));
  auto may_be_ours = [&](const market_event& e) {
    auto provider = address::from_id(e.provider);
    auto first = awaited.lower_bound({provider, 0});
    return first != awaited.end() && first->first == provider
           && (e.client == 0 || first->second == 0 || awaited.contains({provider, e.client}));
  };
  for (const auto& e : events) {
    if (auto ours = by_id.find(e.id); ours != by_id.end()) {
      for (const auto& uuid : ours->second) {
        auto x = deals.find(uuid);
        if (x != deals.end() && e.what == market_event::kind::terminated && x->second.missing_since == no_epoch)
          x->second.missing_since = e.height; // it may be final already
        if (x != deals.end() && x->second.last_event < std::pair{e.height, e.what}) {
          x->second.last_event = {e.height, e.what};
          mark(uuid.value);
        }
      }
    } else if (e.what == market_event::kind::published && (may_be_ours(e) || may_be_unrecorded(e))) {
      candidates.try_emplace(e.id, candidate{address::from_id(e.provider), e.message, e.height});
    }
  }
}

} // namespace weir
