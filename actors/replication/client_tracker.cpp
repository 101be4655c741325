#include "actors/replication/client_tracker.hpp"

#include "actors/replication/chain_deals.hpp"
#include "actors/replication/reconciler.hpp"
#include "actors/support/request.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/codec.hpp"

#include <algorithm>

namespace weir {

namespace datasets::tracking {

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

class client_tracker : public reconciler {
public:
  client_tracker(chain_actor chain, std::shared_ptr<const dataset_backends> backends)
      : reconciler{"client_tracker", {event_kind::client_tracked}}, chain_{std::move(chain)}, backends_{std::move(
                                                                                                  backends)} {}

private:
  using pass_ptr = std::shared_ptr<client_pass>;

  struct schedule {
    epoch next_pass = no_epoch, next_listing = no_epoch, next_review = no_epoch;
    epoch read_until = no_epoch; ///< can be ahead of the record
    std::vector<deal_id> listed; ///< by the explorer and not read yet, the highest first
    problem explorer_problem;
  };

  status start(const records::reader& state) override {
    return state.each<tracked_client>(
        [this](const stored<tracked_client>& c) { clients_[filecoin::to_text(c.value.client)]; });
  }

  void on_event(const event& e) override {
    clients_[e.subject] = {};
    mark(e.subject);
  }

  void on_tick(epoch now) override {
    for (auto& [key, due] : clients_)
      if (due.next_pass <= now) {
        due.next_pass = now + pass_interval;
        mark(key);
      }
  }

  status reconcile(const std::string& key, const done_function& done) override {
    WEIR_TRY(const auto client, filecoin::parse_address(key));
    WEIR_TRY(const auto record, domain_.look()->find<tracked_client>(client));
    if (!record || domain_.clock->finalized() == no_epoch) {
      if (!record)
        clients_.erase(key);
      done({});
      return {};
    }
    const auto pass = std::make_shared<client_pass>(client_pass{record->value, {}, domain_.clock->finalized()});
    pass->client.last_height = std::max(pass->client.last_height, clients_[key].read_until);
    const auto resolved = [this, key, pass, done](const address& id) {
      pass->id = id;
      list_from_explorer(key, *pass);
      const auto reviewed = review(key, *pass);
      reviewed ? read_events(key, pass, done) : done(reviewed);
    };
    request_by(
        self_, chain_, chain_timeout, resolved,
        [this, key, pass, done](const caf::error& e) { finish_pass(key, pass, from_caf(e), done); },
        chain::lookup_id{client});
    return {};
  }

  /// A failing explorer does not stop the tracking of events.
  void list_from_explorer(const std::string& key, client_pass& pass) {
    auto& due = clients_[key];
    if (backends_->list_deals && due.listed.empty() && due.next_listing <= pass.finalized) {
      due.next_listing = pass.finalized + explorer_interval;
      const auto ids = backends_->list_deals(pass.id, pass.client.last_listed);
      due.explorer_problem = ids ? problem{} : problem{ids.error().code, ids.error().message};
      due.listed = ids.value_or({});
      std::ranges::sort(due.listed, std::greater{});
    }
    pass.client.problem = due.explorer_problem;
    for (; !due.listed.empty() && pass.ids.size() < listed_per_pass; due.listed.pop_back()) {
      pass.client.last_listed = due.listed.back();
      pass.ids.insert(due.listed.back());
    }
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
    return domain_.look()->each<tracked_deal>(check, {records::encode_prefix(pass.client.client), {}});
  }

  void read_events(const std::string& key, const pass_ptr& pass, const done_function& done) {
    const auto final = std::min(pass->finalized, domain_.clock->now() - 1);
    auto& height = pass->client.last_height;
    height = height == no_epoch ? final : height;
    const auto to = std::min(final, height + max_event_range);
    if (to <= height)
      return read_deals(key, pass, done);
    const auto on_events = [this, key, pass, done, to](const std::vector<market_event>& events) {
      for (const auto& e : events)
        if (e.client == 0 || e.client == pass->id.id())
          pass->ids.insert(e.id);
      pass->client.last_height = to;
      read_deals(key, pass, done);
    };
    const auto on_error = [this, key, pass, done, to](const caf::error& e) {
      if (from_caf(e).code != errc::compacted)
        return finish_pass(key, pass, from_caf(e), done);
      clients_[key].next_review = epoch{0}; // the chain node has lost these events: every live deal is read again
      pass->client.last_height = to;
      read_deals(key, pass, done);
    };
    request_by(self_, chain_, 30 * chain_timeout, on_events, on_error,
               chain::get_market_events{height + 1, to, {pass->id.id()}});
  }

  void read_deals(const std::string& key, const pass_ptr& pass, const done_function& done) {
    read_chain_deals(self_, chain_, {pass->ids.begin(), pass->ids.end()},
                     [this, key, pass, done](const result<chain_deals>& found) {
                       pass->found = found.value_or({});
                       finish_pass(key, pass, found ? status{} : found.error(), done);
                     });
  }

  /// After an error the cursors stay where they were.
  void finish_pass(const std::string& key, const pass_ptr& pass, const status& outcome, const done_function& done) {
    if (*domain_.stopping)
      return;
    if (!outcome) {
      clients_[key] = {.next_pass = domain_.clock->now() + explorer_interval};
      if (const auto record = domain_.look()->get<tracked_client>(pass->client.client))
        pass->client = record->value;
      pass->client.problem = {outcome.error().code, outcome.error().message};
    }
    (void)commit([pass](const records::reader& newest) { return record_pass(newest, *pass); },
                 [this, key, pass, outcome, done](const status& committed) {
                   if (outcome && committed) {
                     auto& due = clients_[key];
                     due.read_until = pass->client.last_height;
                     if (!due.listed.empty() || due.read_until + pass_interval < pass->finalized)
                       mark(key);
                   }
                   done(outcome ? committed : outcome);
                 });
  }

  chain_actor chain_;
  std::shared_ptr<const dataset_backends> backends_;
  std::map<std::string, schedule> clients_;
};

} // namespace datasets::tracking

reconciler_actor spawn_client_tracker(caf::actor_system& system, domain d, chain_actor chain,
                                      std::shared_ptr<const dataset_backends> backends) {
  auto logic = std::make_shared<datasets::tracking::client_tracker>(std::move(chain), std::move(backends));
  return datasets::reconciler::spawn(system, std::move(d), std::move(logic), true);
}

} // namespace weir
