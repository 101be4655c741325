#pragma once
// Counts the bytes that arrive from providers, while their requests are still running. The fetcher adds to it.
// Comparing one provider with all of them tells a slow provider from a slow link of our own.
#include "messages/types/address.hpp"

#include <map>
#include <mutex>
#include <set>

namespace weir {

/// Bytes from some providers, and from all.
struct download_counts {
  std::uint64_t own = 0, total = 0;

  download_counts since(const download_counts& earlier) const { return {own - earlier.own, total - earlier.total}; }
  /// Whether these providers sent nothing, or less than the share of one connection when all are in use.
  bool is_stalled() const { return own * 64 <= total; }
};

/// Any thread.
class download_meter {
public:
  /// There is one meter, because everything in the process shares the link.
  static download_meter& of_process() {
    static download_meter meter;
    return meter;
  }

  void add(const address& provider, std::uint64_t size) {
    const std::lock_guard lock{mutex_};
    by_provider_[provider] += size;
    total_ += size;
  }

  download_counts read(const std::set<address>& providers) const {
    const std::lock_guard lock{mutex_};
    download_counts counts{0, total_};
    for (const auto& provider : providers)
      if (const auto found = by_provider_.find(provider); found != by_provider_.end())
        counts.own += found->second;
    return counts;
  }

private:
  mutable std::mutex mutex_;
  std::map<address, std::uint64_t> by_provider_;
  std::uint64_t total_ = 0;
};

} // namespace weir
