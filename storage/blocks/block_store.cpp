#include "storage/blocks/block_store_state.hpp"
#include "storage/blocks/own_pack.hpp"
#include "storage/blocks/pack_counts.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/hash/verify_many.hpp"

#include <algorithm>

#include <fcntl.h>
#include <unistd.h>

namespace weir {

status block_store::writer_impl::write(const cid& id, bytes_view block) {
  WEIR_CHECK(failed_);
  for (bool compared = false;;) {
    auto added = add(id, block, compared);
    if (!added)
      return failed_ = added.error();
    if (!*added)
      continue;
    if (!**added)
      return {};
    ++new_blocks_;
    new_bytes_ += block.size();
    return {};
  }
}

result<std::optional<bool>> block_store::writer_impl::add(const cid& id, bytes_view block, bool& compared) {
  std::shared_lock lock{state_.moving};
  const auto seen = state_.small.ended();
  WEIR_TRY(auto packed, state_.packed->look_up(id.multihash()));
  const bool is_packed = state::stays_in(packed.places);
  const bool is_loose = !is_packed && state_.files->has_folders() && state_.files->size_of(id.multihash());
  if ((is_packed || is_loose) && !compared) {
    lock.unlock();
    compared = true;
    WEIR_CHECK(state_.compare(id, block, rotten_));
    return std::optional<bool>{};
  }
  if (is_packed)
    return std::optional{false};
  if (block.size() <= state_.small_block && !is_loose)
    return state_.small.put(small_owner_, id, block, {seen, packed.absent_at});
  loose_ = true;
  WEIR_TRY(bool added, state_.group.put(owner_, id.multihash(), block));
  return std::optional{added};
}

status block_store::writer_impl::commit() {
  auto small = state_.small.flush(small_owner_);
  auto loose = loose_ ? state_.group.flush(owner_) : status{};
  rotten_.tell();
  return small ? loose : small;
}

block_store::block_store(std::unique_ptr<state> s) : state_{std::move(s)} {}

block_store::~block_store() {
  save_pack_counts(*state_->packed, folder());
}

result<std::unique_ptr<block_store>> block_store::open(const std::filesystem::path& folder, const options& o) {
  WEIR_TRY(auto files, flatfs::open(folder));
  // What a killed process had written and not synced is read as if it were there for good.
  WEIR_CHECK(files->sync());
  WEIR_TRY(auto packed, pack_set::open(folder));
  packed->set_lister(o.list_pack);
  load_pack_counts(*packed, folder);
  auto made = std::make_unique<state>(std::move(files), std::move(packed), o);
  for (const auto& p : made->packed->unsettled())
    WEIR_CHECK(made->remove_loose_of(p, true));
  return std::unique_ptr<block_store>{new block_store{std::move(made)}};
}

result<std::unique_ptr<block_store>> block_store::open(const std::filesystem::path& folder) {
  return open(folder, options{});
}

const std::filesystem::path& block_store::folder() const {
  return state_->files->root();
}

void block_store::on_damage(damage_listener listener) {
  std::lock_guard lock{state_->listener_mutex};
  state_->listener = std::move(listener);
}

read_leases& block_store::leases() const {
  return *state_->leases;
}

std::unique_ptr<block_writer> block_store::writer() {
  return std::make_unique<writer_impl>(*state_);
}

status block_store::put(const cid& id, bytes_view block) {
  auto w = writer();
  WEIR_CHECK(w->put(id, block));
  return w->commit();
}

status block_store::read(const cid& id, bytes& out) {
  if (state_->prefetched.take(id, out))
    return {};
  return state_->read(id, out, state::check_by::checksum);
}

status block_store::state::read(const cid& id, bytes& out, check_by how) {
  // What is on its way into a pack is there next.
  if (small.read(id.multihash(), out))
    return {};
  // Packs first: to find out that a file is not there costs more than the index.
  auto first = packed->empty() ? status{block_not_found(id)} : read_packed(id, out, how);
  if (first)
    return first;
  auto loose = read_loose(id, out);
  if (!loose && loose.error().code == errc::not_found && first.error().code == errc::corrupt)
    return first;
  if (loose || (loose.error().code != errc::not_found && loose.error().code != errc::corrupt))
    return loose;
  auto second = read_packed(id, out, how);
  if (!second && second.error().code == errc::not_found && loose.error().code == errc::not_found)
    if (read_loose(id, out)) // its pack left in between
      return {};
  return !second && second.error().code == errc::not_found && loose.error().code == errc::corrupt ? loose : second;
}

/// Damaged copies are put aside until one is good.
status block_store::read_anew(const cid& id, bytes& out) {
  WEIR_CHECK(check(id));
  WEIR_CHECK(get(id, out));
  return verify_block(id, out);
}

status block_store::get_hashed(std::span<const cid* const> ids, std::span<bytes> out) {
  std::vector<named_block> found;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (ids[i]->empty() || !state_->read_unchecked(*ids[i], out[i]))
      out[i].clear(); // good only if the block is empty
    found.push_back({ids[i], out[i]});
  }
  const auto good = verify_blocks(found);
  for (std::size_t i = 0; i < ids.size(); ++i)
    if (!good[i])
      WEIR_CHECK(read_anew(*ids[i], out[i]));
  return {};
}

