#pragma once
// Holds requests until a client's connection limits allow them, oldest first. Internal to adapters/http.
#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <string>

namespace weir::http {

/// Has one entry for each unfinished request, so the callers' limits on those are its limit.
class connection_queue {
public:
  using request_id = const void*;

  /// Zero means no limit, as in libcurl.
  connection_queue(std::size_t max_per_host, std::size_t max_total)
      : max_per_host_{max_per_host}, max_total_{max_total} {}

  /// Calls `start` now, or from the `remove` that frees a connection.
  void add(request_id id, std::string host, std::function<void()> start);
  /// The request may be running, waiting or unknown.
  void remove(request_id id);

private:
  struct entry {
    request_id id;
    std::string host;
    std::function<void()> start;
  };

  bool can_start(const std::string& host) const;
  void run(const entry& request);

  std::size_t max_per_host_;
  std::size_t max_total_;
  std::list<entry> waiting_;
  std::map<request_id, std::string> running_;
  std::map<std::string, std::size_t> running_per_host_;
};

} // namespace weir::http
