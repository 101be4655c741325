#pragma once
// Limits the responses that the gateway sends at once, and passes their parts to the download sender. HTTP thread only.
#include "adapters/gateway/backend.hpp"
#include "adapters/gateway/responder.hpp"

#include <list>
#include <map>

namespace weir::gateway {

/// Responds with an error, which no cache may store.
void respond_error(http::exchange& x, const error& why, const http::headers& fields, int status = 0);

class transfer_pool : public std::enable_shared_from_this<transfer_pool> {
public:
  struct job {
    http::exchange_ptr exchange;
    std::string owner;
    std::shared_ptr<responder> source;
    block_reader reader;
    http::headers fields;      ///< added to every response, errors included
    bool cached_only = false;  ///< a missing block is a 412
    std::stop_source closed{}; ///< is requested to stop when the client has gone
  };

  transfer_pool(std::size_t max_transfers, std::function<unix_ms()> clock)
      : max_transfers_{max_transfers}, clock_{std::move(clock)} {}

  /// An owner may run as many transfers as are left for all others. Beyond that, a transfer replaces one whose client
  /// has kept a part waiting for two seconds, or is refused with 503.
  void start(job work);

private:
  class transfer;
  bool make_room(const std::string& owner);

  std::size_t max_transfers_;
  std::function<unix_ms()> clock_;
  std::list<transfer*> running_;
  std::map<std::string, std::size_t> per_owner_;
};

} // namespace weir::gateway
