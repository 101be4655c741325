#include "actors/filecoin/warm/warm_fetcher.hpp"

#include "actors/model/deals/deal_records.hpp"
#include "actors/store/piece_reader/provider_traffic.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

namespace weir::warm {

namespace {

struct warm_fetcher_state {
  explicit warm_fetcher_state(fetcher_actor::pointer self) : self{self} {}

  /// Prefers a copy that still counts.
  result<std::optional<warm_copy>> copy_at(const provider_endpoint& from, const cid& piece_id) const {
    std::optional<warm_copy> found;
    if (from.provider.empty() || from.provider.kind() != address::protocol::delegated)
      return found;
    WEIR_TRY(const auto deals, deals_of_piece(*d.look(), piece_id));
    for (const auto& x : deals)
      if (x.is_warm() && x.provider == from.provider && (!found || is_good(x.state)))
        found = x.warm;
    return found;
  }

  caf::result<chunk> serve(const fetch_range& request) {
    const auto found = copy_at(request.from, request.piece);
    if (!found)
      return to_caf(found.error());
    const auto& copy = *found;
    if (!copy)
      return self->delegate(providers, request);
    auto promise = self->make_response_promise<chunk>();
    const auto fetch = [this](const fetch_range& range) { return read_copy(self, providers, range); };
    read_warm_copy(fetch, request, copy->piece, copy->size).then([promise](result<chunk> outcome) mutable {
      outcome ? promise.deliver(*std::move(outcome)) : promise.deliver(to_caf(outcome.error()));
    });
    return promise;
  }

  static constexpr const char* name = "warm_fetcher";
  fetcher_actor::pointer self;
  domain d;
  fetcher_actor providers;
};

fetcher_actor::behavior_type warm_fetcher(self_of<fetcher_actor, warm_fetcher_state> self, domain d,
                                          fetcher_actor providers) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.providers = std::move(providers);
  return {
      [self](const fetch_range& request) { return self->state.serve(request); },
  };
}

} // namespace

fetcher_actor spawn_warm_fetcher(caf::actor_system& system, domain d, fetcher_actor providers) {
  return system.spawn(warm_fetcher, std::move(d), std::move(providers));
}

} // namespace weir::warm
