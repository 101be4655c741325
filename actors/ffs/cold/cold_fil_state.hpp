#pragma once
// ColdFil's logic (internal to actors/ffs; see cold_fil.hpp).
#include "actors/ffs/cold/cold_fil.hpp"
#include "actors/support/subscription.hpp"

#include <caf/typed_response_promise.hpp>

namespace weir::ffs {

using cold_fil_impl = cold_layer_actor::extend<follows_log, caf::reacts_to<tick>>;

struct cold_fil_state {
  explicit cold_fil_state(cold_fil_impl::pointer self) : self{self} {}
  ~cold_fil_state();

  /// A job that waits for its deals.
  struct waiter {
    cold_store wish;
    content_id what; ///< empty until it is known
    caf::typed_response_promise<cold_answer> answer;
    std::map<deal_uuid, deal_state> told;
    std::optional<std::string> delay; ///< the last one that was recorded since this actor started
    bool over = false;
  };
  using waiter_ptr = std::shared_ptr<waiter>;
  using key = std::pair<instance_id, cid>;

  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {deal_intended,  deal_proposed,   deal_rejected,    deal_published,   deal_activated, deal_active,
            deal_failed,    deal_slashed,    deal_expired,     content_problem,  content_packed, content_requeued,
            content_active, content_removed, content_restored, provider_selected};
  }

  // cold_fil.cpp: what jobs ask for
  void start();
  caf::typed_response_promise<cold_answer> store(const cold_store& wish);
  void with_content(waiter_ptr w, const content_id& id);
  void stop(const key& which);
  void finish(waiter_ptr w, result<cold_answer> how);
  caf::typed_response_promise<token_amount> fetch(const cold_fetch& wish);
  // cold_fil_adoption.cpp: blocks that are here without a content
  void adopt_blocks(waiter_ptr w);
  void commit_adopted(waiter_ptr w, content made);
  void not_adopted(const content_id& id, const error& why);
  // cold_fil_news.cpp: what became of the deals
  void hear(const event& e);
  void look_at_all();
  void look(waiter_ptr w);
  void tell(waiter_ptr w, const cold_view& seen);

  static constexpr const char* name = "cold_fil";
  cold_fil_impl::pointer self;
  domain d;
  cold_fil_parts parts;
  scheduler_options options;
  std::map<key, waiter_ptr> waiting;
  std::map<content_id, waiter_ptr> by_content;
  std::map<std::uint64_t, caf::typed_response_promise<token_amount>> fetching;
  std::uint64_t fetches = 0;
};

} // namespace weir::ffs
