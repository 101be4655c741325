#pragma once
// Contents that their owners had offloaded, and whose bytes came back only to be
// packed anew: they go again when the new deals are active. Noted in a local
// table; without a note a copy stays, which harms nobody.
#include "storage/records/store.hpp"

namespace weir {

status note_borrowed(records::record_store& records, const content_id& id, bool borrowed);
status forget_borrowed(records::record_store& records, std::span<const content_id> ids);
bool is_borrowed(const records::record_store& records, const content_id& id);
std::vector<content_id> all_borrowed(const records::record_store& records);

} // namespace weir
