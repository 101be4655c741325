#pragma once
// A pin set for several threads. In a cluster both the keeper and the IPFS connector change this node's pins.
#include "actors/store/holdings/pins.hpp"
#include "actors/support/shared_locked.hpp"

namespace weir {

using shared_pin_set = shared_locked<pin_set>;

// `pins_in` and `find_pin` answer for the whole cluster. These two read only the pins whose blocks this node holds.
result<pin_list> local_pins_in(const records::record_store& records, const list_pins& wanted);
result<std::optional<pin>> find_local_pin(const records::record_store& records, const owner_id& owner, const cid& id);

/// `pin_again` for a member of a cluster, whose second copy of the pins is its replica records. The file of a node that
/// was alone is used a last time and deleted, because it is read whole into memory. Give the pin set an empty path.
status restore_member_pins(records::record_store& records, block_ledger& ledger, const std::filesystem::path& file,
                           const std::string& member);

} // namespace weir
