#include "storage/records/repair/repair.hpp"

#include "messages/types/times.hpp"
#include "storage/records/derived_indexes.hpp"
#include "storage/records/engine/engine.hpp"
#include "storage/records/engine/rebuild.hpp"
#include "storage/records/journal/journal_damage.hpp"
#include "storage/records/journal/journal_reader.hpp"
#include "storage/records/repair/mend.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace weir::records {

namespace {

std::string revisions_text(revision first, revision last) {
  return first == last ? "revision " + std::to_string(first.value)
                       : "revisions " + std::to_string(first.value) + " to " + std::to_string(last.value);
}

std::string utc_text(unix_ms time) {
  return time_text(time.value / 1000);
}

std::string gap_text(const journal_gap& gap) {
  constexpr std::size_t max_events = 20;
  auto text = revisions_text(gap.first, gap.last);
  if (gap.after.value != 0)
    text += ", committed at or after " + utc_text(gap.after);
  if (gap.before.value != 0)
    text += (gap.after.value != 0 ? " and by " : ", committed by ") + utc_text(gap.before);
  for (std::size_t i = 0; i < std::min(gap.events.size(), max_events); ++i)
    text += (i == 0 ? ", probably with " : ", ") + std::string{to_string(gap.events[i].kind)} + " "
            + printable_key(gap.events[i].subject);
  return text;
}

std::string incomplete_text(revision first) {
  return "The last write of the journal, from revision " + std::to_string(first.value)
         + " on, is incomplete and is discarded. If a crash or a full disk interrupted it, it was never acknowledged.";
}

/// What the tables know without the journal; zeros if they do not open.
struct table_state {
  revision head, oldest;

  static table_state of(const std::filesystem::path& folder) {
    std::error_code ignored;
    if (!std::filesystem::exists(folder / "CURRENT", ignored))
      return {};
    auto tables = engine::open(folder, {.write_buffer = 1u << 20, .block_cache = 1u << 20, .log = false});
    if (!tables)
      return {};
    return {revision{(*tables)->number("head").value_or(0)}, revision{(*tables)->number("oldest").value_or(0)}};
  }
};

status keep_damaged_file(const std::filesystem::path& folder, const journal_file_damage& file, repair_report& report) {
  const auto copy = folder / "damaged" / file.path.filename();
  WEIR_CHECK(make_folder(copy.parent_path()));
  WEIR_TRY(const auto text, read_journal_file(file.path));
  WEIR_CHECK(write_file_durably(copy, as_bytes(text)));
  report.actions.push_back("The damaged file is kept as " + copy.string() + "; remove it when you no longer need it.");
  return write_file_durably(salvage_mark(folder), {});
}

error needs_salvage(const journal_file_damage& file, const journal_gap& gap) {
  return fail(errc::corrupt,
              "The journal is damaged at " + gap_text(gap)
                  + ", and the records lack those changes. Restore the folder from a backup, or run `weir store "
                    "check --data DIR --salvage`, which discards the unreadable transactions and lists them.",
              file.path.string());
}

/// Gives up the acknowledged transactions that follow the journal's end. Returns whether there are any.
result<bool> salvage_lost_end(const std::filesystem::path& folder, const journal_file_damage& newest, revision applied,
                              repair_mode mode, repair_report& report) {
  const revision acknowledged{sync_mark{acknowledged_mark(folder)}.read().value_or(sync_position{}).end};
  const journal_gap gap{revision{std::max(newest.last, applied).value + 1}, acknowledged, {}, {}, {}};
  if (gap.first > gap.last)
    return false;
  if (mode != repair_mode::salvage)
    return needs_salvage(newest, gap);
  WEIR_CHECK(keep_damaged_file(folder, newest, report));
  WEIR_CHECK(remove_file(acknowledged_mark(folder)));
  report.losses.push_back({"transactions", gap.first, gap.last, "The changes of " + gap_text(gap) + " are lost."});
  return true;
}

/// Keeps the damaged file in records/damaged and replaces it with one that has no gaps.
status salvage_file(const std::filesystem::path& folder, const journal_file_damage& file, revision applied,
                    repair_report& report) {
  WEIR_CHECK(keep_damaged_file(folder, file, report));
  WEIR_CHECK(fill_gaps(file));
  for (auto gap : file.gaps) {
    if (gap.last <= applied)
      continue;
    if (gap.first <= applied)
      gap = {revision{applied.value + 1}, gap.last, gap.after, gap.before, {}};
    report.losses.push_back(
        {"transactions", gap.first, gap.last,
         "The changes of " + gap_text(gap) + " are lost, except in records that a later transaction wrote again."});
  }
  return {};
}

/// Returns the newest revision that was replaced by an empty transaction, or 0.
result<revision> repair_journal_files(const std::filesystem::path& folder,
                                      const std::vector<journal_file_damage>& files, revision applied, repair_mode mode,
                                      repair_report& report) {
  revision replaced;
  for (const auto& file : files) {
    for (const auto& [rev, fix] : file.corrections) {
      WEIR_CHECK(write_correction(file.path, fix));
      report.actions.push_back("One wrong byte in " + revisions_text(rev, rev)
                               + " of the journal was corrected by its checksum. No data was lost.");
    }
    WEIR_TRY(const bool lost_end,
             &file == &files.back() ? salvage_lost_end(folder, file, applied, mode, report) : result<bool>{false});
    if (!file.gaps.empty() && file.gaps.back().last > applied) {
      if (mode != repair_mode::salvage)
        return needs_salvage(file, file.gaps.back());
      WEIR_CHECK(salvage_file(folder, file, applied, report));
      replaced = file.gaps.back().last;
    }
    if (const auto first = file.incomplete; first && *first > applied && !lost_end)
      report.losses.push_back({"incomplete-write", *first, *first, incomplete_text(*first)});
  }
  return replaced;
}

/// The index entries that the records call for, by table.
result<std::map<table_id, std::set<std::string>>> expected_indexes(const reader& state) {
  std::map<table_id, std::set<std::string>> expected;
  for (const auto table : index_tables)
    expected.try_emplace(table);
  for (unsigned number = 1; number <= UINT8_MAX; ++number) {
    const auto table = static_cast<table_id>(number);
    if (!is_indexed(table))
      continue;
    result<bool> is_of_member = false;
    WEIR_CHECK(state.scan_raw(table, {}, [&](std::string_view key, std::string_view row, revision) {
      if (table == table_id::placements)
        is_of_member = is_placement_of_member(state, key);
      if (is_of_member && !*is_of_member)
        for (auto& [index, entry] : index_of_row(table, key, row))
          expected[index].insert(std::move(entry));
      return is_of_member.ok();
    }));
    if (!is_of_member)
      return is_of_member.error();
  }
  return expected;
}

/// A transaction writes a record whole, but only the index entries that change. So the transactions after a lost one
/// restore its records and not their index entries.
status rebuild_indexes(record_store& store, unix_ms now, repair_report& report) {
  std::vector<mutation> changes;
  const auto state = store.snapshot();
  WEIR_TRY(auto expected, expected_indexes(*state));
  for (auto& index : expected) {
    WEIR_CHECK(state->scan_raw(index.first, {}, [&](std::string_view key, std::string_view, revision) {
      if (index.second.erase(std::string{key}) == 0)
        changes.push_back({index.first, std::string{key}, std::nullopt});
      return true;
    }));
    for (const auto& key : index.second)
      changes.push_back({index.first, key, std::string{}});
  }
  constexpr std::ptrdiff_t per_transaction = 1000;
  for (auto from = changes.begin(); from != changes.end();) {
    const auto to = from + std::min(per_transaction, changes.end() - from);
    WEIR_TRY([[maybe_unused]] auto done, store.commit({{}, {from, to}, {}}, now));
    from = to;
  }
  if (!changes.empty())
    report.actions.push_back(std::to_string(changes.size()) + " index entries were rebuilt from the records.");
  return {};
}

/// Reports the history from `was_oldest` on that the store no longer has, and the webhooks that had not delivered it.
void report_history(const record_store& store, revision was_oldest, repair_report& report) {
  if (store.oldest() <= was_oldest)
    return;
  const revision last{store.oldest().value - 1};
  report.losses.push_back({"history", was_oldest, last,
                           "The history of " + revisions_text(was_oldest, last)
                               + " is dropped from the journal: its events cannot be listed or watched, and earlier "
                                 "states cannot be read. That does not change the current records."});
  // Damaged webhook records are reported by `check`.
  (void)store.snapshot()->each<ffs::webhook>([&](const stored<ffs::webhook>& hook) {
    const auto first = std::max(revision{hook.value.told.value + 1}, was_oldest);
    if (first <= last)
      report.losses.push_back({"webhook-events", first, last,
                               "Webhook " + hook.value.id + " of instance " + hook.value.instance.value
                                   + " will not receive the undelivered events of " + revisions_text(first, last)
                                   + "."});
  });
}

} // namespace

