#include "adapters/warm/contract_replies.hpp"

#include "adapters/http/url.hpp"
#include "messages/types/safe_text.hpp"
#include "storage/ethereum/abi.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

using ethereum::abi_reader;

constexpr std::size_t max_service_url = 256, max_provider_text = 128;
constexpr std::size_t data_set_words = 13;

/// The contract stores 0 for "not yet".
epoch epoch_or_none(const uint256& number) {
  return number.zero() ? no_epoch : saturated_epoch(number);
}

/// A registry value is big-endian of any length.
std::uint64_t saturated_size(bytes_view value) {
  const auto number = uint256::from_bytes(value);
  return number ? number->u64().value_or(UINT64_MAX) : UINT64_MAX;
}

void apply_capability(provider_info& provider, std::string_view key, bytes_view value) {
  if (key == "serviceURL")
    provider.url = checked_service_url(as_text(value));
  else if (key == "location")
    provider.location = untrusted_text(as_text(value), max_provider_text);
  else if (key == "minPieceSizeInBytes")
    provider.min_piece_size = std::max(min_piece_bytes, saturated_size(value));
  else if (key == "maxPieceSizeInBytes")
    provider.max_piece_size = std::min(max_piece_bytes, saturated_size(value));
  else if (key == "ipniIpfs")
    provider.indexes_ipfs = value.size() == 1 && value[0] == 1;
}

data_set read_data_set(const abi_reader& in, std::size_t first) {
  return {.id = in.u64(first + 12),
          .client_id = in.word(first + 7),
          .rail = in.word(first),
          .provider_id = in.u64(first + 9),
          .payer = in.address(first + 3),
          .payee = in.address(first + 4),
          .provider_account = in.address(first + 5),
          .end = epoch_or_none(in.word(first + 8))};
}

/// Whether `read_data_set` finds ids of 64 bits, and addresses.
bool is_readable_set(const abi_reader& in, std::size_t first) {
  const auto fits = [&](std::size_t size) {
    return
        [&in, first, size](std::size_t member) { return in.word(first + member).significant_bytes().size() <= size; };
  };
  return std::ranges::all_of(std::array<std::size_t, 2>{9, 12}, fits(sizeof(std::uint64_t)))
         && std::ranges::all_of(std::array<std::size_t, 3>{3, 4, 5}, fits(sizeof(eth_address::data)));
}

/// The verifier checks little more than the prefix, so this may not be a valid piece CID of version 2.
result<cid> read_piece_cid(const abi_reader& wrapper) {
  const auto binary = wrapper.blob(0);
  WEIR_CHECK(wrapper.check());
  auto piece = cid::from_bytes(binary);
  if (!piece)
    return fail(errc::malformed, "A piece has an invalid CID.");
  return piece;
}

template <class T>
result<T> if_valid(const abi_reader& in, T value) {
  WEIR_CHECK(in.check());
  return value;
}

} // namespace

std::string untrusted_text(std::string_view text, std::size_t max_size) {
  return escape_controls(text.substr(0, max_size));
}

std::string checked_service_url(std::string_view text) {
  while (text.ends_with('/'))
    text.remove_suffix(1);
  const auto is_plain = [](char c) { return c > ' ' && c < '\x7f' && c != '?' && c != '#' && c != '@' && c != '\\'; };
  if (text.size() > max_service_url || !std::ranges::all_of(text, is_plain))
    return {};
  const auto parsed = http::parse_url(text);
  return parsed && (parsed->scheme == "http" || parsed->scheme == "https") ? std::string{text} : std::string{};
}

epoch saturated_epoch(const uint256& number) {
  const auto limit = static_cast<std::uint64_t>(never.value);
  return epoch{static_cast<std::int64_t>(std::min(number.u64().value_or(limit), limit))};
}

result<price_list> decode_price_list(bytes_view reply) {
  const abi_reader in{reply};
  return if_valid(in, price_list{.per_tib_month = in.amount(1),
                                 .per_set_month = in.amount(2),
                                 .create_fee = in.amount(5),
                                 .add_fee = in.amount(6),
                                 .add_fee_per_piece = in.amount(7),
                                 .removal_fee = in.amount(8),
                                 .termination_fee = in.amount(9),
                                 .reserve = in.amount(10),
                                 .reserve_threshold = in.amount(11),
                                 .lockup_epochs = saturated_epoch(in.word(12)).value});
}

