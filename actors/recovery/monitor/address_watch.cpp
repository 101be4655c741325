#include "actors/recovery/monitor/address_watch.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/deals/event_cursor.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/tables.hpp"
#include "actors/recovery/rebuild/remote_pieces.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

constexpr const char* watch_position_key = "watch";
/// Of the market, and of each warm set. The newest are kept, because they have the newest part.
constexpr std::size_t max_unknown_copies = 128;
constexpr std::size_t max_watched_addresses = 64;
/// How long an unknown piece is tried that no provider returns.
constexpr epoch_delta max_unreadable_time = 7 * epochs_per_day;

struct set_position {
  std::uint64_t set = 0, next_piece = 0;
  epoch stuck_since = no_epoch;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("set", s.set);
    v("nextPiece", s.next_piece);
    v("stuckSince", s.stuck_since);
  }
};

struct watch_position {
  static constexpr std::uint32_t version = 1;
  epoch events_until = no_epoch;
  std::vector<deal_id> unread; ///< their pieces are unknown
  std::vector<set_position> sets;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("eventsUntil", s.events_until);
    v("unread", s.unread);
    v("sets", s.sets);
  }
};

cid piece_of_copy(const warm::stored_piece& copy) {
  const auto parsed = parse_piece_cid_v2(copy.piece);
  return parsed ? piece_cid_v1(parsed->root) : cid{};
}

template <class T>
void keep_newest_copy(std::vector<T>& copies, const T& next) {
  if (copies.size() >= max_unknown_copies)
    copies.erase(copies.begin());
  copies.push_back(next);
}

class address_watch {
public:
  address_watch(const outside_calls& outside, watch_position from)
      : outside_{outside}, head_{outside.env.clock->now()}, position_{std::move(from)} {}

  result<watch_findings> run(epoch_delta max_span) {
    // A chain node may serve only one of the two. The other's position then stays where it is.
    watch_findings found;
    for (const auto& outcome : {read_market(max_span), read_warm_sets()})
      if (!outcome && outcome.error().code != errc::unsupported && outcome.error().code != errc::out_of_sync)
        found.outcome = outcome;
    if (!position_.unread.empty() || !unknown_sets_.empty()) {
      WEIR_TRY(found.foreign, open_unknown_pieces());
    }
    found.position = {catalog_local_table, watch_position_key, records::encode(position_)};
    return found;
  }

private:
  /// A piece is recorded before it is offered, so the records are read after the chain.
  result<bool> is_unknown(const cid& id) const {
    WEIR_TRY(const auto record, outside_.env.look()->find<piece>(id));
    return !record && !id.empty();
  }

  result<std::vector<std::uint64_t>> client_ids() const {
    WEIR_TRY(auto wallets, outside_.env.look()->list<wallet_address>());
    std::ranges::stable_sort(wallets, {}, [](const auto& w) { return !w.value.is_default; });
    std::vector<std::uint64_t> ids;
    for (const auto& w : wallets) {
      if (!w.value.instance.value.empty() || ids.size() == max_watched_addresses)
        continue;
      if (const auto id = outside_.ask(outside_.chain, chain::lookup_id{w.value.addr}))
        ids.push_back(id->id());
      else if (id.error().code != errc::not_found)
        return id.error();
    }
    return ids;
  }

  /// An event that comes from a scanned message does not name its client.
  status note_event(const market_event& e, const std::vector<std::uint64_t>& clients) {
    if (e.what != market_event::kind::published || (e.client != 0 && std::ranges::count(clients, e.client) == 0)
        || std::ranges::count(position_.unread, e.id) != 0)
      return {};
    const auto found = outside_.ask(outside_.chain, chain::get_deal{e.id});
    if (!found)
      return found.error().code == errc::not_found ? status{} : found.error();
    WEIR_TRY(const bool is_new, is_unknown(found->piece));
    if (is_new && std::ranges::any_of(clients, [&](std::uint64_t id) { return address::from_id(id) == found->client; }))
      keep_newest_copy(position_.unread, e.id);
    return {};
  }

  status read_market(epoch_delta max_span) {
    auto& until = position_.events_until;
    if (until >= head_)
      return {};
    WEIR_TRY(const auto clients, client_ids());
    if (until == no_epoch)
      until = std::max(head_ - max_span, epoch{0});
    if (clients.empty())
      until = head_ - 1;
    const auto first_span_end = until + max_span;
    // What was not final at the last search may have been replaced since.
    const auto finality = std::clamp<epoch_delta>(head_ - outside_.env.clock->finalized(), 0, 30);
    event_cursor cursor{std::max(until - finality, epoch{0}), no_epoch};
    while (!clients.empty() && cursor.can_request(head_)) {
      const auto range = cursor.request(head_);
      const auto events = outside_.ask(outside_.chain, chain::get_market_events{range.from, range.to, clients});
      if (!events && !cursor.failed(events.error().code, head_))
        return events.error();
      if (!events)
        continue;
      for (const auto& e : *events)
        WEIR_CHECK(note_event(e, clients));
      cursor.succeeded(head_);
      if (cursor.read_until() >= first_span_end && cursor.read_until() < head_ - max_span)
        cursor.skip(head_ - max_span);
      until = std::max(until, cursor.read_until());
    }
    return {};
  }

  set_position& position_of(std::uint64_t set) {
    const auto found = std::ranges::find(position_.sets, set, &set_position::set);
    return found != position_.sets.end() ? *found : position_.sets.emplace_back(set_position{set});
  }

