// What the disk shows of the packs when a store is opened, and what a crash left.
#include "storage/blocks/pack_files.hpp"
#include "storage/records/leveldb/database_files.hpp"

namespace weir {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t largest_manifest = 64 << 20;

} // namespace

/// An index that is known to be damaged, or turns out to be, is corrected or rebuilt.
result<std::unique_ptr<pack_set>> pack_set::open(const fs::path& store) {
  const auto index = store / ".packs" / pack_index_folder;
  const auto is_damaged = [&index] { return records::damage_note{index}.get().has_value(); };
  const auto try_to_load = [&store]() -> result<std::unique_ptr<pack_set>> {
    std::unique_ptr<pack_set> made{new pack_set{store}};
    if (std::error_code ignored; fs::exists(made->folder_, ignored))
      WEIR_CHECK(made->load());
    return made;
  };
  if (!is_damaged())
    if (auto loaded = try_to_load(); !is_damaged())
      return loaded;
  std::vector<std::string> actions;
  if (const auto remaining = records::correct_database_files(index, records::log_use::lazy, actions);
      !remaining || !remaining->empty())
    WEIR_CHECK(discard_pack_index(store));
  return try_to_load();
}

fs::path pack_set::list_entry(std::uint32_t id) const {
  return folder_ / (std::to_string(id) + ".pack");
}

status pack_set::load() {
  WEIR_CHECK(open_index());
  WEIR_CHECK(read_list());
  WEIR_CHECK(forget_unlisted());
  WEIR_CHECK(list_own());
  WEIR_CHECK(recover_growing());
  WEIR_CHECK(make_index_whole());
  return take_over_index();
}

/// The name of a listed pack is taken even if its file is lost: a new file
/// under it would be read as the old one.
status pack_set::list_own() {
  for (const auto& [id, p] : packs_)
    if (is_own(*p))
      next_own_ = std::max(next_own_.load(), *own_pack_number(p->file) + 1);
  std::vector<fs::path> unlisted;
  std::error_code code;
  for (fs::directory_iterator it{folder_, code}, end; !code && it != end; it.increment(code)) {
    auto number = own_pack_number(it->path());
    if (!number)
      continue;
    next_own_ = std::max(next_own_.load(), *number + 1);
    if (!find(it->path()))
      unlisted.push_back(it->path());
  }
  if (code)
    return os_error(code.value(), "The pack folder could not be read", folder_);
  for (const auto& file : unlisted)
    WEIR_CHECK(list_again(file));
  return {};
}

/// Its entry is lost, or the process ended before it was written, or between
/// it and the file when the pack was dropped: nobody can say which. So what is
/// good in it is served, and `compact` removes what nobody needs.
status pack_set::list_again(const fs::path& file) {
  auto absolute = absolute_name(file);
  pack_manifest manifest{
      next_id_++, absolute.lexically_proximate(absolute_name(store_)), {}, false, is_reference_name(file)};
  WEIR_TRY(auto p, open_pack(std::move(manifest), std::move(absolute)));
  p->manifest.segments = {{0, p->bytes}};
  WEIR_CHECK(index_->commit(p->manifest.id, pack_state::unknown));
  std::uint64_t end = 0; // what is torn comes behind it
  WEIR_CHECK(search(
      *p,
      [&](bytes_view multihash, const pack_place& place, bool good) {
        if (!good)
          return status{};
        end = std::max(end, place.offset + place.size);
        return index_->add(multihash, place, p->manifest.references);
      },
      unreadable_sectors::fail));
  if (end == 0)
    return remove_file(file); // no block in it can be read
  if (!p->manifest.references)
    p->manifest.segments = {{0, end}};
  WEIR_CHECK(index_->commit(p->manifest.id, pack_state::indexed));
  return list(p);
}

result<fs::path> pack_set::name_own_pack(bool references) {
  WEIR_CHECK(make_folder(folder_));
  return folder_ / (own_pack_name(next_own_++, references));
}

bool pack_set::is_own(const pack& p) const {
  return own_pack_number(p.file) && absolute_name(p.file).parent_path() == absolute_name(folder_);
}

/// A damaged index is thrown away: it is only a convenience.
status pack_set::open_index() {
  WEIR_CHECK(make_folder(folder_));
  auto opened = pack_index::open(folder_ / pack_index_folder);
  if (!opened && opened.error().code == errc::corrupt) {
    WEIR_CHECK(discard_pack_index(store_));
    opened = pack_index::open(folder_ / pack_index_folder);
  }
  WEIR_TRY(index_, std::move(opened));
  return {};
}

status pack_set::read_list() {
  std::error_code code;
  for (fs::directory_iterator it{folder_, code}, end; !code && it != end; it.increment(code)) {
    if (it->path().extension() == ".tmp")
      (void)remove_file(it->path()); // half-written when the process ended
    if (it->path().extension() != ".pack")
      continue;
    const auto text = read_small_file(it->path(), largest_manifest);
    if (!text && !is_damage(text.error()))
      return text.error();
    auto manifest = decode_pack_manifest(text.value_or(""));
    if (!manifest || list_entry(manifest->id).filename() != it->path().filename()) {
      WEIR_CHECK(rename_file(it->path(), it->path().string() + ".damaged")); // `list_own` makes it again
      continue;
    }
    auto file = (store_ / manifest->file).lexically_normal();
    WEIR_TRY(auto p, open_pack(*std::move(manifest), std::move(file)));
    next_id_ = std::max(next_id_.load(), p->manifest.id + 1);
    WEIR_CHECK(keep_latest(p));
  }
  if (code)
    return os_error(code.value(), "The list of packs could not be read", folder_);
  return {};
}

/// Of two entries for one file the earlier is of a lost pack, whose name was
/// given to a new one: as long as it is listed, the file could go with it.
status pack_set::keep_latest(const pack_pointer& p) {
  auto other = find(p->file);
  if (other && other->manifest.id > p->manifest.id)
    return remove_file(list_entry(p->manifest.id));
  if (other) {
    packs_.erase(other->manifest.id);
    by_file_.erase(absolute_name(other->file));
    WEIR_CHECK(remove_file(list_entry(other->manifest.id)));
  }
  keep(p);
  return {};
}

/// Being added, or dropped, when the process ended; or their entry is lost.
status pack_set::forget_unlisted() {
  WEIR_TRY(auto known, index_->packs());
  for (auto id : known) {
    next_id_ = std::max(next_id_.load(), id + 1);
    if (packs_.count(id) == 0)
      WEIR_CHECK(index_->remove_pack(id));
  }
  return {};
}

status pack_set::make_index_whole() {
  for (const auto& [id, p] : packs_) {
    WEIR_TRY(auto state, index_->state_of(id));
    if (state != pack_state::unknown || !p->fd)
      continue;
    WEIR_CHECK(fill_what_can_be_found(*p)); // each block is checked when it is first read
    WEIR_CHECK(index_->commit(id, pack_state::indexed));
  }
  return {};
}

} // namespace weir
