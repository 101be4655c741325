#include "actors/recovery/catalog/part_chain.hpp"

#include "actors/catalog/rollup_rules.hpp"
#include "actors/deals/records/deal_records.hpp"
#include "actors/recovery/format/catalog_hooks.hpp"
#include "storage/filecoin/keystore.hpp"

#include <algorithm>
#include <map>

namespace weir::recovery {

namespace {

/// Tells which addresses derive from the node's seed, and reads each key's file once.
class seed_addresses {
public:
  seed_addresses(const filecoin::keystore* keys, std::string seed) : keys_{keys}, seed_{std::move(seed)} {}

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

private:
  const filecoin::keystore* keys_;
  std::string seed_;
  std::map<address, bool> known_;
};

bool has_passed_retrieval_check(const deal& d) {
  return d.state == deal_state::active && !d.written_off && d.checked_at != no_epoch && !d.check_problem.any()
         && d.faulty_since == no_epoch;
}

result<bool> holds_only_a_marker(const records::reader& state, const piece& p) {
  if (p.contents != 1 || !p.encrypted)
    return false;
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(p.cid));
  if (keys.empty())
    return false;
  WEIR_TRY(const auto first, state.find<content>(std::get<1>(keys.front())));
  return first && first->value.owner == catalog_owner;
}

result<known_part> examine_part(const records::reader& state, const piece& p, const catalog_survey& survey,
                                seed_addresses& addresses) {
  known_part known{{p.cid, p.catalog, {}}, p.copies};
  WEIR_TRY(const bool is_marker, holds_only_a_marker(state, p));
  if (is_marker && p.providers.is_warm() && p.copies >= default_warm_copies) // it never gets more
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
    // The seed cannot be replaced while its account has warm copies.
    WEIR_TRY(const bool is_from_seed, d.is_warm() ? result<bool>{true} : addresses.contains(d.client));
    has_deal_from_seed = has_deal_from_seed || is_from_seed;
    known.is_retrievable = known.is_retrievable || (is_of_seed && is_from_seed && has_passed_retrieval_check(d));
  }
  const bool has_deals = tally(deals).good > 0;
  const bool can_get_deals = p.local && !p.awaits_approval && !p.problem.any();
  // Deals that the words cannot find are replaced only once a new piece would do better.
  const bool can_be_found = has_deal_from_seed || !survey.is_payer_from_seed;
  known.is_kept = p.state != piece_state::retired && (has_deals ? can_be_found : can_get_deals);
  return known;
}

/// Starts at the newest base, and takes the increment that reaches furthest at each step. `parts` are of one lineage.
part_chain link_parts(std::vector<const known_part*> parts) {
  std::ranges::sort(parts, {}, [](const known_part* p) { return std::tie(p->part.after, p->piece); });
  part_chain chain;
  revision reached;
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

} // namespace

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
  seed_addresses addresses{archive.keys.get(), survey.seed};
  WEIR_TRY(survey.is_payer_from_seed, addresses.contains(survey.payer));
  if (!survey.state)
    return survey;

  const auto add = [&](const piece& p) -> status {
    survey.has_pieces = true;
    if (const auto copies = std::min(p.copies, default_copies);
        p.state != piece_state::retired && copies > survey.data_copies) {
      WEIR_TRY(const bool is_marker, holds_only_a_marker(state, p));
      survey.data_copies = is_marker ? survey.data_copies : copies;
    }
    if (p.catalog.exists()) {
      WEIR_TRY(survey.parts.emplace_back(), examine_part(state, p, survey, addresses));
    }
    return {};
  };
  status added;
  WEIR_CHECK(state.each<piece>([&](const records::stored<piece>& p) { return (added = add(p.value)).ok(); }));
  if (!added)
    return added.error();
  return survey;
}

part_chain current_chain(const catalog_survey& survey) {
  std::vector<const known_part*> usable;
  for (const auto& p : survey.parts)
    if (p.is_current && p.is_kept && p.copies >= std::max(survey.data_copies, 1U))
      usable.push_back(&p);
  return link_parts(std::move(usable));
}

part_chain retrievable_chain(const catalog_survey& survey) {
  std::map<std::pair<std::uint64_t, std::string>, std::vector<const known_part*>, std::greater<>> by_generation;
  for (const auto& p : survey.parts)
    if (p.is_retrievable)
      by_generation[{p.part.generation, p.part.lineage}].push_back(&p);
  for (auto& [key, parts] : by_generation)
    if (auto chain = link_parts(std::move(parts)); !chain.empty())
      return chain;
  return {};
}

} // namespace weir::recovery
