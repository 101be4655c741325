#include "actors/model/lifecycle/repacking_rules.hpp"

#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "actors/model/pieces/wanted_part.hpp"
#include "actors/model/verdict/copy_inspector.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>
#include <bit>
#include <map>

namespace weir {

namespace {

/// The lead of an old piece while its replacement is in progress.
epoch_delta lead_while_repacking(const deal_policy& policy) {
  return policy.renew_before / 2;
}

/// The contents that go into one bucket, and so into a piece of their own.
struct planned_replacement {
  std::set<cid> roots;
  std::uint64_t size = 0;
  std::uint32_t copies = 0;
};

} // namespace

result<std::set<content_id>> cheaper_to_repack(const records::reader& state, const piece& p, const piece_sizer& sizer) {
  WEIR_TRY(auto wanted, wanted_part_of(state, p.cid));
  const auto terms = terms_for(p.providers);
  if (!wanted.can_leave || !sizer.has_providers(terms)) // without providers, the new size is unknown
    return std::set<content_id>{};
  std::map<std::pair<owner_id, std::string>, planned_replacement> by_bucket;
  for (const auto& id : wanted.who) {
    WEIR_TRY(const auto found, state.get<content>(id));
    const auto& c = found.value;
    auto& planned = by_bucket[{c.bucket_name.empty() ? owner_id{} : c.owner, c.bucket_name}];
    planned.size += planned.roots.insert(c.cid).second ? max_packed_size(c) : 0;
    planned.copies = std::max(planned.copies, c.copies);
  }
  std::uint64_t cost = 0; // in padded bytes, since the price of a byte does not depend on the piece
  for (const auto& [bucket, planned] : by_bucket) {
    const auto smallest = sizer.for_packing(terms, planned.copies).min_piece;
    cost += std::max(smallest, std::bit_ceil((planned.size + p.catalog.size) / 127 * 128)) * planned.copies;
  }
  return cost < p.padded_size * p.copies ? std::move(wanted.who) : std::set<content_id>{};
}

bool has_time_to_repack(std::span<const deal> due, const deal_policy& policy, epoch now) {
  const auto needed = lead_while_repacking(policy) + bucket_max_age + policy.start_delay;
  return std::ranges::all_of(due, [&](const deal& d) { return d.end - needed > now; });
}

result<deal_policy> renewal_policy_of(const records::reader& state, const cid& piece_id, deal_policy policy) {
  WEIR_TRY(const auto vacated, find_vacated(state, piece_id));
  if (!vacated)
    return policy;
  bool is_blocked = false, has_copies = !vacated->has_unpacked;
  for (const auto& id : vacated->replacements) {
    WEIR_TRY(const auto p, state.get<piece>(id));
    // Money that comes later is better spent on the replacement.
    is_blocked = is_blocked || (blocks_renewal(p.value.problem) && !lacks_money(p.value.problem));
    has_copies = has_copies && p.value.state == piece_state::placed;
  }
  const auto usual = lead_while_repacking(policy);
  if (has_copies) // it waits only for checks, or for the catalog's next part
    policy.renew_before /= 3;
  else // for a blocked one, just early enough that the renewal is not overdue
    policy.renew_before = is_blocked ? std::max(usual, policy.renew_before - policy.start_delay) : usual;
  return policy;
}

} // namespace weir
