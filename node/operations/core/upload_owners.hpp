#pragma once
// Who opened an upload: the content actor does not know callers. It
// ends uploads that nobody sends to; what is left of them here is forgotten
// some hours later. Loop thread only.
#include "actors/model/credentials/tokens.hpp"

#include <map>
#include <string>

namespace weir::api {

class upload_owners {
public:
  void add(const std::string& upload, caller opener) { known_[upload] = {std::move(opener), 0}; }
  void forget(const std::string& upload) { known_.erase(upload); }
  /// Null when there is no such upload; it counts as used now.
  const owner_id* find(const std::string& upload) {
    auto found = known_.find(upload);
    if (found == known_.end())
      return nullptr;
    found->second.idle_hours = 0;
    return &found->second.opener.owner;
  }
  /// Forgets the uploads for which `ended(upload, opener)` returns true.
  template <class Ended>
  void forget_if(const Ended& ended) {
    std::erase_if(known_, [&ended](const auto& item) { return ended(item.first, item.second.opener); });
  }
  /// Called each hour.
  void age() {
    for (auto i = known_.begin(); i != known_.end();)
      i = ++i->second.idle_hours > most_idle_hours ? known_.erase(i) : std::next(i);
  }
  std::size_t size() const { return known_.size(); }

private:
  static constexpr unsigned most_idle_hours = 3; ///< more than content_options::idle
  struct entry {
    caller opener;
    unsigned idle_hours = 0;
  };
  std::map<std::string, entry> known_;
};

} // namespace weir::api
