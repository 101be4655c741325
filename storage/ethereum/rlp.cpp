#include "storage/ethereum/rlp.hpp"

#include "messages/types/ethereum.hpp"

#include <algorithm>

namespace weir::ethereum {

namespace {

constexpr std::uint8_t rlp_string_base = 0x80, rlp_list_base = 0xc0;
constexpr std::size_t rlp_max_short = 55; ///< a longer item has its length in separate bytes

void put_rlp_item(bytes& out, std::uint8_t base, bytes_view content) {
  if (content.size() <= rlp_max_short) {
    out.push_back(static_cast<std::uint8_t>(base + content.size()));
  } else {
    const auto length = uint256::of(content.size());
    out.push_back(static_cast<std::uint8_t>(base + rlp_max_short + length.significant_bytes().size()));
    std::ranges::copy(length.significant_bytes(), std::back_inserter(out));
  }
  std::ranges::copy(content, std::back_inserter(out));
}

error invalid_rlp(const char* reason) {
  return fail(errc::malformed, std::string{"Invalid RLP: "} + reason);
}

} // namespace

void put_rlp_string(bytes& out, bytes_view data) {
  if (data.size() == 1 && data[0] < rlp_string_base)
    out.push_back(data[0]);
  else
    put_rlp_item(out, rlp_string_base, data);
}

void put_rlp_list(bytes& out, bytes_view items) {
  put_rlp_item(out, rlp_list_base, items);
}

result<rlp_item> take_rlp_item(bytes_view& in) {
  if (in.empty())
    return invalid_rlp("an item is missing.");
  const bool is_list = in[0] >= rlp_list_base;
  std::uint64_t header = 0, length = 1;
  if (in[0] >= rlp_string_base) {
    header = 1;
    length = static_cast<std::uint64_t>(in[0] - (is_list ? rlp_list_base : rlp_string_base));
  }
  if (length > rlp_max_short) {
    header += length - rlp_max_short;
    if (header > in.size())
      return invalid_rlp("a length is cut off.");
    length = *uint256::from_bytes(in.subspan(1, header - 1))->u64();
    if (in[1] == 0 || length <= rlp_max_short)
      return invalid_rlp("a length is not in its shortest form.");
  }
  if (length > in.size() - header)
    return invalid_rlp("an item is cut off.");
  const auto content = in.subspan(header, length);
  if (!is_list && header == 1 && length == 1 && content[0] < rlp_string_base)
    return invalid_rlp("a byte is not in its shortest form.");
  in = in.subspan(header + length);
  return rlp_item{is_list, content};
}

} // namespace weir::ethereum
