// A block that is here is not written again, unless what is here is damaged:
// then the one that comes may be the last good copy.
#include "storage/blocks/block_store_state.hpp"
#include "storage/hash/block_cid.hpp"

#include <algorithm>

namespace weir {

bool block_store::state::stays_in(const std::vector<pack_set::found>& places) {
  return std::any_of(places.begin(), places.end(), [](auto& where) { return where.in->relied_on(); });
}

void block_store::state::rotten_copies::tell() {
  for (const auto& id : std::exchange(found_, {}))
    state_.report(id);
}

status block_store::state::compare(const cid& id, std::optional<bytes_view> block, rotten_copies& rotten) {
  bytes copy;
  auto same = [&] {
    return block ? std::equal(copy.begin(), copy.end(), block->begin(), block->end()) : verify_block(id, copy).ok();
  };
  WEIR_TRY(auto places, packed->places(id.multihash()));
  for (const auto& where : places) {
    if (!where.in->relied_on())
      continue;
    auto read = pack_set::read(where, copy);
    if (read && same()) {
      verified.insert(id, number_of(where.place));
      return {};
    }
    if (!read && !is_damage(read.error()))
      return read;
    rotten.add(id);
    WEIR_CHECK(quarantine(id.multihash(), where.place));
  }
  auto loose = files->read(id.multihash(), copy);
  if (loose && same()) {
    verified.insert(id);
    return {};
  }
  if (!loose && !shows_damage(loose))
    return loose.error().code == errc::not_found ? status{} : loose;
  rotten.add(id);
  return files->quarantine(id.multihash());
}

result<bool> block_store::state::stays(const cid& id, std::optional<bytes_view> block, rotten_copies& rotten) {
  for (bool compared = false;; compared = true) {
    {
      std::shared_lock lock{moving};
      WEIR_TRY(auto places, packed->places(id.multihash()));
      if (!stays_in(places) && !files->size_of(id.multihash()) && !group.size_of(id.multihash()))
        return false;
      if (compared)
        return true;
    }
    WEIR_CHECK(compare(id, block, rotten));
  }
}

} // namespace weir
