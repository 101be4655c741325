#pragma once
// Keeps new addresses unused. A data folder restored from a backup has an old key index, and the addresses after it may
// have been given to other owners since; the chain knows those that ever received FIL.
#include "actors/filecoin/wallet/wallet_chain.hpp"
#include "storage/filecoin/keystore.hpp"

namespace weir {

class fresh_key_scanner {
public:
  fresh_key_scanner(service& host, const wallet_chain& chain, std::shared_ptr<filecoin::keystore> keys)
      : host_{host}, chain_{chain}, keys_{std::move(keys)} {}

  /// Ends when the keystore's next key is one that the chain does not know. The caller must make its key at once.
  task<nothing> await_fresh_key();
  /// Call it before making a key without a scan. If that creates the seed, no address is in use, and no full scan is
  /// needed.
  void before_unscanned_key() { has_scanned_gap_ = has_scanned_gap_ || !keys_->seed(); }

private:
  struct key_scan;

  task<nothing> run_key_scans();
  task<nothing> skip_used_keys(std::uint32_t wanted);
  task<nothing> scan_keys(key_scan& scan, const filecoin::key_line& line);

  service& host_;
  const wallet_chain& chain_;
  std::shared_ptr<filecoin::keystore> keys_;
  std::vector<task_promise<nothing>> waiters_; ///< wait for the next scan
  bool is_scanning_ = false;
  bool has_scanned_gap_ = false; ///< a scan of this run has looked a whole gap ahead
};

} // namespace weir
