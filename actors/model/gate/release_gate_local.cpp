// The gate's rules for the files of pieces and the blocks of contents.
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/gate/early_release.hpp"
#include "actors/model/gate/exposed_pieces.hpp"
#include "actors/model/gate/failing_twins.hpp"
#include "actors/model/gate/offload_copies.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/gate/sparse_pieces.hpp"
#include "actors/model/gate/unread_twins.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/grade/proof_age.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "actors/model/providers/operators.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/model/warm/tables.hpp"

#include <algorithm>
#include <set>

namespace weir {

namespace {

/// The fewest operators that an early release needs.
constexpr std::uint32_t min_early_copies = 2;

constexpr const char* chain_not_current = "The node has no current view of the chain, so its deals are no evidence.";

bool is_given_up(const content& c) {
  return c.state == content_state::removed || (c.state == content_state::failed && c.may_be_dropped);
}

/// What the contents of a piece need of its deals before the local file goes.
struct remote_need {
  std::uint32_t copies = 0;     ///< 0 if no content needs the piece
  epoch_delta renew_before = 0; ///< a deal that ends within this time is due for renewal
  bool has_own_terms = false;   ///< it was made for one content, which is still in it
};

result<remote_need> remote_need_of(const records::reader& state, const piece& p, const deal_policy& policy) {
  remote_need need;
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  WEIR_CHECK(each_placed_set(state, p.cid, [&](const content_set& set, std::uint32_t part) -> result<bool> {
    const auto& c = set.sample;
    need.has_own_terms = need.has_own_terms || c.terms.own;
    // One that has left has its bytes elsewhere, but the piece is repaired and renewed for it until it is retired.
    const auto copies = part != old_part                  ? std::max(c.copies, 1U)
                        : p.state == piece_state::retired ? 0
                                                          : std::min(c.copies, p.copies);
    if (copies > 0 && !is_given_up(c)) {
      WEIR_TRY(const auto members, records::member_ids(state, set, is_in_vaults ? set.count : 1));
      WEIR_TRY(const auto needed, copies_before_offload(state, c, members));
      need.copies = std::max(need.copies, std::min(copies, needed));
      need.renew_before = std::max(need.renew_before, policy_for(c.terms, policy).renew_before);
    }
    return true;
  }));
  return need;
}

/// Says why too few lasting copies are sound.
result<std::string> explain_shortage(const domain& env, const records::reader& state, const cid& piece_id,
                                     const std::vector<deal>& deals, std::uint32_t needed) {
  WEIR_TRY(const auto found, confirmed_copies(env, state, piece_id, {needed}));
  if (found.has_enough)
    return std::string{"Its deals are due for renewal."};
  if (std::ranges::any_of(deals, [&env](const deal& d) { return grade(d, env.clock->now()).has(doubt::unread); }))
    return std::string{"The node has not read a recent proof of its warm copies."};
  if (std::ranges::any_of(deals, is_vault_copy))
    return std::string{needed > 1 ? needs_two_vaults : needs_attached_vault};
  return std::to_string(found.sound.size()) + " of the " + std::to_string(needed) + " copies that it needs are sound.";
}

status check_early_copy(const records::reader& state, const deal& d, epoch now, first_check check) {
  if (!d.is_warm() || awaits_bytes(d))
    return fail(errc::precondition, "Not all its copies are warm and final on chain.");
  WEIR_TRY(const auto record, state.get<warm::set_record>(d.warm.set));
  const auto& set = record.value;
  const auto graded = grade(d, now);
  if (!set.is_open() || graded.has(doubt::faulty))
    return fail(errc::precondition, "A provider is giving up its copy.");
  if (set.proven_at == no_epoch || set.unproven_since != no_epoch || warm::is_proof_expired(set.proven_at, now))
    return fail(errc::precondition, "The proofs of a copy's data set are not current.");
  // The caller counts the operators, and reads the account.
  const auto tolerated =
      doubt::shared_operator | doubt::unpaid | (check == first_check::pending ? doubt::no_recent_check : doubt::none);
  if (!graded.counts(copy_stage::activated, tolerated))
    return fail(errc::precondition, "A copy has not passed a retrieval check.");
  return {};
}

status check_early_piece(const records::reader& state, const cid& piece_id, epoch now, first_check check) {
  WEIR_TRY(const auto p, state.get<piece>(piece_id));
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  std::erase_if(deals, [](const deal& d) { return !grade(d).is_kept(); });
  for (const auto& d : deals)
    WEIR_CHECK(check_early_copy(state, d, now, check));
  WEIR_TRY(const auto operators, operators_of(state, deals));
  std::set<address> holders;
  for (const auto& d : deals)
    holders.insert(operators.of(d.provider));
  if (holders.size() < std::max(p.value.copies, min_early_copies))
    return fail(errc::precondition, "Too few operators have a copy.");
  WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
  if (account && account->value.is_in_debt(now))
    return fail(errc::precondition, "The rent is not paid.");
  return {};
}

} // namespace

status check_early_release(const records::reader& state, const content& c, epoch now, first_check check) {
  if ((c.state != content_state::published && c.state != content_state::active) || c.terms.own || c.copies == 0)
    return fail(errc::precondition, "The content lacks more than its first proofs.");
  WEIR_TRY(const auto places, places_of(state, c.id));
  if (places.old)
    return fail(errc::precondition, "The content is being repacked.");
  for (const auto& at : places.parts)
    WEIR_CHECK(check_early_piece(state, at.piece, now, check));
  return {};
}

result<release_decision> release_gate::piece_file(const cid& piece_id, const deal_policy& policy, bool forced,
                                                  bool is_own_build) const {
  const auto name = piece_id.text();
  WEIR_TRY(const auto p, state_.find<piece>(piece_id));
  if (!p)
    return is_own_build ? allow("piece", name, release_reason::unwanted)
                        : hold("piece", name,
                               "No record names this file, as after restoring older records. It stays in the folder "
                               "`pieces` until you delete it.");
  WEIR_TRY(const bool is_needed_here, is_needed_locally(state_, piece_id));
  WEIR_TRY(const auto deals, copies_of_piece(state_, piece_id));
  if (is_needed_here || std::ranges::any_of(deals, awaits_bytes))
    return keep("piece", name);
  WEIR_TRY(const auto target, vaults::find_carrier_target(state_, piece_id));
  if (!target.empty() && !forced && p->value.state != piece_state::retired)
    return hold("piece", name, "The node keeps it for the vault " + target + ", until that is attached.");
  const auto now = env_.clock->now();
  WEIR_TRY(const auto need, remote_need_of(state_, p->value, policy));
  WEIR_TRY(const bool lacks_deals, wants_deals(state_, p->value, policy, now));
  if (need.copies == 0 && !lacks_deals && env_.cluster && p->value.local && !need.has_own_terms) {
    WEIR_TRY(const auto exposed, cluster::find_exposed_successor(*env_.cluster, state_, p->value));
    if (exposed)
      return hold("piece", name,
                  "Its data may have moved to piece " + exposed->text() + ", which too few members have.");
  }
  if (need.copies == 0 && lacks_deals)
    return keep("piece", name);
  if (need.copies == 0) {
    WEIR_TRY(auto need_of_twins, find_need_of_twins(state_, piece_id));
    if (need_of_twins.empty()) {
      WEIR_TRY(need_of_twins, find_unread_twins(state_, piece_id, now, twins_));
    }
    if (!need_of_twins.empty())
      return hold("piece", name, std::move(need_of_twins));
    WEIR_TRY(const bool is_accounted_for, are_contents_accounted_for(state_, p->value));
    return is_accounted_for ? allow("piece", name, release_reason::unwanted)
                            : hold("piece", name, "No removal or move of its contents is recorded.");
  }
  if (lacks_deals)
    return hold("piece", name,
                p->value.problem.any() ? "It needs new deals, which are blocked. " + p->value.problem.message
                                       : "It needs new copies, which are made from this file.");
  const bool has_early_copy =
      !forced && std::ranges::any_of(deals, [](const deal& d) { return is_early_copy(d) && grade(d).is_kept(); });
  if (!has_early_copy && std::ranges::count(deals, deal_state::active, &deal::state) == 0)
    return hold("piece", name, "No provider has a copy.");
  if (forced)
    return allow("piece", name, release_reason::forced);
  if (!has_current_copies(env_, state_))
    return hold("piece", name, chain_not_current);
  const auto is_lasting = [&](const deal& d) { return d.end - need.renew_before > now; };
  WEIR_TRY(auto copies, confirmed_copies(env_, state_, piece_id, {need.copies, is_lasting}));
  const bool is_early = !copies.has_enough && has_early_copy;
  if (is_early) {
    if (const auto met = check_early_piece(state_, piece_id, now, first_check::required); !met)
      return hold("piece", name, met.error().message);
    const copy_need all_final{.copies = std::max(p->value.copies, min_early_copies), .from = copy_stage::activated};
    WEIR_TRY(copies, confirmed_copies(env_, state_, piece_id, all_final));
  }
  WEIR_TRY(auto missing, copies.has_enough ? find_unread_twins(state_, piece_id, now, twins_)
                                           : explain_shortage(env_, state_, piece_id, deals, need.copies));
  if (!missing.empty())
    return hold("piece", name, std::move(missing));
  return allow_confirmed("piece", name, is_early ? release_reason::early : release_reason::redundant,
                         std::move(copies));
}

// The source is the evidence and the deals are not, so the view of the chain need not be current.
result<release_decision> release_gate::downloaded_car(const cid& piece_id, const deal_policy& policy,
                                                      const status& source_read) const {
  WEIR_TRY(const bool is_downloaded, datasets::is_downloaded_car(state_, piece_id));
  if (!is_downloaded)
    return release_decision{};
  WEIR_TRY(const auto p, state_.get<piece>(piece_id));
  WEIR_TRY(const bool is_needed_here, is_needed_locally(state_, piece_id));
  WEIR_TRY(const bool lacks_deals, wants_deals(state_, p.value, policy, env_.clock->now()));
  if (is_needed_here || lacks_deals)
    return release_decision{};
  if (source_read)
    return allow("piece", piece_id.text(), release_reason::early);
  const auto& why = source_read.error();
  return hold("piece", piece_id.text(),
              "It stays until its deals are active, because its source does not give it. "
                  + (why.value.empty() ? "" : why.value + ": ") + why.message);
}

result<release_decision> release_gate::content_blocks(const content& c, std::span<const content_id> members,
                                                      bool forced) const {
  const auto& name = c.id.value;
  if (c.local)
    return keep("content", name);
  if (members.empty())
    members = {&c.id, 1};
  confirmation copies;
  const auto unless_unread = [&](release_reason reason) -> result<release_decision> {
    WEIR_TRY(auto unread, find_unread_twins(state_, members, env_.clock->now(), twins_));
    return unread.empty() ? allow_confirmed("content", name, reason, copies) : hold("content", name, std::move(unread));
  };
  if (is_given_up(c)) {
    WEIR_TRY(auto need, find_need_of_twins(state_, members));
    return need.empty() ? unless_unread(release_reason::unwanted) : hold("content", name, std::move(need));
  }
  WEIR_TRY(const auto places, places_of(state_, c.id));
  const auto parts = places.readable();
  if (parts.empty())
    return hold("content", name, "It is in no piece.");
  bool has_files = true;
  for (const auto& at : parts) {
    WEIR_TRY(const auto p, state_.get<piece>(at.piece));
    has_files = has_files && p.value.local;
    if (p.value.local && !env_.cluster) // the gate judges that file too
      continue;
    if (!has_current_copies(env_, state_))
      return hold("content", name, chain_not_current);
    WEIR_TRY(const auto deals, copies_of_piece(state_, at.piece));
    if (forced && std::ranges::any_of(deals, [](const deal& d) { return grade(d).is_kept(copy_stage::active); }))
      continue;
    WEIR_TRY(const auto needed, copies_before_offload(state_, c, members));
    WEIR_TRY(auto of_piece, confirmed_copies(env_, state_, at.piece, {needed}));
    if (!of_piece.has_enough)
      return hold("content", name, "Too few holders have a sound copy of piece " + at.piece.text() + ".");
    copies.add(std::move(of_piece));
  }
  const auto reason = forced ? release_reason::forced : release_reason::redundant;
  return has_files ? allow_confirmed("content", name, reason, copies) : unless_unread(reason);
}

} // namespace weir
