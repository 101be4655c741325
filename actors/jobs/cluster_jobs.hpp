#pragma once
// Where the jobs of a cluster run. `gc` and `check` run on every member, a folder job on the member that has the
// folder, and the others on the leader.
//
// A job of a member's configuration, and a folder job, has the origin "config@MEMBER" or "api@MEMBER". A new field
// would keep members of earlier releases from reading the record.
#include "actors/jobs/job_run.hpp"

namespace weir::queue {

/// built-in, config or api.
std::string plain_origin(const queue_job& job);
/// The id of the member that the job belongs to; empty if there is none.
std::string member_of(const queue_job& job);
bool runs_on_every_member(const queue_job& job);
/// The id of the only member that runs the job; empty if the leader starts it.
std::string fixed_member_of(const queue_job& job);

/// Stores the jobs of this member's configuration, and removes those that it no longer declares. Other members' jobs
/// stay. Without `starting`, it only restores jobs that are missing.
result<transaction_builder> apply_member_configuration(const records::reader& state, const std::string& self,
                                                       const std::vector<queue_job>& configured, bool starting,
                                                       unix_ms now);

/// Asks every member to run the job, and fails if one of them fails or cannot be reached.
status run_on_every_member(job_run& run);
/// Makes `run` this member's part of such a run, whose outcome goes to `report`.
void run_as_part(job_run& run, const std::function<void(const result<std::string>&)>& report);

/// Answers the leader's requests to run a part.
cluster::peer_handler spawn_job_server(caf::actor_system& system, const domain& d, const job_services& services);

} // namespace weir::queue
