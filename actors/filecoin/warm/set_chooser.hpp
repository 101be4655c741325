#pragma once
// Chooses the providers and the data sets of new warm copies. Plain logic on one snapshot, which must outlive it.
#include "actors/filecoin/warm/copy_planner.hpp"

namespace weir::warm {

class set_chooser {
public:
  static result<set_chooser> load(const records::reader& state, const planning_facts& facts);

  /// Indexing publishes every block of the piece, so all its contents must be public now.
  result<bool> may_be_indexed(const piece& p) const;
  /// Prefers the providers of open sets, in the order of `ranked_sets`.
  selection_answer choose(selection_request wanted, bool is_indexed) const;
  /// The set that takes the provider's next piece; null if it needs a new one.
  const set_record* find_set(const address& at, bool is_indexed) const;
  /// `present` are all deals of the piece.
  result<deal> make_intent(const piece& p, const content_id& own, const std::string& round, const set_record& in,
                           std::span<const deal> present) const;

  /// The account's open sets, the best first.
  const std::vector<set_record>& open_sets() const { return open_sets_; }
  const std::vector<provider>& providers() const { return providers_; }

private:
  set_chooser(const records::reader& state, const planning_facts& facts) : state_{&state}, facts_{&facts} {}

  const records::reader* state_;
  const planning_facts* facts_;
  std::vector<set_record> open_sets_;
  std::vector<provider> providers_; ///< one that has missed a proof counts as unreachable
};

} // namespace weir::warm
