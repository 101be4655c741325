#include "actors/vaults/vault_filler.hpp"

#include "actors/model/catalog/vault_state.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/transfers/requests.hpp"
#include "actors/store/holdings/local_store_requests.hpp"

#include <algorithm>

namespace weir::vaults {

namespace {

using namespace std::chrono_literals;

/// A disk that is attached or pulled sends no event.
constexpr std::chrono::milliseconds absent_interval = 10s, attached_interval = 1min, slow_retry_interval = 5min;
/// For the files that could not be written or deleted, and for the time at which the vault was last seen.
constexpr std::chrono::milliseconds retry_interval = 1h;
/// After this long the work is committed and planned again, so that a new local piece goes before offloaded ones.
constexpr std::chrono::milliseconds batch_time = 1min;
constexpr std::size_t max_waiting_checks = 1000;

result<transaction_builder> record_vault_changes(const records::reader& state, const std::string& name,
                                                 const piece_changes& changes,
                                                 const std::function<void(vault&)>& change) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<vault>(name));
  if (!before)
    return t;
  WEIR_TRY(const bool is_needed, needs_vault(state));
  const auto announce = [&](const cid& id) -> status {
    WEIR_TRY(const auto p, state.find<piece>(id));
    if (p && p->value.state != piece_state::retired
        && (is_needed || std::ranges::contains(before->value.carried, id) || !p->value.local
            || p->value.problem.code == errc::corrupt))
      t.say(event_kind::vault_piece, id.text(), {}, {records::fact("vault", name)});
    return {};
  };
  for (const auto& file : changes.put) {
    WEIR_TRY(const auto known, state.find<stored_piece>({file.piece, name}));
    if (!known || known->value.is_damaged != file.is_damaged || known->value.is_named != file.is_named)
      WEIR_CHECK(announce(file.piece));
    t.put(file);
  }
  for (const auto& file : changes.erased) {
    WEIR_CHECK(announce(file.piece));
    t.erase(file);
  }
  auto after = before->value;
  after.damaged += changes.damaged;
  if (change)
    change(after);
  records::facts facts;
  if (after.is_attached != before->value.is_attached)
    facts.push_back(records::fact("attached", after.is_attached));
  if (is_needed && after.shares_disk != before->value.shares_disk)
    facts.push_back(records::fact("holders", std::string{"vaults"}));
  if (!t.empty() || records::encode(after) != records::encode(before->value)) // this also conflicts with its removal
    t.update(*before, after).say(event_kind::vault_changed, name, {}, std::move(facts));
  return t;
}

std::vector<stored_piece> take_changed(std::vector<stored_piece>& files) {
  const auto first = files.end() - static_cast<std::ptrdiff_t>(std::min(files.size(), max_changed_pieces));
  std::vector<stored_piece> taken{first, files.end()};
  files.erase(first, files.end());
  return taken;
}

void note_survey(vault& v, const session_survey& found) {
  v.is_attached = true;
  v.is_read_only = found.read_only.any();
  v.foreign_part = found.foreign_part;
  v.totals = found.totals;
  v.shares_disk = found.shares_disk;
  v.device = found.place.volume;
  v.inode = found.place.inode;
  v.carried = found.carried;
  v.lost_files = found.lost_files;
  if (found.corrected_runs)
    v.runs = *found.corrected_runs;
  if (!found.is_catalog_whole) {
    v.runs.clear();
    v.through = {};
  }
}

} // namespace

void vault_filler::wake(bool wants_part) {
  if (wants_part)
    schedule_.wanted = owner_.env().records().head();
  is_due_ = true;
  owner_.mark(name_);
}

void vault_filler::retry() {
  forget_failures();
  wake(false);
}

void vault_filler::start_over() {
  starts_over_ = true;
  schedule_.progressed = owner_.now();
  wake(false);
}

task<nothing> vault_filler::check(const cid& piece) {
  if (checks_.size() >= max_waiting_checks)
    return fail(errc::overloaded, "Too many checks wait for the vault. Try again.", name_);
  schedule_.suspects.insert(piece);
  wake(false);
  return checks_.emplace_back().get_task();
}

void vault_filler::cancel() {
  is_cancelled_ = true;
  session_->cancel();
  end_checks();
}

void vault_filler::end_checks() {
  schedule_.suspects.clear();
  for (const auto& done : std::exchange(checks_, {}))
    done(nothing{});
}

