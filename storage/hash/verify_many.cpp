#include "storage/hash/verify_many.hpp"

#include "storage/hash/block_cid.hpp"
#include "storage/hash/sha256_many.hpp"

#include <algorithm>

namespace weir {

std::vector<status> verify_blocks(std::span<const named_block> blocks) {
  std::vector<status> out(blocks.size());
  std::vector<std::size_t> together;
  std::vector<bytes_view> messages;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    if (blocks[i].id->empty() || blocks[i].id->hash_code() != hash_code::sha2_256) {
      out[i] = verify_block(*blocks[i].id, blocks[i].block);
      continue;
    }
    together.push_back(i);
    messages.push_back(blocks[i].block);
  }
  std::vector<sha256_digest> digests(messages.size());
  sha2_256_many(messages, digests);
  for (std::size_t n = 0; n < together.size(); ++n) {
    const auto& id = *blocks[together[n]].id;
    if (!std::ranges::equal(id.digest(), digests[n]))
      out[together[n]] = fail(errc::corrupt, "The block does not match its CID.", id.text());
  }
  return out;
}

} // namespace weir
