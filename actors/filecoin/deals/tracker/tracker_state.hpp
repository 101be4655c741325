#pragma once
// The deal tracker's class (internal to this folder; see deal_tracker.hpp).
//
// An item is a deal's UUID, and its pass compares the record with the chain. Events, candidate ids and providers are
// read outside the passes. Whatever fails is retried with the next head.
#include "actors/filecoin/deals/tracker/deal_tracker.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/event_cursor.hpp"
#include "actors/model/deals/judge.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/subscription.hpp"

namespace weir {

/// How long the tracker waits for the chain or a provider.
inline constexpr std::chrono::seconds tracker_timeout{60};

class deal_tracker final : public service {
public:
  deal_tracker(tracker_parts parts, deal_policy policy);

private:
  struct followed {
    deal_state state = deal_state::proposed;
    deal_id id;
    address client, provider;
    epoch created_at = no_epoch, start = no_epoch, sector_start = no_epoch;
    bool fate_unknown = false;
    epoch next_look = no_epoch; ///< on the chain, unless an event names it earlier
    epoch missing_since = no_epoch;
    std::pair<epoch, market_event::kind> last_event{no_epoch, {}}; ///< the newest that named it; ranges overlap
    epoch next_hint = no_epoch; ///< when the provider of a deal without an id is asked again
    epoch_delta hint_wait = 0;
    epoch failure_reported_at = no_epoch; ///< by the provider, with these words:
    std::string failure;

    void note_failure(epoch at, std::string words) {
      if (failure_reported_at == no_epoch)
        failure_reported_at = at;
      failure = std::move(words);
    }
  };

  /// An id on chain that may be that of a deal without one.
  struct candidate {
    address provider;
    cid message;
    epoch seen_at = no_epoch;
    deal_uuid named_for = {};         ///< by its provider; empty if the id comes from the chain
    bool open = false, tried = false; ///< a request is open; one was made at this head
  };

  status start(const records::reader& state) override;
  void on_event(const event& e) override { reload(deal_uuid{e.subject}); }
  void on_tick(epoch height) override;
  task<nothing> on_heads(const request_context& c, const apply_heads& q);
  static std::vector<event_kind> kinds();
  void advance(const head_changes& heads);
  void reload(const deal_uuid& id);
  void follow(const deal& x);
  void forget_id(deal_id id, const deal_uuid& of);
  void forget_late(epoch read_until);
  void mark_due(bool all, bool reorganised);

  // the pass over one deal
  task<nothing> reconcile(const std::string& key) override;
  task<nothing> check_deal(const deal_uuid& id);
  task<std::optional<chain_deal>> read_chain_deal(const deal& x);
  task<nothing> commit_end(const deal& x, verdict v);
  task<nothing> commit_move(const deal& x, const verdict& v, const std::optional<chain_deal>& theirs);
  deal_moment moment_now() const { return {current_epoch(), now()}; }

  // reading events: tracker_events.cpp
  void start_cursor();
  void save_cursor();
  /// 0 if it is not known.
  std::uint64_t actor_id_of(const address& client) const;
  task<nothing> read_events();
  void skip_unneeded_events();
  std::optional<address> client_to_resolve() const;
  std::vector<std::uint64_t> client_filter() const;
  std::set<address> clients(bool only_without_id) const;
  task<bool> read_next_range();
  void on_market_events(const std::vector<market_event>& events);

  // finding ids: tracker_ids.cpp
  bool has_candidates(const address& provider) const;
  void check_candidates();
  task<nothing> check_candidate(deal_id id);
  task<bool> identify(deal_id id, candidate c);
  task<bool> match(const chain_deal& theirs, cid message);
  result<std::vector<deal>> proposals_like(const chain_deal& theirs) const;
  task<nothing> query_provider(deal x);
  task<nothing> note_delay(const deal_uuid& uuid, const provider_deal_status& s);
  void on_provider_status(const deal_uuid& uuid, const provider_deal_status& s);

  // deals that a lost node has signed: tracker_adoption.cpp
  void begin_adoption(epoch read_until);
  bool may_be_unrecorded(const market_event& e) const;
  /// The wallet address with this f0 address, if it has paid for a followed deal; otherwise empty.
  address payer_of(const address& client_id) const;
  task<nothing> adopt_unrecorded(const chain_deal& theirs);

  // deals without an id: tracker_fate.cpp
  void mark_undecided();
  task<nothing> decide_without_id(const deal& x);
  task<nothing> commit_unknown(const deal& x);
  task<nothing> resolve(const request_context& c, const resolve_deal& q);

  tracker_parts parts;
  deal_policy policy;

  epoch head = no_epoch, finalized = no_epoch;
  std::map<deal_uuid, followed> deals;
  std::map<deal_id, std::set<deal_uuid>> by_id; ///< several where others imported it
  std::optional<event_cursor> cursor;           ///< from the first head on
  epoch saved_until = no_epoch;                 ///< where a restart goes on
  epoch adopt_until = no_epoch;                 ///< deals without a record that are published until then are adopted
  bool is_reading_events = false;
  std::map<deal_id, candidate> candidates;
  std::size_t open_candidates = 0;
  std::set<address> unresolved_clients;  ///< were looked up at this head
  std::map<address, address> client_ids; ///< key address → f0
};

} // namespace weir
