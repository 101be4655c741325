#pragma once
// Finds out from the deals of a content how long providers keep it, and what threatens that. Contents that share a
// piece share the work. It judges one snapshot, and can be used on any one thread.
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/verdict/piece_risks.hpp"

#include <map>
#include <tuple>

namespace weir {

/// A renewal is overdue when too few successors are active this long before the end. Deals are renewed from 21 days
/// before their end and start within 3 days, so one failed attempt is not overdue, and two weeks remain after an alert.
inline constexpr epoch_delta renewal_deadline = 15 * epochs_per_day;

inline bool counts_as_copy(const deal& d) {
  return grade(d).is_kept(copy_stage::activated);
}

/// Whether the problem stays until a person acts. The deal maker overcomes the others, or the renewal becomes overdue.
bool blocks_renewal(const problem& p);

inline bool lacks_money(const problem& p) {
  return p.code == errc::insufficient_funds || p.code == errc::over_budget;
}

struct copy_risk {
  risk_cause cause = risk_cause::renewal;
  weir::problem problem;
  cid piece;
};

struct copy_outlook {
  epoch kept_until = no_epoch;  ///< when the first of its pieces would be with no provider; none if one is not now
  epoch next_change = no_epoch; ///< when time alone can change the risks
  bool has_copies = false;      ///< some provider holds some part
  bool is_sound = true;         ///< every part has the required number of sound copies
  std::vector<copy_risk> risks{};
  std::vector<cid> pieces{};   ///< whose deals were read
  bool is_provisional = false; ///< it counts a warm copy whose old proof the node is about to read again
};

/// The epoch from which the funds of warm storage put its copies at risk; no_epoch while no rent runs.
result<epoch> warm_funds_deadline(const records::reader& state);

class copy_inspector {
public:
  /// Without an epoch, each piece is judged at the epoch of its recorded risk. `state` must outlive the inspector.
  /// The age of warm proofs is measured at `read_due`: see `chain_evidence`.
  copy_inspector(const records::reader& state, epoch now, epoch read_due = no_epoch)
      : state_{state}, now_{now}, read_due_{read_due} {}

  result<copy_outlook> inspect(const content& c);

private:
  static constexpr std::size_t max_cached = 4096;

  result<copy_outlook> inspect_part(const content& c, const cid& piece_id, const cid& old_piece) const;

  const records::reader& state_;
  epoch now_, read_due_;
  /// By the piece, the piece that the content is leaving, the content if it has its own terms, and the copies.
  std::map<std::tuple<cid, cid, content_id, std::uint32_t>, copy_outlook> parts_;
};

} // namespace weir
