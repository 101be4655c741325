#include "actors/warm/warm_fetcher.hpp"

#include "actors/model/deals/deal_records.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/ask.hpp"
#include "actors/support/service/blocking_pool.hpp"

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include <filesystem>

namespace weir::warm {

namespace {

struct warm_fetcher_state {
  explicit warm_fetcher_state(fetcher_actor::pointer self) : self{self} {}

  /// Prefers a copy that still counts.
  std::optional<warm_copy> copy_at(const provider_endpoint& from, const cid& piece_id) const {
    std::optional<warm_copy> found;
    if (from.provider.empty() || from.provider.kind() != address::protocol::delegated)
      return found;
    for (const auto& x : deals_of_piece(*d.look(), piece_id).value_or({}))
      if (x.is_warm() && x.provider == from.provider && (!found || is_good(x.state)))
        found = x.warm;
    return found;
  }

  task<chunk> read_range(warm_copy copy, fetch_range request) const {
    const auto wanted = request.length;
    request.piece = copy.piece;
    request.length =
        static_cast<std::uint32_t>(std::min<std::uint64_t>(wanted, copy.size - std::min(copy.size, request.offset)));
    bytes filled;
    if (request.length != 0) {
      WEIR_AWAIT(auto data, ask_actor(self, own_timeout, providers, request));
      if (!data || request.length == wanted)
        co_return data;
      filled = *data;
    }
    filled.resize(wanted);
    co_return chunk{std::make_shared<const bytes>(std::move(filled))};
  }

  task<nothing> download(warm_copy copy, fetch_piece request) const {
    const auto wanted = request.size;
    request.piece = copy.piece;
    request.size = std::min(wanted, copy.size);
    WEIR_AWAIT_CHECK(ask_actor(self, own_timeout, providers, request));
    const auto add_zeros = [path = request.into, wanted]() -> status {
      std::error_code failed;
      std::filesystem::resize_file(path, wanted, failed);
      return failed ? status{fail(errc::io, "The fetched piece cannot be padded: " + failed.message(), path)}
                    : status{};
    };
    WEIR_AWAIT_CHECK(d.pool->run(self, {pool_lane::file}, add_zeros));
    co_return nothing{};
  }

  template <class Answer>
  caf::result<Answer> answer_with(task<Answer> work) {
    auto promise = self->make_response_promise<Answer>();
    std::move(work).then([promise](result<Answer> outcome) mutable {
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
      [self](const fetch_range& request) -> caf::result<chunk> {
        auto& state = self->state;
        if (const auto copy = state.copy_at(request.from, request.piece))
          return state.answer_with(state.read_range(*copy, request));
        return self->delegate(state.providers, request);
      },
      [self](const fetch_piece& request) -> caf::result<nothing> {
        auto& state = self->state;
        if (const auto copy = state.copy_at(request.from, request.piece))
          return state.answer_with(state.download(*copy, request));
        return self->delegate(state.providers, request);
      },
  };
}

} // namespace

fetcher_actor spawn_warm_fetcher(caf::actor_system& system, domain d, fetcher_actor providers) {
  return system.spawn(warm_fetcher, std::move(d), std::move(providers));
}

} // namespace weir::warm
