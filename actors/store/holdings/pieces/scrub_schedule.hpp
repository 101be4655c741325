#pragma once
// What the scrubs of a single node and of a cluster's member share: their schedule, their pace and their position,
// which survives a restart.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/service/task.hpp"
#include "messages/actors/replicas.hpp"

#include <stop_token>

namespace weir {

using cluster::read_observer;

/// Scrubs the copies after `cursor`, which is empty for all of them. Returns a summary for the log.
using scrub_pass = std::function<task<std::string>(std::string cursor)>;

/// Runs a pass whenever the interval has passed since the last one ended, until the actor exits. 0 runs none.
task<nothing> scrub_regularly(caf::scheduled_actor* self, domain d, std::uint64_t interval_s, scrub_pass pass);
/// Records where the pass continues after a restart.
void save_scrub_cursor(const domain& d, std::string cursor);

/// Delays the reading thread so that it keeps to the rate; 0 is no limit. errc::cancelled after a stop request.
read_observer paced_reads(const std::stop_token& stop, std::uint64_t bytes_per_second);
/// `is_undamaged_piece`, which tells `on_read` how much it reads.
result<bool> is_undamaged_piece(const domain& d, const piece_shelf& shelf, const piece& p,
                                const read_observer& on_read);

} // namespace weir
