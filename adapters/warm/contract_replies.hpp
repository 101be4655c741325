#pragma once
// Decodes what the Warm Storage contracts return. Each function is named after its result; the error is
// errc::malformed.
#include "messages/types/warm.hpp"
#include "storage/ethereum/abi.hpp"

namespace weir::warm {

/// Limited in length, with control characters and invalid UTF-8 escaped: for text that a provider chose.
std::string untrusted_text(std::string_view text, std::size_t max_size);

/// The URL without trailing slashes. Empty unless it is a plain http or https URL without credentials or a query.
std::string checked_service_url(std::string_view text);

/// At most `never`.
epoch saturated_epoch(const uint256& number);

/// Decodes a reply that has one value.
template <auto Read>
auto only(bytes_view reply) -> result<decltype((ethereum::abi_reader{reply}.*Read)(0))> {
  const ethereum::abi_reader in{reply};
  auto value = (in.*Read)(0);
  WEIR_CHECK(in.check());
  return value;
}
inline constexpr auto only_word = &only<&ethereum::abi_reader::word>;
inline constexpr auto only_number = &only<&ethereum::abi_reader::u64>;
inline constexpr auto only_flag = &only<&ethereum::abi_reader::boolean>;
inline constexpr auto only_address = &only<&ethereum::abi_reader::address>;
inline constexpr auto only_text = &only<&ethereum::abi_reader::text>;
inline constexpr auto only_ids = &only<&ethereum::abi_reader::u64s>;

/// `getPriceList`
result<price_list> decode_price_list(bytes_view reply);
/// `getProviderWithProduct`. `approved` and `endorsed` are left false.
result<provider_info> decode_provider(bytes_view reply);
/// `operatorApprovals`
result<allowance> decode_allowance(bytes_view reply);
/// `getAccountInfoIfSettled`. The wallet's balances and the allowance are left empty.
result<account> decode_account(bytes_view reply);
/// `getDataSet`. The rail is 0 if the set does not exist.
result<data_set> decode_data_set(bytes_view reply);
/// `getClientDataSets`. An entry that cannot be read keeps its place, with the id 0.
result<std::vector<data_set>> decode_data_sets(bytes_view reply);
/// `getAllDataSetMetadata`
result<metadata> decode_metadata(bytes_view reply);
/// `clientNonces`
result<nonce_use> decode_nonce_use(bytes_view reply);
/// `getPieceCid`
result<cid> decode_piece_cid(bytes_view reply);
/// `getActivePiecesByCursor`. The ids must ascend from `first_id`, so that paging ends.
result<piece_page> decode_piece_page(bytes_view reply, std::uint64_t first_id);
/// The rail, the reserve and the pending fees in the reply of `getDataSet`. The rail of a deleted set is 0.
result<std::pair<uint256, set_balance>> decode_set_balance(bytes_view reply);
/// `getRail`
result<token_amount> decode_rail_rate(bytes_view reply);
result<rail_state> decode_rail(bytes_view reply);

} // namespace weir::warm
