#pragma once
// Tells the trouble that the node ends by itself, an outage or a repair, from the other reasons for which data lacks
// sound copies.
#include "messages/types/records.hpp"
#include "storage/records/reader.hpp"

#include <set>

namespace weir::health {

struct outage_survey {
  std::set<std::string> providers; ///< whose copies fail their checks or lack their proofs
  std::set<std::string> replaced;  ///< whose copies are being replaced for another reason, such as a notice
  std::set<owner_id> endangered;   ///< they have data at risk for which that is not the whole reason, or too serious
  bool has_repairs = false;
  epoch repaired_at = no_epoch; ///< when a copy of a piece under repair last came further
};

/// An outage lasts until the copy is written off. It must leave a piece another sound copy; several at once must leave
/// more sound copies than they take. A repair needs a sound copy, here or at a provider, and nothing that blocks it.
/// It reads one content of each group of the pieces that fail this.
result<outage_survey> survey_outages(const records::reader& state);

} // namespace weir::health
