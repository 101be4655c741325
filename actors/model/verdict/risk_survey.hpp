#pragma once
// Finds the risks of one piece by owner, and makes the transaction that records them and raises their alerts.
#include "actors/model/verdict/piece_risks.hpp"
#include "actors/support/chain_view.hpp"
#include "actors/support/committer.hpp"

#include <set>

namespace weir::risks {

struct risk_survey {
  piece_risk found;
  epoch kept_until = no_epoch;  ///< the earliest of the contents at risk
  epoch next_change = no_epoch; ///< when time alone can change the result
  bool read_contents = false;   ///< the result depends on the piece's contents
  bool is_short = false;        ///< some content lacks copies, so the end of a risk is no good news
  std::set<cid> related{};      ///< other pieces on whose deals the result depends
};

/// Reads the contents only of a piece that can have a risk. Failed checks are reported only `after_failed_read`, and
/// then until they pass: a scheduled check raises its own alert, after a week.
result<risk_survey> survey_piece(const records::reader& state, const cid& piece_id, epoch now, bool after_failed_read,
                                 epoch read_due = no_epoch);

/// Empty if the record already says the same.
result<transaction_builder> record_survey(const records::reader& state, const risk_survey& survey,
                                          const chain_evidence& chain);

} // namespace weir::risks
