#pragma once
// The schedules of this node's link and of the links of the other members that serve CARs. A demand that several
// members can serve waits on all their links, and goes to the first that has room. Links with room take turns.
#include "actors/model/transfers/transfer_schedule.hpp"

#include <list>

namespace weir {

class link_schedules {
public:
  /// `self` names this node's link. So does the empty name.
  link_schedules(std::string self, link_estimator own);

  /// Without `links` it waits for this node's. A turn on a link that is no longer among them ends.
  void request(const std::string& key, const transfer_demand& demand, std::vector<std::string> links = {});
  void add_running(const std::string& key, const transfer_demand& demand, std::uint64_t sent,
                   const std::string& link = {});
  /// The link on which the transfer has started; empty while it waits.
  std::string link_of(const std::string& key) const;

  // As in `transfer_schedule`, for all links together.
  void set_progress(const std::string& key, std::uint64_t sent, bool is_complete);
  void remove(const std::string& key);
  void pass_time(std::chrono::milliseconds elapsed);
  std::vector<std::string> advance(bool is_disk_short);
  std::uint32_t granted(const std::string& key) const;
  bool is_idle(const std::string& key) const;
  bool is_busy() const;
  /// `own_limit` caps the rate of this node's link, unless it is 0.
  transfer_backlog backlog(std::uint64_t own_limit) const;

  const link_estimator& own_link() const { return schedules_.at(self_).link(); }

private:
  struct shared_demand {
    transfer_demand demand;
    std::size_t links = 0;
  };

  transfer_schedule& schedule_of(const std::string& link);

  std::string self_;
  std::map<std::string, transfer_schedule> schedules_;
  std::list<std::string> turns_;                 ///< the link that has waited longest for a turn is first
  std::map<std::string, shared_demand> waiting_; ///< on more than one link
};

} // namespace weir
