#pragma once
// The deal tracker's logic (internal to actors/deals; see deal_tracker.hpp).
#include "actors/deals/records/deal_records.hpp"
#include "actors/deals/tracker/deal_tracker.hpp"
#include "actors/deals/tracker/event_cursor.hpp"
#include "actors/deals/tracker/judge.hpp"
#include "actors/support/subscription.hpp"
#include "actors/support/work_queue.hpp"
#include "messages/actors/deal_resolution.hpp"

#include <caf/typed_response_promise.hpp>

namespace weir {

using deal_tracker_impl = deal_tracker_actor::extend<follows_log>::extend_with<deal_resolver_actor>;

/// How long the tracker waits for the chain, the wallet or a provider.
inline constexpr std::chrono::seconds tracker_timeout{60};

struct tracker_state {
  explicit tracker_state(deal_tracker_impl::pointer self) : self{self} {}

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

  void start();
  static std::vector<event_kind> kinds();
  void hear(const head_changes& heads);
  void reload(const deal_uuid& id);
  void follow(const deal& x);
  void forget_late(epoch read_until);
  void mark_due(bool all, bool reorganised);
  void work();

  // reading events: tracker_events.cpp
  void start_cursor();
  void save_cursor();
  /// 0 if it is not known.
  std::uint64_t actor_id_of(const address& client) const;
  void resolve_client(const address& client);
  void read_events();
  void on_events(const std::vector<market_event>& events);
  void on_events_error(const error& why);
  void after_events(epoch read_before, epoch gap_before, bool read_on);

  // finding ids: tracker_ids.cpp
  using match_done = std::function<void(const result<bool>&)>; ///< true: it is ours, and that is committed
  bool has_candidates(const address& provider) const;
  void check_candidates();
  void checked(deal_id id, bool answered);
  void match(const chain_deal& theirs, const cid& message, const match_done& done);
  void adopt(const deal_uuid& uuid, const chain_facts& facts, const match_done& done);
  void ask_provider(const deal& x);
  void note_delay(const deal_uuid& uuid, const provider_deal_status& s);
  void on_provider_status(const deal_uuid& uuid, const provider_deal_status& s);

  // deals that a lost node has signed: tracker_adoption.cpp
  void begin_adoption(epoch read_until);
  bool may_be_unrecorded(const market_event& e) const;
  /// The wallet address with this f0 address, if it has paid for a followed deal; otherwise empty.
  address payer_of(const address& client_id) const;
  void adopt_unrecorded(const chain_deal& theirs, const match_done& done);

  // deals without an id: tracker_fate.cpp
  void mark_undecided();
  void decide_without_id(const deal& x);
  void commit_unknown(const deal& x);
  caf::typed_response_promise<nothing> resolve(const resolve_deal& request);
  void resolve_as_published(const deal& x, deal_id id, const std::function<void(const status&)>& done);

  // looking at one deal
  void look(const deal_uuid& id);
  void missed(const deal& x);
  void look_again(const deal_uuid& id);
  void judge_now(const deal& x, const std::optional<chain_deal>& found);
  void commit_end(const deal& x, const verdict& v);
  void commit_move(const deal& x, const verdict& v, const chain_facts& facts);
  void looked(const deal_uuid& id);
  void forget_id(deal_id id, const deal_uuid& of);
  deal_moment moment_now() const { return {d.clock->now(), d.world.wall()}; }

  static constexpr const char* name = "deal_tracker";
  deal_tracker_impl::pointer self;
  domain d;
  tracker_parts parts;
  deal_policy policy;

  epoch now = no_epoch, finalized = no_epoch;
  std::map<deal_uuid, followed> deals;
  std::map<deal_id, std::set<deal_uuid>> by_id; ///< several where others imported it
  work_queue<deal_uuid> due{8};
  bool in_work = false;
  std::optional<event_cursor> cursor; ///< from the first head on
  epoch saved_until = no_epoch;       ///< where a restart goes on
  epoch adopt_until = no_epoch;       ///< deals without a record that are published until then are adopted
  bool resolving_client = false, events_failing = false;
  std::map<deal_id, candidate> candidates;
  std::size_t open_candidates = 0;
  std::set<address> unresolved_clients;  ///< were looked up at this head
  std::map<address, address> client_ids; ///< key address → f0
};

} // namespace weir
