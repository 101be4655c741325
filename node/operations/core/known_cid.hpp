#pragma once
// A block can have two names (storage/hash/cid_names.hpp). To an instance they are one
// thing: or what it pushed by both would be stored, and paid, twice.
#include "messages/types/cid.hpp"
#include "messages/types/ids.hpp"
#include "storage/records/reader.hpp"

#include <vector>

namespace weir::ffs {

/// The name by which the instance keeps it, or has it staged; else `id`.
result<cid> known_as(const records::reader& r, const instance_id& of, const cid& id);

/// For a filter: each by all its names, once.
std::vector<cid> by_all_names(const std::vector<cid>& ids);

} // namespace weir::ffs
