#include "actors/model/catalog/part_chain.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/catalog/described_data.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "storage/filecoin/keystore.hpp"

#include <algorithm>
#include <map>

namespace weir::recovery {

/// Tells which addresses derive from the node's seed, and reads each key's file once.
class seed_addresses {
public:
  seed_addresses(std::shared_ptr<const filecoin::keystore> keys, std::string seed)
      : keys_{std::move(keys)}, seed_{std::move(seed)} {}

  result<bool> contains(const address& of) {
    if (seed_.empty() || of.empty())
      return false;
    if (const auto known = known_.find(of); known != known_.end())
      return known->second;
    const auto origin = keys_->origin(of);
    if (!origin && origin.error().code != errc::not_found)
      return origin.error();
    return known_[of] = origin && *origin && (*origin)->seed == seed_;
  }

  /// The seed cannot be replaced while its account has warm copies.
  result<bool> has_paid(const deal& d) {
    return d.is_warm() || is_vault_copy(d) ? result<bool>{true} : contains(d.client);
  }

private:
  std::shared_ptr<const filecoin::keystore> keys_;
  std::string seed_;
  std::map<address, bool> known_;
};

namespace {

/// One copy is enough for a recovery, and an unpaid one can be read until it ends.
constexpr auto tolerated_by_recovery = doubt::shared_operator | doubt::unpaid | doubt::missing | doubt::of_vault_place;

bool has_passed_retrieval_check(const deal& d) {
  return grade(d).counts(copy_stage::active, tolerated_by_recovery);
}

result<known_part> examine_part(const records::reader& state, const piece& p, const catalog_survey& survey) {
  constexpr std::int64_t day_ms = epochs_per_day * epoch_seconds * 1000;
  known_part known{{p.cid, p.catalog, {}}, p.copies};
  // The piece of an inherited part is dated by the machine of the recovery.
  const bool is_own = survey.state && p.catalog.lineage == survey.state->value.lineage;
  known.as_of =
      is_own && p.created.value != 0 && p.catalog.time.value > p.created.value + day_ms ? p.created : p.catalog.time;
  const bool may_be_capped =
      p.providers.is_warm() && p.copies >= default_warm_copies && p.state != piece_state::retired;
  WEIR_TRY(const bool is_capped, may_be_capped ? holds_only_a_marker(state, p) : result<bool>{false});
  if (is_capped) // a warm marker never gets more
    known.copies = std::max(p.copies, default_copies);
  const bool is_of_seed = p.cipher.seed == survey.seed;
  known.is_current = is_of_seed && survey.state && p.catalog.lineage == survey.state->value.lineage
                     && p.catalog.through >= survey.state->rev;
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  bool has_deal_from_seed = false;
  for (const auto& d : deals) {
    if (!is_good(d.state))
      continue;
    if (d.id.value != 0)
      known.deals.push_back(d.id);
    WEIR_TRY(const bool is_from_seed, survey.addresses->has_paid(d));
    has_deal_from_seed = has_deal_from_seed || is_from_seed;
    if (!is_of_seed || !is_from_seed)
      continue;
    known.is_retrievable = known.is_retrievable || has_passed_retrieval_check(d);
    known.has_final_copy =
        known.has_final_copy || grade(d).counts(copy_stage::activated, tolerated_by_recovery | doubt::unchecked);
    known.paid_until = std::max(known.paid_until, d.end);
    if (d.state == deal_state::active)
      known.kept_until = std::max(known.kept_until, d.end);
  }
  const bool has_deals = tally(deals).good > 0;
  const bool can_get_deals = p.local && !p.awaits_approval && !p.problem.any();
  // Deals that the words cannot find are replaced only once a new piece would do better.
  const bool can_be_found = has_deal_from_seed || !survey.is_payer_from_seed;
  known.is_kept = p.state != piece_state::retired && (has_deals ? can_be_found : can_get_deals);
  if (known.is_kept && known.is_current) { // no later part may depend on a piece that is about to be retired
    WEIR_TRY(const auto vacated, find_vacated(state, p.cid));
    known.is_kept = !vacated;
  }
  WEIR_TRY(const auto failure, state.find<catalog_check>(p.cid));
  if (failure && !failure->value.is_foreign) {
    known.read_problem = failure->value.problem;
    known.is_retrievable = known.has_final_copy = false;
    known.is_kept = known.is_kept && !failure->value.is_written_off;
  }
  return known;
}

/// Each base with the segments that follow it, the newest first. `parts` are of one lineage.
std::vector<part_chain> link_bases(std::vector<const known_part*> parts) {
  std::erase_if(parts, [](const known_part* p) { return !p->is_of_base(); });
  std::ranges::sort(parts, std::greater{}, [](const known_part* p) { return std::tie(p->part.through, p->piece); });
  std::vector<part_chain> bases;
  for (const auto* first : parts) {
    if (!first->part.is_base())
      continue;
    auto& base = bases.emplace_back(1, *first);
    const auto follows = [&base](const known_part* p) {
      return p->part.after == base.back().part.through && p->part.segment == base.size();
    };
    while (!base.back().part.is_complete()) {
      const auto next = std::ranges::find_if(parts, follows);
      if (next == parts.end())
        break;
      base.push_back(**next);
    }
  }
  return bases;
}

/// Starts at the newest complete base, and takes the increment that reaches furthest at each step. `parts` are of one
/// lineage.
part_chain link_parts(std::vector<const known_part*> parts) {
  std::ranges::sort(parts, {}, [](const known_part* p) { return std::tie(p->part.after, p->piece); });
  auto bases = link_bases(parts);
  const auto base = std::ranges::find_if(bases, [](const part_chain& b) { return b.back().part.is_complete(); });
  if (base == bases.end())
    return {};
  auto chain = std::move(*base);
  auto reached = chain.back().part.through;
  std::erase_if(parts, [](const known_part* p) { return p->is_of_base(); });
  for (auto next = parts.begin(); next != parts.end();) {
    const known_part* furthest = nullptr;
    for (; next != parts.end() && (*next)->part.after <= reached; ++next)
      if ((*next)->part.through > (furthest != nullptr ? furthest->part.through : reached))
        furthest = *next;
    if (furthest == nullptr)
      break;
    chain.push_back(*furthest);
    reached = furthest->part.through;
  }
  return chain;
}

/// Leaves out the parts that are not kept if the others reach as far, because a piece of the chain stays rented.
part_chain link_lasting_parts(std::vector<const known_part*> parts) {
  auto all = link_parts(parts);
  if (std::ranges::all_of(all, &known_part::is_kept))
    return all;
  std::erase_if(parts, [](const known_part* p) { return !p->is_kept; });
  auto kept = link_parts(std::move(parts));
  return !kept.empty() && kept.back().part.through >= all.back().part.through ? kept : all;
}

std::vector<const known_part*> extensible_parts(const catalog_survey& survey) {
  std::vector<const known_part*> usable;
  for (const auto& p : survey.parts)
    if (p.is_current && p.is_kept
        && p.copies >= std::max(survey.data_copies != 0 ? survey.data_copies : survey.own_copies, 1U))
      usable.push_back(&p);
  return usable;
}

} // namespace

result<bool> holds_only_a_marker(const records::reader& state, const piece& p) {
  if (p.contents != 1 || !p.encrypted)
    return false;
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(p.cid));
  if (keys.empty())
    return false;
  WEIR_TRY(const auto first, state.find<content>(std::get<1>(keys.front())));
  return first && first->value.owner == catalog_owner;
}

