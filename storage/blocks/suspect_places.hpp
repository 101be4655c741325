#pragma once
// The packed copies that were found damaged, until their block is reviewed and has an intact copy (internal to
// storage/blocks). The index no longer has them. After a restart, only a check of their pack finds them. Thread-safe.
#include "storage/blocks/pack_index.hpp"

#include <algorithm>
#include <map>
#include <mutex>

namespace weir {

class suspect_places {
public:
  void add(bytes_view multihash, const pack_place& place) {
    const std::lock_guard lock{mutex_};
    if (places_.size() == max_blocks)
      places_.erase(places_.begin());
    if (auto& known = places_[std::string{as_text(multihash)}]; std::ranges::count(known, place) == 0)
      known.push_back(place);
  }

  pack_places take(bytes_view multihash) {
    const std::lock_guard lock{mutex_};
    auto found = places_.extract(std::string{as_text(multihash)});
    return found ? std::move(found.mapped()) : pack_places{};
  }

private:
  static constexpr std::size_t max_blocks = 65'536;

  std::mutex mutex_;
  std::map<std::string, pack_places> places_;
};

} // namespace weir
