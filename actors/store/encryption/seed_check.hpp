#pragma once
// Whether the node can read the seed that its data depends on. `weir store check` and the list of conditions share it.
#include "actors/model/encryption/seed_words.hpp"

namespace weir {

/// Reads the seed from the disk. It has a problem if it is damaged, if it is missing although the records depend on it,
/// or if it does not open the pieces of one of `needed`. The error is that of reading the records.
result<problem> check_seed(const records::reader& state, const filecoin::keystore& keys,
                           const std::set<std::string>& needed);

} // namespace weir