void vault_filler::forget_failures() {
  schedule_.uncopied.clear();
  schedule_.undeleted.clear();
  schedule_.uncarried.clear();
  schedule_.unwritten_part = {};
  schedule_.retries_unread = true;
  retried_ = owner_.now();
}

bool vault_filler::has_passed(unix_ms since, std::chrono::milliseconds time) const {
  return vaults::has_passed(since, owner_.now(), time);
}

task<nothing> vault_filler::record(piece_changes changes, record_change change) {
  do {
    const piece_changes next{take_changed(changes.put), take_changed(changes.erased),
                             std::exchange(changes.damaged, 0)};
    const auto build = [&](const records::reader& state) -> result<transaction_builder> {
      if (is_cancelled_) // its name may be another vault's by now
        return transaction_builder{};
      return record_vault_changes(state, name_, next, changes.empty() ? change : record_change{});
    };
    WEIR_AWAIT_CHECK(owner_.commit(build));
  } while (!changes.empty());
  co_return nothing{};
}

task<nothing> vault_filler::run() {
  WEIR_CO_TRY(const auto stored, owner_.newest()->find<vault>(name_));
  if (!stored)
    co_return nothing{};
  const auto before = stored->value;
  const auto attach = [before](vault_session& s) { return s.attach(before); };
  WEIR_AWAIT(const bool is_due, has_work(before));
  result<attachment> found = attachment{};
  if (is_due) {
    WEIR_AWAIT_RESULT(found, on_pool(attach));
  }
  if (is_due && found && !found->why.any()) {
    WEIR_AWAIT_RESULT(const auto done, work());
    if (!done && !is_cancelled_ && !*owner_.env().stopping) { // a disk that was pulled is no failure
      WEIR_AWAIT_RESULT(found, on_pool(attach));
      if (!found || !found->why.any())
        found = done.error();
    }
  }
  if (is_cancelled_ || *owner_.env().stopping)
    co_return nothing{};

  auto interval = schedule_.unwritten_part.any() ? slow_retry_interval : attached_interval;
  if (!found || found->why.any()) {
    is_due_ = true;
    const auto met = found ? *found : attachment{{found.error().code, found.error().message}};
    const bool is_absent = found && !met.is_emptied;
    if (!before.is_folder() || met.why.code == errc::disk_full)
      interval = slow_retry_interval;
    else if (is_absent)
      interval = absent_interval;
    WEIR_AWAIT_CHECK(record_interruption(before, met, is_absent));
  } else if (before.is_folder() && has_passed(before.seen, retry_interval)) {
    WEIR_AWAIT_CHECK(record({}, [this](vault& v) { v.seen = seen_; }));
  }
  owner_.mark_at(name_, unix_ms{owner_.now().value + interval.count()});
  co_return nothing{};
}

/// It does not touch the files of an idle vault, so that the disk can sleep.
task<bool> vault_filler::has_work(vault record) {
  const bool has_failures = record.problem.any() || !schedule_.uncarried.empty();
  if (has_passed(surveyed_, scrub_interval) || (has_failures && has_passed(retried_, retry_interval))) {
    forget_failures();
    is_due_ = true;
  }
  if (is_due_ || is_scrub_due(record, owner_.now()))
    co_return true;
  const bool takes_changes = !record.is_read_only && has_passed(schedule_.part_tried, part_interval);
  const auto find_change = [lacks_room = lacks_room_, takes_changes](vault_session& s) -> result<bool> {
    if (!s.is_unchanged(lacks_room))
      return true;
    return takes_changes ? s.has_changes() : result<bool>{false};
  };
  WEIR_AWAIT(const bool has_changed, on_pool(find_change));
  seen_ = has_changed || !record.is_folder() ? seen_ : owner_.now();
  co_return has_changed || is_due_;
}

