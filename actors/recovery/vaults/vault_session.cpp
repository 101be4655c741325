#include "actors/recovery/vaults/vault_session.hpp"

#include "actors/model/gate/paused_node.hpp"
#include "actors/model/vaults/vault_access.hpp"
#include "actors/recovery/catalog/catalog_tables.hpp"
#include "actors/recovery/catalog/pending_changes.hpp"
#include "actors/recovery/catalog/user_changes.hpp"
#include "messages/types/times.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

namespace weir::vaults {

namespace {

/// How long a vault keeps a piece after its catalog has retired it, and a catalog after a base has replaced it.
constexpr std::chrono::milliseconds vault_grace = std::chrono::days{30};

/// The newest state whose commits the journal lists.
result<snapshot> journaled_state(const records::record_store& store) {
  auto state = store.snapshot();
  const auto head = store.head();
  return head < state->at() ? store.view_at(head) : result<snapshot>{std::move(state)};
}

} // namespace

status vault_session::check_running() const {
  return is_cancelled_ || *env_.stopping ? fail(errc::cancelled, "The work on the vault was stopped.") : status{};
}

result<problem> vault_session::attach(const vault& record) {
  if (env_.cluster && record.is_folder())
    return fail(errc::unsupported, "A cluster uses only S3 vaults. Remove this one.");
  WEIR_TRY(store_, env_.vaults->open(record.place));
  const auto absent = [this](errc code, std::string why) {
    forget();
    return problem{code, std::move(why)};
  };
  auto top = store_->list({});
  if (!top && top.error().code == errc::unreachable)
    return absent(errc::unreachable, top.error().message);
  WEIR_TRY(top_, std::move(top));
  if (top_.empty())
    return absent(errc::not_found, "It is not at " + record.place + ".");
  WEIR_TRY(keys_, current_keys(*env_.archive));
  WEIR_TRY(auto mark, read_mark(*store_, top_, keys_->catalog));
  has_sound_mark_ = mark.is_authentic;
  if (mark.id != record.id && !mark.is_authentic) { // if the mark is damaged, the catalog tells
    WEIR_TRY(const auto parts, list_parts(*store_));
    WEIR_TRY(const auto newest,
             read_newest_chain(*store_, std::span{parts}.last(std::min<std::size_t>(parts.size(), 2)), keys_->catalog));
    for (const auto& part : newest)
      mark.id = part.header ? vault_id_of(*part.header) : mark.id;
  }
  if (mark.id != record.id)
    return absent(errc::not_found, "It is not at " + record.place + (mark.exists ? ", which has another vault." : "."));
  return problem{};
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

status vault_session::read_catalog(vault_survey& found) {
  WEIR_TRY(parts_, list_parts(*store_));
  const auto is_listed = [](const vault_part& known, const part_file& file) {
    return known.file.path() == file.path() && known.file.size == file.size;
  };
  const auto last = std::span{parts_}.last(std::min(parts_.size(), chain_ ? chain_->size() : 0));
  if (!chain_ || chain_->empty() || !std::ranges::equal(*chain_, last, is_listed)) {
    WEIR_TRY(chain_, read_newest_chain(*store_, parts_, keys_->catalog, [this] { return check_running(); }));
    found.corrections.damaged +=
        static_cast<std::uint64_t>(std::ranges::count_if(*chain_, [](const auto& part) { return !part.header; }));
    is_prepared_ = refuses_deletions_ = false;
    unchanged_until_ = {};
  }
  WEIR_TRY(const auto own, found.state->get<catalog_state>(catalog_state::key));
  if (!parts_.empty()) {
    // The journal that showed a part to be foreign is compacted later, so that finding stays.
    WEIR_TRY(const bool is_own, is_own_history(env_.records(), own.value, parts_.back()));
    if (!is_own || found.record.foreign_part == parts_.back().path())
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

result<vault_survey> vault_session::survey(const std::string& name) {
  vault_survey found;
  WEIR_TRY(found.state, journaled_state(env_.records()));
  WEIR_TRY(const auto record, found.state->get<vault>(name));
  found.record = record.value;
  WEIR_TRY(const auto listed, list_pieces(*store_));
  WEIR_TRY(static_cast<piece_survey&>(found), survey_pieces(*found.state, found.record, listed));
  WEIR_CHECK(read_catalog(found));
  if (has_sound_mark_) // the listings of an empty mount point, or of another disk, must not count
    WEIR_CHECK(confirm_place(found.record));
  if (!found.read_only.any())
    WEIR_CHECK(repair_layout(found.record));
  return found;
}

bool vault_session::can_extend(const records::reader& state) const {
  // Erasing an owner writes that record again, and removes keys from the journal.
  const auto own = state.get<catalog_state>(catalog_state::key);
  return own && chain_ && is_whole_chain(*chain_) && chain_->back().file.lineage == own->value.lineage
         && revision{chain_->back().file.through} >= own->rev;
}

result<piece_changes> vault_session::delete_expired(const vault_survey& found) {
  piece_changes deleted;
  if (found.record.keeps_all || refuses_deletions_ || is_node_paused(*found.state) || !can_extend(*found.state))
    return deleted;
  const auto limit = env_.world.wall().value - vault_grace.count();
  const auto remove = [&](const std::string& path) -> status {
    WEIR_CHECK(check_running());
    WEIR_CHECK(confirm_place(found.record));
    auto removed = store_->remove(path);
    refuses_deletions_ = !removed && removed.error().code == errc::forbidden;
    return refuses_deletions_ ? status{} : removed;
  };
  const auto kept = std::find_if(parts_.rbegin(), parts_.rend(),
                                 [limit](const part_file& part) { return part.is_base && part.time <= limit; });
  for (auto part = parts_.begin(); kept != parts_.rend() && part->number < kept->number && !refuses_deletions_; ++part)
    WEIR_CHECK(remove(part->path()));
  for (const auto& each : found.files) {
    if (refuses_deletions_ || each.record.retired.value == 0 || each.record.retired.value > limit)
      continue;
    WEIR_CHECK(remove(each.file.path()));
    if (!refuses_deletions_)
      deleted.erased.push_back(each.record);
  }
  return deleted;
}

result<copy_outcome> vault_session::copy(const vault& record, const piece& p) {
  const piece_copy job{
      env_, *shelf_, link_, *store_, record, [this] { return check_running(); }, [&] { return confirm_place(record); }};
  auto copied = copy_piece(job, p);
  crash_point("vault.piece_stored");
  return copied;
}

bool vault_session::lacks(const vault_survey& found, revision wanted) const {
  return !can_extend(*found.state) || revision{chain_->back().file.through} < wanted
         || chain_->back().file.time != found.record.written.value;
}

result<part_outcome> vault_session::write_part(const vault_survey& found, bool has_new_pieces) {
  const auto& state = *found.state;
  const bool extends = can_extend(state);
  const auto now = env_.world.wall();
  WEIR_TRY(const auto catalog, recovery::survey_catalog(state, *env_.archive));
  if (!catalog.state || catalog.seed != keys_->seed)
    return fail(errc::changed, "The seed was replaced while the vault's catalog was being written.");
  const auto& own = catalog.state->value;
  const auto network = read_small_file(data_ / "network", 512).value_or({});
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

  const bool is_as_named =
      extends && !has_new_pieces && found.missing.empty() && chain_->back().file.time == found.record.written.value;
  WEIR_TRY(auto coverage, cover_runs(state, found.held, found.record.runs,
                                     revision{is_as_named ? chain_->back().file.through : 0}, now));
  if (coverage.loses_run && is_whole_chain(*chain_))
    return part_outcome{};

  const part_order order{{state, data_, *env_.stopping},
                         header,
                         extends ? std::span<const vault_part>{*chain_} : std::span<const vault_part>{},
                         parts_.empty() ? 1 : parts_.back().number + 1,
                         [&] { return confirm_place(found.record); }};
  WEIR_TRY(auto written, write_vault_part(*store_, env_.records(), order, keys_->catalog));
  crash_point("vault.part_stored");
  if (written.file.is_base)
    chain_->clear();
  parts_.push_back(written.file);
  chain_->push_back(std::move(written));
  return part_outcome{std::move(coverage.runs), header.part.time};
}

result<std::uint64_t> vault_session::verify(const surveyed_file& stored) {
  auto checksum = verify_piece(*store_, stored.file, stored.record.checksum, [this] { return check_running(); });
  // A disk that was pulled fails the same way as a bad sector, and then the listing fails or is empty too.
  const bool is_damaged =
      !checksum
      && (checksum.error().code == errc::corrupt
          || (checksum.error().code == errc::io && !store_->list(pieces_folder).value_or({}).empty()));
  return is_damaged ? result<std::uint64_t>{0} : checksum;
}

result<bool> is_packing(const records::reader& state, epoch closed_until) {
  bool found = false;
  WEIR_CHECK(state.each<bucket>([&](const records::stored<bucket>& row) {
    const auto& b = row.value;
    found = b.state == bucket_state::init && b.ready != bucket_ready::open && !b.problem.any()
            && b.ready_at <= closed_until;
    return !found;
  }));
  return found;
}

} // namespace weir::vaults
