#include "actors/model/budgets/piece_shares.hpp"

#include "actors/model/deals/repair_rule.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir::budgets {

namespace {

/// Estimates the parts of split contents in an encrypted piece, whose placements all have the length of its one CAR.
/// The versions of a file that reuse a part have its root, so they weigh as much together as it does alone.
struct part_sizes {
  std::map<cid, std::uint64_t> whole;
  std::set<cid> split;
  std::uint64_t length = 0, whole_bytes = 0;

  void add(const content& c, const placement& at) {
    length = at.length;
    if (at.parts > 1)
      split.insert(at.root);
    else if (whole.emplace(c.cid, c.dag_size).second)
      whole_bytes += c.dag_size;
  }

  /// A part that is no whole content gets an equal share of what those leave.
  std::uint64_t of_split(const cid& root) const {
    if (const auto found = whole.find(root); found != whole.end())
      return found->second;
    const auto others = std::ranges::count_if(split, [this](const cid& each) { return !whole.contains(each); });
    return std::max<std::uint64_t>((length - std::min(length, whole_bytes)) / static_cast<std::uint64_t>(others), 1);
  }
};

} // namespace

result<std::optional<piece_shares>> piece_shares::of_single_owner(const records::reader& state, const cid& piece_id,
                                                                  bool with_removed) {
  piece_shares made;
  auto& holders = made.stakes_[{}].holders;
  bool is_single = true;
  WEIR_CHECK(records::each_set_of_piece(state, piece_id, [&](const records::content_set& set) -> result<bool> {
    const auto& c = set.sample;
    const bool live = repair::is_wanted(c);
    if (c.terms.own || (!live && !with_removed))
      return true;
    holders.push_back({c.owner, c.copies, live});
    made.max_copies_ = std::max(made.max_copies_, c.copies);
    is_single = c.owner == holders.front().owner;
    return is_single;
  }));
  return is_single ? std::optional{std::move(made)} : std::nullopt;
}

result<piece_shares> piece_shares::load(const records::reader& state, const cid& piece_id, const content_id& own,
                                        bool with_removed) {
  if (own.value.empty()) {
    WEIR_TRY(auto single, of_single_owner(state, piece_id, with_removed));
    if (single)
      return *std::move(single);
  }
  piece_shares made;
  WEIR_TRY(const auto record, state.find<piece>(piece_id));
  const bool is_one_car = record && record->value.encrypted;
  part_sizes sizes;
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(piece_id));
  for (const auto& [in, id, part] : keys) {
    if (!own.value.empty() && id != own)
      continue;
    WEIR_TRY(const auto found, state.find<content>(id));
    if (!found || (own.value.empty() && found->value.terms.own))
      continue;
    const auto& c = found->value;
    WEIR_TRY(const auto place, state.get<placement>({id, part}));
    if (is_one_car)
      sizes.add(c, place.value);
    const bool live = repair::is_wanted(c);
    if (!live && !with_removed)
      continue;
    auto& entry = made.stakes_[is_one_car && place.value.parts > 1 ? place.value.root : c.cid];
    entry.bytes = std::max(entry.bytes, std::min(c.dag_size, place.value.length)); // small contents share a segment
    entry.holders.push_back({c.owner, c.copies, live});
    made.max_copies_ = std::max(made.max_copies_, c.copies);
  }
  for (const auto& root : sizes.split)
    if (const auto entry = made.stakes_.find(root); entry != made.stakes_.end())
      entry->second.bytes = std::min(entry->second.bytes, sizes.of_split(root));
  return made;
}

owner_amounts piece_shares::divide(const token_amount& price, std::uint32_t copy, const owner_set& exhausted) const {
  std::map<owner_id, std::uint64_t> weights;
  std::uint64_t total = 0;
  for (const auto& [root, entry] : stakes_) {
    owner_set wanting, able;
    for (const auto& h : entry.holders) {
      if (h.copies < std::min(copy, max_copies_))
        continue;
      wanting.insert(h.owner);
      if (!exhausted.contains(h.owner))
        able.insert(h.owner);
    }
    const auto& payers = able.empty() ? wanting : able;
    for (const auto& owner : payers) {
      const auto bytes = (entry.bytes + payers.size() - 1) / payers.size();
      weights[owner] += bytes;
      total += bytes;
    }
  }
  owner_amounts shares;
  for (const auto& [owner, weight] : weights)
    shares[owner] = (price * token_amount{weight}).divided_by(total);
  return shares;
}

bool piece_shares::is_needed_by_others(const owner_set& these, std::uint32_t copy) const {
  const auto needs = [&](const holder& h) { return h.live && h.copies >= copy && !these.contains(h.owner); };
  return std::ranges::any_of(stakes_,
                             [&](const auto& entry) { return std::ranges::any_of(entry.second.holders, needs); });
}

} // namespace weir::budgets
