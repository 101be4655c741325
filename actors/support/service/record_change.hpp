#pragma once
// Waits for another actor's change of one record.
#include "actors/support/domain.hpp"
#include "actors/support/service/task.hpp"

namespace weir {

/// Ends when the record with this encoded key is written or removed after the revision `seen`, or else after the
/// timeout. The caller reads the record again to learn which it was.
task<nothing> await_record_change(caf::scheduled_actor* self, const domain& d, table_id table, std::string key,
                                  revision seen, std::chrono::milliseconds timeout);

} // namespace weir