/// The requests that were open end, because a command may wait for them.
task<nothing> vault_filler::record_interruption(vault before, attachment found, bool is_absent) {
  starts_over_ = false;
  schedule_.part_tried = {};
  forget_failures();
  piece_changes gone;
  if (found.is_emptied)
    WEIR_CO_CHECK(owner_.newest()->each<stored_piece>([&](const records::stored<stored_piece>& row) {
      if (row.value.vault == name_)
        gone.erased.push_back(row.value);
    }));
  gone.damaged = gone.erased.size();
  const auto change = [&](vault& v) {
    if (v.is_attached == is_absent || has_passed(v.seen, retry_interval))
      v.seen = std::max(v.seen, seen_);
    if (v.is_attached && is_absent)
      v.failed = owner_.now();
    v.is_attached = !is_absent;
    v.is_read_only = v.is_read_only && is_absent;
    v.problem = found.why;
    v.syncs.served = std::max(v.syncs.served, before.syncs.requested);
    v.checks.served = std::max(v.checks.served, before.checks.requested);
    v.prunes.served = std::max(v.prunes.served, before.prunes.requested);
    if (found.is_emptied) {
      v.runs.clear();
      v.totals = {};
      v.through = {};
      v.written = {};
    }
  };
  WEIR_AWAIT_RESULT(const auto recorded, record(gone, change));
  end_checks();
  co_return recorded;
}

task<vault_filler::survey_ptr> vault_filler::survey() {
  is_due_ = false;
  const bool rereads = std::exchange(starts_over_, false);
  if (rereads)
    forget_failures();
  const auto read = [name = name_, rereads](vault_session& s) {
    if (rereads)
      s.forget();
    return s.survey(name);
  };
  WEIR_AWAIT(auto surveyed, on_pool(read));
  const auto found = std::make_shared<const session_survey>(std::move(surveyed));
  seen_ = surveyed_ = owner_.now();
  lacks_room_ = !pieces_without_room(*found).empty();
  const auto change = [&](vault& v) {
    if (!v.is_attached || has_passed(v.seen, retry_interval))
      v.seen = seen_;
    if (found->corrections.damaged != 0)
      v.failed = seen_;
    note_survey(v, *found);
    v.problem = problem_of(*found, schedule_);
  };
  WEIR_AWAIT_CHECK(record(found->corrections, change));
  co_return found;
}

task<nothing> vault_filler::work() {
  schedule_.is_part_deferred = false;
  while (!is_cancelled_) {
    WEIR_AWAIT(const auto found, survey());
    if (!found->corrections.empty()) {
      schedule_.unnamed_since = schedule_.unnamed_since.value != 0 ? schedule_.unnamed_since : owner_.now();
      continue;
    }
    if (!found->packing_since && !schedule_.is_part_deferred && found->catalog.through >= schedule_.wanted)
      schedule_.waiting_since = {};
    else if (schedule_.waiting_since.value == 0)
      schedule_.waiting_since = owner_.now();
    const auto step = next_step(*found, schedule_, owner_.now());
    if (step.kind == step_kind::wait || step.kind == step_kind::rest) {
      is_due_ = is_due_ || step.kind == step_kind::wait;
      break;
    }
    WEIR_AWAIT_CHECK(carry_out(found, step));
  }
  co_return nothing{};
}

task<nothing> vault_filler::carry_out(survey_ptr found, fill_step step) {
  switch (step.kind) {
  case step_kind::free:
    return free(found, std::move(step.expired));
  case step_kind::fill:
    return fill(found, std::move(step.pieces));
  case step_kind::write_part:
    return write_part(found, std::move(step));
  case step_kind::carry:
    return carry(std::move(step.carried));
  case step_kind::end_sync:
    return record({}, [found](vault& v) { v.syncs.served = found->record.syncs.requested; });
  case step_kind::end_prune:
    return record({}, [found](vault& v) { v.prunes.served = found->record.prunes.requested; });
  default:
    return verify(found, std::move(step));
  }
}

task<nothing> vault_filler::check_attached(survey_ptr found, error why) {
  if (why.code == errc::unreachable || why.code == errc::cancelled || why.code == errc::changed)
    co_return why;
  WEIR_AWAIT(const auto now, on_pool([found](vault_session& s) { return s.attach(found->record); }));
  co_return now.why.any() ? result<nothing>{why} : nothing{};
}

task<nothing> vault_filler::free(survey_ptr found, std::vector<expired_file> files) {
  const auto began = owner_.now();
  piece_changes deleted;
  result<nothing> goes_on = nothing{};
  for (auto file = files.begin(); goes_on && file != files.end() && !has_passed(began, batch_time); ++file) {
    const auto remove = [found, path = file->path](vault_session& s) { return s.remove(found->record, path); };
    WEIR_AWAIT_RESULT(const auto removed, on_pool(remove));
    if (removed && file->record)
      deleted.erased.push_back(*file->record);
    if (!removed) {
      schedule_.undeleted[file->path] = {removed.error().code, removed.error().message};
      WEIR_AWAIT_RESULT(goes_on, check_attached(found, removed.error()));
    }
  }
  schedule_.progressed = owner_.now();
  WEIR_AWAIT_CHECK(record(deleted));
  co_return goes_on;
}

