// Keeps new addresses unused. A data folder restored from a backup has an old key index, and the addresses after it may
// have been given to other owners since; the chain knows those that ever received FIL.
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace {

constexpr std::uint32_t unused_in_a_row = 20; ///< the gap limit of BIP 44

} // namespace

struct wallet_state::key_scan {
  std::string words;
  filecoin::key_line line;
  std::uint32_t first = 0;  ///< the keystore's next index
  std::uint32_t unused = 0; ///< the index after the last one that the chain knows
  std::uint32_t asked = 0;  ///< the index after the last one that was requested
  std::uint32_t ahead = 0;  ///< how many from `unused` on must be unknown to the chain
  std::uint32_t open = 0;
  status problem;
  std::vector<fresh_key_user> users;

  key_scan(std::string seed_words, filecoin::key_line keys) : words{std::move(seed_words)}, line{std::move(keys)} {}
  key_scan(const key_scan&) = delete;
  key_scan& operator=(const key_scan&) = delete;
  ~key_scan() { filecoin::wipe_memory(words.data(), words.size()); }
};

/// Calls `then` when the keystore's next key is one that the chain does not know.
void wallet_state::with_fresh_key(fresh_key_user then) {
  key_users.push_back(std::move(then));
  start_key_scan();
}

/// The first scan of a run looks a whole gap ahead. Later ones check only the keys that are about to be made.
void wallet_state::start_key_scan() {
  if (scanning_keys || key_users.empty())
    return;
  auto users = std::exchange(key_users, {});
  auto seed_now = keys->seed();
  bool no_seed = !seed_now && seed_now.error().code == errc::not_found;
  auto words = seed_now ? keys->seed_words() : result<std::string>{seed_now.error()};
  auto line = words ? filecoin::key_line::of(*words) : result<filecoin::key_line>{words.error()};
  keys_scanned = keys_scanned || no_seed;
  if (!chain || !line) {
    if (words)
      filecoin::wipe_memory(words->data(), words->size());
    for (auto& user : users)
      user(!chain || no_seed ? status{} : status{line.error()});
    return;
  }
  auto scan = std::make_shared<key_scan>(*std::move(words), *std::move(line));
  scan->first = scan->unused = scan->asked = seed_now->next;
  scan->ahead = std::max(static_cast<std::uint32_t>(users.size()), keys_scanned ? 1 : unused_in_a_row);
  scan->users = std::move(users);
  scanning_keys = true;
  scan_keys(scan);
}

void wallet_state::scan_keys(const std::shared_ptr<key_scan>& scan) {
  auto answered = [this, scan] {
    --scan->open;
    scan_keys(scan);
  };
  while (scan->problem && scan->open < unused_in_a_row && scan->asked < scan->unused + scan->ahead) {
    auto index = scan->asked++;
    auto key = scan->line.at(index);
    if (!key) {
      scan->problem = key.error();
      break;
    }
    ++scan->open;
    self->request(chain, chain_time, chain::lookup_id{key->address()})
        .then(
            [scan, index, answered](const address&) {
              constexpr std::uint32_t max_skipped = 10'000;
              scan->unused = std::max(scan->unused, index + 1);
              scan->ahead = std::max(scan->ahead, unused_in_a_row);
              if (scan->unused - scan->first > max_skipped)
                scan->problem =
                    fail(errc::too_large, "Too many of the seed's next addresses are already in use on chain.");
              answered();
            },
            [scan, answered](const caf::error& e) {
              if (auto why = from_caf(e); why.code != errc::not_found)
                scan->problem = why;
              answered();
            });
  }
  if (scan->open == 0)
    end_key_scan(*scan);
}

void wallet_state::end_key_scan(key_scan& scan) {
  status outcome;
  bool found_used = scan.unused > scan.first;
  if (found_used) {
    spdlog::warn("addresses of this seed are in use on chain up to index {}, but this data folder has only those below "
                 "{}. It may have been restored from a backup. They will not be reused; run `weir wallet restore` to "
                 "recover their keys",
                 scan.unused - 1, scan.first);
    if (auto skipped = keys->take_over(scan.words, scan.unused); !skipped)
      outcome = skipped.error();
  }
  if (outcome && !scan.problem && (found_used || !keys_scanned))
    outcome = fail(scan.problem.error().code,
                   "No address was created, because the chain node cannot confirm that the next one is unused: "
                       + scan.problem.error().message);
  keys_scanned = outcome.ok();
  scanning_keys = false;
  for (auto& user : scan.users)
    user(outcome);
  start_key_scan();
}

} // namespace weir
