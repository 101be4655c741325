#include "actors/recovery/vaults/vault_filler.hpp"

#include "actors/model/transfers/requests.hpp"
#include "actors/store/holdings/local_store_requests.hpp"

#include <algorithm>

namespace weir::vaults {

namespace {

using namespace std::chrono_literals;

/// A disk that is attached or pulled sends no event.
constexpr std::chrono::milliseconds absent_interval = 10s, attached_interval = 1min, s3_retry_interval = 5min;
constexpr std::chrono::milliseconds survey_interval = 1h, scrub_interval = 24h;
/// Changes that end no run and no bucket wait this long for a part.
constexpr std::chrono::milliseconds part_interval = 15min;
constexpr unsigned max_parts_in_hour = 12;
/// After this long the work is committed and surveyed again, so that a new local piece goes before offloaded ones.
constexpr std::chrono::milliseconds batch_time = 1min;
/// The scrub reads a folder whole in this many days. S3 charges for reads, so it gets one piece a day.
constexpr std::uint64_t scrub_days = 60;
constexpr std::size_t max_suspects = 1000;

result<transaction_builder> record_vault_changes(const records::reader& state, const std::string& name,
                                                 const piece_changes& changes,
                                                 const std::function<void(vault&)>& change) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<vault>(name));
  if (!before)
    return t;
  const auto announce = [&](const cid& id) {
    if (const auto p = state.get<piece>(id);
        p && p->value.state != piece_state::retired && (!p->value.local || p->value.problem.code == errc::corrupt))
      t.say(event_kind::vault_piece, id.text(), {}, {records::fact("vault", name)});
  };
  for (const auto& file : changes.put) {
    if (!state.get<stored_piece>({file.piece, name}))
      announce(file.piece);
    t.put(file);
  }
  for (const auto& file : changes.erased) {
    announce(file.piece);
    t.erase(file);
  }
  auto after = before->value;
  after.damaged += changes.damaged;
  if (change)
    change(after);
  records::facts facts;
  if (after.is_attached != before->value.is_attached)
    facts.push_back(records::fact("attached", after.is_attached));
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

bool is_newly_retired(const surveyed_file& each) {
  return each.is_retired && each.record.retired.value == 0;
}

} // namespace

void vault_filler::wake(bool wants_part) {
  if (wants_part)
    wanted_ = owner_.env().records().head();
  is_due_ = true;
  owner_.mark(name_);
}

void vault_filler::start_over() {
  starts_over_ = true;
  wake(false);
}

void vault_filler::suspect(const cid& piece) {
  if (suspects_.size() < max_suspects && suspects_.insert(piece).second)
    wake(false);
}

void vault_filler::cancel() {
  is_cancelled_ = true;
  session_->cancel();
}

/// A clock that was set back must not delay the work.
bool vault_filler::has_passed(unix_ms since, std::chrono::milliseconds time) const {
  return std::abs(owner_.now().value - since.value) >= time.count();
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
  WEIR_CO_TRY(const auto found, owner_.newest()->find<vault>(name_));
  if (!found)
    co_return nothing{};
  const auto before = found->value;
  const auto attach = [before](vault_session& s) { return s.attach(before); };
  WEIR_AWAIT(const bool is_due, has_work(before));
  result<problem> absence = problem{};
  if (is_due || before.is_folder()) {
    WEIR_AWAIT_RESULT(absence, on_pool(attach));
  }
  if (absence && !absence->any()) {
    seen_ = owner_.now();
    WEIR_AWAIT_RESULT(const auto done, is_due ? work() : task<nothing>{nothing{}});
    if (!done && !is_cancelled_ && !*owner_.env().stopping) { // a disk that was pulled is no failure
      WEIR_AWAIT_RESULT(absence, on_pool(attach));
      if (!absence || !absence->any())
        absence = done.error();
    }
  }
  if (is_cancelled_ || *owner_.env().stopping)
    co_return nothing{};
  auto interval = attached_interval;
  if (!absence || absence->any()) {
    is_due_ = true;
    const auto why = absence ? *absence : problem{absence.error().code, absence.error().message};
    interval = !before.is_folder() || why.code == errc::disk_full ? s3_retry_interval
               : absence                                          ? absent_interval
                                                                  : interval;
    WEIR_AWAIT_CHECK(record_interruption(before, why, absence.ok()));
  }
  owner_.mark_at(name_, unix_ms{owner_.now().value + interval.count()});
  co_return nothing{};
}

task<bool> vault_filler::has_work(vault record) {
  if (has_passed(surveyed_, survey_interval) || starts_over_) {
    unavailable_.clear();
    surveyed_ = owner_.now();
    is_due_ = true;
  }
  if (is_due_ || record.is_read_only || !has_passed(part_reviewed_, part_interval))
    return is_due_;
  return on_pool([](vault_session& s) { return s.has_changes(); });
}

