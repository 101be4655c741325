// The index made anew out of packs, some of which may be damaged, and out of
// the index before it.
#include "storage/blocks/pack_files.hpp"
#include "storage/hash/block_cid.hpp"

#include <algorithm>

namespace weir {

namespace fs = std::filesystem;

namespace {

constexpr const char* index_put_aside = "index.before";

status remove_folder(const fs::path& folder) {
  std::error_code code;
  fs::remove_all(folder, code);
  return code ? status{os_error(code.value(), "The pack index could not be removed", folder)} : status{};
}

} // namespace

status pack_set::fill_what_can_be_found(const pack& p) {
  auto filled = fill(p, false, {});
  if (filled || !p.damaged)
    return filled;
  return refill(p, false); // a damaged block is told of when it is read
}

/// What `fill` found of a damaged pack may be wrong.
status pack_set::refill(const pack& p, bool good_only) {
  WEIR_CHECK(index_->remove_pack(p.manifest.id));
  WEIR_CHECK(search(p, [&](bytes_view multihash, const pack_place& place, bool good) {
    return good || !good_only ? index_->add(multihash, place, p.manifest.references) : status{};
  }));
  return index_->commit(p.manifest.id, pack_state::indexed);
}

/// Damage to a frame's CID hides a good block from who reads the pack, but not
/// from the index that was made when it was whole.
status pack_set::take_over_index() {
  const auto aside = folder_ / index_put_aside;
  std::error_code code;
  if (!fs::exists(aside, code))
    return {};
  auto take_all = [&]() -> status {
    WEIR_TRY(auto before, pack_index::open(aside));
    std::set<std::uint32_t> refilled;
    return before->for_each([&](bytes_view multihash, const pack_places& places) -> status {
      for (const auto& place : places)
        WEIR_CHECK(take_over(multihash, place, refilled));
      return {};
    });
  };
  auto done = take_all();
  return done || done.error().code == errc::corrupt ? remove_folder(aside) : done; // what can be read of it counts
}

status pack_set::take_over(bytes_view multihash, const pack_place& place, std::set<std::uint32_t>& refilled) {
  auto p = packs_.find(place.pack);
  if (p == packs_.end() || !p->second->fd)
    return {};
  const bool each = p->second->manifest.references;
  auto place_now = [&]() -> result<pack_place> {
    WEIR_TRY(auto known, index_->find(multihash));
    auto same =
        std::find_if(known.begin(), known.end(), [&](auto& k) { return each ? k == place : k.pack == place.pack; });
    return same == known.end() ? pack_place{} : *same;
  };
  WEIR_TRY(auto now, place_now());
  bytes block;
  if (now == place || !read({p->second, place}, block) || !verify_block(cid::v1(codec::raw, multihash), block))
    return {};
  if (refilled.insert(place.pack).second) { // without the CID that stands in its frame
    WEIR_CHECK(refill(*p->second, true));
    WEIR_TRY(now, place_now());
  }
  if (now.pack != 0)
    WEIR_CHECK(index_->remove(multihash, now));
  return index_->add_now(multihash, place, each);
}

/// One that was put aside before, and not taken over yet, knows more.
status discard_pack_index(const fs::path& store) {
  const auto index = store / ".packs" / pack_index_folder, aside = store / ".packs" / index_put_aside;
  std::error_code code;
  if (!fs::exists(index, code))
    return {};
  return fs::exists(aside, code) ? remove_folder(index) : rename_file(index, aside);
}

} // namespace weir
