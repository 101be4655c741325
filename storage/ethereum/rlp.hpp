#pragma once
// Recursive length prefix encoding: https://ethereum.org/developers/docs/data-structures-and-encoding/rlp
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

namespace weir::ethereum {

void put_rlp_string(bytes& out, bytes_view data);
/// `items` are encoded already.
void put_rlp_list(bytes& out, bytes_view items);

struct rlp_item {
  bool is_list = false;
  bytes_view content; ///< of a list: its encoded items
};

/// Removes the first item from `in`. Only the shortest encoding is accepted. errc::malformed.
result<rlp_item> take_rlp_item(bytes_view& in);

} // namespace weir::ethereum
