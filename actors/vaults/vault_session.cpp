#include "actors/vaults/vault_session.hpp"

#include "actors/model/catalog/vault_state.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "actors/model/vaults/vault_access.hpp"
#include "actors/recovery/catalog/catalog_tables.hpp"
#include "actors/recovery/catalog/pending_changes.hpp"
#include "actors/recovery/catalog/user_changes.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/vaults/expired_files.hpp"
#include "actors/vaults/vault_creation.hpp"
#include "messages/types/times.hpp"
#include "storage/encrypted/piece_reader.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

namespace weir::vaults {

namespace {

/// Two readings of one clock differ by less.
constexpr std::int64_t max_clock_step_ms = 3'600'000;

result<std::optional<epoch>> find_first_packing(const records::reader& state) {
  std::optional<epoch> first;
  WEIR_CHECK(state.each<bucket>([&first](const records::stored<bucket>& row) {
    const auto& b = row.value;
    if (b.state == bucket_state::init && b.ready != bucket_ready::open && !b.problem.any())
      first = std::min(first.value_or(b.ready_at), b.ready_at);
  }));
  return first;
}

result<bool> has_leaving_contents(const records::reader& state, std::span<const surveyed_file> files) {
  for (const auto& each : files) {
    WEIR_TRY(const bool is_left, each.is_retired ? false : has_old_places(state, each.record.piece));
    if (is_left)
      return true;
  }
  return false;
}

/// The newest state whose commits the journal lists.
result<snapshot> journaled_state(const records::record_store& store) {
  auto state = store.snapshot();
  const auto head = store.head();
  return head < state->at() ? store.view_at(head) : result<snapshot>{std::move(state)};
}

/// A bucket can be emptied after it was recognized. A listing tells, also where reads are refused.
status confirm_bucket(vault_store& store, const vault& record) {
  WEIR_TRY(const auto top, store.list({}));
  return top.contains(mark_file) ? status{} : fail(errc::changed, "The vault's files were deleted.", record.place);
}

} // namespace

status vault_session::check_running() const {
  return is_cancelled_ || *env_.stopping ? fail(errc::cancelled, "The work on the vault was stopped.") : status{};
}

/// A bucket that refuses reads still takes writes. The name of the part that the node wrote last then tells the vault.
result<vault_mark> vault_session::find_mark(const vault& record) {
  mark_refusal_.clear();
  auto mark = read_mark(*store_, top_, keys_->catalog);
  if (mark || !is_refusal(mark.error()))
    return mark;
  WEIR_TRY(const auto parts, list_parts(*store_));
  if (!std::ranges::contains(parts, record.written.value, &part_file::time))
    return mark;
  mark_refusal_ = std::string{"The bucket refuses to return "} + mark_file + ". " + mark.error().message;
  return vault_mark{record.id, true, true};
}

result<attachment> vault_session::attach(const vault& record) {
  if (env_.cluster && record.is_folder())
    return fail(errc::unsupported, "A cluster uses only S3 vaults. Remove this one.");
  WEIR_TRY(store_, env_.vaults->open(record));
  const auto place = store_->probe();
  if (const auto other = std::exchange(other_vault_, {}); other && place && place->is_same_folder(place_))
    return *(other_vault_ = other);
  auto top = place ? store_->list({}) : place.error();
  if (!top && top.error().code == errc::unreachable) {
    forget();
    return attachment{{errc::unreachable, top.error().message}};
  }
  WEIR_TRY(top_, std::move(top));
  place_ = *place;
  WEIR_TRY(keys_, current_keys(*env_.archive));
  WEIR_TRY(auto mark, find_mark(record));
  has_sound_mark_ = mark.is_authentic;
  if (mark.id != record.id && !mark.is_authentic) { // if the mark is damaged, the catalog tells
    WEIR_TRY(const auto parts, list_parts(*store_));
    WEIR_TRY(const auto newest,
             read_newest_chain(*store_, std::span{parts}.last(std::min<std::size_t>(parts.size(), 2)), keys_->catalog));
    for (const auto& part : newest)
      mark.id = part.header ? vault_id_of(*part.header) : mark.id;
  }
  if (mark.id == record.id)
    return attachment{};
  forget();
  WEIR_TRY(const auto again, store_->probe()); // a disk that was pulled after the first probe lists nothing either
  const bool is_same_place =
      !record.is_folder() || (record.inode != 0 && record.inode == again.inode && record.device == again.volume);
  if (is_same_place && mark.id.empty())
    return attachment{
        {errc::corrupt,
         record.place
             + " was emptied or overwritten. Make sure that it is empty, and run "
               "`weir vault add "
             + record.name + " " + record.place + "` to fill it again."
             + (record.is_folder() ? ""
                                   : " If the bucket keeps versions, `weir recover --vault` still finds the files.")},
        true};
  attachment absent{
      {errc::not_found, "It is not at " + record.place + (mark.exists ? ", which has another vault." : ".")}};
  if (mark.is_authentic && record.is_folder())
    other_vault_ = absent;
  return absent;
}

bool vault_session::is_unchanged(bool lacks_room) const {
  const auto now = store_ && chain_ ? store_->probe() : fail(errc::not_found, "");
  return now && now->is_same_folder(place_) && (!lacks_room || now->free <= place_.free);
}

/// Another disk may have taken the place of this one.
status vault_session::confirm_place(const vault& record) const {
  if (!record.is_folder())
    return {};
  WEIR_TRY(const auto top, store_->list({}));
  WEIR_TRY(const auto mark, read_mark(*store_, top, keys_->catalog));
  return mark.id == record.id ? status{} : fail(errc::changed, "The vault was taken away.", record.place);
}

result<bool> vault_session::has_changes() {
  if (!chain_ || chain_->empty())
    return true;
  const auto& store = env_.records();
  const auto state = store.snapshot();
  unchanged_until_ = std::max(unchanged_until_, revision{chain_->back().file.through});
  bool found = false;
  const auto read = recovery::each_transaction(store, unchanged_until_, state->at(), *env_.stopping,
                                               [&](const committed_ptr& t) -> result<bool> {
                                                 WEIR_TRY(found, recovery::has_counted_change(store, *state, *t));
                                                 unchanged_until_ = found ? unchanged_until_ : t->rev;
                                                 return !found;
                                               });
  if (!read && !recovery::is_journal_gap(read.error()))
    return read.error();
  return found || !read;
}

/// After a refusal the chain counts as unreadable, but not as damaged, so that a new base follows it.
status vault_session::read_chain(session_survey& found) {
  catalog_refusal_.clear();
  auto read = read_newest_chain(*store_, parts_, keys_->catalog, [this] { return check_running(); });
  if (!read && is_refusal(read.error()) && parts_.back().time == found.record.written.value) {
    catalog_refusal_ = "The bucket has refused to return the catalog. " + read.error().message;
    chain_ = std::vector<vault_part>{{parts_.back()}};
    return {};
  }
  WEIR_TRY(chain_, std::move(read));
  found.corrections.damaged +=
      static_cast<std::uint64_t>(std::ranges::count_if(*chain_, [](const auto& part) { return !part.header; }));
  return {};
}

status vault_session::read_catalog(session_survey& found) {
  WEIR_TRY(parts_, list_parts(*store_));
  const auto is_listed = [](const vault_part& known, const part_file& file) {
    return known.file.path() == file.path() && known.file.size == file.size;
  };
  const auto last = std::span{parts_}.last(std::min(parts_.size(), chain_ ? chain_->size() : 0));
  if (!chain_ || chain_->empty() || !std::ranges::equal(*chain_, last, is_listed)) {
    WEIR_CHECK(read_chain(found));
    is_prepared_ = has_written_ = false;
    unchanged_until_ = {};
  }
  found.refusal = mark_refusal_.empty() ? catalog_refusal_ : mark_refusal_;
  if (found.record.reads_versions) {
    found.read_only = {errc::corrupt, "Its files were deleted or overwritten, and are read from versions that the "
                                      "bucket may expire. Add another vault, which is filled from this one. Then "
                                      "remove this one."};
    return {};
  }
  WEIR_TRY(const auto own, found.state->get<catalog_state>(catalog_state::key));
  const bool is_taken_over = !parts_.empty() && found.record.accepted_part == parts_.back().path();
  if (!parts_.empty() && !is_taken_over) {
    // The journal that showed a part to be foreign is compacted later, so that finding stays.
    WEIR_TRY(const bool is_own, is_own_history(env_.records(), own.value, chain_->back()));
    if ((!is_own && catalog_refusal_.empty()) || found.record.foreign_part == parts_.back().path())
      found.foreign_part = parts_.back().path();
  }
  if (!found.foreign_part.empty())
    found.read_only = {errc::conflict, "Its catalog of " + time_text(std::int64_t{parts_.back().time / 1000})
                                           + " has changes that this node lacks, so it is only read."};
  else if (is_node_read_only(*found.state))
    found.read_only = {errc::precondition, read_only_node};
  else if (is_node_paused(*found.state) && !parts_.empty() && parts_.back().lineage != own.value.lineage)
    found.read_only = {errc::precondition,
                       "It is only read until you run `weir resume`, because the old node may still use it."};
  return {};
}

status vault_session::repair_layout(const vault& record) {
  if (!is_prepared_) {
    WEIR_CHECK(store_->prepare());
    WEIR_CHECK(write_instructions(*store_, top_));
    is_prepared_ = true;
  }
  if (!has_sound_mark_)
    WEIR_CHECK(write_mark(*store_, record.id, keys_->catalog));
  has_sound_mark_ = true;
  return {};
}

status vault_session::survey_position(session_survey& found) {
  const auto& state = *found.state;
  const auto& v = found.record;
  found.is_catalog_whole = is_whole_chain(*chain_);
  for (const auto& part : *chain_)
    found.catalog.size += part.file.size;
  WEIR_TRY(const auto own, state.get<catalog_state>(catalog_state::key));
  const auto is_start = [this](const fork_point& fork) {
    return fork.lineage == chain_->back().file.lineage && fork.through == revision{chain_->back().file.through};
  };
  if (found.is_catalog_whole && is_node_paused(state) && std::ranges::any_of(own.value.forks, is_start)) {
    // The node was recovered from this part, whose own records were written before it.
    WEIR_TRY(auto coverage, cover_runs(state, found.held, {}, {}, env_.world.wall()));
    found.corrected_runs = std::move(coverage.runs);
  }
  if (found.read_only.any() || !can_extend(state, v))
    return {};
  const auto& newest = chain_->back().file;
  found.catalog.through = revision{newest.through};
  // During a rolling upgrade the record does not keep `through`.
  found.catalog.is_recorded = newest.time == v.written.value && (has_written_ || found.catalog.through == v.through);
  WEIR_TRY(found.catalog.has_changes, has_changes());
  WEIR_CHECK(state.each<collection>([&found](const records::stored<collection>& row) {
    found.catalog.has_changes = found.catalog.has_changes || row.rev > found.catalog.through;
  }));
  if (!v.keeps_all)
    found.expired = find_expired_files(env_, state, found.files, parts_, v.prunes.is_open());
  return {};
}

/// Half of the node's spare room is left for its own work.
void vault_session::choose_carried(session_survey& found) const {
  constexpr std::size_t max_carried = 1000;
  if (found.read_only.any() || found.elsewhere.empty())
    return;
  auto room = shelf_->ledger().disk().spare_room() / 2;
  for (const auto& p : found.elsewhere)
    if (const auto size = p.local ? 0 : p.file_size(); size <= room && found.carried.size() < max_carried) {
      room -= size;
      found.carried.push_back(p.cid);
    }
}

result<session_survey> vault_session::survey(const std::string& name) {
  session_survey found;
  WEIR_TRY(found.state, journaled_state(env_.records()));
  const auto& state = *found.state;
  WEIR_TRY(const auto record, state.get<vault>(name));
  found.record = record.value;
  WEIR_TRY(const auto listed, list_pieces(*store_));
  WEIR_TRY(static_cast<piece_survey&>(found), survey_pieces(state, found.record, listed));
  WEIR_CHECK(read_catalog(found));
  if (has_sound_mark_) // the listings of an empty mount point, or of another disk, must not count
    WEIR_CHECK(found.record.is_folder() ? confirm_place(found.record) : confirm_bucket(*store_, found.record));
  if (!found.read_only.any() && !repair_layout(found.record)) // the next write reports what is wrong
    is_prepared_ = false;
  WEIR_TRY(found.place, store_->probe());
  // A folder that has just replaced the vault must not be recorded as its own: the vault would then count as emptied.
  if (found.place.volume != place_.volume || found.place.inode != place_.inode)
    WEIR_CHECK(confirm_place(found.record));
  place_ = found.place;
  WEIR_TRY(found.shares_disk, find_shared_disk(env_, state, data_, place_));
  WEIR_CHECK(survey_position(found));
  WEIR_TRY(found.packing_since, find_first_packing(state));
  WEIR_TRY(found.is_needed, needs_vault(state));
  WEIR_TRY(found.is_repacking,
           found.is_needed && found.record.prunes.is_open() ? has_leaving_contents(state, found.files) : false);
  found.knows_time = trusted_time(env_).has_value();
  if (found.has_lost_files && !found.corrected_runs) {
    WEIR_TRY(found.corrected_runs, lower_runs(state, found.held, found.record.runs));
  }
  choose_carried(found);
  return found;
}

bool vault_session::can_extend(const records::reader& state, const vault& record) const {
  // Erasing an owner writes that record again, and removes keys from the journal.
  const auto own = state.get<catalog_state>(catalog_state::key);
  return own && chain_ && is_whole_chain(*chain_) && chain_->back().file.lineage == own->value.lineage
         && revision{chain_->back().file.through} >= own->rev && chain_->back().file.path() != record.accepted_part;
}

status vault_session::remove(const vault& record, const std::string& path) {
  WEIR_CHECK(check_running());
  WEIR_CHECK(confirm_place(record));
  return store_->remove(path);
}

result<copy_outcome> vault_session::copy(const vault& record, const piece& p) {
  const piece_copy job{
      env_, *shelf_, link_, *store_, record, [this] { return check_running(); }, [&] { return confirm_place(record); }};
  auto copied = copy_piece(job, p);
  crash_point("vault.piece_stored");
  return copied;
}

result<part_outcome> vault_session::write_part(const session_survey& found, const fill_step& step) {
  const auto& state = *found.state;
  const bool extends = can_extend(state, found.record) && !step.is_base;
  const auto now = env_.world.wall();
  WEIR_TRY(const auto catalog, recovery::survey_catalog(state, *env_.archive));
  if (!catalog.state || catalog.seed != keys_->seed)
    return fail(errc::changed, "The seed was replaced while the vault's catalog was being written.");
  const auto& own = catalog.state->value;
  const auto network = found.is_needed ? std::string{} : read_small_file(data_ / "network", 512).value_or({});
  recovery::part_header header{{own.generation, own.lineage, {}, state.at()},
                               network.substr(0, network.find('\n')),
                               {},
                               bucket_id{found.record.id},
                               {},
                               own.forks};
  WEIR_TRY(const auto committed, recovery::time_of_revision(env_.records(), state.at()));
  header.part.time = committed.value != 0 ? committed : now;
  WEIR_TRY(header.part.changed,
           recovery::newest_user_change(env_.records(), catalog, {state.at(), env_.clock->now(), now}, *env_.stopping));
  if (header.part.changed.lineage == own.lineage && header.part.changed.rev > state.at())
    return part_outcome{.is_outdated = true}; // a recovery would take the part for one of another history

  const bool is_as_named = found.catalog.is_recorded && found.missing.empty()
                           && std::ranges::all_of(found.files, [](const auto& each) { return each.record.is_named; });
  auto held = found.held;
  for (const auto& id : pieces_without_room(found))
    held.coming.erase(id);
  WEIR_TRY(auto coverage,
           cover_runs(state, held, found.record.runs, is_as_named ? found.catalog.through : revision{}, now));
  if (coverage.loses_run && !coverage.gains_run && !step.is_forced && is_whole_chain(*chain_))
    return part_outcome{};
  const auto trusted = trusted_time(env_).value_or(now);
  const auto time = std::abs(trusted.value - now.value) > max_clock_step_ms ? trusted : std::min(header.part.time, now);
  const part_order order{{state, data_, *env_.stopping},
                         header,
                         extends ? std::span<const vault_part>{*chain_} : std::span<const vault_part>{},
                         parts_.empty() ? 1 : parts_.back().number + 1,
                         time,
                         [&] { return confirm_place(found.record); }};
  WEIR_TRY(auto written, write_vault_part(*store_, env_.records(), order, keys_->catalog));
  crash_point("vault.part_stored");
  if (written.file.is_base)
    chain_->clear();
  parts_.push_back(written.file);
  chain_->push_back(std::move(written));
  has_written_ = true;
  return part_outcome{std::move(coverage.runs), time};
}

result<bool> vault_session::has_room(std::uint64_t size) const {
  return size <= shelf_->ledger().disk().spare_room();
}

result<bool> vault_session::has_intact_range(const surveyed_file& stored) {
  constexpr std::uint64_t range_size = 4096, scatter = 0x9e3779b97f4a7c15;
  WEIR_CHECK(check_running());
  const auto state = env_.look();
  WEIR_TRY(const auto found, state->get<piece>(stored.file.piece));
  const auto& p = found.value;
  status transfer; // tells the store's errors from those of the bytes
  const encrypted::range_reader outer = [&](std::uint64_t offset, std::span<std::uint8_t> out) {
    return transfer = read_piece(*store_, stored.file, offset, out);
  };
  const auto size = p.encrypted ? p.cipher.pack_size : stored.file.size;
  bytes range(std::min(range_size, size));
  const auto offset = static_cast<std::uint64_t>(env_.world.wall().value) * scatter % (size - range.size() + 1);
  const auto read = [&]() -> status {
    if (!p.encrypted)
      return outer(offset, range);
    WEIR_TRY(const auto key, identity_of(*state, *env_.archive, p));
    WEIR_TRY(const auto reader, encrypted::piece_reader::open(outer, p.unpadded_size(), {&key, 1}, p.root));
    return reader.plain_reader(outer)(offset, range);
  }();
  if (!transfer && transfer.error().code != errc::corrupt && transfer.error().code != errc::not_found)
    return transfer.error();
  return read.ok();
}

result<std::uint64_t> vault_session::verify(const surveyed_file& stored) {
  auto checksum = verify_piece(*store_, stored.file, stored.record.checksum, [this] { return check_running(); });
  // A disk that was pulled fails the same way as a bad sector, and then the listing fails or is empty too.
  const bool is_damaged = !checksum
                          && (checksum.error().code == errc::corrupt
                              || ((checksum.error().code == errc::io || checksum.error().code == errc::not_found)
                                  && !store_->list(pieces_folder).value_or({}).empty()));
  return is_damaged ? result<std::uint64_t>{0} : checksum;
}

} // namespace weir::vaults