void block_store::state::verify_ahead(std::span<const cid> ids, std::span<bytes> blocks) {
  std::vector<named_block> found;
  std::vector<std::pair<bytes*, std::uint64_t>> copies;
  for (std::size_t i = 0; i < ids.size(); ++i)
    if (const auto copy = read_if_unchecked(ids[i], blocks[i])) {
      found.push_back({&ids[i], blocks[i]});
      copies.emplace_back(&blocks[i], *copy);
    } else {
      blocks[i].clear();
    }
  const auto good = verify_blocks(found);
  for (std::size_t i = 0; i < found.size(); ++i)
    good[i] ? verified.insert(*found[i].id, copies[i].second) : copies[i].first->clear();
}

std::size_t block_store::get_loose_group(std::span<const cid> ids, std::span<bytes> out) {
  std::size_t count = 0;
  for (const auto& id : ids.first(std::min<std::size_t>(ids.size(), commp::best_kernel().width))) {
    if (const auto places = state_->packed->places(id.multihash()); !places || !places->empty())
      break;
    ++count;
  }
  if (count != 0)
    state_->verify_ahead(ids.first(count), out);
  return count;
}

void block_store::expect(std::span<const cid> ids) {
  if (state_->checksum == nullptr)
    return state_->prefetched.expect(ids);
  std::vector<pack_set::found> packed;
  for (const auto& id : ids) {
    if (id.hash_code() == hash_code::identity)
      continue;
    if (const auto places = state_->packed->places(id.multihash()); places && !places->empty())
      packed.push_back(places->front());
    else if (const auto file = open_descriptor(state_->files->path_of(id.multihash()), O_RDONLY))
      fetch_soon(file->get(), 0,
                 static_cast<std::uint64_t>(std::clamp<off_t>(::lseek(file->get(), 0, SEEK_END), 0, max_block_size)));
  }
  pack_set::expect_all(packed);
}

bool block_store::has(const cid& id) const {
  return id.hash_code() == hash_code::identity || state_->measure(id).ok();
}

bool block_store::has_only_own_copy(const cid& id) const {
  auto places = state_->packed->places(id.multihash());
  auto added = [this](auto& where) { return where.in->relied_on() && !state_->packed->is_own(*where.in); };
  // A piece is usually the newest place, and each test costs system calls.
  return !places || (std::none_of(places->rbegin(), places->rend(), added) && has(id)); // in doubt it is the only one
}

result<std::uint64_t> block_store::measure(const cid& id) {
  return state_->measure(id);
}

status block_store::remove(const cid& id) {
  bytes unused;
  state_->prefetched.take(id, unused);
  state_->verified.erase(id.multihash());
  WEIR_TRY(auto places, state_->packed->places(id.multihash()));
  for (const auto& where : places)
    where.in->let_go += frame_size(id.multihash(), where.place);
  state_->group.forget(id.multihash());
  return state_->files->has_folders() ? state_->files->remove(id.multihash()) : status{};
}

status block_store::check(const cid& id) {
  bytes block;
  state_->prefetched.take(id, block); // the copy on the disk is what counts
  state_->verified.erase(id.multihash());
  WEIR_TRY(auto places, state_->packed->places(id.multihash()));
  for (const auto& where : places)
    state_->verified.erase(id.multihash(), number_of(where.place));
  const bool is_stored = !id.empty() && id.hash_code() != hash_code::identity;
  return is_stored ? state_->read(id, block, state::check_by::hash) : get(id, block);
}

result<store_stat> block_store::stat() const {
  store_stat out;
  WEIR_CHECK(state_->files->for_each([&](bytes_view, std::uint64_t size) {
    ++out.loose_blocks;
    out.loose_bytes += size;
    return status{};
  }));
  auto totals = state_->packed->totals();
  out.packed_blocks = totals.blocks;
  out.packed_bytes = totals.bytes;
  for (const auto& p : packs()) {
    ++out.packs;
    out.pack_bytes += p.bytes;
    out.missing_packs += p.missing;
    out.reference_packs += p.references;
  }
  out.quarantined = state_->files->quarantined();
  return out;
}

status block_store::for_each(const std::function<status(bytes_view, std::uint64_t)>& visit) const {
  WEIR_CHECK(state_->files->for_each(visit));
  return state_->packed->for_each([&](bytes_view multihash, const std::vector<pack_set::found>& places) {
    return visit(multihash, places[0].place.size);
  });
}

status block_store::for_each_loose(const std::function<status(bytes_view, std::uint64_t)>& visit) const {
  return state_->files->for_each(visit);
}

std::uint64_t block_store::bytes_used() const {
  return state_->files->disk_usage() + state_->packed->totals().bytes;
}

std::uint64_t block_store::own_bytes() const {
  auto sum = state_->files->disk_usage();
  for (const auto& p : state_->packed->packs())
    sum += state_->packed->is_own(*p) ? p->bytes.load() : 0;
  return sum;
}

} // namespace weir
