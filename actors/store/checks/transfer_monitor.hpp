#pragma once
// Watches the downloads of proposed deals, and gives up one that stands still.
// Curio abandons a download after some minutes of errors and keeps reporting
// "Processing", so the deal would otherwise hold its place until its start epoch.
//
// in:  deal events (log watch), ticks, the counts of the transfer meter
// out: deal.bytes_served; deal.failed for a stalled transfer, and for one whose only
//      file is damaged (store.damaged); a warning when the node stops during a transfer
//
// A deal is given up only if its operator cannot have the piece, so that it
// cannot be published next to its replacement. A deal that Boost reports as queued
// or paused is kept; the deal tracker asks for that status.
// Survives a restart: the counts. The hour begins again, and the provider of a
// transfer that the restart interrupted is not blamed.
#include "actors/model/checks/options.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/support/handles.hpp"
#include "actors/support/subscription.hpp"

namespace weir {

class transfer_meter;

transfer_monitor_actor spawn_transfer_monitor(caf::actor_system& system, domain d,
                                              std::shared_ptr<transfer_meter> meter, transfer_options options,
                                              deal_policy policy);

} // namespace weir
