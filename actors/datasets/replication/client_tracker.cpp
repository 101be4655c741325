#include "actors/datasets/replication/client_tracker.hpp"

#include "actors/datasets/replication/chain_deals.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/codec.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>
#include <mutex>

namespace weir::datasets {

namespace tracking {

constexpr epoch_delta pass_interval = 10, explorer_interval = 120, max_event_range = 720;
/// Without other changes the height is written this rarely, because the journal keeps every write.
constexpr epoch_delta height_interval = 120;
constexpr std::size_t listed_per_pass = 200;

/// What one pass has learned.
struct client_pass {
  tracked_client client;
  address id; ///< its f0 address
  epoch finalized = no_epoch;
  std::set<deal_id> ids{};
  chain_deals found{};
};

/// The state of a deal that the chain no longer has.
deal_state ended_state(const tracked_deal& d, epoch finalized) {
  if (d.activation == no_epoch)
    return deal_state::failed;
  return finalized >= d.expiration ? deal_state::expired : deal_state::slashed;
}

tracked_deal tracked_from(const address& client, const chain_deal& d, epoch finalized) {
  tracked_deal made{client,     d.id,     d.provider, d.piece,        d.padded_size, d.label,
                    d.verified, d.sector, d.start,    d.sector_start, d.end};
  if (d.slashed != no_epoch || finalized >= (d.sector_start == no_epoch ? d.start : d.end))
    made.state = d.slashed != no_epoch ? deal_state::slashed : ended_state(made, finalized);
  else if (d.sector_start != no_epoch)
    made.state = deal_state::active;
  return made;
}

result<transaction_builder> record_pass(const records::reader& state, const client_pass& pass) {
  transaction_builder t;
  const auto& client = pass.client.client;
  WEIR_TRY(const auto before, state.find<tracked_client>(client));
  if (!before)
    return t;
  std::size_t changed = 0;
  for (const auto& [id, on_chain] : pass.found) {
    WEIR_TRY(const auto known, state.find<tracked_deal>({client, id.value}));
    const bool is_clients = on_chain && on_chain->client == pass.id; // an explorer also lists a provider's deals
    if (!is_clients && (!known || !is_good(known->value.state)))
      continue;
    auto after = is_clients ? tracked_from(client, *on_chain, pass.finalized) : known->value;
    if (!is_clients)
      after.state = ended_state(after, pass.finalized);
    if (!known || records::encode(known->value) != records::encode(after)) {
      t.put(after);
      ++changed;
    }
  }
  const auto& old = before->value;
  const bool news = changed > 0 || old.problem.message != pass.client.problem.message;
  if (news || old.last_listed != pass.client.last_listed || old.last_height == no_epoch
      || pass.client.last_height - old.last_height >= height_interval)
    t.update(*before, pass.client);
  if (news)
    t.say(event_kind::client_changed, filecoin::to_text(client), {}, {records::fact("deals", changed)});
  return t;
}

class client_tracker : public service {
public:
  client_tracker(chain_actor chain, std::shared_ptr<const dataset_backends> backends)
      : service{{.events = {event_kind::client_tracked}}}, chain_{std::move(chain)}, backends_{std::move(backends)} {}

private:
  struct schedule {
    epoch next_listing = no_epoch, next_review = no_epoch;
    epoch read_until = no_epoch; ///< can be ahead of the record
    std::vector<deal_id> listed; ///< by the explorer and not read yet, the highest first
    problem explorer_problem;
  };

  status start(const records::reader& state) override {
    return state.each<tracked_client>(
        [this](const stored<tracked_client>& c) { mark(filecoin::to_text(c.value.client)); });
  }

  void on_event(const event& e) override {
    clients_[e.subject] = {};
    mark(e.subject);
  }

