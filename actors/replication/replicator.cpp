#include "actors/replication/replicator.hpp"

#include "actors/deals/rollup_rules.hpp"
#include "actors/replication/reconciler.hpp"
#include "actors/replication/replications.hpp"
#include "actors/support/request.hpp"
#include "actors/support/subscription.hpp"
#include "storage/records/codec.hpp"

#include <algorithm>
#include <filesystem>

namespace weir {

namespace datasets::replicating {

constexpr std::size_t contents_per_pass = 500, max_car_files = 100'000;

/// One transaction for one replication.
struct replication_pass {
  const records::reader& state;
  const deal_policy& policy;
  const dataset_backends& backends;
  epoch now;
  unix_ms time;
  replication after{};
  transaction_builder t{};
  std::size_t changed = 0;

  /// A deal must not point at a server that does not have the CAR yet.
  result<bool> is_hosted(const content_id& id) const {
    bool all = true;
    if (backends.export_car && !after.url_prefix.empty() && !after.dataset.empty())
      WEIR_CHECK(state.each<placement>(
          [&](const stored<placement>& at) {
            all = all && state.find<exported_car>({after.dataset, at.value.piece}).value_or({}).has_value();
          },
          {records::encode_prefix(id), {}}));
    return all;
  }

  status set_terms(const content_id& id) {
    WEIR_TRY(const auto before, state.get<content>(id));
    auto c = before.value;
    const auto round = std::string{replication_round} + after.id;
    if (c.state == content_state::removed || changed == contents_per_pass)
      return {};
    if (after.state == replication_state::removed || (after.single_deal && after.state == replication_state::failed)) {
      if (after.dataset.empty()) {
        ++changed;
        return drop_content(state, id, now, time, t);
      }
      if (c.terms.round != round) // a newer replication has taken over
        return {};
      c.copies = 0;
      c.terms = {.own = true};
    } else {
      WEIR_TRY(const bool hosted, is_hosted(id));
      const bool running = after.state == replication_state::active
                           || (after.state == replication_state::completed && !after.single_deal);
      c.copies = after.state == replication_state::failed ? 0 : after.min_replicas;
      c.terms = {.own = true,
                 .open = running && hosted && !after.auction && (backends.replication || after.single_deal),
                 .round = round,
                 .client = after.client,
                 .verified = after.verified,
                 .duration = after.duration,
                 .start_offset = after.start_delay,
                 .renew_before = policy.renew_before};
    }
    if (records::encode(c) == records::encode(before.value))
      return {};
    ++changed;
    t.update(before, c).say(event_kind::content_wanted, id.value, c.owner, {records::fact("cid", c.cid)});
    return {};
  }

  /// The problem that keeps a CAR from its deals.
  result<problem> problem_of(const replica& car) {
    if (after.auction) {
      WEIR_TRY(const auto job, state.find<auction_job>({after.id, car.place.piece}));
      return job ? job->value.problem : problem{};
    }
    WEIR_TRY(const auto chosen, state.find<content_selection>(car.place.content));
    if (!chosen || replication_of(chosen->value.round) != after.id)
      return problem{};
    if (after.single_deal)
      t.must_be_unchanged(*chosen); // a deal is not intended after the request has failed
    return chosen->value.problem;
  }

  /// A single deal ends with the provider's answer, or with the first reason why it cannot be proposed.
  status settle_single_deal(const replica& car) {
    WEIR_TRY(const auto deals, deals_of(state, car));
    if (!deals.empty()) {
      after.problem = deals[0].problem;
      if (deals[0].state != deal_state::intended)
        after.state = is_good(deals[0].state) ? replication_state::completed : replication_state::failed;
      return {};
    }
    WEIR_TRY(after.problem, problem_of(car));
    if (after.problem.any() && after.problem.code != errc::overloaded)
      after.state = replication_state::failed;
    return {};
  }

  status count(const std::vector<replica>& cars, std::uint32_t planned, bool is_final) {
    after.total = static_cast<std::uint32_t>(cars.size()) + planned;
    after.completed = after.in_progress = after.active_deals = after.pending_deals = 0;
    problem first;
    for (const auto& car : cars) {
      WEIR_TRY(const auto deals, deals_of(state, car));
      const auto have = tally(deals);
      after.active_deals += have.active;
      after.pending_deals += have.good - have.active;
      after.completed += have.active >= after.min_replicas ? 1 : 0;
      after.in_progress += have.active < after.min_replicas && have.good > 0 ? 1 : 0;
      if (have.good < after.min_replicas && (!first.any() || first.code == errc::overloaded)) {
        WEIR_TRY(const auto why, problem_of(car));
        first = why.any() ? why : first;
      }
    }
    if (after.state == replication_state::active || after.state == replication_state::completed) {
      after.state =
          is_final && after.completed == after.total ? replication_state::completed : replication_state::active;
      after.problem = first;
    }
    return {};
  }