result<catalog_survey> survey_catalog(const records::reader& state, const archive_context& archive) {
  catalog_survey survey;
  WEIR_TRY(survey.state, state.find<catalog_state>(catalog_state::key));
  if (archive.keys) {
    const auto seed = archive.keys->seed();
    if (!seed && seed.error().code != errc::not_found)
      return seed.error();
    survey.seed = seed ? seed->id : std::string{};
  }
  WEIR_CHECK(state.each<wallet_address>([&](const records::stored<wallet_address>& w) {
    if (w.value.is_default && w.value.instance.value.empty())
      survey.payer = w.value.addr;
  }));
  WEIR_CHECK(state.each<catalog_check>([&](const records::stored<catalog_check>& check) {
    if (check.value.is_foreign)
      survey.foreign.push_back(check.value);
  }));
  survey.addresses = std::make_shared<seed_addresses>(archive.keys, survey.seed);
  WEIR_TRY(survey.is_payer_from_seed, survey.addresses->contains(survey.payer));
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  if (is_in_vaults) {
    WEIR_TRY(survey.in_vaults, vaults::reach_of_vaults(state));
  }
  if (!survey.state || is_in_vaults)
    return survey;

  const auto add = [&](const piece& p) -> status {
    survey.has_pieces = true;
    if (const auto copies = std::min(p.copies, default_copies);
        p.state != piece_state::retired && copies > survey.data_copies) {
      WEIR_TRY(const bool is_marker, holds_only_a_marker(state, p));
      survey.data_copies = is_marker ? survey.data_copies : copies;
    }
    if (p.catalog.exists()) {
      WEIR_TRY(survey.parts.emplace_back(), examine_part(state, p, survey));
    }
    return {};
  };
  status added;
  WEIR_CHECK(state.each<piece>([&](const records::stored<piece>& p) { return (added = add(p.value)).ok(); }));
  if (!added)
    return added.error();
  WEIR_TRY(survey.own_copies, survey.data_copies == 0 ? copies_of_own_terms(state) : 0U);
  return survey;
}