  task<nothing> reconcile(const std::string& key) override {
    WEIR_CO_TRY(const auto client, filecoin::parse_address(key));
    WEIR_CO_TRY(const auto record, newest()->find<tracked_client>(client));
    if (!record) {
      clients_.erase(key);
      co_return nothing{};
    }
    client_pass pass{record->value, {}, env().clock->finalized()};
    if (pass.finalized == no_epoch) {
      mark_at(key, current_epoch() + 1);
      co_return nothing{};
    }
    pass.client.last_height = std::max(pass.client.last_height, clients_[key].read_until);
    const auto began = current_epoch();
    WEIR_AWAIT_RESULT(const auto outcome, read_pass(key, pass));
    if (*env().stopping)
      co_return fail(errc::shutting_down);
    if (!outcome) { // the cursors stay where they were
      clients_[key] = {};
      mark_at(key, began + explorer_interval);
      pass.client = record->value;
      pass.client.problem = {outcome.error().code, outcome.error().message};
    }
    crash_point("client.read");
    WEIR_AWAIT_CHECK(commit([&pass](const records::reader& state) { return record_pass(state, pass); }));
    WEIR_CO_CHECK(outcome);
    auto& due = clients_[key];
    due.read_until = pass.client.last_height;
    const bool is_behind = !due.listed.empty() || due.read_until + pass_interval < pass.finalized;
    mark_at(key, is_behind ? began : began + pass_interval);
    co_return nothing{};
  }

  task<nothing> read_pass(const std::string& key, client_pass& pass) {
    WEIR_AWAIT(pass.id, ask(chain_timeout, chain_, chain::lookup_id{pass.client.client}));
    WEIR_AWAIT_CHECK(list_from_explorer(key, pass));
    WEIR_CO_CHECK(review(key, pass));
    WEIR_AWAIT_CHECK(read_events(key, pass));
    WEIR_AWAIT(pass.found, read_chain_deals(*this, chain_, std::vector<deal_id>(pass.ids.begin(), pass.ids.end())));
    co_return nothing{};
  }

  /// A failing explorer does not stop the tracking of events.
  task<nothing> list_from_explorer(const std::string& key, client_pass& pass) {
    auto& due = clients_[key];
    if (backends_->list_deals && due.listed.empty() && due.next_listing <= pass.finalized) {
      due.next_listing = pass.finalized + explorer_interval;
      const auto list = [backends = backends_, id = pass.id, after = pass.client.last_listed] {
        static std::mutex explorer; // its client has state, and a call of an earlier term as leader may still run
        const std::lock_guard lock{explorer};
        return backends->list_deals(id, after);
      };
      WEIR_AWAIT_RESULT(const auto ids, run_blocking(pool_lane::transfer, list));
      due.explorer_problem = ids ? problem{} : problem{ids.error().code, ids.error().message};
      due.listed = ids.value_or({});
      std::ranges::sort(due.listed, std::greater{});
    }
    pass.client.problem = due.explorer_problem;
    for (; !due.listed.empty() && pass.ids.size() < listed_per_pass; due.listed.pop_back()) {
      pass.client.last_listed = due.listed.back();
      pass.ids.insert(due.listed.back());
    }
    co_return nothing{};
  }

  /// No event announces that a deal missed its start or reached its end.
  status review(const std::string& key, client_pass& pass) {
    auto& due = clients_[key].next_review;
    if (due > pass.finalized)
      return {};
    const bool all = due == epoch{0};
    due = pass.finalized + explorer_interval;
    const auto check = [&pass, all](const stored<tracked_deal>& row) {
      const auto& d = row.value;
      if (is_good(d.state) && (all || pass.finalized >= (d.activation == no_epoch ? d.start : d.expiration)))
        pass.ids.insert(d.id);
    };
    return newest()->each<tracked_deal>(check, {records::encode_prefix(pass.client.client), {}});
  }

  task<nothing> read_events(const std::string& key, client_pass& pass) {
    const auto final = std::min(pass.finalized, current_epoch() - 1);
    auto& height = pass.client.last_height;
    height = height == no_epoch ? final : height;
    const auto to = std::min(final, height + max_event_range);
    if (to <= height)
      co_return nothing{};
    WEIR_AWAIT_RESULT(const auto events,
                      ask(30 * chain_timeout, chain_, chain::get_market_events{height + 1, to, {pass.id.id()}}));
    if (!events && events.error().code != errc::compacted)
      co_return events.error();
    if (!events)
      clients_[key].next_review = epoch{0}; // the chain node has lost these events: every live deal is read again
    for (const auto& e : events.value_or({}))
      if (e.client == 0 || e.client == pass.id.id())
        pass.ids.insert(e.id);
    height = to;
    co_return nothing{};
  }

  chain_actor chain_;
  std::shared_ptr<const dataset_backends> backends_;
  std::map<std::string, schedule> clients_;
};

} // namespace tracking

std::shared_ptr<service> make_client_tracker(chain_actor chain, std::shared_ptr<const dataset_backends> backends) {
  return std::make_shared<tracking::client_tracker>(std::move(chain), std::move(backends));
}

} // namespace weir::datasets