  template <class Row>
  status erase_rows() {
    return state.each<Row>([this](const stored<Row>& row) { t.erase(row.value); },
                           {records::encode_prefix(after.id), {}});
  }

  status run(const std::string& id) {
    WEIR_TRY(const auto before, state.find<replication>(id));
    if (!before)
      return {};
    after = before->value;
    WEIR_TRY(const auto set, state.find<dataset>(after.dataset));
    if (!after.dataset.empty() && (!set || set->value.state == dataset_state::removed))
      after.state = replication_state::removed;
    WEIR_TRY(const auto cars, replicas_of(state, after));
    if (after.single_deal && after.state == replication_state::active)
      WEIR_CHECK(settle_single_deal(cars.at(0)));
    else if (!after.single_deal)
      WEIR_CHECK(count(cars, set ? set->value.generations - set->value.generated : 0,
                       set ? set->value.state == dataset_state::completed : after.inspected));
    std::set<content_id> seen;
    for (const auto& car : cars)
      if (seen.insert(car.place.content).second)
        WEIR_CHECK(set_terms(car.place.content));

    if (after.state != before->value.state && after.state == replication_state::removed) {
      update_replication(*before, after, event_kind::replication_removed, t);
    } else if (after.state == replication_state::removed && changed == 0) {
      WEIR_CHECK(erase_rows<replication_car>());
      WEIR_CHECK(erase_rows<provider_usage>());
      WEIR_CHECK(erase_rows<auction_job>());
      t.remove(*before);
    } else if (changed > 0 || records::encode(after) != records::encode(before->value)) {
      update_replication(*before, after, event_kind::replication_progress, t); // the event causes the next pass
    }
    return {};
  }
};

/// The file itself, or the files of a folder that end in .car, in sorted order.
result<std::vector<std::string>> list_car_files(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code code;
  if (!fs::is_directory(path, code))
    return std::vector{path};
  std::vector<std::string> found;
  for (fs::directory_iterator it{path, code}, end; !code && it != end; it.increment(code)) {
    if (it->path().extension() == ".car" && it->symlink_status(code).type() == fs::file_type::regular)
      found.push_back(it->path().string());
    if (found.size() > max_car_files)
      return fail(errc::too_large, "The folder has more than 100,000 CAR files.", path);
  }
  if (code || found.empty())
    return fail(errc::not_found, code ? "The folder cannot be read." : "The folder has no .car files.", path);
  std::ranges::sort(found);
  return found;
}

result<stored_car> check_claims(const replication& r, const std::string& path, const inspected_car& car) {
  if (r.data_cid.empty() ? car.roots.empty() : std::ranges::find(car.roots, r.data_cid) == car.roots.end())
    return fail(errc::invalid_argument, "The CAR has no root, or `dataCid` is not one of its roots.", path);
  if (r.piece_size != 0 && r.piece_size != car.piece_size)
    return fail(errc::invalid_argument,
                "`pieceSize` is too small. The CAR needs a piece of " + std::to_string(car.piece_size) + " bytes.",
                path);
  if (!r.piece_cid.empty() && r.piece_cid != car.piece)
    return fail(errc::invalid_argument, "`pieceCid` is wrong. The CAR's piece is " + car.piece.text() + ".", path);
  return stored_car{r.data_cid.empty() ? car.roots[0] : r.data_cid, car.piece, car.piece_size, car.car_size,
                    car.blocks};
}

/// Records the next CAR file, or that there is none (an empty `path`), or why it cannot be used.
result<transaction_builder> record_car_file(const records::reader& state, const std::string& id, std::uint32_t number,
                                            const std::string& path, const result<inspected_car>& car, epoch now) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<replication>(id));
  WEIR_TRY(const auto done, state.find<replication_car>({id, number}));
  if (done || !before || before->value.state != replication_state::active)
    return t;
  auto after = before->value;
  const auto add = [&]() -> status {
    if (!car)
      return car.error();
    after.inspected = path.empty();
    if (after.inspected)
      return {};
    WEIR_TRY(const auto checked, check_claims(after, path, *car));
    return add_replication_car(state, after, number, path, checked, now, t);
  };
  if (const auto added = add(); !added) {
    after.state = replication_state::failed;
    after.problem = {added.error().code, (path.empty() ? after.path : path) + ": " + added.error().message};
  }
  update_replication(*before, after, event_kind::replication_progress, t);
  return t;
}

