#include "actors/store/holdings/pieces/shelf.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "actors/store/holdings/pieces/pack_swap.hpp"
#include "actors/store/holdings/pieces/plain_packs.hpp"
#include "storage/blocks/unusable_copy.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <fcntl.h>

namespace weir {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view named = ".piece", plain_named = ".plain", building = "build-", unnamed = ".part";
constexpr std::string_view build_mark = ".new";

} // namespace

fs::path piece_path(const fs::path& folder, const cid& piece) {
  return folder / (piece.text() + std::string{named});
}

std::optional<cid> piece_named(const fs::path& file) {
  auto id = cid::parse(file.stem().string());
  return id && (file.extension() == named || file.extension() == plain_named) ? std::optional{*id} : std::nullopt;
}

fs::path plain_pack_path(const fs::path& folder, const cid& piece) {
  return folder / (piece.text() + std::string{plain_named});
}

fs::path local_piece_path(const fs::path& folder, const cid& piece) {
  auto plain = plain_pack_path(folder, piece);
  std::error_code failed;
  return fs::exists(plain, failed) ? plain : piece_path(folder, piece);
}

fs::path local_piece_path(const fs::path& folder, const piece& p) {
  return p.encrypted ? plain_pack_path(folder, p.cid) : piece_path(folder, p.cid);
}

fs::path piece_shelf::path_of(const cid& piece) const {
  auto plain = plain_pack_path(folder_, piece);
  std::error_code failed;
  if (fs::exists(plain, failed) || ledger_->blocks().pack_at(plain)) // a pack whose file was lost keeps its name
    return plain;
  return piece_path(folder_, piece);
}

fs::path piece_shelf::cid_list_path(const cid& piece) const {
  return cid_list_in(folder_, piece);
}

fs::path piece_shelf::path_for(const piece& p) const {
  return local_piece_path(folder_, p);
}

bool piece_shelf::has_file(const cid& piece) const {
  std::error_code failed;
  return fs::exists(path_of(piece), failed);
}

bool piece_shelf::has_whole(const piece& p) const {
  std::error_code failed;
  auto size = fs::file_size(path_of(p.cid), failed);
  return !failed && size == p.file_size();
}

std::optional<bool> piece_shelf::known_good(const cid& piece) const {
  if (datasets::is_tracked_car(path_of(piece)))
    return datasets::known_car_state(path_of(piece));
  std::lock_guard lock{good_mutex_};
  auto found = good_.find(piece);
  return found == good_.end() ? std::nullopt : std::optional{found->second};
}

void piece_shelf::note_good(const cid& piece, std::optional<bool> good) {
  if (datasets::is_tracked_car(path_of(piece)))
    datasets::note_car_state(path_of(piece), good);
  std::lock_guard lock{good_mutex_};
  if (good)
    good_[piece] = *good;
  else
    good_.erase(piece);
}

epoch piece_shelf::damaged_at(const cid& piece) const {
  std::lock_guard lock{good_mutex_};
  auto found = damaged_.find(piece);
  return found == damaged_.end() ? no_epoch : found->second;
}

void piece_shelf::note_damage(const cid& piece, epoch now) {
  std::lock_guard lock{good_mutex_};
  damaged_[piece] = now;
}

bool piece_shelf::serves(const cid& piece) const {
  auto pack = ledger_->blocks().pack_at(path_of(piece));
  return pack && !pack->missing;
}

fs::path piece_shelf::unfinished(const bucket_id& bucket) const {
  return folder_ / (std::string{building} + bucket.value + std::string{unnamed});
}

std::vector<cid> piece_shelf::files() const {
  std::vector<cid> found;
  std::error_code code;
  for (fs::directory_iterator it{folder_, code}, end; !code && it != end; it.increment(code))
    if (auto id = piece_named(it->path()))
      found.push_back(*id);
  return found;
}

void piece_shelf::remove_unfinished(const records::reader& state) const {
  auto nobody_will = [&](const std::string& name) {
    if (name.starts_with(building) && name.ends_with(unnamed)) {
      bucket_id id{name.substr(building.size(), name.find('.') - building.size())};
      auto b = state.find<bucket>(id);
      return b && (*b ? (*b)->value.state == bucket_state::complete : moves().empty()); // moved parts have no bucket
    }
    const auto end = std::min(name.find('.'), name.size());
    const auto id = cid::parse(name.substr(0, end));
    const auto kind = name.substr(end);
    if (id && (kind.starts_with(".cids") || kind == build_mark))
      return !claimed(*id) && !has_file(*id);
    if (!id
        || !(kind.starts_with(std::string{named} + ".fetch") || kind.starts_with(std::string{plain_named} + ".fetch")))
      return false;
    auto p = state.find<piece>(*id);
    return p && (!*p || (*p)->value.local || (*p)->value.state == piece_state::retired);
  };
  std::error_code code;
  for (fs::directory_iterator it{folder_, code}, end; !code && it != end; it.increment(code))
    if (nobody_will(it->path().filename().string()))
      (void)remove_file(it->path());
}

std::shared_ptr<const void> piece_shelf::claim(const cid& piece) {
  std::lock_guard lock{mutex_};
  // The sync of the folder that makes the file durable covers the mark. Without a mark, the file is only kept longer.
  if (!has_file(piece))
    (void)open_descriptor(build_mark_of(piece), O_WRONLY | O_CREAT);
  std::lock_guard count{claims_mutex_};
  ++claims_[piece];
  return {this, [self = shared_from_this(), piece](const void*) { self->let_go(piece); }};
}

