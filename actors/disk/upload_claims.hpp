#pragma once
// The uploads that have had to wait for room. A file in stretches takes room block by block, and would so always come
// before them. It begins no stretch while an earlier claim is open. An upload is known only by its size.
#include "actors/model/contents/disk_wait.hpp"
#include "messages/types/result.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <vector>

namespace weir {

class upload_claims {
public:
  using time_point = std::chrono::steady_clock::time_point;
  /// A further upload gets no claim.
  static constexpr std::size_t max_claims = 1024;

  /// `check_upload` is that of the disk account.
  explicit upload_claims(std::function<status(std::uint64_t)> check_upload) : check_upload_{std::move(check_upload)} {}

  /// Asks whether the upload fits. One that must wait has a claim from then on.
  status check(std::uint64_t size, time_point now) {
    std::erase_if(claims_, [now](const claim& each) { return each.expires <= now; });
    const auto outcome = check_upload_(size);
    const auto known = std::ranges::find_if(claims_, [size](const claim& c) { return c.size == size && c.is_waiting; });
    if (known != claims_.end()) {
      known->expires = now + max_retry_pause;
      note_outcome(*known, outcome, now);
    } else if (must_wait(outcome) && claims_.size() < max_claims) {
      claims_.push_back({size, now, now + max_retry_pause});
    }
    return outcome;
  }

  /// Whether a stretch that has waited since that time may begin: the earlier uploads have had the time to write, or
  /// there is room for them and for the stretch.
  bool is_turn_of_stretch(std::uint64_t size, time_point since, time_point now) {
    std::uint64_t writing = 0;
    for (auto& each : claims_) {
      if (each.created > since || each.expires <= now)
        continue;
      if (each.is_waiting)
        note_outcome(each, check_upload_(each.size), now);
      if (each.is_waiting)
        return false;
      writing += each.expires > now ? each.size : 0;
    }
    return writing == 0 || check_upload_(writing + size).ok();
  }

private:
  /// A client that waits repeats its request sooner.
  static constexpr std::chrono::minutes max_retry_pause{1};
  // An upload reserves its room while it writes, so the room is left to it for the time that a slow source needs.
  static constexpr std::chrono::seconds min_writing_time{5};
  static constexpr std::uint64_t written_per_second = 16 << 20;

  struct claim {
    std::uint64_t size = 0;
    time_point created, expires;
    bool is_waiting = true;
  };

  static bool must_wait(const status& outcome) { return !outcome && is_disk_wait(outcome.error()); }

  static void note_outcome(claim& c, const status& outcome, time_point now) {
    c.is_waiting = must_wait(outcome);
    if (!c.is_waiting)
      c.expires = outcome ? now + min_writing_time + std::chrono::seconds{c.size / written_per_second} : now;
  }

  std::function<status(std::uint64_t)> check_upload_;
  std::vector<claim> claims_;
};

} // namespace weir
