// Keeps new addresses unused. A data folder restored from a backup has an old key index, and the addresses after it may
// have been given to other owners since; the chain knows those that ever received FIL.
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"

namespace weir {

namespace {

constexpr std::uint32_t unused_in_a_row = 20; ///< the gap limit of BIP 44

} // namespace

struct wallet_service::key_scan {
  std::string words;
  std::uint32_t first = 0;  ///< the keystore's next index
  std::uint32_t unused = 0; ///< the index after the last one that the chain knows
  std::uint32_t ahead = 0;  ///< how many from `unused` on must be unknown to the chain

  key_scan() = default;
  key_scan(const key_scan&) = delete;
  key_scan& operator=(const key_scan&) = delete;
  ~key_scan() { filecoin::wipe_memory(words.data(), words.size()); }
};

/// Ends when the keystore's next key is one that the chain does not know. The caller must make its key at once.
task<nothing> wallet_service::await_fresh_key() {
  auto fresh = key_users.emplace_back().get_task();
  if (!scanning_keys)
    run_detached("new keys", run_key_scans());
  return fresh;
}

task<nothing> wallet_service::run_key_scans() {
  scanning_keys = true;
  while (!key_users.empty()) {
    const auto users = std::exchange(key_users, {});
    WEIR_AWAIT_RESULT(const auto outcome, skip_used_keys(static_cast<std::uint32_t>(users.size())));
    for (const auto& resume : users)
      resume(outcome);
  }
  scanning_keys = false;
  co_return nothing{};
}

/// The first scan of a run looks a whole gap ahead. Later ones check only the keys that are about to be made.
task<nothing> wallet_service::skip_used_keys(std::uint32_t wanted) {
  const auto present = keys->seed();
  const bool has_no_seed = !present && present.error().code == errc::not_found;
  keys_scanned = keys_scanned || has_no_seed;
  if (!chain || has_no_seed)
    co_return nothing{};
  WEIR_CO_CHECK(present);
  key_scan scan;
  WEIR_CO_TRY(scan.words, keys->seed_words());
  WEIR_CO_TRY(const auto line, filecoin::key_line::of(scan.words));
  scan.first = scan.unused = present->next;
  scan.ahead = std::max(wanted, keys_scanned ? 1 : unused_in_a_row);
  WEIR_AWAIT_RESULT(const auto scanned, scan_keys(scan, line));

  if (scan.unused > scan.first) {
    spdlog::warn("addresses of this seed are in use on chain up to index {}, but this data folder has only those below "
                 "{}. It may have been restored from a backup. They will not be reused; run `weir wallet restore` to "
                 "recover their keys",
                 scan.unused - 1, scan.first);
    keys_scanned = false;
    WEIR_CO_CHECK(keys->take_over(scan.words, scan.unused));
  }
  if (!scanned && !keys_scanned)
    co_return fail(scanned.error().code,
                   "No address was created, because the chain node cannot confirm that the next one is unused: "
                       + scanned.error().message);
  keys_scanned = true;
  co_return nothing{};
}

/// Advances `scan.unused`, also by the answers that arrive after an error.
task<nothing> wallet_service::scan_keys(key_scan& scan, const filecoin::key_line& line) {
  constexpr std::uint32_t max_skipped = 10'000;
  status outcome;
  for (auto index = scan.first; outcome && index < scan.unused + scan.ahead;) {
    std::vector<task<address>> lookups;
    for (auto i = index; i < std::min(index + unused_in_a_row, scan.unused + scan.ahead); ++i) {
      WEIR_CO_TRY(const auto key, line.at(i));
      lookups.push_back(ask(chain_time, chain, chain::lookup_id{key.address()}));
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
