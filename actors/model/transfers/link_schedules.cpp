#include "actors/model/transfers/link_schedules.hpp"

#include <algorithm>

namespace weir {

link_schedules::link_schedules(std::string self, link_estimator own) : self_{std::move(self)}, turns_{self_} {
  schedules_.try_emplace(self_, own);
}

transfer_schedule& link_schedules::schedule_of(const std::string& link) {
  const auto [found, is_new] = schedules_.try_emplace(link.empty() ? self_ : link, link_estimator{0, 0});
  if (is_new)
    turns_.push_front(link);
  return found->second;
}

void link_schedules::request(const std::string& key, const transfer_demand& demand, std::vector<std::string> links) {
  if (links.empty())
    links.push_back(self_);
  if (granted(key) != 0 && std::ranges::count(links, link_of(key)) > 0)
    return;
  remove(key);
  for (const auto& link : links)
    schedule_of(link).request(key, demand);
  if (links.size() > 1)
    waiting_[key] = {demand, links.size()};
}

void link_schedules::add_running(const std::string& key, const transfer_demand& demand, std::uint64_t sent,
                                 const std::string& link) {
  schedule_of(link).add_running(key, demand, sent);
}

std::string link_schedules::link_of(const std::string& key) const {
  for (const auto& [link, schedule] : schedules_)
    if (schedule.granted(key) != 0)
      return link;
  return {};
}

void link_schedules::set_progress(const std::string& key, std::uint64_t sent, bool is_complete) {
  for (auto& [link, schedule] : schedules_)
    schedule.set_progress(key, sent, is_complete);
}

void link_schedules::remove(const std::string& key) {
  waiting_.erase(key);
  for (auto& [link, schedule] : schedules_)
    schedule.remove(key);
}

void link_schedules::pass_time(std::chrono::milliseconds elapsed) {
  for (auto& [link, schedule] : schedules_)
    schedule.pass_time(elapsed);
}

std::vector<std::string> link_schedules::advance(bool is_disk_short) {
  std::vector<std::string> started;
  for (const auto& link : std::list{turns_}) {
    const auto keys = schedules_.at(link).advance(is_disk_short);
    for (const auto& key : keys) {
      started.push_back(key);
      waiting_.erase(key);
      for (auto& [other, schedule] : schedules_)
        if (other != link)
          schedule.remove(key);
    }
    if (!keys.empty())
      turns_.splice(turns_.end(), turns_, std::ranges::find(turns_, link));
  }
  return started;
}

std::uint32_t link_schedules::granted(const std::string& key) const {
  std::uint32_t count = 0;
  for (const auto& [link, schedule] : schedules_)
    count += schedule.granted(key);
  return count;
}

bool link_schedules::is_idle(const std::string& key) const {
  return std::ranges::any_of(schedules_, [&key](const auto& entry) { return entry.second.is_idle(key); });
}

bool link_schedules::is_busy() const {
  return std::ranges::any_of(schedules_, [](const auto& entry) { return entry.second.is_busy(); });
}

transfer_backlog link_schedules::backlog(std::uint64_t own_limit) const {
  transfer_backlog sum;
  for (const auto& [link, schedule] : schedules_) {
    const auto one = schedule.backlog();
    sum.bytes_left += one.bytes_left;
    sum.rate += link == self_ && own_limit != 0 ? std::min(one.rate, own_limit) : one.rate;
    sum.running += one.running;
    sum.waiting += one.waiting;
  }
  for (const auto& [key, shared] : waiting_) { // each was counted on all its links
    sum.bytes_left -= (shared.links - 1) * shared.demand.size * shared.demand.count;
    sum.waiting -= (shared.links - 1) * shared.demand.count;
  }
  return sum;
}

} // namespace weir
