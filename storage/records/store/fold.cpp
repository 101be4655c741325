// Folding the old part of the journal away, and erasing from it.
#include "storage/records/derived_indexes.hpp"
#include "storage/records/engine/before_images.hpp"
#include "storage/records/engine/readers.hpp"
#include "storage/records/engine/rebuild.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/store/store_impl.hpp"
#include "storage/records/tombstones.hpp"

#include <algorithm>
#include <set>

namespace weir::records {

namespace {

/// Bytes: what a stop may have to wait for.
constexpr std::uint64_t compacted_at_once = 64u << 20;
/// Bytes of deletions after which a call of `retain` lets commits go on.
constexpr std::size_t max_fold_batch = 512u << 10;

} // namespace

// The number goes first: a crash in between leaves what nobody is shown, and
// the next call goes on where "folded" is. Files of the journal go last, when
// what was deleted with their help is deleted for good.
result<bool> record_store::retain(revision keep_from, std::size_t slice_size) {
  std::lock_guard folding{impl_->folding};
  std::shared_ptr<engine> target;
  std::uint64_t wanted = 0, folded = 0;
  {
    std::lock_guard lock{impl_->writing};
    WEIR_TRY(target, impl_->settled());
    wanted = std::max(std::min(keep_from.value, impl_->head.load()), impl_->oldest.load());
    WEIR_TRY(folded, target->number("folded"));
    folded = std::max(folded, impl_->log->first().value);
    leveldb::WriteBatch batch;
    if (wanted != impl_->oldest) {
      engine::put_number(batch, "oldest", wanted);
      WEIR_CHECK(impl_->records.write(*target, batch, false));
      impl_->oldest = wanted;
      batch.Clear();
    }
    auto upto = std::min(wanted, folded + slice_size);
    status deleted;
    auto drop = [&](const journal_entry& e) {
      if (auto entry = layout::decode_committed(e.what))
        deleted = delete_before_images(target, entry->mutations, entry->rev, batch);
      folded = e.rev.value + 1;
      if (!deleted || batch.ApproximateSize() > max_fold_batch)
        upto = folded;
      return folded < upto;
    };
    while (folded < upto) {
      auto read = impl_->log->each(revision{folded - 1}, drop);
      if (!deleted)
        return deleted.error();
      if (!read && read.error().code != errc::corrupt)
        return read.error();
      if (!read)
        ++folded; // damaged: what it left in the history is never looked at again
    }
    engine::put_number(batch, "folded", folded);
    WEIR_CHECK(impl_->records.write(*target, batch, false));
  }
  if (folded < wanted)
    return false;
  if (auto starts = impl_->log->starts(); starts.size() > 1 && starts[1].value <= wanted) {
    target->flush();
    {
      std::lock_guard lock{impl_->writing};
      leveldb::WriteBatch nothing; // it fails if that could not be written: then only the journal has what is newest
      WEIR_CHECK(impl_->records.write(*target, nothing, false));
    }
    WEIR_CHECK(impl_->log->drop_before(revision{wanted}));
  }
  return true;
}

namespace {

/// Takes out of one transaction what the rules name.
class eraser {
public:
  eraser(const std::shared_ptr<engine>& source, const record_store::mutation_rule& mutations,
         const record_store::event_rule& events)
      : source_{source}, mutations_{mutations}, events_{events} {}

  leveldb::WriteBatch batch; ///< what the records keep of it
  erased_keys erased;

  result<std::optional<std::string>> erase(const journal_entry& from) {
    auto entry = layout::decode_committed(from.what);
    if (!entry)
      return layout::damaged("journal/" + std::to_string(from.rev.value));
    // A member of a cluster that replays this journal may have the record, and needs its deletion.
    const bool replicated = !entry->mutations.empty() && entry->mutations.back().table == table_id::cluster_state;
    std::vector<mutation> kept, gone;
    for (auto& m : entry->mutations) {
      WEIR_TRY(auto named, names(m, entry->rev));
      if (named && replicated && !m.value)
        kept.push_back(tombstone_of(m));
      (named ? gone : kept).push_back(std::move(m));
    }
    if (std::erase_if(entry->events, events_) == 0 && gone.empty())
      return std::optional{std::string{from.what}};
    WEIR_CHECK(forget(gone, entry->rev, kept));
    entry->mutations = std::move(kept);
    std::string rewritten;
    layout::append_compressed(rewritten, *entry);
    return std::optional{std::move(rewritten)};
  }

private:
  /// Deletes the history of the records and of their index rows. An older journal also has the index rows. They are
  /// taken out of `kept`, because a replay cannot derive their deletion without the record.
  status forget(std::span<const mutation> gone, revision rev, std::vector<mutation>& kept) {
    std::set<std::pair<table_id, std::string>> index_rows;
    for (const auto& m : gone) {
      erased.add(m.table, m.key);
      if (!is_indexed(m.table))
        continue;
      const auto before = read_before_image(*source_, m.table, m.key, rev).value_or({});
      for (const auto* row : {before ? &before->value : nullptr, m.value ? &*m.value : nullptr})
        for (auto& key : row != nullptr ? index_of_row(m.table, m.key, *row) : index_keys{})
          index_rows.insert(std::move(key));
    }
    for (const auto& [table, key] : index_rows)
      erased.add(table, key);
    std::erase_if(kept, [&](const mutation& m) { return m.value && index_rows.contains({m.table, m.key}); });
    return delete_before_images(source_, gone, rev, batch);
  }

