// How the totals start: from a checkpoint and the journal, or from a pass over the records.
#include "actors/health/summary/tally.hpp"
#include "actors/model/warm/tables.hpp"
#include "messages/support/log.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/groups/set_counts.hpp"

#include <algorithm>

namespace weir::health {

namespace {

constexpr std::uint64_t flow_revisions = 5000;
constexpr std::int64_t flow_kept_ms = 24LL * 3600 * 1000;
constexpr const char* checkpoint_table = "summary";
constexpr const char* checkpoint_key = "checkpoint-3";
/// The first lacks the encrypted sums and the lost contents. The second can lack the contents that a recovery wrote.
constexpr std::array earlier_checkpoint_keys{"checkpoint", "checkpoint-2"};

struct checkpoint_row {
  std::string name;
  owner_id owner;
  std::vector<std::uint64_t> numbers;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("owner", s.owner);
    v("numbers", s.numbers);
  }
};

template <class Sums>
void save_sums(const char* name, const std::map<std::string, Sums>& by_owner, std::vector<checkpoint_row>& rows) {
  for (const auto& [owner, sums] : by_owner) {
    auto& row = rows.emplace_back(checkpoint_row{name, owner_id{owner}, {}});
    for (const auto& sum : sums)
      row.numbers.insert(row.numbers.end(), {sum.count, sum.bytes});
  }
}

template <class Sums>
void restore_sums(const checkpoint_row& row, std::map<std::string, Sums>& by_owner) {
  auto& sums = by_owner[row.owner.value];
  for (std::size_t i = 0; i < sums.size() && 2 * i + 1 < row.numbers.size(); ++i)
    sums[i] = {row.numbers[2 * i], row.numbers[2 * i + 1]};
}

/// The records at a revision close to the head. A scan of the past reads the whole history of its table, so the tables
/// that change often are scanned as they are now, and only the keys that the journal names since are read in the past.
class recent_state final : public records::reader {
public:
  static result<std::shared_ptr<const reader>> open(const records::record_store& store, revision at) {
    auto made = std::make_shared<recent_state>();
    made->newest_ = store.snapshot();
    WEIR_TRY(made->past_, store.view_at(at));
    while (at < made->newest_->at()) {
      WEIR_TRY(const auto log, store.read_log(at));
      if (log.empty())
        return made->past_;
      for (const auto& t : log)
        for (const auto& m : t->mutations)
          if (const auto keys = made->changed_.find(m.table); keys != made->changed_.end())
            keys->second.insert(m.key);
      at = log.back()->rev;
    }
    return std::shared_ptr<const reader>{std::move(made)};
  }

  revision at() const override { return past_->at(); }

  result<std::optional<records::raw_record>> find_raw(table_id table, std::string_view key) const override {
    return past_->find_raw(table, key);
  }

  /// The changed keys come last, because the totals do not depend on the order.
  status scan_raw(table_id table, const records::scan_range& range, const records::raw_visitor& visit) const override {
    const auto changed = changed_.find(table);
    if (changed == changed_.end() || !range.prefix.empty() || !range.after.empty())
      return past_->scan_raw(table, range, visit);
    bool more = true;
    WEIR_CHECK(newest_->scan_raw(table, range, [&](std::string_view key, std::string_view value, revision rev) {
      return more = changed->second.contains(key) || visit(key, value, rev);
    }));
    for (auto key = changed->second.begin(); more && key != changed->second.end(); ++key) {
      WEIR_TRY(const auto row, past_->find_raw(table, *key));
      more = !row || visit(*key, row->value, row->rev);
    }
    return {};
  }

private:
  std::shared_ptr<const reader> newest_, past_;
  std::map<table_id, std::set<std::string, std::less<>>> changed_{
      {table_id::content_groups, {}}, {table_id::buckets, {}}, {table_id::pieces, {}}, {table_id::deals, {}}};
};

/// What the totals need of a group. It reads a member only as the example of a problem.
result<std::optional<records::content_set>> summarized_set(const records::reader& state, records::content_group group) {
  if (group.shared.problem.any() || verdict_of(group.shared) == data_verdict::lost)
    return records::find_set(state, group.id);
  WEIR_TRY(const auto sums, records::totals_of_group(state, group.id));
  group.shared.group = group.id;
  return std::optional{records::content_set{std::move(group.shared),
                                            {},
                                            sums.count,
                                            sums.size,
                                            sums.dag_size,
                                            sums.blocks,
                                            sums.files,
                                            std::move(group.piece)}};
}

/// The revision to count at, before the journal gives the flow. A recovery copies rows table by table, so until its
/// last transaction a content can lack its group and its index rows, and would be missed.
result<revision> first_counted_revision(const records::record_store& store) {
  const auto head = store.head();
  auto first = std::max(store.oldest(), revision{head.value - std::min(head.value, flow_revisions)});
  for (auto after = first; after < head;) {
    WEIR_TRY(const auto log, store.read_log(after));
    for (const auto& t : log)
      if (std::ranges::contains(t->events, event_kind::node_recovered, &event::kind))
        first = t->rev;
    after = log.empty() ? head : log.back()->rev;
  }
  return first;
}

} // namespace