  status read_warm_set(const warm::data_set& set) {
    warm::stored_set unknown{set};
    auto end = position_of(set.id).next_piece;
    for (std::optional next = end; next;) {
      WEIR_TRY(const auto page, outside_.ask_warm(warm::list_pieces{set.id, *next}));
      for (const auto& copy : page.pieces) {
        WEIR_TRY(const bool is_new, is_unknown(piece_of_copy(copy)));
        if (is_new)
          keep_newest_copy(unknown.pieces, copy);
        end = copy.id + 1;
      }
      next = page.next;
    }
    if (!unknown.pieces.empty()) {
      WEIR_TRY(unknown.provider, outside_.ask_warm(warm::get_provider{set.provider_id}));
      unknown_sets_.push_back(std::move(unknown));
    }
    position_of(set.id).next_piece = end;
    return {};
  }

  status read_warm_sets() {
    WEIR_TRY(const auto account, outside_.env.look()->find<warm::account_record>(warm::account_record::key));
    if (!account)
      return {};
    WEIR_TRY(payer_, eth_address::from_filecoin(account->value.payer));
    WEIR_TRY(const auto sets, outside_.ask_warm(warm::list_data_sets{payer_}));
    for (const auto& set : sets)
      if (set.end == no_epoch || set.end > head_)
        WEIR_CHECK(read_warm_set(set));
    return {};
  }

  /// The world as a recovery would see it if only the unknown pieces existed.
  result<sources> sources_of_unknown() const {
    WEIR_TRY(const auto info, outside_.ask(outside_.chain, chain::get_info{}));
    sources from{info.network, head_, outside_.env.clock->finalized()};
    from.lookup_id = [this](const address& of) { return outside_.ask(outside_.chain, chain::lookup_id{of}); };
    from.get_deal = [this](deal_id id) { return outside_.ask(outside_.chain, chain::get_deal{id}); };
    from.get_miner = [this](const address& id) { return outside_.ask(outside_.chain, chain::get_miner{id}); };
    from.list_warm_sets = [this](const eth_address&) { return result<std::vector<warm::stored_set>>{unknown_sets_}; };
    from.get_warm_prices = [this] { return outside_.ask_warm(warm::get_prices{}); };
    from.providers = outside_.providers();
    from.progress = [](const std::string&) {};
    return from;
  }

  result<std::vector<catalog_check>> open_unknown_pieces() {
    WEIR_TRY(const auto from, sources_of_unknown());
    deal_search search{from};
    for (const auto id : position_.unread)
      WEIR_CHECK(search.add_deal(id));
    if (!unknown_sets_.empty())
      WEIR_CHECK(search.add_warm_payer(payer_));
    WEIR_TRY(auto keys, current_keys(*outside_.env.archive));
    remote_pieces pieces{from, std::move(keys)};
    WEIR_CHECK(pieces.probe(search));

    std::vector<catalog_check> foreign;
    std::set<cid> unreadable;
    for (const auto& [id, p] : pieces.all())
      if (p.kind == piece_kind::encrypted && p.problem.empty())
        foreign.push_back({.piece = id, .is_foreign = true, .since = head_, .part = p.part});
      else if (p.kind == piece_kind::plain && is_of_this_program(search, p))
        foreign.push_back({.piece = id, .is_foreign = true, .since = head_, .is_plain = true});
      else if (p.kind == piece_kind::encrypted || p.kind == piece_kind::unreadable)
        unreadable.insert(id);
    keep_for_next_search(search, unreadable);
    return foreign;
  }

  /// Other programs can use the account for warm sets of their own.
  bool is_of_this_program(const deal_search& search, const remote_piece& p) const {
    if (!p.has_only_warm_copies())
      return true;
    return std::ranges::any_of(search.warm_copies().at(p.id), [this](const listed_copy& copy) {
      return outside_.env.look()->get<warm::set_record>(warm::word_text(copy.in->set.client_id)).ok();
    });
  }

  void keep_for_next_search(const deal_search& search, const std::set<cid>& unreadable) {
    position_.unread.clear();
    for (const auto& [id, d] : search.deals())
      if (unreadable.contains(d.piece) && head_ < d.start + max_unreadable_time)
        position_.unread.push_back(id);
    for (const auto& each : unknown_sets_) {
      auto& at = position_of(each.set.id);
      const auto first = std::ranges::find_if(
          each.pieces, [&](const warm::stored_piece& copy) { return unreadable.contains(piece_of_copy(copy)); });
      const auto since = at.stuck_since == no_epoch ? head_ : at.stuck_since;
      const bool retries = first != each.pieces.end() && head_ < since + max_unreadable_time;
      at = {at.set, retries ? first->id : at.next_piece, retries ? since : no_epoch};
    }
  }

  const outside_calls& outside_;
  epoch head_;
  watch_position position_;
  eth_address payer_;
  std::vector<warm::stored_set> unknown_sets_; ///< each with only its unknown pieces
};

} // namespace

result<watch_findings> find_foreign_pieces(const outside_calls& outside, epoch_delta max_span) {
  WEIR_TRY(const auto row, outside.env.records().local_find(catalog_local_table, watch_position_key));
  return address_watch{outside, records::decode<watch_position>(row.value_or("")).value_or({})}.run(max_span);
}

status skip_market_events(const domain& env, bool only_first) {
  WEIR_TRY(const auto row, env.records().local_find(catalog_local_table, watch_position_key));
  if (row && only_first)
    return {};
  auto position = records::decode<watch_position>(row.value_or("")).value_or({});
  position.events_until = env.clock->now();
  const records::local_mutation saved{catalog_local_table, watch_position_key, records::encode(position)};
  return env.records().local_write({&saved, 1}, records::durability::lazy);
}

} // namespace weir::recovery