/// The requests that were open end, because a command may wait for them.
task<nothing> vault_filler::record_interruption(vault before, problem why, bool is_absent) {
  starts_over_ = false;
  part_reviewed_ = {};
  return record({}, [this, before = std::move(before), why = std::move(why), is_absent](vault& v) {
    if (v.is_attached == is_absent || has_passed(v.seen, survey_interval))
      v.seen = std::max(v.seen, seen_);
    v.is_attached = !is_absent;
    v.is_read_only = v.is_read_only && is_absent;
    v.problem = why;
    v.syncs.served = std::max(v.syncs.served, before.syncs.requested);
    v.checks.served = std::max(v.checks.served, before.checks.requested);
  });
}

problem vault_filler::problem_of(const vault_survey& found) const {
  const auto is_unavailable = [this](const piece& p) { return unavailable_.contains(p.cid); };
  const auto first = std::ranges::find_if(found.missing, is_unavailable);
  if (found.read_only.any() || first == found.missing.end())
    return found.read_only;
  const auto others = std::ranges::count_if(found.missing, is_unavailable) - 1;
  return {found.held.coming.contains(first->cid) ? errc::unreachable : errc::not_found,
          "It lacks an intact file of piece " + first->cid.text()
              + (others > 0 ? " and of " + std::to_string(others) + " more" : "") + ". " + unavailable_.at(first->cid)};
}

task<nothing> vault_filler::work() {
  for (bool has_worked = true; has_worked && !is_cancelled_;) {
    is_due_ = false;
    const bool rereads = std::exchange(starts_over_, false);
    if (rereads)
      unavailable_.clear();
    const auto survey = [name = name_, rereads](vault_session& s) {
      if (rereads)
        s.forget();
      return s.survey(name);
    };
    WEIR_AWAIT(auto surveyed, on_pool(survey));
    const auto found = std::make_shared<const vault_survey>(std::move(surveyed));
    seen_ = owner_.now();
    WEIR_AWAIT_CHECK(record(found->corrections, [this, found](vault& v) {
      if (!v.is_attached || has_passed(v.seen, survey_interval))
        v.seen = seen_;
      v.is_attached = true;
      v.is_read_only = found->read_only.any();
      v.foreign_part = found->foreign_part;
      v.problem = problem_of(*found);
      v.totals = found->totals;
    }));
    if (!found->corrections.empty()) {
      has_new_pieces_ = true;
      continue;
    }
    if (!found->read_only.any()) {
      WEIR_AWAIT(has_worked, delete_expired(found));
      if (!has_worked) {
        WEIR_AWAIT(has_worked, copy_pieces(found));
      }
      if (has_worked)
        continue;
    }
    WEIR_AWAIT_CHECK(write_part(found));
    WEIR_AWAIT(has_worked, verify_pieces(found));
  }
  co_return nothing{};
}

