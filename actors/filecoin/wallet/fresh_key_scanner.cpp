#include "actors/filecoin/wallet/fresh_key_scanner.hpp"

#include "messages/support/log.hpp"

namespace weir {

namespace {

constexpr std::uint32_t unused_in_a_row = 20; ///< the gap limit of BIP 44

} // namespace

struct fresh_key_scanner::key_scan {
  std::string words;
  std::uint32_t first = 0;  ///< the keystore's next index
  std::uint32_t unused = 0; ///< the index after the last one that the chain knows
  std::uint32_t ahead = 0;  ///< how many from `unused` on must be unknown to the chain

  key_scan() = default;
  key_scan(const key_scan&) = delete;
  key_scan& operator=(const key_scan&) = delete;
  ~key_scan() { filecoin::wipe_memory(words.data(), words.size()); }
};

task<nothing> fresh_key_scanner::await_fresh_key() {
  auto fresh = waiters_.emplace_back().get_task();
  if (!is_scanning_)
    host_.run_detached("new keys", run_key_scans());
  return fresh;
}

task<nothing> fresh_key_scanner::run_key_scans() {
  is_scanning_ = true;
  while (!waiters_.empty()) {
    const auto users = std::exchange(waiters_, {});
    WEIR_AWAIT_RESULT(const auto outcome, skip_used_keys(static_cast<std::uint32_t>(users.size())));
    for (const auto& resume : users)
      resume(outcome);
  }
  is_scanning_ = false;
  co_return nothing{};
}

/// The first scan of a run looks a whole gap ahead. Later ones check only the keys that are about to be made.
task<nothing> fresh_key_scanner::skip_used_keys(std::uint32_t wanted) {
  const auto present = keys_->seed();
  const bool has_no_seed = !present && present.error().code == errc::not_found;
  has_scanned_gap_ = has_scanned_gap_ || has_no_seed;
  if (!chain_ || has_no_seed)
    co_return nothing{};
  WEIR_CO_CHECK(present);
  key_scan scan;
  WEIR_CO_TRY(scan.words, keys_->seed_words());
  WEIR_CO_TRY(const auto line, filecoin::key_line::of(scan.words));
  scan.first = scan.unused = present->next;
  scan.ahead = std::max(wanted, has_scanned_gap_ ? 1 : unused_in_a_row);
  WEIR_AWAIT_RESULT(const auto scanned, scan_keys(scan, line));

  if (scan.unused > scan.first) {
    spdlog::warn("addresses of this seed are in use on chain up to index {}, but this data folder has only those below "
                 "{}. It may have been restored from a backup. They will not be reused; run `weir wallet restore` to "
                 "recover their keys",
                 scan.unused - 1, scan.first);
    has_scanned_gap_ = false;
    WEIR_CO_CHECK(keys_->take_over(scan.words, scan.unused));
  }
  if (!scanned && !has_scanned_gap_)
    co_return fail(scanned.error().code,
                   "No address was created, because the chain node cannot confirm that the next one is unused: "
                       + scanned.error().message);
  has_scanned_gap_ = true;
  co_return nothing{};
}

/// Advances `scan.unused`, also by the answers that arrive after an error.
task<nothing> fresh_key_scanner::scan_keys(key_scan& scan, const filecoin::key_line& line) {
  constexpr std::uint32_t max_skipped = 10'000;
  status outcome;
  for (auto index = scan.first; outcome && index < scan.unused + scan.ahead;) {
    std::vector<task<address>> lookups;
    for (auto i = index; i < std::min(index + unused_in_a_row, scan.unused + scan.ahead); ++i) {
      WEIR_CO_TRY(const auto key, line.at(i));
      lookups.push_back(chain_.ask(chain::lookup_id{key.address()}));
    }
    for (auto& lookup : lookups) {
      WEIR_AWAIT_RESULT(const auto id, std::move(lookup));
      ++index;
      if (id) {
        scan.unused = index;
        scan.ahead = std::max(scan.ahead, unused_in_a_row);
      } else if (id.error().code != errc::not_found) {
        outcome = id.error();
      }
    }
    if (scan.unused - scan.first > max_skipped)
      co_return fail(errc::too_large, "Too many of the seed's next addresses are already in use on chain.");
  }
  co_return to_result(outcome);
}

} // namespace weir