/// What the contents and placements add to the totals. It is only a cache: one that does not fit the journal or this
/// version is ignored.
struct tally::checkpoint {
  static constexpr std::uint32_t version = 1;
  revision at;
  unix_ms time; ///< of that revision
  std::uint64_t local_blocks = 0;
  std::vector<checkpoint_row> sums;
  std::vector<checkpoint_row> places;   ///< named by the piece
  std::vector<checkpoint_row> problems; ///< named by a content that has the problem
  std::vector<problem> causes;          ///< one for each of those
  std::vector<checkpoint_row> flow;
  std::vector<content_id> of_ffs; ///< not part of the sums

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("at", s.at);
    v("time", s.time);
    v("localBlocks", s.local_blocks);
    v("sums", s.sums);
    v("places", s.places);
    v("problems", s.problems);
    v("causes", s.causes);
    v("flow", s.flow);
    v("ofFfs", s.of_ffs);
  }
};

void tally::prepare_stop() {
  constexpr std::uint64_t min_contents = 1000;
  if (changes_since_checkpoint_ != 0)
    save_checkpoint(min_contents);
}

void tally::save_checkpoint(std::uint64_t min_contents) {
  changes_since_checkpoint_ = 0;
  std::uint64_t contents = 0;
  for (const auto& [state, number] : contents_by_state())
    contents += number;
  has_checkpoint_ = has_checkpoint_ || contents - contents_.size() >= min_contents;
  if (!has_checkpoint_ || store_ == nullptr || !failed_read_)
    return;
  checkpoint saved{at_, now_};
  for (const auto& [id, entry] : contents_) {
    saved.of_ffs.emplace_back(id);
    count(entry, -1);
  }
  saved.local_blocks = local_blocks_;
  save_sums("states", owners_, saved.sums);
  save_sums("released", let_go_, saved.sums);
  save_sums("health", health_, saved.sums);
  save_sums("encrypted", encrypted_, saved.sums);
  for (const auto& [id, entry] : contents_)
    count(entry, 1);
  deals_.each_place_count([&](const cid& piece, const owner_id& owner, std::uint32_t number) {
    saved.places.push_back({piece.text(), owner, {number}});
  });
  troubles_.each_counted([&](const trouble& example, std::uint64_t number) {
    saved.problems.push_back({example.subject, example.owner, {number}});
    saved.causes.push_back(example.problem);
  });
  for (const auto& each : steps_)
    for (const auto& [owner, moved] : each.bytes)
      saved.flow.push_back(
          {{}, owner, {static_cast<std::uint64_t>(each.begins), moved[0], moved[1], moved[2], moved[3]}});
  std::vector<records::local_mutation> rows{{checkpoint_table, checkpoint_key, records::encode(saved)}};
  for (const auto* key : earlier_checkpoint_keys)
    rows.push_back({checkpoint_table, key, std::nullopt});
  if (const auto written = store_->local_write(rows, records::durability::lazy); !written)
    spdlog::warn("Cannot save the summary's checkpoint, so the next start is slower: {}", to_string(written.error()));
}

