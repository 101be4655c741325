#pragma once
// What the release gate is holding back on this node, for display. The list is in memory, because the work that asked
// the gate asks again after a start. Any thread may use it.
#include <map>
#include <mutex>
#include <string>
#include <vector>

namespace weir {

struct held_release {
  std::string kind;    ///< "piece", "content", "warm-copy", "version", "index" or "catalog-part"
  std::string subject; ///< the CID, id or path
  std::string reason;  ///< a sentence that says what the release waits for
};

class held_releases {
public:
  /// Further ones are held back all the same, and only not listed.
  static constexpr std::size_t max_listed = 10'000;

  /// An empty reason removes the entry.
  void set(const held_release& held);
  /// Ordered by kind and subject.
  std::vector<held_release> list() const;

private:
  mutable std::mutex mutex_;
  std::map<std::pair<std::string, std::string>, std::string> reasons_;
};

} // namespace weir
