#pragma once
// Decides whether data is safe. Every command, route and dashboard page shows the verdict that comes from here. These
// are pure functions of the records, and can be called from any thread.
#include "messages/types/replication.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// Ordered from best to worst. The verdict of a group is the worst verdict of its parts.
enum class data_verdict : std::uint8_t {
  safe,        ///< every required copy is active, independent and not failing its checks
  in_progress, ///< the first copies are being made
  unprotected, ///< no copies are required, or none exist and nothing is making them
  at_risk,     ///< providers have copies or had them, but fewer than required are sound
  lost,        ///< neither this node nor a provider has all of the data
};

/// Returns "safe", "in-progress", "unprotected", "at-risk" or "lost".
const char* to_string(data_verdict verdict);

/// Returns the verdict as far as the content's own record shows it. `assess` also detects work that has stopped.
data_verdict verdict_of(const content& c);
/// Corrects a verdict for data whose missing deals nothing is making any more.
data_verdict when_stopped(data_verdict verdict, bool has_copies);

struct assessment {
  data_verdict verdict = data_verdict::safe;
  weir::problem problem{}; ///< why the data cannot become safe; none while the work goes on

  /// Includes a part: keeps the worse verdict, and the problem of the worst part that has one.
  void add(const assessment& part);
};

result<assessment> assess(const records::reader& state, const content& c);
/// Reads the content of every entry. An empty collection is safe.
result<assessment> assess(const records::reader& state, const collection& c);
/// Covers the CARs of the data set and its index. Paths that the scan skipped are not part of the data set.
result<assessment> assess(const records::reader& state, const dataset& set);
/// Covers the CARs of the replication, which for a data set include its index.
result<assessment> assess(const records::reader& state, const replication& r);
/// Covers the cold copies of an FFS CID.
result<assessment> assess(const records::reader& state, const ffs::cid_entry& entry);

} // namespace weir
