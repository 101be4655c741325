#include "actors/health/summary/tally.hpp"

#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/warm/tables.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/codec.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/tables.hpp"

#include <algorithm>

namespace weir::health {

namespace {

constexpr std::size_t max_recent = 4096;    ///< more than a transaction changes
constexpr std::uint64_t max_catch_up = 256; ///< transactions that are read at once

std::size_t index(content_state s) {
  return static_cast<std::size_t>(s);
}

bool is_lost(const content& c) {
  return verdict_of(c) == data_verdict::lost;
}

/// What a person would do about it.
std::string advice(const content& c) {
  if (is_lost(c) && c.problem.code != errc::corrupt && !c.terms.own)
    return "add it again";
  switch (c.problem.code) {
  case errc::needs_approval:
    return "weir piece approve";
  case errc::over_budget:
    return "set or raise the budget";
  case errc::insufficient_funds:
    return "add-escrow";
  case errc::corrupt:
    return "restore";
  case errc::no_network:
    return "start the node with --devnet or --chain";
  case errc::no_vault:
    return "weir vault add";
  default:
    return repair::has_failed_without_bytes(c) ? "add it again" : "explain";
  }
}

/// A content that failed, or bytes that are not here as they should be.
trouble::weight weight_of(const problem& p, bool failed, bool degraded) {
  if (failed || p.code == errc::corrupt || p.code == errc::not_found)
    return trouble::weight::lost;
  return degraded ? trouble::weight::fewer : trouble::weight::waits;
}

trouble::weight weight_of(upkeep::standing s) {
  using enum upkeep::standing;
  return s == none ? trouble::weight::lost : s == fewer || s == unmade ? trouble::weight::fewer : trouble::weight::ends;
}

template <class R>
std::optional<R> decoded(const mutation& m) {
  auto record = records::decode<R>(*m.value);
  return record ? std::optional{*std::move(record)} : std::nullopt;
}

/// Applies the journal up to `last`. A watch leaves out the transactions that have no event.
void catch_up(tally& totals, const records::record_store* store, revision last) {
  while (store != nullptr && totals.at() < last) {
    const auto missing = std::min<std::uint64_t>(last.value - totals.at().value, max_catch_up);
    const auto log = store->read_log(totals.at(), {.count = missing}).value_or({});
    if (log.empty() || log.front()->rev.value != totals.at().value + 1)
      return;
    for (const auto& t : log)
      totals.apply(*t);
  }
}

} // namespace

void tally::follow_job(const event& e) {
  if (e.kind == event_kind::job_started)
    running_jobs_.insert(e.subject);
  else if (e.kind == event_kind::job_done || e.kind == event_kind::job_failed || e.kind == event_kind::job_cancelled)
    running_jobs_.erase(e.subject);
}

void tally::apply(const committed& t) {
  if (t.rev <= at_)
    return;
  catch_up(*this, store_, revision{t.rev.value - 1});
  at_ = revision{t.rev.value - 1};
  now_ = t.time;
  troubles_.set_time(now_);
  // A placement belongs to the owner of its content, so it is counted while that content exists.
  std::map<std::string_view, const mutation*> placements; // the last of each key
  for (const auto& m : t.mutations)
    if (m.table == table_id::placements && placements.insert_or_assign(m.key, &m).second)
      uncount_placement(m);
  for (const auto& m : t.mutations)
    if (m.table == table_id::content_groups && m.value)
      put_group(m);
  for (const auto& m : t.mutations)
    mutate(m);
  at_ = t.rev;
  history_.reset();
  for (const auto& [key, m] : placements)
    if (m->value)
      count_placement(*m);
  finish_groups();
  history_.reset();
  for (const auto& e : t.events) {
    event_counts_[to_string(e.kind)] += events_in(e);
    follow_job(e);
  }
  ++changes_since_checkpoint_;
  if (changes_since_checkpoint_ >= checkpoint_interval_ + contents_.size() + pieces_.size())
    save_checkpoint(checkpoint_interval_);
}

void tally::mutate(const mutation& m) {
  if (!m.value)
    return forget(m.table, m.key);
  switch (m.table) {
  case table_id::contents:
    if (auto r = records::decode_content_row(m.key, *m.value))
      put(*r, true, m.fresh);
    return;
  case table_id::deals:
    if (auto r = decoded<deal>(m))
      put(*r);
    return;
  case table_id::buckets:
    if (auto r = decoded<bucket>(m))
      put(*r);
    return;
  case table_id::pieces:
    if (auto r = decoded<piece>(m))
      put(*r);
    return;
  case table_id::piece_risks:
    if (auto r = decoded<piece_risk>(m))
      risks_.put(*r);
    return;
  case table_id::warm_accounts:
    if (auto r = decoded<warm::account_record>(m))
      risks_.set_warm_end(r->kept_until);
    return;
  case table_id::ffs_cids:
    if (m.fresh)
      return; // nothing is kept for it yet, and of pushes there are many
    if (auto r = decoded<ffs::cid_entry>(m))
      put(*r);
    return;
  default:
    return;
  }
}

content_health tally::content_entry::health() const {
  using enum content_health;
  constexpr std::array by_verdict{replicated, in_progress, unprotected, under_replicated, lost};
  const bool has_copies = stands == upkeep::standing::fewer;
  const bool stopped = has_copies || stands == upkeep::standing::unmade;
  return by_verdict.at(static_cast<std::size_t>(stopped ? when_stopped(verdict, has_copies) : verdict));
}

void tally::count(const content_entry& e, std::int64_t sign) {
  auto add = [&](std::map<std::string, by_state>& to) {
    auto& total = to[e.owner.value][index(e.state)];
    total.count += static_cast<std::uint64_t>(sign) * e.members;
    total.bytes += static_cast<std::uint64_t>(sign) * e.size;
  };
  add(owners_);
  if (e.state != content_state::removed) {
    const sum change{static_cast<std::uint64_t>(sign) * e.members, static_cast<std::uint64_t>(sign) * e.size};
    health_[e.owner.value][static_cast<std::size_t>(e.health())].add(change);
    if (e.is_encrypted)
      encrypted_[e.owner.value][static_cast<std::size_t>(e.health())].add(change);
  }
  if (!e.promised || e.verdict == data_verdict::lost || e.stands == upkeep::standing::none
      || e.stands == upkeep::standing::unmade)
    add(let_go_);
  if (e.stands != upkeep::standing::kept && e.state == content_state::degraded)
    unrepaired_[e.owner.value] += static_cast<std::uint64_t>(sign) * e.members;
  local_blocks_ += static_cast<std::uint64_t>(sign) * (e.local ? e.blocks : 0);
}

tally::counted_content tally::counted(const content& c) {
  counted_content made{
      {c.owner, c.state, c.size, c.blocks, c.local, c.copies != 0, upkeep::standing::kept, verdict_of(c), c.group}, {}};
  made.entry.is_encrypted = c.encryption == encryption_choice::on;
  if (!c.problem.any() && !is_lost(c))
    return made;
  const bool has_failed = c.state == content_state::failed;
  made.issue = {"content",
                c.id.value,
                c.name,
                c.owner,
                c.problem.any() ? c.problem : lost_content_problem(),
                advice(c),
                weight_of(c.problem, has_failed || is_lost(c), c.state == content_state::degraded),
                made.entry.verdict,
                has_failed,
                c.state < content_state::packed};
  return made;
}

std::optional<tally::counted_content> tally::find_counted(const std::string& id) {
  for (const auto* kept : {&contents_, &recent_[0], &recent_[1]})
    if (const auto found = kept->find(id); found != kept->end())
      return as_member(found->second);
  const auto* source = records_now();
  const auto row = source != nullptr ? checked(source->find_raw(table_id::contents, id)) : std::nullopt;
  const auto record = row ? records::decode_content_row(id, row->value) : fail(errc::not_found);
  if (!record)
    return std::nullopt;
  return record->group.value.empty() ? counted(*record) : as_member(counted(*record).entry);
}

/// Bytes of contents at each gate, so that what lies between two gates can be
/// read off; deals would count the same bytes once for each copy.
void tally::note_flow(const content_entry* before, const content_entry& now) {
  auto passed = [&](content_state gate) {
    return now.state >= gate && now.state <= content_state::active && (before == nullptr || before->state < gate);
  };
  if (before == nullptr)
    flow(came_in, now);
  if (passed(content_state::packed))
    flow(packed, now);
  if (passed(content_state::proposed))
    flow(proposed, now);
  if (passed(content_state::active))
    flow(active, now);
}

/// A member of a group needs only the fields of its own row.
void tally::put(const content& c, bool live, bool fresh) {
  const auto known = fresh ? std::nullopt : find_counted(c.id.value);
  const auto now = c.group.value.empty() ? counted(c) : as_member(counted(c).entry);
  if (known) {
    count(known->entry, -1);
    count_member(known->entry, -1);
    troubles_.remove_counted(known->issue);
  }
  count(now.entry, 1);
  count_member(now.entry, 1);
  ++changes_since_checkpoint_;
  if (live)
    note_flow(known ? &known->entry : nullptr, now.entry);
  for (auto& cache : recent_)
    cache.erase(c.id.value);
  if (c.terms.own || !ffs::instance_of(c.owner).value.empty() || contents_.contains(c.id.value)) {
    contents_[c.id.value] = now.entry;
    troubles_.put("c" + c.id.value, now.issue);
    upkeep_.put(c);
    return look_after(c.id);
  }
  troubles_.add_counted(now.issue);
  if (recent_[0].size() >= max_recent)
    recent_[1] = std::exchange(recent_[0], {});
  if (live && !now.issue.problem.any() && !c.problem.any())
    recent_[0][c.id.value] = now.entry;
}

void tally::look_after(const content_id& id) {
  auto known = contents_.find(id.value);
  const auto* e = upkeep_.find(id);
  if (known == contents_.end() || e == nullptr)
    return;
  auto s = e->stands();
  count(known->second, -1);
  known->second.stands = s;
  count(known->second, 1);
  tell(id, *e, s);
}

void tally::tell(const content_id& id, const upkeep::entry& e, upkeep::standing s) {
  troubles_.put("k" + id.value,
                {"config", e.cid.text(), e.name, e.owner, e.has_problem ? problem{} : problem_of(s), "push",
                 weight_of(s), s == upkeep::standing::fewer ? data_verdict::at_risk : data_verdict::unprotected});
}

void tally::reach(epoch now) {
  if (store_ != nullptr)
    catch_up(*this, store_, std::min(store_->head(), revision{at_.value + max_catch_up}));
  for (const auto& id : upkeep_.ending(now))
    tell(id, *upkeep_.find(id), upkeep::standing::ending);
}

owner_id tally::owner_of(const content_id& id) {
  const auto known = id.value.empty() ? std::nullopt : find_counted(id.value);
  return known ? known->entry.owner : owner_id{};
}

void tally::put(const deal& d) {
  deals_.put(d, owner_of(d.content));
  risks_.put(d);
  // A deal that is written off shows as its degraded contents.
  bool alerts = grade(d).is_kept(copy_stage::active);
  troubles_.put("d" + d.uuid.value,
                {"deal", d.uuid.value, alerts && d.alert.any() ? filecoin::to_text(d.provider) : "",
                 owner_of(d.content), alerts ? d.alert : problem{}, "explain", trouble::weight::fewer});
  upkeep_.put(d);
  look_after(d.content);
}

void tally::put(const ffs::cid_entry& e) {
  upkeep_.put(e);
  look_after(e.cold.content);
}

void tally::put(const bucket& b) {
  buckets_[b.id.value] = {b.owner, b.state, b.ready};
  troubles_.put("b" + b.id.value, {"bucket", b.id.value, b.global() ? "global" : b.name, b.owner, b.problem, "show"});
}

void tally::put(const piece& p) {
  auto key = std::string{as_text(p.cid.data())};
  forget_piece(key);
  auto bytes = p.local ? p.file_size() : 0;
  pieces_[key] = bytes;
  local_piece_bytes_ += bytes;
  risks_.put(p);
  piece_index_.put(p);
  troubles_.put("p" + p.cid.text(), {"piece",
                                     p.cid.text(),
                                     p.cid.text(),
                                     {},
                                     p.state == piece_state::retired ? problem{} : p.problem,
                                     "show",
                                     weight_of(p.problem, false, p.state == piece_state::degraded)});
}

void tally::forget_content(const std::string& key) {
  const auto known = find_counted(key);
  if (!known)
    return;
  count(known->entry, -1);
  count_member(known->entry, -1);
  troubles_.remove_counted(known->issue);
  for (auto* kept : {&contents_, &recent_[0], &recent_[1]})
    kept->erase(key);
  troubles_.forget("c" + key);
  troubles_.forget("k" + key);
  upkeep_.forget(content_id{key});
}

void tally::forget_piece(const std::string& key) {
  if (auto known = pieces_.find(key); known != pieces_.end()) {
    local_piece_bytes_ -= known->second;
    pieces_.erase(known);
  }
}

void tally::forget(table_id table, const std::string& key) {
  if (table == table_id::contents)
    return forget_content(key);
  if (table == table_id::buckets) {
    buckets_.erase(key);
    troubles_.forget("b" + key);
  }
  if (table == table_id::pieces) {
    forget_piece(key);
    if (auto id = cid::from_bytes(as_bytes(key))) {
      troubles_.forget("p" + id->text());
      risks_.forget_piece(*id);
      piece_index_.forget(*id);
    }
  }
  if (table == table_id::piece_risks)
    risks_.forget_risk(records::decode_key<cid>(key).value_or(cid{}));
  if (table == table_id::deals) {
    deals_.forget(key);
    troubles_.forget("d" + key);
  }
}

void tally::flow(series which, const content_entry& c) {
  auto begins = now_.value / step_ms * step_ms;
  // A clock that was set back adds to the newest step.
  if (steps_.empty() || steps_.back().begins < begins)
    steps_.push_back({begins, {}});
  steps_.back().bytes[c.owner][which] += c.size;
  if (steps_.size() > kept_steps)
    steps_.pop_front();
}

std::map<std::string_view, std::uint64_t> tally::contents_by_state() const {
  std::map<std::string_view, std::uint64_t> out;
  for (std::size_t i = 0; i < content_states; ++i) {
    auto& count = out[to_string(static_cast<content_state>(i))];
    for (const auto& [owner, states] : owners_)
      count += states[i].count;
  }
  return out;
}

} // namespace weir::health
