#pragma once
// Counts the bytes that the piece host serves to each deal's token. Thread-safe: the
// HTTP loop reports, the transfer monitor and the transfer queue read.
//
// A transfer is complete when the token was given every byte, in ranges of any
// order. Such a provider can publish the deal, which must then never be given up.
//
// Survives a restart: that a transfer has begun, and that the last byte of the
// piece was given. Both are written before the bytes are sent. The ranges are
// lost, so after a restart the last byte alone counts as the whole piece.
#include "messages/types/records.hpp"
#include "storage/records/store.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <optional>

namespace weir {

struct transfer_progress {
  std::uint64_t size = 0;
  std::uint64_t served = 0; ///< repeated ranges included
  bool reached_end = false; ///< the provider may have the whole piece
  bool revoked = false;
};

class transfer_meter {
public:
  explicit transfer_meter(std::shared_ptr<records::record_store> records) : records_{std::move(records)} {}

  /// Starts to meter the deal, unless it is metered already.
  void open(const deal& d);
  /// Forgets a deal that is published or has ended.
  void close(const deal_uuid& id);
  /// See hosted_piece::report. A deal that is not metered may be served.
  bool report(const deal_uuid& id, std::uint64_t offset, std::uint64_t length, bool sent);
  /// Stops serving the token if its count is still `served` and it has not reached the end. Returns whether it did.
  bool revoke(const deal_uuid& id, std::uint64_t served);
  /// Serves a revoked token again.
  void reinstate(const deal_uuid& id);
  std::optional<transfer_progress> progress(const deal_uuid& id) const;

private:
  /// A transfer with more gaps than this is treated as one whose ranges are unknown.
  static constexpr std::size_t max_ranges = 1024;

  struct transfer : transfer_progress {
    bool begun = false, gave_last_byte = false;
    bool ranges_known = true;
    std::map<std::uint64_t, std::uint64_t> ranges{}; ///< begin and end of what was given; they do not touch

    void add_range(std::uint64_t begin, std::uint64_t end);
  };

  std::shared_ptr<records::record_store> records_;
  mutable std::mutex mutex_;
  std::map<deal_uuid, transfer> transfers_;
};

} // namespace weir