status tally::load_checkpoint() {
  WEIR_TRY(const auto text, store_->local_find(checkpoint_table, checkpoint_key));
  WEIR_TRY(const auto saved, text ? records::decode<checkpoint>(*text) : fail(errc::not_found));
  WEIR_TRY(const auto entry, store_->read_log(revision{saved.at.value - 1}, {.count = 1}));
  if (entry.empty() || entry[0]->time != saved.time)
    return fail(errc::not_found);
  WEIR_TRY(const auto then, recent_state::open(*store_, saved.at));
  reset(saved.at);
  local_blocks_ = saved.local_blocks;
  for (const auto& row : saved.sums)
    if (row.name == "health" || row.name == "encrypted")
      restore_sums(row, row.name == "health" ? health_ : encrypted_);
    else
      restore_sums(row, row.name == "states" ? owners_ : let_go_);
  for (const auto& row : saved.places) {
    WEIR_TRY(const auto piece, cid::parse(row.name));
    deals_.count_places(piece, row.owner, static_cast<std::int64_t>(row.numbers.at(0)));
  }
  for (std::size_t i = 0; i < saved.problems.size(); ++i) {
    WEIR_TRY(auto example, then->get<content>(content_id{saved.problems[i].name}));
    example.value.problem = saved.causes.at(i);
    troubles_.add_counted(counted(example.value).issue, saved.problems[i].numbers.at(0));
  }
  for (const auto& row : saved.flow) {
    if (const auto begins = static_cast<std::int64_t>(row.numbers.at(0));
        steps_.empty() || steps_.back().begins != begins)
      steps_.push_back({begins, {}});
    steps_.back().bytes[row.owner] = {row.numbers.at(1), row.numbers.at(2), row.numbers.at(3), row.numbers.at(4)};
  }
  for (const auto& id : saved.of_ffs) {
    WEIR_TRY(const auto kept, then->get<content>(id));
    put(kept.value, false, true);
  }
  const auto add_group = [&](records::content_group group) -> status {
    WEIR_TRY(const auto set, summarized_set(*then, std::move(group)));
    if (set && set->count != 0)
      load_group(*set);
    return {};
  };
  status added;
  WEIR_CHECK(
      then->each<records::content_group>([&](auto row) { return (added = add_group(std::move(row.value))).ok(); }));
  if (!added)
    return added;
  has_checkpoint_ = true;
  changes_since_checkpoint_ = 0;
  return load_others(*then);
}

void tally::reset(revision at) {
  auto* store = store_;
  *this = tally{checkpoint_interval_};
  store_ = store;
  at_ = at;
  if (store != nullptr && at.value > 0)
    for (const auto& entry : store->read_log(revision{at.value - 1}, {.count = 1}).value_or({}))
      troubles_.set_time(entry->time);
}

status tally::load(const records::reader& r) {
  reset(r.at());
  WEIR_CHECK(load_contents(r));
  return load_others(r);
}

status tally::load_contents(const records::reader& r) {
  return records::each_set(r, [&](const records::content_set& set) -> result<bool> {
    if (set.is_group()) {
      const auto& group = load_group(set);
      count(group.total(), 1);
      troubles_.add_counted(group.shared.issue, group.reported);
    } else {
      put(set.sample, false, true);
    }
    const auto count_place = [&](const stored<placement>& at) {
      deals_.count_places(at.value.piece, set.sample.owner, static_cast<std::int64_t>(set.count));
    };
    WEIR_CHECK(r.each<placement>(count_place, {records::encode_prefix(set.sample.id), {}}));
    return true;
  });
}

status tally::load_others(const records::reader& r) {
  loading_ = &r;
  const auto deals = r.each<deal>([&](const stored<deal>& d) { put(d.value); });
  loading_ = nullptr;
  if (!deals)
    return deals.error();
  WEIR_CHECK(r.each<bucket>([&](const stored<bucket>& b) { put(b.value); }));
  WEIR_CHECK(r.each<ffs::cid_entry>([&](const stored<ffs::cid_entry>& e) { put(e.value); }));
  WEIR_CHECK(r.each<piece_risk>([&](const stored<piece_risk>& risk) { risks_.put(risk.value); }));
  WEIR_TRY(const auto account, r.find<warm::account_record>(warm::account_record::key));
  risks_.set_warm_end(account ? account->value.kept_until : no_epoch);
  WEIR_CHECK(load_running_jobs(r));
  return r.each<piece>([&](const stored<piece>& p) { put(p.value); });
}

status tally::load_running_jobs(const records::reader& r) {
  WEIR_TRY(auto open, r.keys<records::ffs_open_jobs>());
  for (const auto& [scheduler, id, instance] : open) {
    WEIR_TRY(auto job, r.find<ffs::job>({instance, id}));
    if (job && job->value.state == ffs::job_state::in_progress)
      running_jobs_.insert(id.value);
  }
  return {};
}

status tally::load_with_flow(records::record_store& store, unix_ms now) {
  store_ = &store;
  if (!load_checkpoint()) {
    WEIR_TRY(const auto first, first_counted_revision(store));
    const auto then = store.view_at(first);
    if (!then)
      return load(*store.snapshot());
    WEIR_CHECK(load(**then));
  }
  while (at_ < store.head()) {
    WEIR_TRY(const auto log, store.read_log(at_));
    for (const auto& t : log)
      apply(*t);
    if (log.empty())
      break;
  }
  std::erase_if(steps_, [oldest = now.value - flow_kept_ms](const step& s) { return s.begins < oldest; });
  event_counts_.clear(); // since the start
  return {};
}

} // namespace weir::health
