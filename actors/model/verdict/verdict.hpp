#pragma once
// Decides whether data is safe. Every command, route and dashboard page shows the verdict that comes from here. These
// are pure functions of the records and of the chain's newest head, and can be called from any thread.
#include "actors/model/verdict/copy_inspector.hpp"
#include "actors/support/chain_view.hpp"
#include "messages/types/replication.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// Ordered from best to worst. The verdict of a group is the worst verdict of its parts.
enum class data_verdict : std::uint8_t {
  safe,        ///< every required copy is active, independent and not failing its checks
  in_progress, ///< the first copies are being made
  unprotected, ///< no copies are required, or none exist and nothing is making them
  at_risk,     ///< providers have copies or had them, but too few are known to be sound and to last
  lost,        ///< neither this node nor a provider has all of the data
};

/// Returns "safe", "in-progress", "unprotected", "at-risk" or "lost".
const char* to_string(data_verdict verdict);

/// Returns the verdict as far as the content's own record shows it. `assess` also reads its deals.
data_verdict verdict_of(const content& c);
/// Corrects a verdict for data whose missing deals nothing is making any more.
data_verdict when_stopped(data_verdict verdict, bool has_copies);

/// The cause of the risk of all data with deals while those are not followed.
problem lapse_problem(chain_lapse lapse);
/// The problem of a lost content whose record has none.
problem lost_content_problem();
/// The cause of the risk of all encrypted data while the seed does not open it.
problem unreadable_seed_problem();

/// A time that is not known is 0.
struct verdict_dates {
  unix_ms as_of{};      ///< of the newest head up to which the deals were followed
  unix_ms kept_until{}; ///< when providers would no longer have the data, if the node did nothing more
};

struct assessment {
  data_verdict verdict = data_verdict::safe;
  weir::problem problem{}; ///< why the data is not safe; none while the work goes on
  verdict_dates dates{};
  bool is_provisional = false; ///< it rests on an old head or proof, and the node is about to get a new one

  /// Includes a part: keeps the worse verdict, the problem of the worst part that has one, and the earlier end.
  void add(const assessment& part);
};

/// Judges one snapshot, which must outlive it. Use one for many contents, because those of a piece share the work.
class assessor {
public:
  /// Without evidence, the verdicts come from the records alone and have no dates.
  explicit assessor(const records::reader& state, const chain_evidence& chain = {})
      : state_{state}, chain_{chain}, copies_{state, chain.head, chain.read_due} {}

  /// The assessment of a group without parts.
  assessment empty_group() const { return {.dates = {chain_.as_of()}}; }
  /// The number of sets in buckets that the verdicts of collections have read so far.
  std::size_t unpacked_sets() const { return unpacked_sets_; }

  result<assessment> operator()(const content& c);
  /// Reads one content of each group that has an entry. An empty collection is safe.
  result<assessment> operator()(const collection& c);
  /// Covers the CARs of the data set and its index. Paths that the scan skipped are not part of the data set.
  result<assessment> operator()(const dataset& set);
  /// Covers the CARs of the replication, which for a data set include its index.
  result<assessment> operator()(const replication& r);
  /// Covers the cold copies of an FFS CID.
  result<assessment> operator()(const ffs::cid_entry& entry);

private:
  result<assessment> assess_content(const content& c);

  const records::reader& state_;
  chain_evidence chain_;
  copy_inspector copies_;
  std::map<group_id, assessment> groups_;
  std::size_t unpacked_sets_ = 0;
};

template <class Record>
result<assessment> assess(const records::reader& state, const Record& record, const chain_evidence& chain = {}) {
  return assessor{state, chain}(record);
}

} // namespace weir
