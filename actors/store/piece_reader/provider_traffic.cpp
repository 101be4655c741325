#include "actors/store/piece_reader/provider_traffic.hpp"

#include "actors/model/vaults/vault_access.hpp"
#include "actors/model/vaults/vault_sources.hpp"
#include "actors/store/piece_reader/provider_sources.hpp"
#include "actors/store/piece_reader/vault_fetcher.hpp"
#include "actors/support/service/directory.hpp"

#include <caf/actor_clock.hpp>

namespace weir {

task<chunk> read_copy(caf::scheduled_actor* self, const fetcher_actor& fetcher, const fetch_range& range,
                      std::chrono::milliseconds timeout) {
  return ask_actor(self, timeout, fetcher, range).map([length = range.length](chunk data) -> result<chunk> {
    if (!data || data->size() != length)
      return fail(errc::protocol, "The provider returned a range of the wrong length.");
    return data;
  });
}

task<chunk> read_warm_copy(range_fetch fetch, fetch_range range, cid served, std::uint64_t size) {
  const auto wanted = range.length;
  range.piece = served;
  range.length = static_cast<std::uint32_t>(std::min<std::uint64_t>(wanted, size - std::min(size, range.offset)));
  bytes filled;
  if (range.length != 0) {
    WEIR_AWAIT(auto data, fetch(range));
    if (range.length == wanted)
      co_return data;
    filled = *data;
  }
  filled.resize(wanted);
  co_return chunk{std::make_shared<const bytes>(std::move(filled))};
}

provider_traffic provider_traffic::of_actor(caf::scheduled_actor* self, const domain& d, const fetcher_actor& fetcher) {
  provider_traffic made;
  made.fetch = [self, fetcher](const fetch_range& range) { return read_copy(self, fetcher, range); };
  made.now = [self] { return self->clock().now(); };
  made.call_after = std::bind_front(run_after, self, d.commits.timer);
  made.sources = [d, cache = piece_sources_cache{}](const cid& id) mutable {
    return cache.get(*d.look(), id).value_or({});
  };
  made.record = [self, d](const address& from, const cid& id, const error& e, const records::facts& details) {
    if (vaults::is_vault_address(from)) {
      if (e.code != errc::none)
        d.directory->notify(vaults::report_failed_read{vaults::vault_name_of(from), id});
      return;
    }
    constexpr int failure_tries = 20; // a failure is evidence, so it outlasts conflicts
    const auto build = [tries = std::make_shared<int>(e.code == errc::none ? 1 : failure_tries), from, id, e,
                        details](const records::reader& newest) -> result<transaction_builder> {
      return (*tries)-- == 0 ? transaction_builder{} : count_retrieval(newest, from, id, e, details);
    };
    d.commits.commit_or_report(self, "cannot count a retrieval", build);
  };
  made.confirm = std::bind_front(confirm_failure, self, d.commits);
  return made;
}

provider_traffic provider_traffic::with_vaults(caf::scheduled_actor* self, const domain& d,
                                               const fetcher_actor& fetcher) {
  auto made = of_actor(self, d, fetcher);
  made.sources = [d, providers = std::move(made.sources)](const cid& id) {
    auto remote = has_providers(d) ? providers(id) : std::vector<provider_endpoint>{};
    auto all = vaults::add_vault_sources(*d.look(), id, remote);
    if (all)
      return *std::move(all);
    d.health().log_error("piece " + id.text() + ": cannot read which vaults have it", all.error());
    return remote;
  };
  return made;
}

bool provider_traffic::is_suspect(const address& provider) const {
  const auto found = suspect_until.find(provider);
  return found != suspect_until.end() && now() < found->second;
}

} // namespace weir
