#pragma once
// The warm copies of one data set that are not on chain yet, for the upload service.
#include "actors/filecoin/warm/addition_reader.hpp"
#include "actors/filecoin/warm/piece_transfers.hpp"

namespace weir::warm {

struct set_queue {
  struct progress {
    epoch sent_at = no_epoch;
    unix_ms failing_since{};
    epoch failing_since_epoch = no_epoch;
    unsigned failures = 0;          ///< in a row
    bool is_behind_failure = false; ///< the provider has failed another copy while this one waited
  };
  struct front {
    std::vector<waiting_copy> due;   ///< one batch of the first copies that were never sent, or not lately
    std::vector<deal> ahead;         ///< the first that do not fit into it
    std::set<std::string> under_way; ///< the nonces that were sent a moment ago
  };

  void add(const records::reader& state, const deal& copy);
  /// Drops the copies that have reached the chain or ended, and marks the set for when a permission is due again.
  result<front> read_front(service& owner, piece_transfers& transfers);

  addition_reader reader;
  std::map<deal_uuid, progress> copies{};
  std::set<std::tuple<bool, unix_ms, deal_uuid>> order{}; ///< of those: repairs first, then the oldest
  std::uint64_t known_data_set = 0;                       ///< the provider has said that it knows this one
  unix_ms quiet_until{};
  /// After a failed addition nothing is read or sent until either has come.
  unix_ms retry_time{};
  epoch retry_epoch = no_epoch;
  /// Transfers use the reader's last reading until then, while the same nonces are under way.
  epoch recall_until = no_epoch;
  std::set<std::string> under_way_at_reading{};
};

} // namespace weir::warm