task<copy_outcome> vault_filler::copy(survey_ptr found, piece p) {
  // The queue is not told of the progress: a server in the same house says nothing about the link to providers.
  const auto sent = std::make_shared<std::atomic<std::uint64_t>>(0);
  const deal_uuid key{"vault/" + name_};
  if (!found->record.is_folder()) {
    const transfer_rank last{.copies = UINT32_MAX, .needs_file = true};
    const request_upload request{key, {}, {transfer_kind::upload, file_for(p).size, 1, last}, sent, true};
    WEIR_AWAIT_RESULT(const auto turn, owner_.ask(request));
    if (!turn && turn.error().code != errc::unsupported) // a node without a network has no queue
      co_return turn.error();
  }
  if (owner_.env().cluster && p.local) { // another member may have the file
    WEIR_AWAIT_RESULT(std::ignore, owner_.ask(restore_piece{p.cid}));
  }
  WEIR_AWAIT_RESULT(auto copied, on_pool([found, p](vault_session& s) { return s.copy(found->record, p); }));
  if (!found->record.is_folder())
    owner_.env().directory->notify(end_transfer{key.value});
  co_return copied;
}

task<nothing> vault_filler::fill(survey_ptr found, std::vector<piece> pieces) {
  constexpr unsigned max_failures_in_row = 3; // then it is the vault that fails, and each try can be a long upload
  const auto began = owner_.now();
  piece_changes changes;
  result<nothing> goes_on = nothing{};
  unsigned failures = 0;
  for (auto p = pieces.begin(); goes_on && p != pieces.end() && !has_passed(began, batch_time); ++p) {
    WEIR_AWAIT_RESULT(const auto copied, copy(found, *p));
    failures = copied ? 0 : failures + 1;
    if (!copied) {
      schedule_.uncopied[p->cid] = {copied.error().code, copied.error().message};
      WEIR_AWAIT_RESULT(goes_on, check_attached(found, copied.error()));
      if (failures == max_failures_in_row)
        goes_on = copied.error();
    } else if (!copied->unavailable.empty()) {
      schedule_.uncopied[p->cid] = {found->held.coming.contains(p->cid) ? errc::unreachable : errc::not_found,
                                    copied->unavailable};
    } else {
      const auto checked = found->record.is_folder() ? owner_.now() : unix_ms{};
      changes.put.push_back({p->cid, name_, copied->size, copied->checksum, checked, found->record.checks.requested});
      if (!copied->refusal.empty())
        schedule_.unread[p->cid] = copied->refusal;
    }
  }
  if (!changes.empty()) {
    schedule_.progressed = owner_.now();
    schedule_.unnamed_since = schedule_.unnamed_since.value != 0 ? schedule_.unnamed_since : began;
    schedule_.is_part_deferred = false;
  }
  WEIR_AWAIT_CHECK(record(changes));
  co_return goes_on;
}

task<nothing> vault_filler::write_part(survey_ptr found, fill_step step) {
  const auto& v = found->record;
  WEIR_AWAIT_RESULT(const auto tried, on_pool([found, step](vault_session& s) { return s.write_part(*found, step); }));
  if (!tried)
    WEIR_AWAIT_CHECK(check_attached(found, tried.error()));
  schedule_.unwritten_part = tried ? problem{} : problem{tried.error().code, tried.error().message};
  const auto written = tried ? *tried : part_outcome{};
  if (written.is_outdated)
    co_return nothing{};
  const auto now = owner_.now();
  schedule_.part_tried = now;
  schedule_.synced = v.syncs.requested;
  schedule_.pruned = step.is_base ? v.prunes.requested : schedule_.pruned;
  schedule_.is_part_deferred = written.time.value == 0;
  if (schedule_.is_part_deferred)
    co_return nothing{};
  schedule_.unnamed_since = schedule_.waiting_since = {};
  schedule_.parts.push_back(now);
  if (schedule_.parts.size() > max_parts_in_hour)
    schedule_.parts.erase(schedule_.parts.begin());

  const auto retired = trusted_time(owner_.env()).value_or(v.prunes.is_open() ? now : unix_ms{});
  piece_changes named;
  for (const auto& each : found->files) {
    if (each.record.is_named && !each.is_newly_retired())
      continue;
    auto& file = named.put.emplace_back(each.record);
    file.is_named = true;
    file.retired = each.is_newly_retired() ? retired : file.retired;
  }
  const auto change = [&](vault& after) {
    after.written = written.time;
    after.through = found->state->at();
    after.runs = written.runs;
  };
  WEIR_AWAIT_CHECK(record(named, change));
  co_return nothing{};
}

