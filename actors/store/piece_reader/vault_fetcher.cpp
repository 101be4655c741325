#include "actors/store/piece_reader/vault_fetcher.hpp"

#include "actors/model/vaults/vault_access.hpp"
#include "actors/model/vaults/vault_sources.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "storage/vault/vault_layout.hpp"

namespace weir::vaults {

namespace {

/// Every failure is errc::unreachable, so that the reader tries the next source.
result<chunk> read_vault_range(const domain& d, const vault& from, const fetch_range& range) {
  bytes data(range.length);
  const auto store = d.vaults->open(from);
  const auto done = [&]() -> status {
    if (!store)
      return store.error();
    const auto state = d.look();
    WEIR_TRY(const auto p, state->get<piece>(range.piece));
    WEIR_TRY(const auto file, state->get<stored_piece>({range.piece, from.name}));
    return read_piece(**store, {range.piece, p.value.padded_size, file.value.size}, range.offset, data);
  }();
  if (done)
    return chunk{std::make_shared<const bytes>(std::move(data))};
  const auto place = store && from.is_folder() ? (*store)->probe() : done.error();
  const bool is_absent = place && (!place->has_mark() || !from.is_attached);
  return fail(errc::unreachable, is_absent ? "It is not attached at " + from.place + "." : done.error().message,
              range.piece.text());
}

struct vault_fetcher_state {
  explicit vault_fetcher_state(fetcher_actor::pointer self) : self{self} {}

  caf::result<chunk> serve(const fetch_range& range) {
    if (!is_vault_address(range.from.provider) && !providers)
      return to_caf(fail(errc::no_network, "No chain is configured."));
    if (!is_vault_address(range.from.provider))
      return self->delegate(providers, range);
    const auto from = d.look()->get<vault>(vault_name_of(range.from.provider));
    if (!from)
      return to_caf(fail(errc::unreachable, "The vault was removed."));
    auto promise = self->make_response_promise<chunk>();
    const auto read = [env = d, source = from->value, range] { return read_vault_range(env, source, range); };
    d.pool->run(self, {pool_lane::transfer}, read).then([promise](result<chunk> outcome) mutable {
      outcome ? promise.deliver(*std::move(outcome)) : promise.deliver(to_caf(outcome.error()));
    });
    return promise;
  }

  static constexpr const char* name = "vault_fetcher";
  fetcher_actor::pointer self;
  domain d;
  fetcher_actor providers;
};

fetcher_actor::behavior_type vault_fetcher(self_of<fetcher_actor, vault_fetcher_state> self, domain d,
                                           fetcher_actor providers) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.providers = std::move(providers);
  return {
      [self](const fetch_range& range) { return self->state.serve(range); },
  };
}

} // namespace

fetcher_actor spawn_vault_fetcher(caf::actor_system& system, domain d, fetcher_actor providers) {
  return system.spawn(vault_fetcher, std::move(d), std::move(providers));
}

} // namespace weir::vaults
