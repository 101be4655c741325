#pragma once
// Decides which queued fetch starts next. Plain data, rebuilt from the records at the start.
//
// The owner with the fewest running fetches goes first, and an owner with none does not wait for the large DAGs of
// others. A stalled fetch does not count as active. When too many run, a stalled one is deferred: it gives up its
// place and gets its full timeout later. So CIDs that nobody has cannot fill the queue's places.
#include "messages/types/ids.hpp"

#include <deque>
#include <map>
#include <optional>

namespace weir {

struct fetch_key {
  owner_id owner;
  std::string id;

  friend auto operator<=>(const fetch_key&, const fetch_key&) = default;
};

class fetch_scheduler {
public:
  static constexpr std::size_t max_active = 8, max_running = 96;
  /// Beyond these numbers of running fetches, stalled ones are deferred and deferred ones do not start.
  static constexpr std::size_t crowded = 48, crowded_per_owner = 32;

  void add(const fetch_key& key) { owners_[key.owner].waiting.push_back(key.id); }
  /// Returns the fetch to start, which counts as running until `finish`.
  std::optional<fetch_key> take();
  /// Notes whether a running fetch makes progress. Returns true if it must stop and be deferred.
  bool set_stalled(const fetch_key& key, bool stalled);
  void finish(const fetch_key& key, bool deferred = false);

private:
  struct running_entry {
    bool stalled = false;
    bool was_deferred = false;
  };
  struct owner_entry {
    std::deque<std::string> waiting, deferred;
    std::map<std::string, running_entry> running;
    std::uint64_t last_turn = 0;

    std::size_t active() const;
  };

  std::map<owner_id, owner_entry> owners_;
  std::size_t running_ = 0;
  std::uint64_t turns_ = 0;
};

} // namespace weir
