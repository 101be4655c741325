// Packs come and go.
#include "storage/blocks/pack_files.hpp"
#include "storage/car/car_file.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir {

namespace fs = std::filesystem;

namespace {

constexpr int go_on_every = 1024; // blocks
constexpr std::size_t cleared_at_once = 1000;

result<std::vector<pack_segment>> whole_file(const fs::path& file) {
  std::error_code code;
  const auto size = fs::file_size(file, code);
  if (code)
    return os_error(code.value(), "The pack file could not be read", file);
  return std::vector<pack_segment>{{0, size}};
}

result<std::vector<pack_segment>> segments_of_cars(const fs::path& file) {
  WEIR_TRY(const auto fd, open_descriptor(file, O_RDONLY));
  WEIR_TRY(const auto cars, pack_reader(fd.get(), file).cars());
  std::vector<pack_segment> segments;
  for (const auto& car : cars)
    segments.push_back({car.offset, car.size});
  return segments;
}

status verify_entry(const pack_reader& reader, const car_entry& entry) {
  bytes block(entry.size);
  WEIR_CHECK(reader.read(entry.offset, block));
  return verify_block(entry.id, block);
}

} // namespace

status pack_set::fill_verified(const pack& p, const pack_segment& s, const on_progress& go_on) {
  int since = 0;
  auto each = [&](const cid& id, bytes_view, const car_position& at) -> status {
    if (go_on && ++since % go_on_every == 0)
      WEIR_CHECK(go_on());
    if (id.hash_code() == hash_code::identity)
      return {};
    return index_->add(id.multihash(), {p.manifest.id, at.offset, static_cast<std::uint32_t>(at.size)});
  };
  auto done = read_car_at(p.file, payload_of(s), each, limits_of_a_pack(true));
  return done ? status{} : status{done.error()};
}

status pack_set::fill(const pack& p, bool verify, const on_progress& go_on) {
  const bool is_compressed = p.reader->is_compressed();
  if (verify && is_compressed)
    WEIR_CHECK(scan_frames(p, [&p](const car_entry& entry) { return verify_entry(*p.reader, entry); }));
  if (!verify || is_compressed || p.manifest.references) {
    int since = 0;
    return list_blocks(p, [&](bytes_view multihash, const pack_place& place) -> status {
      if (go_on && ++since % go_on_every == 0)
        WEIR_CHECK(go_on());
      return index_->add(multihash, place, p.manifest.references);
    });
  }
  for (const auto& s : p.segments())
    WEIR_CHECK(fill_verified(p, s, go_on));
  return {};
}

result<pack_set::pack_pointer> pack_set::prepare(const fs::path& file, bool verify, const on_progress& go_on) {
  std::lock_guard one_at_a_time{changing_};
  if (find(file))
    return fail(errc::already_exists, "The file is already a pack of the block store.", file.string());
  auto absolute = absolute_name(file);
  const bool references = is_reference_name(absolute);
  WEIR_TRY(auto segments, references ? whole_file(absolute) : segments_of_cars(absolute));
  {
    std::unique_lock lock{mutex_};
    if (!index_)
      WEIR_CHECK(open_index());
  }
  auto near = absolute.lexically_proximate(absolute_name(store_));
  pack_manifest manifest{next_id_++, std::move(near), std::move(segments), false, references};
  WEIR_CHECK(encode(manifest)); // a name that cannot be listed
  WEIR_TRY(auto p, open_pack(std::move(manifest), std::move(absolute)));
  WEIR_CHECK(index_->commit(p->manifest.id, pack_state::unknown));
  auto filled = fill(*p, verify, go_on);
  if (filled)
    filled = index_->commit(p->manifest.id, pack_state::indexed);
  if (!filled) {
    (void)index_->remove_pack(p->manifest.id); // else the next `open` does
    return filled.error();
  }
  crash_point("packs.indexed");
  return pack_pointer{std::move(p)};
}

status pack_set::list(const pack_pointer& p) {
  WEIR_TRY(auto text, encode(p->manifest));
  if (auto listed = write_file_durably(list_entry(p->manifest.id), as_bytes(text)); !listed) {
    (void)remove_file(list_entry(p->manifest.id));
    (void)index_->remove_pack(p->manifest.id); // else the next `open` does
    return listed;
  }
  {
    std::unique_lock lock{mutex_};
    keep(p);
  }
  crash_point("packs.listed");
  return {};
}

status pack_set::settle(const pack_pointer& p) {
  crash_point("packs.loose_gone");
  return index_->commit(p->manifest.id, pack_state::done);
}

status pack_set::unsettle(const pack_pointer& p) {
  return index_->commit(p->manifest.id, pack_state::indexed);
}

std::vector<pack_set::pack_pointer> pack_set::unsettled() const {
  std::vector<pack_pointer> out;
  for (auto& p : packs()) {
    auto state = index_->state_of(p->manifest.id);
    if (state && *state == pack_state::indexed && p->fd)
      out.push_back(p);
  }
  return out;
}

/// Its file says what is in it. With much of all that the store has it is quicker to walk over the whole index.
status pack_set::clear_index(const pack& p) {
  const auto id = p.manifest.id;
  auto few = std::max<std::uint64_t>(cleared_at_once, index_->totals().blocks / 16);
  std::vector<std::string> some;
  auto take = [&](bytes_view multihash, const pack_place&) -> status {
    if (few-- == 0)
      return fail(errc::too_large);
    some.emplace_back(as_text(multihash));
    return some.size() < cleared_at_once ? status{} : index_->remove(id, std::exchange(some, {}));
  };
  bool cleared = p.fd && list_blocks(p, take) && index_->remove(id, std::move(some));
  return cleared ? index_->forget_pack(id) : index_->remove_pack(id);
}

status pack_set::drop(const fs::path& file) {
  std::lock_guard one_at_a_time{changing_};
  auto p = find(file);
  if (!p)
    return fail(errc::not_found, "The file is not a pack of the block store.", file.string());
  WEIR_CHECK(remove_file(list_entry(p->manifest.id)));
  WEIR_CHECK(sync_folder(folder_));
  {
    std::unique_lock lock{mutex_};
    packs_.erase(p->manifest.id);
    by_file_.erase(absolute_name(p->file));
    count_ = packs_.size();
  }
  crash_point("packs.unlisted");
  return clear_index(*p);
}

} // namespace weir
