#include "actors/recovery/rebuild/node_choice.hpp"

#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/tables.hpp"

namespace weir::recovery {

node_choice::node_choice(deal_search& search, epoch head, std::string wanted)
    : search_{search}, wanted_{std::move(wanted)} {
  for (const auto& listed : search.warm_sets()) {
    payer_ = listed.set.payer.to_filecoin();
    if (listed.set.end == no_epoch || listed.set.end > head)
      copies_[node_tag_of(listed)] += listed.pieces.size();
  }
}

status node_choice::apply_wanted() {
  if (wanted_.empty())
    return {};
  if (!copies_.contains(wanted_))
    return fail(errc::not_found,
                "No warm data set of these seed words has this tag. `weir recover --dry-run` without --node lists the "
                "tags if there are several.",
                wanted_);
  search_.drop_warm_sets([this](const warm::stored_set& listed) { return node_tag_of(listed) != wanted_; });
  return {};
}

result<std::string> node_choice::recorded_tag(const records::reader& state) const {
  WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
  return account && account->value.payer == payer_ ? account->value.tag : std::string{};
}

result<bool> node_choice::is_other_catalog(const records::reader& state) const {
  WEIR_TRY(const auto recorded, recorded_tag(state));
  return !wanted_.empty() && !recorded.empty() && recorded != wanted_;
}

result<bool> node_choice::apply_catalog(const records::reader& state, bool has_catalog) {
  WEIR_TRY(const auto recorded, recorded_tag(state));
  tag_ = wanted_.empty() ? recorded : wanted_;
  if (tag_.empty()) {
    // A catalog without an account is from before the node's first warm copy, or from a node that never had one.
    if (!has_catalog && copies_.size() == 1)
      tag_ = copies_.begin()->first;
    return false;
  }
  WEIR_TRY(const auto sets, state.list<warm::set_record>());
  std::set<std::string> known;
  for (const auto& set : sets)
    known.insert(set.value.id);
  return search_.drop_warm_sets([&](const warm::stored_set& listed) {
    return node_tag_of(listed) != tag_ && !known.contains(warm::word_text(listed.set.client_id));
  });
}

void node_choice::warn(report& found) const {
  std::string others;
  for (const auto& [other, count] : copies_)
    if (other != tag_)
      others += (others.empty() ? "" : ", ") + other + " (" + std::to_string(count) + " copies)";
  if (others.empty())
    return;
  if (tag_.empty())
    found.warn("unclaimed-warm-sets",
               "Nothing shows which of these warm data sets are the lost node's: " + others
                   + ". Their data can be read, but the node never removes it or ends its rent. To take over those of "
                     "one node, repeat the recovery with --node TAG.");
  else
    found.warn("other-nodes", "Other nodes with this seed have warm data sets, which were left alone: " + others
                                  + ". To recover one of those nodes, pass --node TAG.");
}

} // namespace weir::recovery
