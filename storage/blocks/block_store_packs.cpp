// Packs come and go.
#include "storage/blocks/block_store_state.hpp"
#include "storage/blocks/unusable_copy.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/hash/verify_many.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>
#include <utility>

#include <fcntl.h>

namespace weir {

namespace {

/// Blocks of unequal sizes fill the lanes of the hash only if there are many more than lanes.
constexpr std::size_t max_compared_blocks = 64, max_compared_bytes = 8 << 20;

bool serves(const std::vector<pack_set::found>& places, const pack_place& place) {
  return std::any_of(places.begin(), places.end(), [&](auto& where) { return where.place == place; });
}

/// Twice in one pack: the index knows one of them.
bool serves_another(const std::vector<pack_set::found>& places, const pack_place& place) {
  return std::any_of(places.begin(), places.end(), [&](auto& where) { return where.place.pack == place.pack; });
}

} // namespace

/// The packed copies are hashed together, which is several times as fast.
status block_store::state::remove_loose_group(const pack_set::pack_pointer& p, std::span<packed_copy> copies,
                                              bool verify) {
  std::vector<named_block> blocks;
  std::vector<bool> was_read;
  for (auto& copy : copies) {
    was_read.push_back(pack_set::read({p, copy.place}, copy.block).ok());
    blocks.push_back({&copy.id, copy.block});
  }
  const auto hashed = verify_blocks(blocks);
  std::vector<bytes_view> replaced;
  for (std::size_t i = 0; i < copies.size(); ++i) {
    auto& [id, place, block] = copies[i];
    WEIR_TRY(const auto places, packed->places(id.multihash()));
    const bool is_intact = !verify || (was_read[i] && hashed[i]);
    if (!serves(places, place) || (!is_intact && !read_place(id, {p, place}, block)))
      continue; // the loose copy is the good one
    verified.erase(id.multihash());
    replaced.push_back(id.multihash());
  }
  return files->remove_all(replaced);
}

status block_store::state::remove_loose_of(const pack_set::pack_pointer& p, bool verify) {
  std::vector<packed_copy> copies;
  std::size_t size = 0;
  const auto remove_group = [&] {
    auto group = std::exchange(copies, {});
    size = 0;
    return remove_loose_group(p, group, verify);
  };
  const auto add = [&](bytes_view multihash, const pack_place& place) -> status {
    if (!files->size_of(multihash))
      return {};
    copies.push_back({cid::v1(codec::raw, multihash), place, {}});
    size += place.size;
    return copies.size() == max_compared_blocks || size >= max_compared_bytes ? remove_group() : status{};
  };
  if (files->has_folders()) {
    WEIR_CHECK(each_place(*p, add));
    WEIR_CHECK(remove_group());
    WEIR_CHECK(files->sync()); // else they could come back
  }
  return packed->settle(p);
}

status block_store::state::add_pack(const std::filesystem::path& file, bool verify,
                                    const std::function<status()>& go_on) {
  std::lock_guard one_at_a_time{packing};
  return add_alone(file, verify, go_on);
}

status block_store::state::add_alone(const std::filesystem::path& file, bool verify,
                                     const std::function<status()>& go_on) {
  WEIR_TRY(auto p, packed->prepare(file, verify, go_on));
  {
    // Who comes after this sees it in the pack; who came before is flushed.
    std::unique_lock lock{moving};
    WEIR_CHECK(packed->list(p));
  }
  (void)group.flush(std::make_shared<write_owner>()); // an error is that of the blocks' owners
  return p->manifest.references ? packed->settle(p) : remove_loose_of(p, true);
}

void block_store::state::remove_unlisted(const std::filesystem::path& file) const {
  if (!packed->find(file))
    (void)remove_file(file);
}

/// The file may be damaged, or somebody else may have cut it off.
status block_store::state::each_place(const pack_set::pack& p, const pack_set::on_entry& visit) const {
  auto done = p.damaged ? status{} : packed->list_blocks(p, visit);
  if (!done && done.error().code != errc::malformed)
    return done;
  return p.damaged ? packed->for_each_place(p, visit) : done;
}

bool block_store::state::find_again(const pack_set::pack_pointer& p, bytes_view multihash,
                                    const pack_place& place) const {
  bytes block;
  return pack_set::read({p, place}, block) && verify_block(cid::v1(codec::raw, multihash), block)
         && packed->remember(multihash, {p, place});
}

result<bool> block_store::state::needs(const pack_set::pack_pointer& p, bytes_view multihash, const pack_place& place,
                                       const keep_rule& keep) const {
  WEIR_TRY(auto places, packed->places(multihash));
  bool elsewhere =
      std::any_of(places.begin(), places.end(), [&](auto& where) { return where.in != p && where.in->relied_on(); });
  if (!serves(places, place)) {
    if (serves_another(places, place))
      return false;
    if (!find_again(p, multihash, place)) {
      p->damaged = true; // the block, or the CID in its frame
      return false;
    }
  }
  return elsewhere ? result<bool>{false} : keep(multihash);
}

result<bool> block_store::state::must_copy(const pack_set::pack_pointer& p, bytes_view multihash,
                                           const pack_place& place, const keep_rule& keep) {
  WEIR_TRY(const auto places, packed->places(multihash));
  const auto id = cid::v1(codec::raw, multihash);
  bytes block;
  const auto is_intact = [&](const pack_set::found& where) {
    if (!pack_set::read(where, block))
      return false;
    const auto checked = uses_checksum(block.size()) ? check_by_checksum(id, block) : verify_block(id, block);
    return checked || checked.error().code == errc::unsupported; // a hash that this build cannot compute
  };
  rotten_copies damaged_copies{*this};
  bool is_elsewhere = false;
  for (const auto& other : places) {
    if (!other.in->relied_on())
      continue;
    is_elsewhere = true;
    if (is_intact(other))
      return other.in != p && serves(places, place) ? result<bool>{false} : needs(p, multihash, place, keep);
    damaged_copies.add(id);
    if (has_owner())
      suspects.add(multihash, other.place);
    if (is_intact({p, place}) && rewrite_block(id, block, other.in, other.place.offset))
      return needs(p, multihash, place, keep);
    WEIR_CHECK(packed->forget(multihash, other.place));
  }
  if (!is_elsewhere)
    return needs(p, multihash, place, keep);
  return needs(p, multihash, place, [](bytes_view) { return result<bool>{true}; }); // the other pack needs it
}

status block_store::state::begin_leaving(const pack_set::pack_pointer& p) {
  WEIR_CHECK(packed->unsettle(p)); // loose copies of its blocks come: a crash must not leave both
  std::unique_lock lock{moving};
  p->leaving = true;
  return {};
}

void block_store::state::stay(const pack_set::pack_pointer& p) {
  {
    std::unique_lock lock{moving};
    p->leaving = false;
  }
  (void)group.flush(std::make_shared<write_owner>());
  (void)remove_loose_of(p, true); // else the next `open` does
}

status block_store::state::keep_blocks(const pack_set::pack_pointer& p, const keep_rule& keep) {
  writer_impl loose{*this};
  bytes block;
  auto look = [&](bytes_view multihash, const pack_place& place) -> status {
    WEIR_TRY(bool wanted, must_copy(p, multihash, place, keep));
    if (!wanted)
      return {};
    auto id = cid::v1(codec::raw, multihash);
    auto got = read_place(id, {p, place}, block);
    if (!got)
      return skip_damaged(*p, got);
    return loose.put(id, block);
  };
  WEIR_CHECK(each_place(*p, look));
  WEIR_CHECK(check_may_drop(*p));
  return loose.commit();
}

status block_store::state::drop_pack(const std::filesystem::path& file, const keep_rule& keep) {
  std::lock_guard one_at_a_time{packing};
  auto p = packed->find(file);
  if (p && p->fd && keep) {
    WEIR_CHECK(begin_leaving(p));
    if (auto kept = keep_blocks(p, keep); !kept) {
      stay(p);
      return kept;
    }
    crash_point("packs.kept");
  }
  return packed->drop(file);
}

status block_store::state::mend(const cid& id, bytes_view block, const std::filesystem::path& file,
                                std::uint64_t offset) {
  WEIR_CHECK(verify_block(id, block));
  std::lock_guard one_at_a_time{packing};
  auto p = packed->find(file);
  if (!p || !p->fd)
    return fail(errc::not_found, "The file is not a pack of the block store.", file.string());
  return rewrite_block(id, block, p, offset);
}

/// The frame's CID ends where the block begins: a place that is another block's is left alone.
status block_store::state::rewrite_block(const cid& id, bytes_view block, const pack_set::pack_pointer& p,
                                         std::uint64_t offset) {
  auto multihash = id.multihash();
  if (p->reader->is_compressed()) { // only its stored bytes can repair it, and they may have been written meanwhile
    p->reader->drop_cached(offset, block.size());
    if (find_again(p, multihash, {p->manifest.id, offset, static_cast<std::uint32_t>(block.size())}))
      return {};
    return fail(errc::precondition, "A block cannot be written into a compressed pack.", id.text());
  }
  bytes before(multihash.size());
  auto other = fail(errc::precondition, "The pack has a different block at this offset.", id.text());
  if (offset < before.size() || block.size() > p->bytes || offset > p->bytes - block.size())
    return other;
  WEIR_TRY(auto got, read_at(p->fd.get(), before, offset - before.size(), p->file));
  if (got != before.size() || !std::equal(before.begin(), before.end(), multihash.begin()))
    return other;
  if (packed->is_own(*p)) // who adds to it would write its last page again as it was
    WEIR_CHECK(small.end_pack(p));
  WEIR_TRY(auto fd, open_descriptor(p->file, O_WRONLY));
  WEIR_CHECK(write_all_at(fd.get(), block, offset, p->file));
  WEIR_CHECK(sync_file(fd.get(), p->file));
  // A bad sector that the block covers only in part can take the write, and stay unreadable.
  drop_cached(fd.get(), offset, block.size());
  bytes written(block.size());
  WEIR_CHECK(read_at(p->fd.get(), written, offset, p->file));
  WEIR_CHECK(verify_block(id, written));
  return packed->remember(multihash, {p, {p->manifest.id, offset, static_cast<std::uint32_t>(block.size())}});
}

status block_store::add_pack(const std::filesystem::path& file, bool verify, const std::function<status()>& go_on) {
  return state_->add_pack(file, verify, go_on);
}

status block_store::drop_pack(const std::filesystem::path& file, const keep_rule& keep) {
  return state_->drop_pack(file, keep);
}

status block_store::mend(const cid& id, bytes_view block, const std::filesystem::path& pack, std::uint64_t offset) {
  return state_->mend(id, block, pack, offset);
}

std::vector<pack_info> block_store::packs() const {
  std::vector<pack_info> out;
  for (const auto& p : state_->packed->packs())
    out.push_back({p->file, p->bytes, !p->is_here(), p->manifest.references});
  return out;
}

std::optional<pack_info> block_store::pack_at(const std::filesystem::path& file) const {
  auto p = state_->packed->find(file);
  return p ? std::optional{pack_info{p->file, p->bytes, !p->is_here(), p->manifest.references}} : std::nullopt;
}

status block_store::discard_index(const std::filesystem::path& folder) {
  return discard_pack_index(folder);
}

} // namespace weir
