#pragma once
// The rules for creating and changing replications, single deals and tracked clients. Every member answers these
// requests. They only write records, which the services on the leader follow.
//
// in:  replication_requests.hpp
// out: replication.created, replication.changed, replication.removed, client.tracked

#include "actors/datasets/replication/replication_requests.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/actors/deals.hpp"

namespace weir::datasets {

class replication_service : public service {
public:
  replication_service(deal_policy policy, std::shared_ptr<const dataset_backends> backends, bool makes_deals);

private:
  task<replication_view> create(const request_context& c, const new_replication_request& q);
  task<replication_view> change(const request_context& c, const change_replication_request& q);
  task<nothing> remove(const request_context& c, const remove_replication_request& q);
  task<nothing> remove_owned(const owner_id& owner) override;
  task<nothing> refresh_metrics(const request_context& c, const refresh_metrics_request& q);

  // In single_deals.cpp.
  task<deal> propose(const request_context& c, const new_deal_request& q);
  task<client_view> track(const request_context& c, const track_client_request& q);

  task<replication> commit_change(const request_context& c, const change_replication_request& q) const;
  status check_settings(const request_context& c, const replication_settings& settings) const;
  status choose_hosting(const request_context& c, replication& wanted) const;
  status require_deals() const;
  /// Ends after that service has made a pass over the item.
  task<nothing> await_pass_of(const service_id& other, const std::string& key) const;

  deal_policy policy_;
  std::shared_ptr<const dataset_backends> backends_;
  bool makes_deals_;
};

/// Checks that the caller may spend from `given`. Without one, returns the address of the FFS instance that `owner`
/// is, or the empty address for the node's default.
result<address> paying_address(const request_context& c, const owner_id& owner, const address& given);
task<nothing> untrack_client(const request_context& c, const untrack_client_request& q);

} // namespace weir::datasets
