#pragma once
// A lock on a version protects the copies that its content had when it was locked. Copies that were added later can be
// given up again.
#include "actors/store/content/changes.hpp"

namespace weir {

/// The number of copies that the locks on the content's versions protect; 0 if there is no lock.
result<std::uint32_t> locked_copies(const records::reader& state, const content& c, const clock_reading& now);

/// `change`, with errc::forbidden for fewer than `locked_copies`. When it raises the copies, it records the earlier
/// number in the locked versions.
result<transaction_builder> change_unless_locked(const records::reader& state, const change_content& wanted,
                                                 const content_options& limits, const clock_reading& now, content& out);

} // namespace weir
