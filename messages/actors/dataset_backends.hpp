#pragma once
// The settings of data sets and the outside services that they use, implemented in adapters/datasets. The functions
// block, so services call them on the pool. A function is null when its service is not configured.

#include "messages/types/market.hpp"
#include "messages/types/result.hpp"

#include <functional>
#include <memory>
#include <set>

namespace weir {

namespace datasets {
class remote_source;
}
namespace vaults {
class vault_store;
struct bucket_access;
} // namespace vaults

struct metric_update {
  bool complete = true;                    ///< replaces all that the source said before; otherwise it is merged
  std::vector<provider_metrics> providers; ///< without `source`
  std::vector<cid> heads{};                ///< the entries of a feed that were read, newest first
};

struct metric_reader {
  std::string name;
  /// A feed is read back to one of the entries in `known`.
  std::function<result<metric_update>(const std::vector<cid>& known)> read;
};

struct auction_request {
  cid root, piece;
  std::uint64_t piece_size = 0;
  std::uint32_t replicas = 0;
  std::string url;
};

struct auction_status {
  bool finished = false;
  std::vector<deal_id> deals; ///< as the auctioneer claims
};

/// The first `size` bytes of a local file.
struct file_prefix {
  std::string path;
  std::uint64_t size = 0;
};

/// The response to a HEAD request.
struct url_response {
  int status = 0;
  std::uint64_t size = 0; ///< 0 if it is not stated
  std::string listener;   ///< the tag of a pieces listener; empty for any other server
};

struct dataset_backends {
  bool ranking = true, tracking = true, replication = true, preparation = true, single_deals = true;
  std::string pieces_url; ///< where providers reach this node
  std::string url_prefix; ///< the default for new replications
  std::string data_folder;
  std::vector<std::string> reference_roots; ///< the folders that sources must be in
  std::set<std::string> feed_publishers;

  // These two do not block.
  std::function<status(const std::string& url)> check_url;
  /// Returns the usual spelling of s3://BUCKET/PREFIX.
  std::function<result<std::string>(const std::string& path)> check_remote_source;
  /// The size that a HEAD request reports, or 0.
  std::function<std::uint64_t(const std::string& url)> download_size;
  /// Sends a HEAD request. With `public_only`, a private address is errc::unreachable.
  std::function<result<url_response>(const std::string& url, bool public_only)> probe_url;

  std::vector<metric_reader> metric_readers;
  /// Fills in `id`, `block` and `signed_head`.
  std::function<result<feed_entry>(const std::vector<provider_metrics>&, const cid& previous)> sign_feed;
  /// The ids above `after` that a chain explorer lists for the client.
  std::function<result<std::vector<deal_id>>(const address& client, deal_id after)> list_deals;
  /// Returns the id of the job.
  std::function<result<std::string>(const auction_request&)> submit_auction;
  std::function<result<auction_status>(const std::string& id)> query_auction;

  /// `path` is s3://BUCKET/PREFIX.
  std::function<result<std::shared_ptr<datasets::remote_source>>(const std::string& path)> open_source;
  /// Sends no request. errc::precondition if neither the vault nor [dataset_s3] has a URL.
  std::function<result<std::shared_ptr<vaults::vault_store>>(const vaults::bucket_access&)> open_vault;
  /// Writes the CAR under `name` to every configured destination.
  std::function<status(const std::string& name, const file_prefix& car)> export_car;
  /// Imports the CARs into an IPFS node and pins `root` instead of `previous`. Either CID may be empty.
  std::function<status(const std::vector<file_prefix>& cars, const cid& root, const cid& previous)> pin_index;
  /// Returns the name of a new IPNS key.
  std::function<result<std::string>()> create_name;
  std::function<status(const std::string& name)> remove_name;

  /// Ends all running and later calls with errc::cancelled.
  std::function<void()> cancel;
};

/// errc::unsupported, which names the section of the configuration.
inline status require_enabled(bool enabled, const std::string& section) {
  if (enabled)
    return {};
  return fail(errc::unsupported,
              "This service is turned off by `enabled = false` in [" + section + "] of the node's configuration.");
}

} // namespace weir
