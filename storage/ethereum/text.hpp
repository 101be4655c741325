#pragma once
// The text forms of Ethereum's JSON-RPC. The parsers fail with errc::malformed.
#include "messages/types/ethereum.hpp"

namespace weir::ethereum {

/// "0x" and two digits for each byte.
std::string data_text(bytes_view data);
result<bytes> parse_data(std::string_view text);

/// "0x" and the digits without leading zeros. The parser accepts leading zeros.
std::string quantity_text(const uint256& number);
result<uint256> parse_quantity(std::string_view text);

/// With the EIP-55 checksum. The parser checks it if the text has both cases.
std::string address_text(const eth_address& of);
result<eth_address> parse_address(std::string_view text);

} // namespace weir::ethereum