result<provider_info> decode_provider(bytes_view reply) {
  const auto in = abi_reader{reply}.tuple(0);
  const auto identity = in.tuple(1), product = in.tuple(2), values = in.array(3);
  provider_info provider;
  provider.id = in.u64(0);
  provider.account = identity.address(0);
  provider.payee = identity.address(1);
  provider.name = untrusted_text(identity.text(2), max_provider_text);
  provider.active = identity.boolean(4) && product.boolean(2);
  const auto keys = product.texts(1);
  WEIR_CHECK(in.check());
  if (keys.size() != values.size())
    return fail(errc::malformed, "A provider's capabilities have different numbers of keys and values.");
  for (std::size_t i = 0; i < keys.size(); ++i)
    apply_capability(provider, keys[i], values.blob(i));
  return if_valid(in, std::move(provider));
}

result<allowance> decode_allowance(bytes_view reply) {
  const abi_reader in{reply};
  return if_valid(in, allowance{.approved = in.boolean(0),
                                .rate = in.amount(1),
                                .lockup = in.amount(2),
                                .rate_used = in.amount(3),
                                .lockup_used = in.amount(4),
                                .max_lockup_epochs = saturated_epoch(in.word(5)).value});
}

result<account> decode_account(bytes_view reply) {
  const abi_reader in{reply};
  account found;
  found.funded_until = saturated_epoch(in.word(0));
  found.funds = in.amount(1);
  found.available = in.amount(2);
  found.rent_per_epoch = in.amount(3);
  return if_valid(in, std::move(found));
}

result<data_set> decode_data_set(bytes_view reply) {
  const abi_reader in{reply};
  return if_valid(in, read_data_set(in, 0));
}

result<std::vector<data_set>> decode_data_sets(bytes_view reply) {
  const auto in = abi_reader{reply}.array(0);
  std::vector<data_set> sets;
  if (in.size() == 0)
    return if_valid(in, sets);
  // The items are static and fill the reply, so their size also shows members that a later version has appended.
  const auto stride = in.words() / in.size();
  if (stride < data_set_words || in.words() % in.size() != 0)
    return fail(errc::malformed, "The list of data sets has an unknown layout.");
  sets.reserve(in.size());
  for (std::size_t i = 0; i < in.size(); ++i)
    sets.push_back(is_readable_set(in, i * stride) ? read_data_set(in, i * stride) : data_set{});
  return if_valid(in, std::move(sets));
}

result<metadata> decode_metadata(bytes_view reply) {
  const abi_reader in{reply};
  const auto keys = in.texts(0), values = in.texts(1);
  WEIR_CHECK(in.check());
  if (keys.size() != values.size())
    return fail(errc::malformed, "The metadata has different numbers of keys and values.");
  metadata entries;
  entries.reserve(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i)
    entries.push_back({keys[i], values[i]});
  return entries;
}

result<nonce_use> decode_nonce_use(bytes_view reply) {
  const abi_reader in{reply};
  const auto word = in.word(0);
  const auto high = uint256::from_bytes(bytes_view{word.data}.first(16))->u64();
  const auto low = uint256::from_bytes(bytes_view{word.data}.last(16))->u64();
  if (!high || !low)
    return fail(errc::malformed, "A set's or a piece's id has more than 64 bits.");
  return if_valid(in, nonce_use{.set = *low, .next_piece_id = *high});
}

result<cid> decode_piece_cid(bytes_view reply) {
  return read_piece_cid(abi_reader{reply}.tuple(0));
}

result<piece_page> decode_piece_page(bytes_view reply, std::uint64_t first_id) {
  const abi_reader in{reply};
  const auto cids = in.array(0);
  const auto ids = in.u64s(1);
  const bool has_more = in.boolean(2);
  WEIR_CHECK(in.check());
  if (cids.size() != ids.size() || (has_more && ids.empty()))
    return fail(errc::malformed, "A page of pieces has the wrong number of ids.");
  piece_page page;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (ids[i] < first_id || ids[i] == UINT64_MAX)
      return fail(errc::malformed, "The ids in a page of pieces do not ascend.");
    first_id = ids[i] + 1;
    WEIR_TRY(auto piece, read_piece_cid(cids.tuple(i)));
    page.pieces.push_back({ids[i], std::move(piece)});
  }
  if (has_more)
    page.next = first_id;
  return page;
}

result<std::pair<uint256, set_balance>> decode_set_balance(bytes_view reply) {
  const abi_reader in{reply};
  return if_valid(in, std::pair{in.word(0), set_balance{in.amount(11), in.amount(10), {}, 0}});
}

result<token_amount> decode_rail_rate(bytes_view reply) {
  const abi_reader in{reply};
  return if_valid(in, in.amount(5));
}

result<rail_state> decode_rail(bytes_view reply) {
  const abi_reader in{reply};
  return if_valid(
      in, rail_state{.open = true, .settled_until = saturated_epoch(in.word(8)), .end = epoch_or_none(in.word(9))});
}

} // namespace weir::warm
