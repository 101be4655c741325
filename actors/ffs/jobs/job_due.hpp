#pragma once
// When a CID is looked at again by itself. Both dates of its entry are worked out
// anew from the deals that live whenever a job of it has ended, however it did:
// a renewal that failed or was cancelled comes again, the sooner the nearer the
// deals are to their end.
#include "actors/ffs/jobs/jobs.hpp"

namespace weir::ffs {

/// Whether it is still stored cold: deals end also while no job of it runs.
void note_lost_deals(const records::reader& state, cid_entry& e, epoch now);

/// Of an entry of which no job waits or runs; nothing otherwise: the end of that job says it.
void set_due(const records::reader& state, cid_entry& e, const job& ended, const job_end& how, job_moment at);

} // namespace weir::ffs
