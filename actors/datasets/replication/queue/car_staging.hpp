#pragma once
// Which members can serve a CAR, and the CARs whose files are being put on them. A part of the replication queue.
// The empty member is this node when no other member has its own URL, or when none of them could get the file.
#include "actors/datasets/replication/queue/requests.hpp"
#include "actors/support/service/service.hpp"

#include <map>
#include <set>

namespace weir::datasets {

class car_staging {
public:
  /// `on_end` is called when a CAR is no longer being staged.
  car_staging(service& owner, std::function<void(const budgets::promise_key&, bool has_failed)> on_end)
      : owner_{owner}, on_end_{std::move(on_end)} {}

  /// Those that have the file or are getting a copy; else those that see its source; else all. With `prefers_room`, it
  /// leaves out members without room if there are others.
  result<std::vector<cluster::member_id>> servers_for(const cid& piece_id, bool prefers_room) const;
  /// As `stage_car`, but it queues nothing.
  result<bool> stage(const stage_car& request);
  bool has_room() const;
  bool is_running(const cid& piece_id) const;
  /// The next plan of the CAR chooses its server again. What was staged for an identical CAR of another content stays.
  void forget(const budgets::promise_key& key);
  /// The member with this URL gets no CARs for a week, unless no other member can serve.
  void avoid_url(const std::string& url);

  /// Lets members whose disks were full try again.
  void retry_full_disks() { full_disks_.clear(); }
  /// Gives the CARs of a member that does not respond to others.
  void abandon(const cluster::member_id& member);

private:
  struct staged_car {
    budgets::promise_key key{};
    cluster::member_id server{};
    std::uint64_t attempt = 0; ///< 0 unless it is running
    bool is_ready = false;
    bool takes_room = false; ///< the server lacked the file
    std::set<cluster::member_id> failed_servers{};
    error first_failure{errc::none};
  };

  result<std::vector<cluster::member_id>> usable_members() const;
  bool has_room(const cluster::member_id& member) const;
  void end_attempt(cid piece_id, std::uint64_t attempt, const status& outcome);

  service& owner_;
  std::function<void(const budgets::promise_key&, bool)> on_end_;
  std::map<cid, staged_car> cars_;
  std::map<cluster::member_id, std::size_t> running_; ///< the attempts that take room
  std::size_t verifying_ = 0;                         ///< the other attempts
  std::map<cluster::member_id, error> full_disks_;
  std::map<std::string, epoch> avoided_until_; ///< by URL
  std::uint64_t attempts_ = 0;
};

} // namespace weir::datasets