task<bool> vault_filler::delete_expired(survey_ptr found) {
  WEIR_AWAIT(const auto deleted, on_pool([found](vault_session& s) { return s.delete_expired(*found); }));
  WEIR_AWAIT_CHECK(record(deleted));
  co_return !deleted.empty();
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

task<bool> vault_filler::copy_pieces(survey_ptr found) {
  const auto began = owner_.now();
  piece_changes changes;
  result<copy_outcome> copied = copy_outcome{};
  bool has_tried = false;
  for (auto p = found->missing.begin(); copied && p != found->missing.end() && !has_passed(began, batch_time); ++p) {
    if (unavailable_.contains(p->cid))
      continue;
    has_tried = true;
    WEIR_AWAIT_RESULT(copied, copy(found, *p));
    if (copied && copied->unavailable.empty())
      changes.put.push_back(
          {p->cid, name_, copied->size, copied->checksum, owner_.now(), found->record.checks.requested});
    else if (copied)
      unavailable_[p->cid] = copied->unavailable;
  }
  has_new_pieces_ = has_new_pieces_ || !changes.empty();
  WEIR_AWAIT_CHECK(record(changes));
  if (!changes.empty() || (has_tried && found->record.damaged != 0))
    wanted_ = owner_.env().records().head();
  if (!copied)
    co_return copied.error();
  co_return has_tried;
}

task<bool> vault_filler::needs_part(survey_ptr found) {
  const auto& v = found->record;
  if (has_passed(hour_began_, 1h)) {
    hour_began_ = owner_.now();
    parts_in_hour_ = 0;
  }
  const bool is_late = has_passed(part_reviewed_, part_interval);
  const bool takes_any_change = is_late || v.syncs.is_open();
  const bool takes_wanted = takes_any_change || (wanted_ > reviewed_ && parts_in_hour_ < max_parts_in_hour);
  const bool has_retired = !v.keeps_all && std::ranges::any_of(found->files, is_newly_retired);
  const auto decide = [found, takes_any_change, wanted = takes_wanted ? wanted_ : revision{},
                       has_retired](vault_session& s) -> result<bool> {
    if (s.lacks(*found, wanted) || (takes_any_change && has_retired))
      return true;
    return takes_any_change ? s.has_changes() : result<bool>{false};
  };
  return on_pool(decide);
}

task<nothing> vault_filler::write_part(survey_ptr found) {
  const auto& v = found->record;
  // The end of a packing wakes the filler. Under constant load a part is written all the same.
  const bool is_overdue = waiting_since_.value != 0 && has_passed(waiting_since_, survey_interval);
  const auto closed_until = v.syncs.is_open() ? v.sync_at : is_overdue ? no_epoch : open_end;
  const auto find_packing = [found, closed_until](vault_session&) { return is_packing(*found->state, closed_until); };
  WEIR_AWAIT(const bool must_wait, found->read_only.any() ? task<bool>{false} : on_pool(find_packing));
  waiting_since_ = !must_wait ? unix_ms{} : waiting_since_.value != 0 ? waiting_since_ : owner_.now();
  if (must_wait)
    co_return nothing{};
  WEIR_AWAIT(const bool is_needed, found->read_only.any() ? task<bool>{false} : needs_part(found));
  part_outcome written;
  piece_changes retired;
  if (is_needed) {
    WEIR_AWAIT(written,
               on_pool([found, has_new = has_new_pieces_](vault_session& s) { return s.write_part(*found, has_new); }));
    if (written.is_outdated) {
      wake(false);
      co_return nothing{};
    }
    part_reviewed_ = owner_.now();
    reviewed_ = found->state->at();
    ++parts_in_hour_;
  }
  if (written.time.value != 0) {
    has_new_pieces_ = false;
    for (const auto& each : found->files)
      if (is_newly_retired(each))
        retired.put.emplace_back(each.record).retired = owner_.now();
  }
  WEIR_AWAIT_CHECK(record(retired, [&](vault& after) {
    after.syncs.served = std::max(after.syncs.served, v.syncs.requested);
    if (written.time.value != 0) {
      after.written = written.time;
      after.runs = written.runs;
    }
  }));
  co_return nothing{};
}

/// A requested check takes all files, and the scrub those that were read longest ago.
std::vector<surveyed_file> vault_filler::files_to_verify(const vault_survey& found) {
  const auto& v = found.record;
  const auto suspects = std::exchange(suspects_, {});
  auto files = found.files;
  std::erase_if(files, [](const surveyed_file& each) { return each.record.is_damaged; });
  std::ranges::sort(files, {}, [](const surveyed_file& each) { return each.record.checked; });
  const bool scrubs = has_passed(std::max(v.checked, v.added), scrub_interval);
  auto scrub_room = !scrubs ? 0 : 1 + (v.is_folder() ? found.totals.bytes / scrub_days : 0);
  std::vector<surveyed_file> chosen;
  for (auto& each : files) {
    const bool is_requested = v.checks.is_open() && each.record.check_number < v.checks.requested;
    if (!is_requested && scrub_room == 0 && !suspects.contains(each.record.piece))
      continue;
    scrub_room -= std::min(scrub_room, each.record.size);
    chosen.push_back(std::move(each));
  }
  return chosen;
}

task<bool> vault_filler::verify_pieces(survey_ptr found) {
  const auto& v = found->record;
  const bool scrubs = has_passed(std::max(v.checked, v.added), scrub_interval);
  const auto files = files_to_verify(*found);
  const auto began = owner_.now();
  piece_changes changes;
  for (auto each = files.begin(); each != files.end() && !(v.checks.is_open() && has_passed(began, batch_time));
       ++each) {
    WEIR_AWAIT(const auto checksum, on_pool([file = *each](vault_session& s) { return s.verify(file); }));
    WEIR_CO_TRY(auto row, owner_.newest()->get<stored_piece>({each->record.piece, name_}));
    auto& file = changes.put.emplace_back(std::move(row.value));
    file.checksum = checksum;
    file.is_damaged = checksum == 0;
    file.checked = owner_.now();
    file.check_number = v.checks.requested;
    changes.damaged += file.is_damaged ? 1 : 0;
  }
  starts_over_ = starts_over_ || scrubs; // which reads the catalog back
  WEIR_AWAIT_CHECK(record(changes, [&](vault& after) {
    if (scrubs || (v.checks.is_open() && files.empty()))
      after.checked = owner_.now();
    if (files.empty())
      after.checks.served = std::max(after.checks.served, v.checks.requested);
  }));
  co_return scrubs || !files.empty();
}

} // namespace weir::vaults
