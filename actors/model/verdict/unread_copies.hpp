#pragma once
// Finds the warm copies whose proofs the node has not read lately: see actors/model/grade/proof_age.hpp.
#include "actors/model/grade/proof_age.hpp"

#include <map>

namespace weir {

/// The cause of the risk of data that has too few copies without those.
problem unread_copies_problem();

/// The last proof of each data set that was sound when it was last read, by the key of its record.
result<std::map<std::string, epoch>> proofs_of_sound_sets(const records::reader& state);

/// The oldest proof of an unread copy, or no_epoch. It reads the deals only if a set's proof has expired.
result<epoch> oldest_unread_proof(const records::reader& state, epoch read_due);

/// For an offload. errc::precondition if the content relies on unread copies.
status check_copies_are_read(const records::reader& state, const content& c, epoch read_due);

} // namespace weir
