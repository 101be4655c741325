#include "actors/filecoin/warm/set_chooser.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/providers/provider_choices.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/pull_sources.hpp"
#include "actors/model/warm/set_ranking.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

/// A provider whose set was ended for missing proofs gets no new one for this long.
constexpr epoch_delta avoid_after_silence = 30 * epochs_per_day;

bool is_silent_set(const set_record& s, epoch now) {
  if (s.unproven_since == no_epoch)
    return false;
  if (s.is_open())
    return s.pieces != 0;
  const auto left_at = s.closed_at != no_epoch ? s.closed_at : s.end;
  return s.unproven_since < left_at && now - left_at < avoid_after_silence;
}

/// A reader without a node finds the index and the CARs through IPNI, and gets the index's blocks from the provider's
/// gateway. Curio offers both only for the pieces of an indexed set.
result<bool> is_car_of_public_dataset(const records::reader& state, const piece& p) {
  WEIR_TRY(const auto cars, p.segments == 1 ? datasets::cars_named(state, p.cid) : std::vector<datasets::named_car>{});
  for (const auto& car : cars) {
    WEIR_TRY(const auto set, state.find<dataset>(car.dataset));
    if (set && set->value.is_public)
      return true;
  }
  return false;
}

void rule_out(provider& p, problem why) {
  p.reachable = false;
  p.problem = std::move(why);
}

} // namespace

result<set_chooser> set_chooser::load(const records::reader& state, const planning_facts& facts) {
  set_chooser made{state, facts};
  WEIR_TRY(made.open_sets_, ranked_sets(state));
  std::erase_if(made.open_sets_, [&facts](const set_record& s) { return s.payer != facts.account.payer; });
  std::set<address> silent;
  WEIR_CHECK(state.each<set_record>([&](const records::stored<set_record>& s) {
    if (is_silent_set(s.value, facts.now))
      silent.insert(s.value.provider);
  }));
  WEIR_CHECK(state.each<provider>([&](records::stored<provider> p) {
    if (silent.contains(p.value.id))
      rule_out(p.value, {errc::chain_error, "The provider has missed the last proof of its data set."});
    if (p.value.is_warm())
      made.providers_.push_back(std::move(p.value));
  }));
  return made;
}

result<bool> set_chooser::may_be_indexed(const piece& p) const {
  if (p.encrypted)
    return false;
  if (!p.providers.ipfs_indexing)
    return is_car_of_public_dataset(*state_, p);
  WEIR_TRY(const auto keys, state_->keys<records::piece_contents>(p.cid));
  for (const auto& key : keys) {
    WEIR_TRY(const auto found, state_->find<content>(std::get<1>(key)));
    if (!found || found->value.state == content_state::removed)
      continue;
    WEIR_TRY(const bool is_public, is_public_content(*state_, found->value));
    if (!is_public)
      return false;
  }
  return true;
}

selection_answer set_chooser::choose(selection_request wanted, bool is_indexed) const {
  auto known = providers_;
  for (auto& p : known)
    if (is_indexed && !p.indexes_ipfs)
      rule_out(p, {errc::unsupported, "The provider does not offer IPFS indexing."});
  const auto select = [&] { return accounts::choose_unsuspended(*state_, wanted, known, facts_->limits, facts_->now); };
  auto& trusted = wanted.terms.trusted;
  const auto is_trusted = [&trusted](const provider& p) { return std::ranges::count(trusted, p.id) > 0; };
  // A selection has no order among trusted providers, so they are added one by one until they suffice.
  auto answer = select();
  for (const auto& s : open_sets_) {
    if (answer.chosen.size() == wanted.wanted && std::ranges::all_of(answer.chosen, is_trusted))
      break;
    if (s.indexed != is_indexed || (s.data_set == 0 && !facts_->balances.contains(s.id))) // it is not on chain
      continue;
    trusted.push_back(s.provider);
    answer = select();
  }
  return answer;
}

const set_record* set_chooser::find_set(const address& at, bool is_indexed) const {
  const auto found = std::ranges::find_if(
      open_sets_, [&](const set_record& s) { return s.provider == at && s.takes_pieces() && s.indexed == is_indexed; });
  return found == open_sets_.end() ? nullptr : &*found;
}

result<deal> set_chooser::make_intent(const piece& p, const content_id& own, const std::string& round,
                                      const set_record& in, std::span<const deal> present) const {
  const auto& price = facts_->prices.per_tib_month;
  WEIR_TRY(auto intent, make_copy(p, in, price, deal_uuid{facts_->world.uuid()}, facts_->now, facts_->world.wall()));
  // A pull needs the source's exact size, which a recovered piece's record does not have.
  if (const auto sources = pull_sources(present); !sources.empty()) {
    intent.warm.piece = sources[0].warm.piece;
    intent.warm.size = sources[0].warm.size;
    intent.warm.rent = monthly_rent(price, intent.warm.size);
  }
  intent.content = own;
  intent.round = round;
  intent.warm.nonce = nonce_for(intent, present);
  return intent;
}

} // namespace weir::warm