class replicator : public reconciler {
public:
  replicator(car_supplier_actor supplier, deal_policy policy, std::shared_ptr<const dataset_backends> backends)
      : reconciler{"replicator", kinds(), 16}, supplier_{std::move(supplier)}, policy_{std::move(policy)},
        backends_{std::move(backends)} {}

private:
  static constexpr std::string_view files_key = "files of ";

  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {replication_created, replication_changed, replication_progress, replication_removed, dataset_changed,
            dataset_progress,    dataset_completed,   dataset_published,    dataset_removed,     content_problem,
            deal_intended,       deal_proposed,       deal_rejected,        deal_activated,      deal_active,
            deal_failed,         deal_slashed,        deal_expired,         deal_unhealthy,      deal_checked};
  }

  status start(const records::reader& state) override {
    return state.each<replication>([this](const stored<replication>& r) {
      if (!r.value.single_deal || r.value.state == replication_state::active)
        mark(r.value.id);
    });
  }

  void on_event(const event& e) override {
    const auto state = domain_.look();
    const auto kind = to_string(e.kind);
    std::string id;
    if (kind.starts_with("replication."))
      id = e.subject;
    else if (kind.starts_with("dataset."))
      id = by_dataset_.contains(e.subject) ? by_dataset_[e.subject] : "";
    else if (const auto c = state->get<content>(content_id{e.subject}))
      id = replication_of(c->value.terms.round);
    else if (const auto d = state->get<deal>(deal_uuid{e.subject}))
      id = replication_of(d->value.round);
    if (!id.empty())
      mark(id);
  }

  status reconcile(const std::string& key, const done_function& done) override {
    if (key.starts_with(files_key))
      return inspect_next(key.substr(files_key.size()), done);
    if (const auto r = domain_.look()->get<replication>(key); r && !r->value.path.empty() && !r->value.inspected)
      mark(std::string{files_key} + key); // an item of its own, so that deals are counted while a file is read
    else if (r && !r->value.dataset.empty() && r->value.state != replication_state::removed)
      by_dataset_[r->value.dataset] = key;
    const auto build = [this, key](const records::reader& newest) -> result<transaction_builder> {
      replication_pass pass{newest, policy_, *backends_, domain_.clock->now(), domain_.world.wall()};
      WEIR_CHECK(pass.run(key));
      return std::move(pass.t);
    };
    return commit(build, done);
  }

  status inspect_next(const std::string& id, const done_function& done) {
    const auto state = domain_.look();
    WEIR_TRY(const auto r, state->find<replication>(id));
    if (!r || r->value.inspected || r->value.state != replication_state::active) {
      done({});
      return {};
    }
    std::uint32_t number = 0;
    std::string last;
    const auto note = [&](const stored<replication_car>& car) {
      number = car.value.number + 1;
      last = car.value.path;
    };
    WEIR_CHECK(state->each<replication_car>(note, {records::encode_prefix(id), {}}));
    const auto files = list_car_files(r->value.path);
    std::string path;
    if (files && files->back() > last)
      path = *std::ranges::upper_bound(*files, last);
    const auto record = [this, id, number, path, done](const result<inspected_car>& car) {
      if (!*domain_.stopping)
        (void)commit(
            [this, id, number, path, car](const records::reader& newest) {
              return record_car_file(newest, id, number, path, car, domain_.clock->now());
            },
            done);
    };
    if (path.empty())
      record(files ? result<inspected_car>{inspected_car{}} : files.error());
    else
      request_by(
          self_, supplier_, supply_timeout, [record](const inspected_car& car) { record(car); },
          [record](const caf::error& e) { record(from_caf(e)); }, inspect_car{path, r->value.piece_size});
    return {};
  }

  bool is_settled(const std::string& key) const override {
    const auto r = domain_.look()->get<replication>(key);
    return !r || !r->value.single_deal || r->value.state != replication_state::active;
  }

  car_supplier_actor supplier_;
  deal_policy policy_;
  std::shared_ptr<const dataset_backends> backends_;
  std::map<std::string, std::string> by_dataset_;
};

} // namespace datasets::replicating

reconciler_actor spawn_replicator(caf::actor_system& system, domain d, car_supplier_actor supplier, deal_policy policy,
                                  std::shared_ptr<const dataset_backends> backends) {
  auto logic =
      std::make_shared<datasets::replicating::replicator>(std::move(supplier), std::move(policy), std::move(backends));
  return datasets::reconciler::spawn(system, std::move(d), std::move(logic), true);
}

} // namespace weir
