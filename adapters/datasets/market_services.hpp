#pragma once
// Clients of filrep, of a chain explorer with Filfox's API, and of an auctioneer with the API of textileio/broker-core.
// Each `url` is a base without a final slash.

#include "adapters/datasets/web.hpp"
#include "messages/actors/dataset_backends.hpp"

#include <map>

namespace weir::datasets {

/// GET URL/api/v1/miners, page by page.
result<metric_update> read_filrep(web& net, const std::string& url);

/// For one thread.
struct explorer_client {
  struct listing {
    deal_id after;
    std::size_t next_page = 0;
    std::vector<deal_id> found{};
  };

  std::shared_ptr<web> net;
  std::string url;
  std::map<address, listing> unfinished{};

  /// GET URL/api/v1/deal/list, which lists the newest deal first. After an error, such as a rate limit, the next call
  /// continues with the page that failed.
  result<std::vector<deal_id>> list_deals(const address& client, deal_id after);
};

struct auctioneer_client {
  std::shared_ptr<web> net;
  std::string url, token;

  /// POST URL/auction-data.
  result<std::string> submit(const auction_request& wanted) const;
  /// GET URL/storagerequest/ID.
  result<auction_status> query(const std::string& id) const;
};

} // namespace weir::datasets
