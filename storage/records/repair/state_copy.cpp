#include "storage/records/repair/state_copy.hpp"

#include "storage/records/engine/engine.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/format/transaction_codec.hpp"
#include "storage/records/journal/journal.hpp"
#include "storage/records/repair/backup.hpp"
#include "storage/records/store/group_impl.hpp"
#include "storage/records/tombstones.hpp"

namespace weir::records {

namespace {

constexpr std::size_t copy_page_bytes = 1U << 20U, backup_buffer = 4U << 20U;

error malformed_copy() {
  return fail(errc::protocol, "The copy of the records is incomplete, or a newer version of Weir made it.");
}

status add_journal(copy_page& page, const record_store& source, revision after, std::size_t count) {
  WEIR_TRY(const auto entries, source.read_log(after, {copy_page_bytes, count}));
  for (const auto& entry : entries)
    page.journal.push_back(layout::encode_committed(*entry));
  return {};
}

/// Fills the page with the rows that follow the request's.
result<copy_page> add_rows(copy_page page, const reader& view, const copy_request& request, bool with_unknown_tables) {
  std::size_t size = 0;
  for (unsigned number = std::max<unsigned>(request.table, 1); number <= UINT8_MAX && !page.more; ++number) {
    const auto table = static_cast<table_id>(number);
    auto take = [&](std::string_view key, std::string_view value, revision rev) {
      page.rows.push_back({static_cast<std::uint8_t>(number), std::string{key}, std::string{value}, rev});
      size += key.size() + value.size() + sizeof(copied_row);
      page.more = size >= copy_page_bytes;
      return !page.more;
    };
    if (with_unknown_tables || !table_name(table).empty())
      WEIR_CHECK(view.scan_raw(table, {{}, number == request.table ? request.key : std::string{}}, take));
  }
  return page;
}

/// Writes the store's marks after its rows, and makes both durable.
status finish_copy(engine& target, std::initializer_list<std::pair<const char*, std::uint64_t>> marks) {
  leveldb::WriteBatch batch;
  for (const auto& [name, number] : marks)
    engine::put_number(batch, name, number);
  leveldb::WriteOptions durable;
  durable.sync = true;
  if (const auto written = target.db().Write(durable, &batch); !written.ok())
    return from_leveldb(written, "the copy of the records");
  target.flush();
  return {};
}

status write_base_rows(engine& target, const copy_page& page) {
  leveldb::WriteBatch batch;
  for (const auto& row : page.rows) {
    const auto key = layout::record_key(static_cast<table_id>(row.table), row.key);
    batch.Put(key, layout::seal(key, layout::encode_record(row.value, row.rev)));
  }
  const auto written = target.db().Write({}, &batch);
  return written.ok() ? status{} : from_leveldb(written, "the copy of the records");
}

/// Returns the revision of the entry.
result<revision> begin_journal(const std::filesystem::path& folder, const copy_page& first) {
  const auto oldest = first.journal.empty() ? std::nullopt : layout::decode_committed(first.journal.front());
  if (!oldest || oldest->rev.value == 0)
    return malformed_copy();
  WEIR_TRY(const auto log, journal::open(folder, revision{oldest->rev.value - 1}, store_options{}.journal_file));
  std::string entry;
  const auto begun = begin_entry(entry);
  entry += first.journal.front();
  seal_entry(entry, begun, oldest->rev, oldest->rev);
  WEIR_CHECK(log->append(entry, oldest->rev));
  return oldest->rev;
}

status copy_snapshot(const reader& state, const std::filesystem::path& folder, const std::function<bool()>& stop) {
  WEIR_TRY(const auto target,
           engine::open(folder, {.write_buffer = backup_buffer, .block_cache = backup_buffer, .log = false}));
  auto fetch = [&](const copy_request& request) {
    return stop() ? fail(errc::cancelled, "The backup was cancelled.") : add_rows({}, state, request, true);
  };
  WEIR_CHECK(each_base_page(fetch, [&](const copy_page& page) { return write_base_rows(*target, page); }));
  WEIR_CHECK(finish_copy(*target, {{"head", state.at().value}}));
  WEIR_TRY(const auto log, journal::open(folder / "journal", state.at(), store_options{}.journal_file));
  return log->append({}, state.at()); // an empty journal that begins after the revision
}

} // namespace

revision transaction_group::head() const {
  return revision{impl_->upto};
}

result<copy_page> read_copy_page(const record_store& source, const copy_request& request) {
  copy_page page;
  if (!request.base) {
    page.base = source.head();
    if (request.at < page.base)
      WEIR_CHECK(add_journal(page, source, request.at, 4096));
    return page;
  }
  page.base = request.at;
  if (page.base.value == 0) {
    // Never revision 0: rows that a migration wrote are at revision 1 and not in the journal.
    const revision before{source.oldest().value - 1};
    page.base.value = std::max<std::uint64_t>(before.value, 1);
    WEIR_CHECK(add_journal(page, source, before, 1));
  }
  WEIR_TRY(const auto view, source.view_at(page.base));
  return add_rows(std::move(page), *view, request, false);
}

status each_base_page(const page_source& fetch, const std::function<status(const copy_page&)>& take) {
  for (copy_request next{true, {}, 0, {}};;) {
    WEIR_TRY(const auto page, fetch(next));
    WEIR_CHECK(take(page));
    if (!page.more)
      return {};
    if (page.rows.empty())
      return malformed_copy();
    next = {true, page.base, page.rows.back().table, page.rows.back().key};
  }
}

status install_base(const std::filesystem::path& folder, const page_source& fetch) {
  WEIR_TRY(const auto target, engine::open(folder, {.write_buffer = 8U << 20U, .block_cache = 1U << 20U}));
  WEIR_CHECK(target->writable());
  revision base, oldest;
  WEIR_CHECK(each_base_page(fetch, [&](const copy_page& page) -> status {
    if (oldest.value == 0) {
      base = page.base;
      WEIR_TRY(oldest, begin_journal(folder / "journal", page));
    }
    return write_base_rows(*target, page);
  }));
  return finish_copy(
      *target, {{"head", base.value}, {"oldest", oldest.value}, {"format", first_format}, {"contents-ordered", 1}});
}

result<revision> write_backup(const record_store& from, const std::filesystem::path& folder,
                              const std::function<bool()>& stop) {
  const store_options small{.write_buffer = backup_buffer, .cache = backup_buffer};
  WEIR_CHECK(record_store::open(folder, small)); // writes the marks of the format
  const auto state = from.snapshot();
  WEIR_CHECK(copy_snapshot(*state, folder, stop));
  WEIR_CHECK(record_store::open(folder, small)); // fails if the last rows did not reach the disk
  return state->at();
}

result<std::vector<committed_ptr>> replay_journal(record_store& target, const copy_page& page) {
  std::vector<committed> missing;
  auto next = target.head().value + 1;
  for (const auto& encoded : page.journal) {
    auto entry = layout::decode_committed(encoded);
    if (!entry || entry->rev.value > next)
      return malformed_copy();
    if (entry->rev.value < next)
      continue;
    missing.push_back(*std::move(entry));
    ++next;
  }
  WEIR_CHECK(resolve_tombstones(*target.snapshot(), missing));
  const auto group = target.begin_group();
  for (auto& entry : missing) {
    transaction t{{}, std::move(entry.mutations), std::move(entry.events)};
    mark_replicated(t);
    group->add(std::move(t), entry.time);
  }
  std::vector<committed_ptr> entries;
  for (auto& answer : target.write_group(*group)) {
    if (!answer)
      return answer.error();
    entries.push_back(*answer);
  }
  return entries;
}

} // namespace weir::records
