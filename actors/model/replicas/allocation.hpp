#pragma once
// Decides which members hold an object. These functions are pure.
#include "actors/model/replicas/replicas.hpp"
#include "messages/actors/cluster_components.hpp"

namespace weir::cluster {

using roster = std::vector<candidate>;

/// The members with the leader's verdicts and this member's latest metrics.
result<roster> read_roster(const cluster_context& cluster, const records::reader& state);
const candidate* find_candidate(const roster& members, const member_id& id);

/// Orders the priority members and then the other candidates. Within each group, responsive members come first, then
/// those that share the fewest tags with the members before them. Ties are broken by rendezvous hashing, in which a
/// member's chance grows with its free space and falls with its queue and its traffic.
std::vector<member_id> allocate(const allocation_request& request);

/// Whether the member may get copies of this object at all.
bool is_eligible(const candidate& c, const object_id& id);
/// Whether the replica is a complete copy of the object.
bool is_copy_of(const replica& r, const replicated_object& object);

/// The allocations of a new object. `local` is a member that has the bytes; it is chosen first unless its disk is much
/// fuller than the best one. The result is empty if no member has room.
std::vector<member_id> first_allocations(const replicated_object& object, const roster& members,
                                         const member_id& local = {});

/// Brings the allocations in line with the object's terms and the members' health, and sets `reason` if they change.
/// `written` is the revision of the object's record. With `fill`, it adds members even above the minimum. Members that
/// have no copy yet are added in the order of `ranking`, which is the allocator's answer to `allocation_request_for`. A
/// caller that cannot wait for the allocator passes null.
bool reallocate(replicated_object& object, revision written, const roster& members,
                const std::vector<stored<replica>>& replicas, bool fill = false,
                const std::vector<member_id>* ranking = nullptr);
allocation_request allocation_request_for(const replicated_object& object, const roster& members,
                                          const std::vector<stored<replica>>& replicas);

/// Raises the copies of an object that has no number of its own to `replication`. Returns whether that changed it.
bool raise_copies(replicated_object& object, std::uint64_t replication);

/// How many copies an acknowledgement waits for: `wanted`, or fewer if the object or the members allow no more.
std::size_t copies_to_await(const replicated_object& object, const roster& members, std::uint64_t wanted);

/// Chooses another master if the present one has failed, is draining or is gone.
bool reassign_master(replicated_object& object, const roster& members);

/// The copies on allocated members that justify deleting the one on `self`. Empty if there are too few.
std::vector<stored<replica>> copies_that_replace(const member_id& self, const replicated_object& object,
                                                 const roster& members, const std::vector<stored<replica>>& replicas);

/// The state of a member's copy according to the records, which may be null. It is never `fetching`.
pin_info describe_copy(const object_id& id, const member_id& member, const replicated_object* object,
                       const replica* copy);

/// Adds the record, its expiry entry and the event allocation.changed.
void write_object(const std::optional<stored<replicated_object>>& before, const replicated_object& after,
                  transaction_builder& t);
/// Adds the record with a precondition on the previous one.
void write_replica(const std::optional<stored<replica>>& before, const replica& after, transaction_builder& t);
/// The event that `write_object` emits.
event allocation_event(const replicated_object& object);
/// Emits that this member has lost its copy, and returns the record that the caller must write.
replica announce_loss(const cluster_context& cluster, const replicated_object& object, const error& why,
                      transaction_builder& t);

} // namespace weir::cluster