task<nothing> vault_filler::carry(std::vector<cid> pieces) {
  const auto began = owner_.now();
  for (auto id = pieces.begin(); id != pieces.end() && !has_passed(began, batch_time); ++id) {
    schedule_.uncarried.insert(*id); // also after a success, in case the node does not keep it
    WEIR_CO_TRY(const auto p, owner_.newest()->get<piece>(*id));
    WEIR_AWAIT(const bool has_room,
               on_pool([size = p.value.file_size()](vault_session& s) { return s.has_room(size); }));
    if (has_room) { // the fetch would wait for room, and hold back this vault's own work
      WEIR_AWAIT_RESULT(std::ignore, owner_.ask(restore_piece{*id}));
    }
  }
  co_return nothing{};
}

task<nothing> vault_filler::verify_file(surveyed_file stored, bool reads_range, std::uint64_t check_number,
                                        piece_changes* changes) {
  const auto began = owner_.now();
  const auto read = [stored, reads_range](vault_session& s) -> result<std::optional<std::uint64_t>> {
    WEIR_TRY(const bool is_intact, reads_range ? s.has_intact_range(stored) : false);
    if (is_intact)
      return std::optional<std::uint64_t>{};
    WEIR_TRY(const auto checksum, s.verify(stored));
    return std::optional{checksum};
  };
  WEIR_AWAIT_RESULT(const auto checksum, on_pool(read));
  if (!checksum && (!is_refusal(checksum.error()) || has_passed(began, batch_time))) // each file would take as long
    co_return checksum.error();
  auto file = stored.record;
  file.check_number = check_number;
  schedule_.unread.erase(file.piece);
  if (!checksum) {
    schedule_.unread[file.piece] = checksum.error().message;
  } else if (const auto& found = *checksum) {
    file.checksum = *found;
    file.is_damaged = *found == 0;
    file.checked = owner_.now();
    changes->damaged += file.is_damaged ? 1 : 0;
  }
  if (checksum ? checksum->has_value() : !reads_range)
    changes->put.push_back(file);
  co_return nothing{};
}

task<nothing> vault_filler::verify(survey_ptr found, fill_step step) {
  const auto& v = found->record;
  std::vector<task_promise<nothing>> waiting;
  if (step.kind == step_kind::check_suspects) {
    schedule_.suspects.clear();
    waiting = std::exchange(checks_, {});
  }
  if (step.kind == step_kind::resample)
    schedule_.unread.clear();
  schedule_.retries_unread = schedule_.retries_unread && step.kind != step_kind::resample && !schedule_.unread.empty();
  const auto began = owner_.now();
  piece_changes changes;
  result<nothing> goes_on = nothing{};
  for (const auto& each : step.files) {
    if (step.kind == step_kind::check && has_passed(began, batch_time))
      break;
    WEIR_AWAIT_RESULT(goes_on, verify_file(each, step.reads_ranges, v.checks.requested, &changes));
    if (!goes_on)
      break;
  }
  const bool is_complete =
      goes_on && (step.kind == step_kind::scrub || (step.kind == step_kind::check && step.files.empty()));
  starts_over_ = starts_over_ || step.kind == step_kind::scrub; // which reads the catalog back
  const auto change = [&](vault& after) {
    after.checked = is_complete ? owner_.now() : after.checked;
    after.failed = changes.damaged != 0 ? began : after.failed;
    after.problem = problem_of(*found, schedule_);
    if (is_complete && step.kind == step_kind::check)
      after.checks.served = v.checks.requested;
  };
  WEIR_AWAIT_RESULT(const auto recorded, record(changes, change));
  if (!goes_on || !recorded) { // the interruption ends them, once it is recorded
    checks_.insert(checks_.end(), waiting.begin(), waiting.end());
    co_return goes_on ? recorded.error() : goes_on.error();
  }
  for (const auto& done : waiting)
    done(nothing{});
  co_return nothing{};
}

} // namespace weir::vaults
