#include "actors/health/arrivals/arrival_log.hpp"

#include "actors/collections/entries.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/support/subscription.hpp"

#include <algorithm>

namespace weir::health {

namespace {

/// A nightly run does not start at the same minute each day.
constexpr std::int64_t min_day_ms = 20 * ms_per_hour;
/// A write is stored at once if the last known one is older than this, so a kill forgets at most this much.
constexpr std::int64_t max_unsaved_arrival_ms = ms_per_hour;
/// After this long without a refusal, one that was resolved ends its series.
constexpr std::int64_t max_resolved_pause_ms = 36 * ms_per_hour;

/// Whether the node would not take a valid upload. The other errors are the client's, or answer its conditions.
bool is_refusal(const error& e) {
  constexpr std::array codes{errc::disk_full,  errc::too_large, errc::forbidden, errc::over_budget,
                             errc::overloaded, errc::io,        errc::no_quorum, errc::insufficient_funds};
  return std::ranges::count(codes, e.code) > 0;
}

bool ends_run_at_its_end(const event& e) {
  const auto state = e.kind == event_kind::collection_changed ? fact_of(e, "state") : "";
  return state == "complete" || state == "partial";
}

} // namespace

arrival_record* arrival_log::change(const std::string& key) {
  if (records_.size() >= max_sources && !records_.contains(key))
    return nullptr;
  changed_.insert(key);
  return &records_[key];
}

bool arrival_log::note_write(const std::string& key, revision at, const calendar_time& now) {
  auto* record = change(key);
  if (record == nullptr)
    return false;
  auto& days = record->days;
  if (days.empty() || now.ms_since(days.back()) >= min_day_ms)
    days.push_back(now);
  if (days.size() > arrival_record::regular_days)
    days.erase(days.begin());
  record->written_at = at;
  return now.ms_since(std::exchange(record->last_write, now)) >= max_unsaved_arrival_ms;
}

/// A lock file that fits the quota does not show that the dump would. So only a write of the refused path, or of half
/// the refused size, resolves a refusal.
bool arrival_log::resolve_refusal(const std::string& key, const std::string& path, std::uint64_t size) {
  const auto known = records_.find(key);
  if (known == records_.end() || known->second.refusals.count == 0 || known->second.refusals.is_resolved)
    return false;
  auto& series = known->second.refusals;
  const bool is_retry = !path.empty() && path == series.path;
  if (!is_retry && size < series.size / 2)
    return false;
  series.is_resolved = true;
  if (is_retry || series.why.code == errc::overloaded) // the client has only waited
    series = {};
  changed_.insert(key);
  return true;
}

/// Decodes the entries only while a refusal is open.
bool arrival_log::note_entries(const committed& t, const std::function<calendar_time()>& now) {
  bool is_news = false, has_refusal = false;
  std::string prefix, key;
  for (const auto& m : t.mutations) {
    if (m.table != table_id::collection_entries || !m.value)
      continue;
    const bool is_first = prefix.empty() || !m.key.starts_with(prefix);
    if (!is_first && !has_refusal)
      continue;
    const auto entry = records::decode<collection_entry>(*m.value);
    if (!entry)
      continue;
    if (is_first) {
      prefix = records::encode_prefix(entry->collection);
      key = source_key(collection_source, entry->collection.value);
      is_news |= note_write(key, t.rev, now());
    }
    is_news |= resolve_refusal(key, entry->path, entry->size);
    const auto known = records_.find(key);
    has_refusal = known != records_.end() && known->second.refusals.count > 0 && !known->second.refusals.is_resolved;
  }
  return is_news;
}

bool arrival_log::note_scan(const mutation& m, revision at, const std::function<calendar_time()>& now) {
  const auto set = records::decode<dataset>(*m.value);
  if (!set || set->state != dataset_state::completed)
    return false;
  auto* record = change(source_key(dataset_source, set->id));
  if (record == nullptr || std::exchange(record->scan, set->scan) == set->scan)
    return false;
  record->skipping_scans = set->skipped > 0 ? record->skipping_scans + 1 : 0;
  record->skipped = set->skipped;
  record->last_write = now();
  record->written_at = at;
  return true;
}

bool arrival_log::on_transaction(const committed& t, const std::function<calendar_time()>& now) {
  bool is_news = note_entries(t, now);
  for (const auto& m : t.mutations)
    if (m.table == table_id::datasets && m.value)
      is_news |= note_scan(m, t.rev, now);
  for (const auto& e : t.events) {
    const bool is_stretch = e.kind == event_kind::collection_changed && fact_of(e, "change") == "stretch";
    if (!ends_run_at_its_end(e) && !is_stretch)
      continue;
    const auto key = source_key(collection_source, e.subject);
    is_news |= note_write(key, t.rev, now());
    if (fact_of(e, "state") == "complete")
      is_news |= resolve_refusal(key, {}, UINT64_MAX);
  }
  return is_news;
}

bool arrival_log::on_upload(const records::reader& state, const collections::note_upload& upload,
                            const calendar_time& now) {
  constexpr std::size_t max_text = 1024;
  auto key = source_key(owner_source, upload.who.owner.value);
  if (!upload.refusal)
    return resolve_refusal(key, {}, UINT64_MAX);
  if (!is_refusal(*upload.refusal))
    return false;
  if (!upload.collection.empty()) {
    const auto target = collections::find_collection(upload.who, state, upload.collection);
    if (!target)
      return false;
    key = source_key(collection_source, target->id.value);
  }
  auto* record = change(key);
  if (record == nullptr)
    return false;
  auto& series = record->refusals;
  const auto pause = now.ms_since(series.last);
  if (series.count == 0 || pause > (series.is_resolved ? max_resolved_pause_ms : refusal_series::max_pause_ms))
    series = {now};
  const auto& e = *upload.refusal;
  const problem why{e.code,
                    e.message.empty() || e.message.size() > max_text ? std::string{info(e.code).title} : e.message};
  series = {series.first, now, series.count + 1, why, upload.path.substr(0, max_text), upload.size};
  return pause >= max_unsaved_arrival_ms;
}

void arrival_log::add_missed_writes(const records::record_store& store) {
  const auto state = store.snapshot();
  for (auto& [key, record] : records_) {
    if (!key.starts_with(collection_source))
      continue;
    const auto row = state->get<collection>(collection_id{key.substr(collection_source.size())});
    if (!row || row->rev <= record.written_at || record.written_at.value == 0)
      continue;
    for (const auto& t : store.read_log(revision{row->rev.value - 1}, {.count = 1}).value_or({})) {
      record.last_write = {std::max(t->time, record.last_write.wall)};
      record.written_at = row->rev;
      record.refusals.is_resolved = true;
      changed_.insert(key);
    }
  }
}

void arrival_log::set_missing_heads(const calendar_time& now) {
  if (now.head == no_epoch)
    return;
  for (auto& [key, record] : records_)
    for (auto* time : {&record.last_write, &record.refusals.first, &record.refusals.last})
      if (time->is_set() && time->head == no_epoch) {
        time->head = now.head;
        changed_.insert(key);
      }
}

void arrival_log::update(const source_survey& sources, const calendar_time& now) {
  for (const auto& key : sources.gone)
    if (records_.erase(key) != 0)
      changed_.insert(key);
  for (const auto& key : sources.of_jobs) {
    const auto known = records_.find(key);
    const bool is_noted = known != records_.end() && known->second.has_job && known->second.days.empty();
    if (auto* record = is_noted ? nullptr : change(key)) {
      record->has_job = true;
      record->days.clear();
    }
  }
  for (const auto& key : sources.of_removed_jobs)
    if (auto* record = change(key); record != nullptr && std::exchange(record->has_job, false))
      record->job_removed_at = now.wall;
  for (const auto& key : sources.expected)
    if (auto* record = change(key); record != nullptr && !record->last_write.is_set())
      record->last_write = now;
}

void arrival_log::follow_backups(const backup_positions& positions, std::int64_t today) {
  for (auto& [key, record] : records_)
    if (record.outcome.is_followed && !positions.contains(key))
      change(key)->outcome = {};
  for (const auto& [key, now] : positions) {
    const auto known = records_.find(key);
    const auto before = known == records_.end() ? backup_progress{} : known->second.outcome;
    const bool has_advanced = before.is_passed_by(now);
    auto* record = has_advanced || before.idle_days > now.max_idle_days ? change(key) : nullptr;
    if (record == nullptr)
      continue;
    const auto& best = before.best;
    const backup_position furthest{now.run, std::max(now.written, best.written), std::max(now.copied, best.copied)};
    record->outcome = has_advanced ? backup_progress{true, furthest, today}
                                   : backup_progress{true, best, before.advanced_on, now.max_idle_days};
  }
}

void arrival_log::count_day(std::int64_t day) {
  for (auto& [key, record] : records_)
    if (record.outcome.is_followed && record.outcome.advanced_on != day)
      ++change(key)->outcome.idle_days;
}

arrival_changes arrival_log::take_changes() {
  arrival_changes changes;
  for (const auto& key : std::exchange(changed_, {})) {
    const auto known = records_.find(key);
    changes.emplace_back(key, known == records_.end() ? std::nullopt : std::optional{known->second});
  }
  return changes;
}

} // namespace weir::health