part_chain current_chain(const catalog_survey& survey) {
  return link_parts(extensible_parts(survey));
}

part_chain retrievable_chain(const catalog_survey& survey) {
  std::map<std::string, std::vector<const known_part*>> by_lineage;
  for (const auto& p : survey.parts)
    if (p.is_retrievable)
      by_lineage[p.part.lineage].push_back(&p);
  part_chain best;
  for (auto& [lineage, parts] : by_lineage) {
    auto chain = link_lasting_parts(std::move(parts));
    if (!chain.empty() && lineage == survey.state->value.lineage)
      return chain;
    if (!chain.empty() && (best.empty() || history_rank(chain.back().part) > history_rank(best.back().part)))
      best = std::move(chain);
  }
  return best;
}

part_chain recoverable_chain(catalog_survey survey) {
  if (!survey.state || survey.state->value.recovered_at == revision{})
    return retrievable_chain(survey);
  for (auto& p : survey.parts)
    p.is_retrievable = p.is_retrievable || (p.has_final_copy && survey.state->value.inherits(p.part));
  return retrievable_chain(survey);
}

part_chain unfinished_base(const catalog_survey& survey) {
  auto bases = link_bases(extensible_parts(survey));
  return bases.empty() || bases.front().back().part.is_complete() ? part_chain{} : std::move(bases.front());
}

const cid* find_rival(const catalog_survey& survey, const part_chain& chain) {
  if (!survey.state)
    return nullptr;
  const auto& lineage = survey.state->value.lineage;
  const auto own = chain.empty() ? catalog_part{} : chain.back().part;
  for (const auto& other : survey.foreign)
    if (!other.is_plain
        && (other.part.lineage == lineage || other.part.lineage == own.lineage
            || history_rank(other.part) > history_rank(own)))
      return &other.piece;
  for (const auto& other : survey.parts)
    if (own.lineage == lineage && other.part.lineage != lineage && other.kept_until != no_epoch
        && history_rank(other.part) > history_rank(own))
      return &other.piece;
  return nullptr;
}

result<bool> is_found_by_words(const records::reader& state, const catalog_survey& survey, const piece& p) {
  if (!p.encrypted || p.cipher.seed != survey.seed)
    return false;
  WEIR_TRY(const auto deals, copies_of_piece(state, p.cid));
  for (const auto& d : deals) {
    WEIR_TRY(const bool is_from_seed, survey.addresses->has_paid(d));
    if (is_from_seed && has_passed_retrieval_check(d))
      return true;
  }
  return false;
}

} // namespace weir::recovery
