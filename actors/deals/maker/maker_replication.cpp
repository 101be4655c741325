// What the deal maker does differently for the CARs of a replication.
#include "actors/datasets/car_supplier.hpp"
#include "actors/deals/maker/maker_state.hpp"
#include "actors/providers/select.hpp"

#include <caf/typed_event_based_actor.hpp>

#include <algorithm>

namespace weir {

namespace {

/// More would fill the disk with CARs for which no provider has room yet.
constexpr std::size_t max_restored_at_once = 2;

} // namespace

/// The pool is reused while nothing is committed, because thousands of CARs can be waiting for the same providers.
status maker_state::load_pool(const records::reader& state, const replication& r) {
  const std::tuple key{r.id, state.at(), d.clock->now()};
  if (key != pool_key) {
    WEIR_TRY(pool, datasets::load_provider_pool(state, r, policy, d.clock->now()));
    pool_key = key;
  }
  return {};
}

/// Narrows the plan to the providers that the replication may ask now. If there is none, sets `blocked`.
status maker_state::apply_replication(plan_in_hand& p) {
  const auto id = datasets::replication_of(p.terms.round);
  if (id.empty())
    return {};
  const auto state = d.look();
  const auto now = d.clock->now();
  WEIR_TRY(p.replicated, state->find<replication>(id));
  WEIR_TRY(auto c, state->get<content>(p.key.own));
  const auto own = deals_for(p.key.own, p.present);
  c.value.terms.round.clear(); // a provider that failed is asked again after its back-off
  p.plan = plan_deals(c.value, own, policy, now);
  const auto* r = p.replicated ? &p.replicated->value : nullptr;
  if (r == nullptr || (r->state != replication_state::active && r->state != replication_state::completed)
      || (r->single_deal && !own.empty()))
    p.plan.wanted = 0;
  if (r == nullptr || p.plan.wanted == 0)
    return {};

  for (const auto& other : p.present)
    if (other.content != p.key.own && is_good(other.state))
      p.plan.exclude.push_back(other.provider);
  WEIR_CHECK(load_pool(*state, *r));
  selection_request request{p.what.cid,  p.what.padded_size, p.plan.wanted, p.plan.exclude,
                            r->verified, c.value.terms,      p.plan.holders};
  const auto regardless = choose(request, pool.matching, parts.limits, now);
  for (const auto& limited : pool.limited(*r, p.what.padded_size, now))
    p.plan.exclude.push_back(limited);
  request.exclude = p.plan.exclude;
  const auto available = choose(request, pool.matching, parts.limits, now).chosen.size();

  p.terms.only = pool.unknown;
  for (const auto& match : pool.matching)
    p.terms.only.push_back(match.id);
  if (available == 0 && pool.unknown.empty())
    p.blocked = why_blocked(p, regardless);
  else if (available > 0 && pool.unknown.empty())
    p.plan.wanted = static_cast<std::uint32_t>(available); // the next plan reports what is still missing
  return {};
}

error maker_state::why_blocked(const plan_in_hand& p, const selection_answer& without_limits) const {
  if (!without_limits.chosen.empty())
    return fail(errc::overloaded,
                "The providers that match are at their limit of pending deals or of bytes per day, or "
                "are backed off after a rejection.");
  if (pool.matching.empty())
    return fail(errc::no_providers, "No reachable provider meets the criteria. Try them with `weir provider lookup`.");
  if (p.copies == 1
      && std::ranges::all_of(without_limits.rejections, [](auto& r) { return r.code == errc::already_exists; }))
    return fail(errc::already_exists, "Every provider that matches has a live deal for this piece.");
  return lack_of_providers(without_limits, p.plan.wanted, p.copies);
}

/// Returns whether the plan was dealt with: it waits, or the provider gets the bytes from somewhere else.
bool maker_state::plan_replica(const plan_ptr& p, bool ready) {
  if (!p->replicated)
    return false;
  const auto& r = p->replicated->value;
  if (p->plan.wanted > 0)
    waiting_replicas.insert(p->key);
  else
    waiting_replicas.erase(p->key);
  if (p->blocked.code != errc::none) {
    stalled_upkeep.insert(p->key);
    wait_with(p->key, p->blocked);
    return true;
  }
  if (!is_hosted_here(*p)) {
    p->plan.wanted == 0 ? nothing_wanted(p) : ask_wallet(p);
    return true;
  }
  if (ready || p->plan.wanted == 0 || r.single_deal)
    return false;
  const auto room =
      parts.meter->admit(p->what.unpadded_size() * p->plan.wanted, policy_for(p->terms, policy).start_delay);
  if (room && (restoring.size() < max_restored_at_once || restoring.contains(p->key.piece)))
    return false;
  try_again_at(p->key, d.clock->now() + 10);
  planned(p->key);
  return true;
}

bool maker_state::is_hosted_here(const plan_in_hand& p) {
  return !p.replicated
         || (!p.replicated->value.offline && datasets::external_url(p.replicated->value, p.what.root).empty());
}

void maker_state::mark_replicas() {
  for (const auto& key : waiting_replicas)
    promises.mark(key);
  work();
}

/// If the source no longer gives the piece, the restorer can still get it from a provider.
void maker_state::supply_piece(const plan_ptr& p, const std::function<void(const error&)>& then) {
  if (!parts.supplier || parts.shelf->has_whole(p->what) || !datasets::has_car_source(*d.look(), p->what.cid))
    return then(fail(errc::none));
  self->request(parts.supplier, supply_timeout, supply_car{p->what.cid, true})
      .then([then](const supplied_car&) { then(fail(errc::none)); },
            [then](const caf::error& e) { then(from_caf(e)); });
}

/// The CARs of a private data set are not announced to IPNI.
void maker_state::address_parcel(proposal_parcel& parcel) const {
  const auto state = d.look();
  const auto r = state->get<replication>(datasets::replication_of(parcel.record.round));
  if (!r)
    return;
  for (const auto& car : datasets::cars_named(*state, parcel.record.piece).value_or({}))
    if (const auto set = state->get<dataset>(car.dataset);
        set && (r->value.dataset.empty() || r->value.dataset == car.dataset))
      parcel.skip_announce = parcel.skip_announce || !set->value.is_public;
  parcel.offline = r->value.offline;
  const auto url = datasets::external_url(r->value, parcel.payload_root);
  if (url.empty())
    return;
  parcel.transfer_url = url;
  const auto note_size = [&](const stored<placement>& at) {
    if (at.value.piece == parcel.record.piece)
      parcel.transfer_size = r->value.dataset.empty()
                                 ? at.value.length
                                 : datasets::download_size(at.value.length, parcel.record.padded_size);
  };
  (void)state->each<placement>(note_size, {records::encode_prefix(parcel.record.content), {}});
}

} // namespace weir
