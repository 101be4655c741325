#pragma once
// What the node gives to the health service.
#include "messages/actors/signals.hpp"

#include <atomic>
#include <chrono>
#include <filesystem>
#include <memory>
#include <vector>

namespace weir::health {

struct health_options {
  std::filesystem::path data; ///< the data folder
  bool has_network = false;
  std::string heartbeat_url, alert_url; ///< secrets; empty if there is none
  std::chrono::milliseconds heartbeat_interval{60'000};
  bool notify_desktop = false;
  std::vector<std::string> unclear_units{}; ///< a message for each such setting of the configuration file
};

/// The service writes these as the records change. Any thread may read them.
struct local_totals {
  std::atomic<std::uint64_t> blocks{0}, piece_bytes{0};
};

struct health_parts {
  signal_sender_actor sender; ///< null: the tree has no health service
  std::string (*alert_json)(const condition_alert&) = nullptr;
  std::shared_ptr<local_totals> totals = std::make_shared<local_totals>();
};

} // namespace weir::health
