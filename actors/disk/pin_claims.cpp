#include "actors/disk/pin_claims.hpp"

#include "actors/model/replicas/replicas.hpp"
#include "actors/store/holdings/shared_pin_set.hpp"
#include "actors/store/holdings/usage.hpp"
#include "messages/support/log.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace pin_claiming {

using records::pin_claim;

constexpr std::size_t claims_per_transaction = 50'000;

pin_claim claim_of(const pin& p) {
  return pin_claim::of(records::account_of_pin(p.owner), p.cid, p.bytes);
}

result<transaction_builder> differences(const records::reader& state, const domain& d) {
  std::map<std::string, pin_claim> wanted;
  for (list_pins page{.limit = 1000}; !d.cluster;) {
    WEIR_TRY(const auto pins, local_pins_in(d.records(), page));
    for (const auto& p : pins)
      if (needs_claim(p.owner)) {
        const auto claim = claim_of(p);
        wanted.emplace(claim.key, claim);
      }
    if (pins.size() < page.limit)
      break;
    page.after = pins.back().cid;
    page.after_owner = pins.back().owner;
  }
  transaction_builder t;
  auto has_room = [&t] { return t.look().mutations.size() < claims_per_transaction; };
  WEIR_CHECK(state.each<pin_claim>([&](const stored<pin_claim>& claim) {
    const auto found = wanted.find(claim.value.key);
    if (found == wanted.end())
      t.erase(claim.value);
    else if (found->second.bytes == claim.value.bytes)
      wanted.erase(found);
    return has_room();
  }));
  for (auto claim = wanted.begin(); claim != wanted.end() && has_room(); ++claim)
    t.put(claim->second);
  return t;
}

} // namespace pin_claiming

bool needs_claim(const owner_id& pin_owner) {
  return !accounts::is_operator(pin_owner) && !records::account_of_pin(pin_owner).value.empty();
}

result<transaction_builder> claim_pin(const records::reader& state, const records::record_store& local,
                                      const pin& made) {
  crash_point("pin.before_claim");
  transaction_builder t;
  WEIR_TRY(const auto current, find_local_pin(local, made.owner, made.cid));
  if (!current)
    return t;
  const auto claim = pin_claiming::claim_of(*current);
  WEIR_TRY(const auto recorded, state.find<records::pin_claim>(claim.key));
  if (recorded && recorded->value.bytes == claim.bytes)
    return t;
  WEIR_CHECK(accounts::charge(state, local, records::account_of_pin(made.owner), made.cid, claim.bytes, t));
  t.put(claim);
  return t;
}

void release_pin_claim(caf::scheduled_actor* self, const domain& d, const remove_pin& removed,
                       const std::function<void()>& done) {
  if (!needs_claim(removed.owner))
    return done();
  crash_point("pin.before_unclaim");
  auto build = [store = d.commits.records, removed](const records::reader&) -> result<transaction_builder> {
    transaction_builder t;
    for (const auto& name : names_of(removed.cid)) {
      WEIR_TRY(const auto current, find_local_pin(*store, removed.owner, name));
      if (!current) // also a claim that is not committed yet
        t.erase(pin_claiming::claim_of({removed.owner, name}));
    }
    return t;
  };
  auto finish = [pending = std::make_shared<std::function<void()>>(done), commits = d.commits](const status& outcome) {
    commits.report("cannot remove a pin from its owner's usage", outcome);
    if (*pending)
      std::exchange(*pending, {})();
  };
  d.commits.commit(self, build, finish, {.blocked = finish});
}

result<std::shared_ptr<accounts::reservation>>
begin_pin_replacement(const std::shared_ptr<records::record_store>& store, const pin& old, const cid& successor) {
  const std::array removal{
      mutation{table_id::pin_claims, pin_claiming::claim_of(old).key, std::nullopt},
      mutation{table_id::replicated_objects, cluster::pin_object(old.owner, old.cid).value, std::nullopt}};
  WEIR_TRY(const auto derived, records::derive_usage(*store->snapshot(), removal));
  auto room = std::make_shared<accounts::reservation>(store, records::account_of_pin(old.owner), content_id{});
  for (const auto& change : derived.changes)
    room->set_successor(successor, change.before.bytes - std::min(change.before.bytes, change.after.bytes));
  return room;
}

void reconcile_pin_claims(caf::scheduled_actor* self, const domain& d) {
  auto more = std::make_shared<bool>(false);
  auto build = [d, more](const records::reader& newest) {
    auto t = pin_claiming::differences(newest, d);
    *more = t && t->look().mutations.size() >= pin_claiming::claims_per_transaction;
    return t;
  };
  d.commits.commit(self, build, [self, d, more](const status& s) {
    if (!s)
      spdlog::error("pins: cannot enter them into the usage of their owners: {}", to_string(s.error()));
    else if (*more)
      reconcile_pin_claims(self, d);
  });
}

} // namespace weir