fs::path piece_shelf::build_mark_of(const cid& piece) const {
  return folder_ / (piece.text() + std::string{build_mark});
}

bool piece_shelf::is_own_build(const cid& piece) const {
  std::error_code failed;
  return fs::exists(build_mark_of(piece), failed);
}

void piece_shelf::note_recorded(const cid& piece) const {
  (void)remove_file(build_mark_of(piece));
}

void piece_shelf::let_go(const cid& piece) {
  {
    std::lock_guard count{claims_mutex_};
    if (--claims_[piece] > 0)
      return;
    claims_.erase(piece);
  }
  if (unclaimed_)
    unclaimed_(piece);
}

bool piece_shelf::claimed(const cid& piece) const {
  std::lock_guard count{claims_mutex_};
  return claims_.contains(piece);
}

std::shared_ptr<const void> piece_shelf::begin_move(const cid& piece) {
  const std::lock_guard releases{moves_mutex_};
  const std::lock_guard count{claims_mutex_};
  return {this, [self = shared_from_this(), piece, entry = moves_.insert(piece)](const void*) {
            std::unique_lock ending{self->claims_mutex_};
            self->moves_.erase(entry);
            ending.unlock();
            if (self->unclaimed_)
              self->unclaimed_(piece);
          }};
}

std::multiset<cid> piece_shelf::moves() const {
  const std::lock_guard count{claims_mutex_};
  return moves_;
}

status piece_shelf::put_up(const cid& piece, bool another) {
  std::lock_guard lock{mutex_};
  auto file = path_of(piece);
  auto known = blocks().pack_at(file);
  if (known && !known->missing && !another)
    return {};
  if (!known)
    return blocks().add_pack(file, false);
  const std::lock_guard swap{pack_swap_mutex};
  WEIR_CHECK(blocks().drop_pack(file)); // it is back under its name: read it anew
  return blocks().add_pack(file, false);
}

result<bool> piece_shelf::take_down(const cid& piece, const std::function<std::optional<release_permit>()>& ask_gate,
                                    const std::function<status()>& gone) {
  std::lock_guard lock{mutex_};
  if (claimed(piece) || !ask_gate())
    return false;
  auto file = path_of(piece);
  auto dropped = blocks().drop_pack(file, ledger_->needed_blocks(piece));
  if (!dropped && dropped.error().code != errc::not_found)
    return dropped.error();
  crash_point("piece.unshelved");
  disk_room deletion{ledger_->disk(), disk_use::deletion};
  deletion.restore(allocated_bytes(file));
  std::error_code code;
  bool was = fs::remove(file, code);
  if (code)
    return fail(errc::io, "The piece file could not be deleted: " + code.message() + ".", file.string());
  WEIR_CHECK(remove_file(cid_list_path(piece)));
  WEIR_CHECK(remove_file(build_mark_of(piece)));
  note_good(piece, std::nullopt);
  if (gone)
    WEIR_CHECK(gone());
  return was;
}

status piece_shelf::release_packed(const records::reader& state, const content_id& id) {
  WEIR_CHECK(release_packed(state, std::span{&id, 1}));
  return {};
}

result<bool> piece_shelf::release_packed(const records::reader& state, std::span<const content_id> members,
                                         const std::function<bool()>& is_outdated) {
  if (members.empty())
    return true;
  WEIR_TRY(const bool clustered, cluster::is_clustered(state));
  if (clustered) // the references are this member's replica
    return false;
  WEIR_TRY(auto found, state.find<content>(members.front()));
  if (!found || !found->value.local || found->value.state < content_state::packed
      || found->value.state > content_state::degraded)
    return false;
  WEIR_TRY(auto places, places_of(state, members.front()));
  auto& parts = places.parts;
  // The file of an offloaded piece serves until it is deleted, and the passes of the other pieces run meanwhile.
  const auto is_leaving = [&](const placement& at) {
    const auto in = state.get<piece>(at.piece);
    return !in || !in->value.local;
  };
  bool served = std::ranges::all_of(
      parts, [&](const placement& p) { return serves(p.piece) && (p.parts == 1 || !is_leaving(p)); });
  if (parts.empty() || parts.size() != parts[0].parts || !served)
    return false;
  bool keeps_any = false;
  // Where the piece is damaged, the copy beside it is the good one.
  WEIR_CHECK(ledger_->release_all(members, [&](const cid& block) {
    const bool keeps = (is_outdated && is_outdated()) || blocks().has_only_own_copy(block);
    keeps_any = keeps_any || keeps;
    return keeps;
  }));
  return !keeps_any;
}

result<bool> is_piece(const std::filesystem::path& file, const piece& p, const std::function<status()>& go_on,
                      const piece_keys& keys) {
  if (p.encrypted)
    return is_plain_pack_of(file, p, keys, go_on);
  WEIR_TRY(auto found, commp_of_file(file, go_on));
  return found.padded_size <= p.padded_size && piece_cid_v1(extended_to(found, p.padded_size).root) == p.cid;
}

result<bool> is_undamaged_piece(const std::filesystem::path& file, const piece& p, const std::function<status()>& go_on,
                                const piece_keys& keys) {
  auto same = is_piece(file, p, go_on, keys);
  if (!same && p.encrypted && (same.error().code == errc::precondition || same.error().code == errc::disk_full))
    same = has_intact_blocks(file, p, go_on);
  return same || !is_damage(same.error()) ? same : false;
}

} // namespace weir