  /// A deletion has no value of its own: what it deleted counts too. All versions of a record are named, or none.
  result<bool> names(const mutation& m, revision rev) {
    if (mutations_(m))
      return true;
    if (m.value)
      return false;
    WEIR_TRY(auto before, read_before_image(*source_, m.table, m.key, rev));
    return before && mutations_({m.table, m.key, std::move(before->value)});
  }

  const std::shared_ptr<engine>& source_;
  const record_store::mutation_rule& mutations_;
  const record_store::event_rule& events_;
};

} // namespace

// The records forget first, for good: what the journal still has names what is to go, if the process dies in between.
// Only what takes no time is done while commits wait: a file that grows is ended, so that nobody writes to the one that
// is read, and what is to be forgotten is written.
result<revision> record_store::erase_from_history(const mutation_rule& mutations, const event_rule& events,
                                                  revision after) {
  std::lock_guard erasing{impl_->erasing};
  after.value = std::max(after.value, impl_->oldest - 1);
  const revision next{after.value + 1};
  std::shared_ptr<engine> target;
  {
    std::lock_guard lock{impl_->writing};
    WEIR_TRY(target, impl_->settled());
    if (after.value >= impl_->head)
      return revision{impl_->head};
    WEIR_CHECK(impl_->end_file_of(next));
  }
  eraser rules{target, mutations, events};
  auto write = [&](leveldb::WriteBatch batch) -> status {
    std::lock_guard lock{impl_->writing};
    return impl_->records.write(*target, batch, false);
  };
  auto forget = [&]() -> status {
    WEIR_CHECK(note_erasure(impl_->folder, head()));
    WEIR_TRY(auto before, target->number("erased"));
    impl_->cleaning.add(rules.erased, before);
    engine::put_number(rules.batch, "erased", before | rules.erased.tables());
    WEIR_CHECK(write(std::move(rules.batch)));
    target->flush();  // nor do the records need the journal as it was
    return write({}); // of nothing: it fails if that could not be written
  };
  return impl_->log->rewrite(
      next, [&](const journal_entry& e) { return rules.erase(e); }, forget);
}

status record_store::impl::end_file_of(revision wanted) {
  return log->starts().back() <= wanted ? log->end_file() : status{};
}

// One part a call, so that nobody has to wait for all of it: errc::timeout says that there is more. What is to be done
// is known to the records, too: after a stop it begins anew. Of the journal goes what `retain` is done with.
status record_store::compact() {
  std::lock_guard erasing{impl_->erasing};
  std::shared_ptr<engine> target;
  std::uint64_t folded = 0, erased = 0;
  {
    std::lock_guard lock{impl_->writing};
    WEIR_TRY(target, impl_->settled());
    WEIR_TRY(folded, target->number("folded"));
    WEIR_TRY(erased, target->number("erased"));
  }
  const auto more = fail(errc::timeout, "Compaction is incomplete. Call again to continue it.");
  auto& work = impl_->cleaning;
  if (!work.begun()) {
    target->flush();
    work.begin(*target, erased);
  }
  if (!work.done()) {
    WEIR_CHECK(impl_->touch(*target, work.next(*target, compacted_at_once)));
    work.compact(*target);
    if (!work.done())
      return more;
  }
  if (impl_->log->first().value < folded) {
    {
      std::lock_guard lock{impl_->writing};
      WEIR_CHECK(impl_->end_file_of(revision{folded}));
    }
    auto only_kept = [&](const journal_entry& e) -> result<std::optional<std::string>> {
      return e.rev.value < folded ? std::nullopt : std::optional{std::string{e.what}};
    };
    WEIR_CHECK(impl_->log->rewrite(impl_->log->first(), only_kept));
    if (impl_->log->first().value < folded)
      return more;
  }
  work.end();
  if (erased == 0)
    return {};
  leveldb::WriteBatch batch;
  engine::put_number(batch, "erased", 0);
  std::lock_guard lock{impl_->writing};
  return impl_->records.write(*target, batch, false);
}

/// What is there is written as it is, of the others that they are not there.
status record_store::impl::touch(engine& target, const std::vector<std::string>& keys) {
  std::lock_guard lock{writing};
  WEIR_CHECK(records.apply_pending()); // else what is read here could be written over it
  leveldb::WriteBatch batch;
  std::string value;
  for (const auto& key : keys) {
    auto found = target.db().Get(checked(nullptr), key, &value);
    if (!found.ok() && !found.IsNotFound())
      return from_leveldb(found, "compaction");
    found.ok() ? batch.Put(key, value) : batch.Delete(key);
  }
  return records.write(target, batch, false);
}

} // namespace weir::records
