#include "actors/recovery/rebuild/provider_pool.hpp"

#include "actors/model/deals/provider_rules.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "actors/model/warm/account_rules.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::recovery {

status provider_pool::add(const address& id) {
  if (providers_.contains(id))
    return {};
  WEIR_TRY(auto entry, from_.get_miner(id));
  provider record;
  record.id = id;
  auto endpoint = endpoint_for(with_chain_entry(record, entry));
  providers_.emplace(id, known_provider{std::move(entry), std::move(endpoint)});
  return {};
}

void provider_pool::add_warm(const cid& piece_id, const listed_copy& copy) {
  const auto id = copy.in->set.provider_account.to_filecoin();
  auto& known = providers_[id];
  known.endpoint = {id, {}};
  if (auto reached_at = warm::multiaddr_of(copy.in->provider.url); !reached_at.empty())
    known.endpoint.multiaddrs.push_back(std::move(reached_at));
  known.warm_copies.emplace(piece_id, copy);
}

std::vector<address> provider_pool::ranked(std::span<const chain_deal> deals) const {
  std::vector<address> ids;
  for (const bool active : {true, false})
    for (const auto& d : deals)
      if ((d.sector_start != no_epoch) == active && std::ranges::find(ids, d.provider) == ids.end())
        ids.push_back(d.provider);
  std::ranges::stable_sort(ids, {}, [this](const address& id) { return providers_.at(id).failures; });
  return ids;
}

encrypted::range_reader provider_pool::reader(const address& id, const cid& piece_id) {
  return [this, id, piece_id](std::uint64_t offset, std::span<std::uint8_t> out) -> status {
    constexpr std::size_t max_fetched_range = 4 << 20;
    auto& from = providers_.at(id);
    auto served_id = piece_id;
    if (const auto copy = from.warm_copies.find(piece_id); copy != from.warm_copies.end()) {
      const auto present = std::min<std::uint64_t>(out.size(), copy->second.size - std::min(copy->second.size, offset));
      std::ranges::fill(out.subspan(present), std::uint8_t{0});
      out = out.first(present);
      served_id = copy->second.stored.piece;
    }
    while (!out.empty()) {
      const auto length = std::min(out.size(), max_fetched_range);
      const auto got = from_.fetch({from.endpoint, served_id, offset, static_cast<std::uint32_t>(length)});
      const bool is_silent = !got && (got.error().code == errc::unreachable || got.error().code == errc::timeout);
      from.silences = is_silent ? from.silences + 1 : 0;
      if (!got)
        return got.error();
      if (got->size() != length)
        return fail(errc::protocol, "The provider sent a range of another length.");
      std::ranges::copy(*got, out.begin());
      fetched_bytes_ += length;
      offset += length;
      out = out.subspan(length);
    }
    return {};
  };
}

error provider_pool::blame(const address& id, error why) {
  ++providers_.at(id).failures;
  return fail(errc::unreachable, filecoin::to_text(id) + ": " + std::move(why.message));
}

} // namespace weir::recovery