result<std::unique_ptr<record_store>> repair(const std::filesystem::path& folder, repair_mode mode, unix_ms now,
                                             repair_report& report) {
  WEIR_CHECK(finish_rebuild(folder));
  WEIR_CHECK(correct_database_files(folder, log_use::none, report.actions));
  const auto tables = table_state::of(folder);
  WEIR_TRY(const auto files, inspect_journal(folder / "journal"));
  const auto was_oldest = std::max(tables.oldest, files.empty() ? revision{1} : files.front().first);
  WEIR_TRY(const auto replaced, repair_journal_files(folder, files, tables.head, mode, report));
  const auto acknowledged = sync_mark{acknowledged_mark(folder)}.read().value_or(sync_position{}).end;
  WEIR_TRY(const bool journal_lost, begin_lost_journal(folder));
  if (journal_lost)
    report.losses.push_back({"journal",
                             {},
                             {},
                             "The journal was lost. The records are at " + revisions_text(tables.head, tables.head)
                                 + (acknowledged > tables.head.value
                                        ? ". The later ones, up to " + std::to_string(acknowledged) + ", are lost."
                                        : ". If the node did not stop cleanly, later transactions are lost.")});
  std::error_code ignored;
  const auto set_aside = folder / "local.damaged";
  const auto set_aside_at = std::filesystem::last_write_time(set_aside, ignored);
  WEIR_TRY(auto store, open_mended(folder, report.actions));
  if (std::filesystem::last_write_time(set_aside, ignored) != set_aside_at)
    report.losses.push_back({"local-tables",
                             {},
                             {},
                             "The local tables were damaged and were moved to " + set_aside.string()
                                 + ". The next start rebuilds the block references of contents and pins. Unfinished "
                                   "uploads, idempotency keys and the claims of external hot layers are lost."});
  if (mode == repair_mode::salvage)
    WEIR_CHECK(rebuild_indexes(*store, now, report));
  // A watcher that resumes before a lost transaction must be told that it has missed something.
  for (bool done = replaced.value == 0; !done;) {
    WEIR_TRY(done, store->retain(revision{replaced.value + 1}));
  }
  report_history(*store, was_oldest, report);
  return store;
}

std::string incomplete_write(const std::filesystem::path& folder) {
  const auto newest = inspect_journal(folder / "journal", true);
  const auto first = newest && !newest->empty() ? newest->back().incomplete : std::nullopt;
  return first ? incomplete_text(*first) : std::string{};
}

} // namespace weir::records
