#pragma once
// Finds out, for the replicator, where the URLs of replications lead and whether they work. It sends a HEAD request for
// a deal that stands still. A failure is a problem on the replication and holds no deal back, because providers may
// reach a server that this node cannot. Once deals fail too, other members get the CARs.
//
// Survives a restart: nothing. The deals that wait for their download are checked again.

#include "actors/model/datasets/replications.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/dataset_backends.hpp"

#include <map>
#include <set>

namespace weir::datasets {

class url_checker {
public:
  /// The owner's items that begin with this go to `check`. Its item for a replication is the replication's id.
  static constexpr std::string_view item_prefix = "URL ";

  url_checker(service& owner, std::shared_ptr<const dataset_backends> backends)
      : owner_{owner}, backends_{std::move(backends)} {}

  /// Finds out whether the replication's prefix leads to this node, unless that was done.
  task<nothing> examine_prefix(replication r);
  /// Call it for each change of a deal's state.
  void note_deal(const deal& d);
  task<nothing> check(std::string item);
  void forget(const std::string& id) { replications_.erase(id); }

  bool is_own_prefix(const std::string& id) const;
  problem problem_of(const std::string& id) const;

private:
  /// The file of one CAR on another server, or a pieces listener.
  struct watched_url {
    std::string server; ///< the same for all CARs of a prefix or a template
    deal_uuid last_deal;
    std::optional<std::uint64_t> size; ///< only of a file
    unsigned failed_checks = 0;
    std::string check_failure;
    bool is_certain = false;    ///< providers get the same response as this node
    unsigned empty_deals = 0;   ///< in a row, that have failed before their first byte
    std::string deal_failure{}; ///< of the last one
  };
  struct replication_urls {
    std::optional<bool> is_own_prefix;
    std::map<std::string, watched_url> urls; ///< at most one for each CAR that waits for a provider
    std::map<deal_uuid, std::string> deals;  ///< that wait for their download, with their keys in `urls`
    std::set<std::string> working;           ///< the servers whose last deal was published
  };

  void watch(const replication& r, const deal& d);
  task<url_response> probe(const replication& r, const std::string& server, const std::string& url) const;
  result<bool> is_own(const result<url_response>& response) const;
  void note_response(watched_url& watched, const result<url_response>& response) const;

  service& owner_;
  std::shared_ptr<const dataset_backends> backends_;
  std::map<std::string, replication_urls> replications_;
};

} // namespace weir::datasets
