#pragma once
// Says of nearly all blocks that no pack has that it is so, without a look into
// the index. Safe to use from several threads.
#include "messages/types/bytes.hpp"
#include "storage/support/bloom_filter.hpp"

#include <cstring>

namespace weir {

class packed_filter {
  using filter = bloom_filter<1 << 20>; ///< 8 MiB

public:
  static constexpr std::size_t good_for = filter::good_for;

  void insert(bytes_view multihash) { blocks_.insert(hash_of(multihash)); }
  /// False: it was never inserted.
  bool may_have(bytes_view multihash) const { return blocks_.may_have(hash_of(multihash)); }

private:
  /// The end of a digest is as random as can be; short multihashes are mixed.
  static std::uint64_t hash_of(bytes_view multihash) {
    if (multihash.size() < 32)
      return std::hash<std::string_view>{}(as_text(multihash));
    std::uint64_t end = 0;
    std::memcpy(&end, multihash.last(sizeof end).data(), sizeof end);
    return end;
  }

  filter blocks_;
};

} // namespace weir
