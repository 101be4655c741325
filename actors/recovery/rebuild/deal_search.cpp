#include "actors/recovery/rebuild/deal_search.hpp"

#include "actors/model/warm/tables.hpp"
#include "messages/types/warm_errors.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/records/tables.hpp"

#include <algorithm>

namespace weir::recovery {

bool is_live(const chain_deal& d, const sources& chain) {
  return d.slashed == no_epoch && d.end > chain.head && (d.sector_start != no_epoch || d.start > chain.finalized);
}

std::string node_tag_of(const warm::stored_set& listed) {
  const auto found = std::ranges::find(listed.metadata, std::string_view{warm::node_key}, &warm::metadata_entry::key);
  return found == listed.metadata.end() ? std::string{} : found->value;
}

result<bool> deal_search::look_up(const address& key) {
  asked_clients_.insert(key);
  const auto id = from_.lookup_id(key);
  if (!id)
    return id.error().code == errc::not_found ? result<bool>{false} : id.error();
  if (clients_.emplace(*id, key).second)
    unlisted_.emplace(*id, key);
  return true;
}

status deal_search::add_seed(const filecoin::key_line& line) {
  constexpr std::uint32_t gap_limit = 20, max_seed_addresses = 100'000;
  for (std::uint32_t index = 0; index < used_keys_ + gap_limit; ++index) {
    if (index == max_seed_addresses)
      return fail(errc::too_large, "The chain knows too many addresses of this seed.", {}, std::to_string(index));
    WEIR_TRY(const auto key, line.at(index));
    WEIR_TRY(const bool exists, look_up(key.address()));
    if (exists)
      used_keys_ = index + 1;
  }
  return {};
}

status deal_search::add_client(const address& key) {
  if (!asked_clients_.contains(key))
    WEIR_CHECK(look_up(key));
  return {};
}

status deal_search::add_deal(deal_id id) {
  if (deals_.contains(id) || absent_.contains(id))
    return {};
  auto found = from_.get_deal(id);
  if (found)
    deals_.emplace(id, *std::move(found));
  else if (found.error().code == errc::not_found)
    absent_.insert(id);
  else
    return found.error();
  return {};
}

status deal_search::list_new_clients() {
  const auto wanted = std::exchange(unlisted_, {});
  if (wanted.empty() || !from_.list_deals)
    return {};
  auto answer = from_.list_deals(wanted);
  const auto refusal = answer ? errc::none : answer.error().code;
  if ((refusal == errc::chain_error || refusal == errc::unsupported) && !warm_copies_.empty()) {
    is_market_unlisted_ = true;
    return {};
  }
  WEIR_TRY(const auto listed, std::move(answer));
  for (const auto& d : listed)
    if (wanted.contains(d.client))
      deals_.insert_or_assign(d.id, d);
  return {};
}

status deal_search::add_warm_payer(const eth_address& payer) {
  // A payer approves the service with a message of its own, so an account that is not on chain has no sets.
  if (const auto id = from_.lookup_id(payer.to_filecoin()); !id) {
    has_warm_storage_ = id.error().code == errc::not_found;
    return has_warm_storage_ ? status{} : status{id.error()};
  }
  auto listed = from_.list_warm_sets(payer);
  if (!listed && listed.error().code == errc::unsupported)
    return {};
  WEIR_TRY(warm_sets_, std::move(listed));
  has_warm_storage_ = true;
  list_warm_copies();
  if (!warm_copies_.empty()) {
    WEIR_TRY(const auto prices, warm::unless_broken(from_.get_warm_prices())); // only for showing the rent
    warm_tib_price_ = prices.per_tib_month;
  }
  return {};
}

status deal_search::add_provider_url(const std::string& url) {
  for (const auto& asked : warm_sets_) {
    auto is_known = from_.has_warm_set(url, asked.set.id);
    if (!is_known)
      return fail(is_known.error().code, "The provider of --provider-url cannot be asked. " + is_known.error().message,
                  url);
    if (!*is_known)
      continue;
    for (auto& each : warm_sets_)
      if (each.set.provider_id == asked.set.provider_id)
        each.provider.url = url;
    return {};
  }
  return fail(errc::not_found, "The provider of --provider-url has no data set of these seed words.", url);
}

void deal_search::list_warm_copies() {
  warm_copies_.clear();
  for (const auto& each : warm_sets_) {
    if (each.set.end != no_epoch && each.set.end <= from_.head)
      continue;
    for (const auto& stored : each.pieces)
      if (const auto sizes = parse_piece_cid_v2(stored.piece); sizes && valid_piece_size(sizes->padded_size))
        warm_copies_[piece_cid_v1(sizes->root)].push_back({&each, stored, sizes->padded_size, sizes->payload_size});
  }
}

bool deal_search::drop_warm_sets(const std::function<bool(const warm::stored_set&)>& is_other) {
  if (std::erase_if(warm_sets_, is_other) == 0)
    return false;
  list_warm_copies();
  return true;
}

status deal_search::add_recorded(const records::reader& state) {
  WEIR_TRY(const auto wallets, state.list<wallet_address>());
  for (const auto& w : wallets)
    WEIR_CHECK(add_client(w.value.addr));
  WEIR_CHECK(list_new_clients());
  std::vector<deal_id> ids;
  WEIR_CHECK(state.each<deal>([&ids](const records::stored<deal>& d) {
    if (is_good(d.value.state) && d.value.id != deal_id{})
      ids.push_back(d.value.id);
  }));
  for (const auto id : ids)
    WEIR_CHECK(add_deal(id));
  return {};
}

result<token_amount> deal_search::unexplained_funds(const address& client_id) const {
  WEIR_TRY(const auto balance, from_.get_market_balance(client_id));
  auto rest = balance.locked;
  for (const auto& [id, d] : deals_) {
    if (d.client != client_id)
      continue;
    const auto unpaid = std::max<epoch_delta>(0, d.end - std::max(d.start, d.last_updated));
    rest = rest - d.client_collateral - d.price_per_epoch * token_amount{static_cast<std::uint64_t>(unpaid)};
  }
  return rest.negative() ? token_amount{} : rest;
}

} // namespace weir::recovery
