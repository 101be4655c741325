// How the deal tracker reads the market's events, and remembers across a restart how far it came.
#include "actors/deals/tracker/tracker_state.hpp"
#include "actors/deals/tracker/unrecorded_deals.hpp"
#include "messages/support/log.hpp"
#include "messages/types/varint.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace {

constexpr std::chrono::minutes events_timeout{30}; ///< a node without events is asked for each message
constexpr std::size_t max_filtered_clients = 64;   ///< with more, the events of the whole market are requested
constexpr epoch_delta noticeable_gap = 20;
constexpr const char* cursor_table = "deal-tracker";
constexpr const char* cursor_key = "event-cursor";
constexpr const char* gapless_cursor_key = "events-read"; ///< from versions that did not record what they skipped

/// The epochs of a row, each stored plus `offset`. Empty if there is no such row.
std::vector<epoch> read_epochs(const domain& d, const char* key, std::int64_t offset) {
  std::vector<epoch> epochs;
  auto text = d.records().local_find(cursor_table, key);
  if (!text || !*text)
    return epochs;
  auto rest = as_bytes(**text);
  while (auto value = take_varint(rest))
    epochs.push_back(epoch{static_cast<std::int64_t>(*value) - offset});
  return epochs;
}

} // namespace

/// The row has no second epoch, so nothing counts as read for a deal that has no id yet.
status read_events_after(records::record_store& store, epoch from) {
  std::string value;
  put_varint(value, static_cast<std::uint64_t>(from.value + 1));
  const records::local_mutation row{cursor_table, cursor_key, std::move(value)};
  return store.local_write({&row, 1}, records::durability::synced);
}

/// Goes on where the last run ended. For a deal of unknown fate the past is read again: this chain node may have more.
void tracker_state::start_cursor() {
  auto saved = read_epochs(d, cursor_key, 1);
  bool complete = saved.size() == 2;
  if (saved.empty())
    saved = read_epochs(d, gapless_cursor_key, 0);
  auto from = saved.empty() ? now - 1 : std::min(now - 1, saved[0]);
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
void tracker_state::save_cursor() {
  if (!cursor || cursor->read_until() == saved_until || !candidates.empty() || !due.idle())
    return;
  if (std::any_of(deals.begin(), deals.end(), [](auto& x) { return x.second.missing_since != no_epoch; }))
    return; // which is not final yet
  std::string value;
  for (auto at : {cursor->read_until(), cursor->gap_until()})
    put_varint(value, static_cast<std::uint64_t>(at.value + 1));
  records::local_mutation row{cursor_table, cursor_key, std::move(value)};
  if (auto written = d.records().local_write({&row, 1}, records::durability::lazy); written)
    saved_until = cursor->read_until();
}

std::uint64_t tracker_state::actor_id_of(const address& client) const {
  if (!client.empty() && client.kind() == address::protocol::id)
    return client.id();
  auto known = client_ids.find(client);
  return known == client_ids.end() ? 0 : known->second.id();
}

void tracker_state::read_events() {
  if (!cursor || resolving_client)
    return;
  std::set<address> clients, awaiting_ids;
  for (auto& [id, x] : deals) {
    clients.insert(x.client);
    if (x.id == deal_id{})
      awaiting_ids.insert(x.client);
  }
  if (deals.empty()) {
    cursor->skip(now - 1);
  } else if (awaiting_ids.empty() && cursor->read_until() >= adopt_until && cursor->can_request(now)
             && now - cursor->read_until() > epochs_per_day) {
    cursor->skip(now - noticeable_gap); // the deals themselves say what became of them
    mark_due(true, false);
  }
  if (!cursor->can_request(now))
    return;
  bool filtered = clients.size() <= max_filtered_clients;
  std::vector<std::uint64_t> ids;
  for (const auto& client : filtered ? clients : awaiting_ids) {
    if (auto id = actor_id_of(client); id != 0)
      ids.push_back(id);
    else if (!client.empty() && !unresolved_clients.contains(client))
      return resolve_client(client);
  }
  if (ids.size() < clients.size() || !filtered)
    ids.clear();
  auto range = cursor->request(now);
  self->request(parts.chain, events_timeout, chain::get_market_events{range.from, range.to, std::move(ids)})
      .then([this](const std::vector<market_event>& events) { on_events(events); },
            [this](const caf::error& e) { on_events_error(from_caf(e)); });
}

void tracker_state::resolve_client(const address& client) {
  resolving_client = true;
  auto go_on = [this] {
    resolving_client = false;
    read_events();
    work();
  };
  self->request(parts.chain, tracker_timeout, chain::lookup_id{client})
      .then(
          [this, client, go_on](const address& id) {
            client_ids[client] = id;
            unresolved_clients.insert(client); // an answer that is no id must not be requested in a loop
            go_on();
          },
          [this, client, go_on](const caf::error&) {
            unresolved_clients.insert(client);
            go_on();
          });
}

void tracker_state::on_events_error(const error& why) {
  auto& c = cursor.value();
  auto gap_before = c.gap_until(), read_before = c.read_until();
  bool at_once = c.failed(why.code, now);
  if (why.code != errc::out_of_sync && why.code != errc::compacted && !std::exchange(events_failing, true))
    spdlog::warn("deal_tracker: cannot read market events: {}", to_string(why));
  after_events(read_before, gap_before, at_once);
}

void tracker_state::on_events(const std::vector<market_event>& events) {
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
          due.mark(uuid);
        }
      }
    } else if (e.what == market_event::kind::published && (may_be_ours(e) || may_be_unrecorded(e))) {
      candidates.try_emplace(e.id, candidate{address::from_id(e.provider), e.message, e.height});
    }
  }
  auto& c = cursor.value();
  auto gap_before = c.gap_until(), read_before = c.read_until();
  c.succeeded(now);
  events_failing = false;
  check_candidates();
  after_events(read_before, gap_before, true);
}

void tracker_state::after_events(epoch read_before, epoch gap_before, bool read_on) {
  const auto& c = cursor.value();
  if (c.gap_until() > gap_before && c.gap_until() - read_before > noticeable_gap) {
    spdlog::warn("deal_tracker: the chain node does not have the market events of epochs {} to {}",
                 read_before.value + 1, c.gap_until().value);
    mark_due(true, false);
  }
  if (read_on)
    read_events();
  if (!read_on || c.read_until() >= now - 1)
    mark_undecided();
  work();
}

} // namespace weir
