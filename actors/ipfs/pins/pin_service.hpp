#pragma once
// The `pins` service owns pins, fetches, public roots and pin objects, and answers the requests of requests.hpp on
// every member. The keeper holds the blocks of pins, and the pin queue (pin_queue.hpp) runs the fetches.
#include "actors/ipfs/fetch_worker.hpp"
#include "actors/ipfs/pins/requests.hpp"
#include "actors/support/service/service.hpp"

#include <set>

namespace weir::ipfs {

class swarm_host;

struct pin_service_parts {
  fetch_worker worker;
  keeper_actor keeper; ///< null without the role api
  std::shared_ptr<swarm_host> swarm;
  /// Adds to `t` that the content goes into the collection that `target` names, once it has been fetched.
  status (*place_in_collection)(const records::reader&, const caller&, const content_id&,
                                const pin_object_fields& target, transaction_builder& t) = nullptr;
};

class pin_service : public service {
public:
  explicit pin_service(pin_service_parts parts);

private:
  struct fetch_waiter {
    std::string id;
    std::uint64_t blocks; ///< it is also answered when the fetch has more
    task_promise<fetch_view> done;
  };

  void on_event(const event& e) override;
  task<nothing> remove_owned(const owner_id& owner) override;

  task<pin_view> pin_dag(const request_context& c, const add_pin_request& q);
  task<nothing> unpin(const request_context& c, const remove_pin_request& q);
  task<public_root_view> publish(const request_context& c, const add_public_root_request& q);

  task<fetch_view> queue_fetch(const request_context& c, const queue_fetch_request& q);
  task<fetch_view> await_fetch(const request_context& c, const await_fetch_request& q);
  task<chunk> fetch_block(const request_context& c, const fetch_block_request& q);

  // These are in pin_objects.cpp.
  task<pin_object_view> add_object(const request_context& c, const add_pin_object_request& q);
  task<pin_object_view> replace_object(const request_context& c, const replace_pin_object_request& q);
  task<nothing> remove_object(const request_context& c, const remove_pin_object_request& q);
  task<pin_object_view> commit_object(const request_context& c, const pin_object_fields& q, std::string replaces);

  /// errc::unsupported unless this node's role runs the pin queue.
  status require_fetching() const;

  pin_service_parts parts_;
  std::map<owner_id, std::vector<fetch_waiter>> waiters_;
  std::multiset<owner_id> waiting_reads_; ///< for a block from the network
  unix_ms last_created_;                  ///< of a pin object
};

} // namespace weir::ipfs
