#include "storage/blocks/frame_search.hpp"
#include "storage/blocks/pack_files.hpp"
#include "storage/blocks/reference_file.hpp"
#include "storage/blocks/unusable_copy.hpp"
#include "storage/car/car_file.hpp"
#include "storage/ipld/block_io.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace fs = std::filesystem;

std::vector<pack_segment> pack_set::pack::segments() const {
  return manifest.growing ? std::vector<pack_segment>{{0, bytes}} : manifest.segments;
}

std::vector<pack_set::pack_pointer> pack_set::packs() const {
  std::shared_lock lock{mutex_};
  std::vector<pack_pointer> all;
  for (const auto& [id, p] : packs_)
    all.push_back(p);
  return all;
}

pack_set::pack_pointer pack_set::find(const fs::path& file) const {
  auto wanted = absolute_name(file);
  std::shared_lock lock{mutex_};
  auto it = by_file_.find(wanted);
  return it == by_file_.end() ? nullptr : it->second;
}

/// With the lock held, or before anybody else knows of this.
void pack_set::keep(const pack_pointer& p) {
  packs_.emplace(p->manifest.id, p);
  by_file_.emplace(absolute_name(p->file), p);
  count_ = packs_.size();
}

pack_totals pack_set::totals() const {
  std::shared_lock lock{mutex_};
  return index_ ? index_->totals() : pack_totals{};
}

/// With the lock held.
std::vector<pack_set::found> pack_set::serving(const pack_places& places) const {
  std::vector<found> out;
  for (const auto& place : places)
    if (auto it = packs_.find(place.pack); it != packs_.end() && it->second->fd)
      out.push_back({it->second, place});
  if (out.size() > 1) // what is the store's own comes first
    std::stable_partition(out.begin(), out.end(), [](auto& f) { return !f.in->manifest.references; });
  return out;
}

result<pack_set::lookup> pack_set::look_up(bytes_view multihash) const {
  if (empty())
    return lookup{};
  std::shared_lock lock{mutex_};
  const auto generation = index_->generation();
  WEIR_TRY(auto places, index_->find(multihash));
  return lookup{serving(places), places.empty() ? generation : 0};
}

result<std::vector<pack_set::found>> pack_set::places(bytes_view multihash) const {
  WEIR_TRY(auto found, look_up(multihash));
  return std::move(found.places);
}

namespace {

constexpr std::uint64_t min_large_block = 64 << 10, max_frame_head = 128;
/// Added to the offset in an announcement slot.
constexpr std::uint64_t awaits_direct_read = 1ULL << 63, had_direct_read = 1ULL << 62;

/// Holds the offset of an announced block until it is read. A collision only makes a read take another way.
std::atomic<std::uint64_t>& announcement_slot(const pack_place& place) {
  static std::array<std::atomic<std::uint64_t>, 1 << 14> slots;
  return slots[((place.offset + place.pack) * 0x9e3779b97f4a7c15) >> 50];
}

bool change_announcement(const pack_place& place, std::uint64_t from, std::uint64_t to) {
  return announcement_slot(place).compare_exchange_strong(from, to);
}

bool has_file_offsets(const pack_set::pack& p) {
  return !p.manifest.references && !p.reader->is_compressed();
}

bool is_long_run(std::span<const pack_set::found> blocks) {
  const auto ends_run = [](const auto& block, const auto& next) {
    return next.in != block.in || block.place.size < min_large_block
           || next.place.offset - (block.place.offset + block.place.size) > max_frame_head;
  };
  return blocks.size() >= max_expected_blocks && std::ranges::adjacent_find(blocks, ends_run) == blocks.end();
}

/// Blocks that are wanted a second time go into the cache.
bool should_read_directly(std::span<const pack_set::found> blocks) {
  if (!is_long_run(blocks) || !has_file_offsets(*blocks.front().in))
    return false;
  const auto& [in, middle] = blocks[blocks.size() / 2];
  std::array<std::uint8_t, 1> probe{};
  return (announcement_slot(middle) & ~(awaits_direct_read | had_direct_read)) != middle.offset
         && read_cached(in->fd.get(), probe, middle.offset) == 0 && in->direct.accepts(blocks.size() * middle.size);
}

} // namespace

void pack_set::expect_all(std::span<const found> blocks) {
  const bool is_direct = should_read_directly(blocks);
  for (const auto& where : blocks)
    if (is_direct)
      announcement_slot(where.place) = where.place.offset + awaits_direct_read;
    else
      expect(where);
}

void pack_set::expect(const found& where) {
  if (!has_file_offsets(*where.in))
    return;
  announcement_slot(where.place) = where.place.offset;
  fetch_soon(where.in->fd.get(), where.place.offset, where.place.size);
}

/// Who reads the large blocks of a pack one after the other is told by where
/// the last one ended. The kernel's own window is smaller than one such block.
/// The prefetcher's threads read slightly out of order, so a read shortly before the window's end also extends it.
void pack_set::read_ahead(const pack& p, const pack_place& place) {
  constexpr std::uint64_t window = 8 << 20;
  if (place.size < min_large_block || change_announcement(place, place.offset, 0))
    return;
  const auto last = p.read_to.exchange(place.offset + place.size, std::memory_order_relaxed);
  const auto ahead = p.ahead_to.load(std::memory_order_relaxed), end = std::min(place.offset + window, p.bytes.load());
  const bool in_window = ahead > place.offset && ahead - place.offset <= 2 * window;
  if (!in_window && place.offset - last > max_frame_head) // wraps around when it goes back
    return;
  const auto from = in_window ? ahead : place.offset;
  if (end < from + window / 2)
    return;
  p.ahead_to.store(end, std::memory_order_relaxed);
  fetch_soon(p.fd.get(), from, end - from);
}

