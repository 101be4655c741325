#pragma once
// The rules for ending the rent of a node that has no data left.
#include "actors/support/committer.hpp"

namespace weir::warm {

/// Whether any owner has a content or an old version that was not removed. The catalog's markers do not count. It
/// blocks.
result<bool> has_data(const records::reader& state);

/// errc::precondition if the rent pays for anything but the catalog, or the records may be out of date. It blocks.
status check_rent_can_end(const records::reader& state);

/// Sets `archive_settings::is_rent_ended`. The transaction is empty if that has this value.
result<transaction_builder> set_rent_ended(const records::reader& state, bool is_ended);

} // namespace weir::warm