status pack_set::read(const found& where, bytes& out) {
  const auto& p = *where.in;
  if (p.manifest.references)
    return read_reference(p.fd.get(), where.place.offset, p.file, out);
  if (!p.reader->is_compressed()) {
    const auto offset = where.place.offset;
    if (change_announcement(where.place, offset + awaits_direct_read, offset + had_direct_read)
        && p.direct.read(p.fd.get(), offset, where.place.size, out))
      return {};
    read_ahead(p, where.place);
  }
  out.resize(where.place.size);
  WEIR_TRY(auto n, p.reader->read(where.place.offset, out));
  if (n < out.size())
    return fail(errc::corrupt, "The pack file is truncated.", where.in->file.string());
  return {};
}

status pack_set::forget(bytes_view multihash, const pack_place& place) {
  std::shared_lock lock{mutex_};
  return index_->remove(multihash, place);
}

status pack_set::remember(bytes_view multihash, const found& where) {
  std::shared_lock lock{mutex_};
  return index_->add_now(multihash, where.place, where.in->manifest.references);
}

status pack_set::for_each(const std::function<status(bytes_view, const std::vector<found>&)>& visit) const {
  if (empty())
    return {};
  return index_->for_each([&](bytes_view multihash, const pack_places& places) -> status {
    std::vector<found> where;
    {
      std::shared_lock lock{mutex_};
      where = serving(places);
    }
    return where.empty() ? status{} : visit(multihash, where);
  });
}

status pack_set::scan(const pack& p, const on_entry& visit) {
  return scan_frames(p, [&](const car_entry& e) {
    return visit(e.id.multihash(), {p.manifest.id, e.offset, static_cast<std::uint32_t>(e.size)});
  });
}

status pack_set::list_blocks(const pack& p, const on_entry& visit) const {
  if (lister_ == nullptr || !p.is_here() || !p.reader->is_compressed() || p.segments().size() != 1)
    return scan(p, visit);
  const auto read = [&p](std::uint64_t offset, std::span<std::uint8_t> out) -> status {
    WEIR_TRY(const auto size, p.reader->read(offset, out));
    return size == out.size() ? status{} : fail(errc::corrupt, "The pack file is truncated.", p.file.string());
  };
  const auto each = [&](const cid& id, std::uint64_t offset, std::uint64_t size) {
    const pack_place place{p.manifest.id, offset, static_cast<std::uint32_t>(size)};
    return id.hash_code() == hash_code::identity ? status{} : visit(id.multihash(), place);
  };
  WEIR_TRY(const bool has_list, lister_(read, p.segments().front().size, each));
  return has_list ? status{} : scan(p, visit);
}

status pack_set::scan_frames(const pack& p, const std::function<status(const car_entry&)>& visit) {
  status stopped;
  auto each = [&](const car_entry& e) {
    return e.id.hash_code() == hash_code::identity ? status{} : stopped = visit(e);
  };
  auto scan_all = [&]() -> status {
    if (p.manifest.references)
      return scan_references(p.fd.get(), p.bytes, p.file, [&](const reference& r, std::uint64_t place) {
        return each({cid::v1(codec::raw, r.multihash), place, r.size});
      });
    for (const auto& s : p.segments())
      if (auto done = scan_car(p.reader->as_function(), p.file, payload_of(s), each, limits_of_a_pack(false)); !done)
        return done.error();
    return {};
  };
  auto done = p.is_here() ? scan_all() : status{fail(errc::malformed, "The pack file was deleted.")};
  if (done || !stopped || done.error().code == errc::not_found
      || (done.error().code == errc::io && !is_damage(done.error())))
    return done;
  p.damaged = true;
  return fail(errc::malformed, done.error().message, p.file.string());
}

status pack_set::search(const pack& p, const on_found& visit, unreadable_sectors sectors) {
  if (p.manifest.references) {
    auto done = scan(p, [&](bytes_view multihash, const pack_place& place) { return visit(multihash, place, true); });
    return !done && done.error().code == errc::malformed ? status{} : done;
  }
  auto each = [&](const found_frame& f) {
    return f.id.hash_code() == hash_code::identity
               ? status{}
               : visit(f.id.multihash(), {p.manifest.id, f.at.offset, static_cast<std::uint32_t>(f.at.size)},
                       f.state == frame_state::good || f.state == frame_state::misled);
  };
  for (const auto& s : p.segments())
    WEIR_CHECK(search_frames(p.reader->as_function(), s.offset, s.offset + s.size, each, sectors));
  return {};
}

status pack_set::for_each_place(const pack& p, const on_entry& visit) const {
  return index_->for_each([&](bytes_view multihash, const pack_places& places) -> status {
    for (const auto& place : places)
      if (place.pack == p.manifest.id)
        WEIR_CHECK(visit(multihash, place));
    return {};
  });
}

} // namespace weir
