// Records what the name lists of the chosen history have and the catalog lacks. docs/internals/recovery.md has the
// rules.
#include "actors/model/accounts/users.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/recovery/rebuild/counted_warning.hpp"
#include "actors/recovery/rebuild/gap_repair.hpp"
#include "actors/recovery/rebuild/name_merger.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "storage/records/sync_run_table.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// The parts of a content that the lists of one packing have named so far.
struct listed_parts {
  content record;
  std::map<std::uint32_t, placement> found;

  bool is_whole() const { return found.size() == found.begin()->second.parts; }
};

/// The one earlier part that the listed ones replace, if their last ones are all the others.
std::optional<placement> find_moved_part(std::vector<placement> before, const listed_parts& after) {
  auto last = after.found.rbegin();
  for (; before.size() > 1 && last != after.found.rend(); ++last)
    if (std::erase_if(before, [&last](const placement& at) { return at.piece == last->second.piece; }) != 1)
      return std::nullopt;
  return last == after.found.rend() ? std::nullopt : std::optional{before.front()};
}

class list_adopter {
public:
  list_adopter(const step_context& c, const catalog_coverage& coverage)
      : c_{c}, coverage_{coverage}, staged_{c.writer} {}

  status adopt(const remote_piece& remote) {
    remote_ = &remote;
    WEIR_TRY(const auto known, staged_.find<piece>(remote.id));
    is_new_piece_ = !known;
    piece_ = known.value_or(record_of_remote_piece(c_, remote));
    piece_.bucket = list().bucket;
    piece_.names = {list().lineage, list().at};
    WEIR_CHECK(staged_.put(piece_));
    names_.emplace(staged_, coverage_, list(), merged_);
    encrypted::name_list_visitor visitor;
    visitor.collection = [this](const encrypted::listed_collection& listed) -> status {
      WEIR_TRY(const auto owner, coverage_.covers(list()) ? owner_state::deleted : admit_owner(listed.record.owner));
      return owner == owner_state::present ? names_->add_collection(listed) : status{};
    };
    visitor.content = [this](const encrypted::listed_content& listed) { return add_content(listed); };
    visitor.name = [this](const encrypted::listed_name& name) -> status {
      WEIR_CHECK(staged_.commit_if_full());
      return takes_names_ ? names_->add_name(name) : status{};
    };
    WEIR_CHECK(c_.pieces.read_list(remote, visitor));
    if (!coverage_.covers(list())) {
      ++c_.found.listed.pieces;
      c_.found.listed.newest = list();
    }
    return staged_.put(piece_);
  }

  /// Returns the collections whose totals have to be counted again.
  result<std::set<collection_id>> finish() {
    for (const auto& [packing, parts] : split_)
      WEIR_CHECK(add_incomplete(parts));
    WEIR_CHECK(settle_displaced());
    WEIR_CHECK(staged_.commit());
    for (const auto& [id, places] : unowned_) {
      for (const auto& at : places) {
        add_unknown_content(c_, at);
        WEIR_CHECK(c_.writer.commit_if_full());
      }
      c_.found.unknown.push_back({id, places.size(), {}});
    }
    // The shares divide what was free of a quota. The next upload divides it again.
    WEIR_CHECK(c_.writer.erase_each<accounts::quota_share>([](const auto&, const auto&) { return true; }));
    new_users_.report_to(c_.found, "recovered-users", "The catalog lacks the accounts of these owners",
                         "They were created without a password, keys, a quota or a budget.");
    return std::move(merged_.collections);
  }

private:
  enum class owner_state : std::uint8_t { present, deleted, unknown_tenant };

  const piece_list& list() const { return *remote_->list; }

  /// Creates the account of a user that the catalog lacks. It has no credential and is no admin.
  result<owner_state> admit_owner(const owner_id& owner) {
    if (const auto tenant = ffs::instance_of(owner); !tenant.value.empty()) {
      WEIR_TRY(const auto instance, staged_.find<ffs::instance>(tenant));
      return instance ? owner_state::present : owner_state::unknown_tenant;
    }
    if (accounts::parse_user_name(owner.value).value_or({}) != owner)
      return owner_state::present;
    WEIR_TRY(const auto account, staged_.find<accounts::user>(owner));
    if (account)
      return account->deleting || account->deleted ? owner_state::deleted : owner_state::present;
    new_users_.add(owner.value);
    WEIR_CHECK(staged_.put(accounts::user{.name = owner, .created = list().time}));
    return owner_state::present;
  }

  /// Whether a content that the records lack gets a record. FFS needs its entry and config, which no list has, and
  /// the marker of an unreadable part would let the node give that part up. Those become unknown contents.
  result<bool> admit_content(const content& listed, const placement& at) {
    if (coverage_.outranks(list(), listed)) // it was removed, and its record collected or erased
      return false;
    WEIR_TRY(const auto owner, admit_owner(listed.owner));
    if (owner == owner_state::deleted || (listed.owner == catalog_owner && !remote_->part.exists()))
      return false;
    if (owner == owner_state::present && !listed.terms.own)
      return true;
    unowned_[at.piece].push_back(at);
    return false;
  }

  content packed_record(const content& listed, const std::optional<content>& known) const {
    auto made = known.value_or(listed);
    if (!known) {
      made.bucket = list().bucket;
      reach(made, content_state::stored, listed.created_at, listed.created);
    } else if (!coverage_.outranks(list(), listed) && !made.terms.own) {
      made.name = listed.name;
      made.copies = listed.copies;
      made.providers = listed.providers;
    } else if (made.state == content_state::stored && !made.terms.own) { // its group was in a missing part
      made.bucket = list().bucket;
      made.copies = listed.copies;
      made.providers = listed.providers;
    }
    if (made.state < content_state::packed || made.state == content_state::failed)
      reach(made, content_state::packed, piece_.created_at, list().time);
    made.encryption = encryption_choice::on;
    made.problem = {};
    made.failing_since = no_epoch;
    return made;
  }

  status add_content(const encrypted::listed_content& listed) {
    WEIR_CHECK(staged_.commit_if_full());
    takes_names_ = false;
    const auto& id = listed.record.id;
    const placement at{id, listed.part, listed.parts, piece_.cid, 0, 0, remote_->directory.data_size, listed.root};
    if (is_new_piece_ && !listed.record.terms.own)
      piece_.providers = listed.record.providers;
    WEIR_TRY(const auto known, staged_.find<content>(id));
    WEIR_TRY(const bool is_wanted, known ? known->state != content_state::removed : admit_content(listed.record, at));
    if (!is_wanted)
      return {};
    const auto packing = split_.try_emplace({id, list().at, listed.parts}).first;
    packing->second.record = packed_record(listed.record, known);
    packing->second.found.emplace(listed.part, at);
    WEIR_CHECK(add_reused(listed, packing->second));
    if (!listed.record.terms.own)
      piece_.copies = std::max(piece_.copies, packing->second.record.copies);
    if (!packing->second.is_whole()) // until then it must not take the path of a file that is whole
      return {};
    WEIR_CHECK(add_whole(split_.extract(packing).mapped()));
    c_.found.listed.contents += !known && listed.record.owner != catalog_owner ? 1 : 0;
    takes_names_ = !coverage_.covers(list());
    return takes_names_ && known && listed.has_all_names ? names_->remove_names_of(id) : status{};
  }

  /// The last parts can lie in earlier pieces, which only this list says. One that no provider has stays missing.
  status add_reused(const encrypted::listed_content& listed, listed_parts& parts) {
    auto number = listed.parts - static_cast<std::uint32_t>(listed.reused.size());
    for (const auto& earlier : listed.reused) {
      const placement at{listed.record.id, number++, listed.parts, earlier.piece, 0, 0, earlier.length, earlier.root};
      if (!c_.is_stored(at.piece) || at.piece == piece_.cid)
        continue;
      parts.found.emplace(at.part, at);
      WEIR_TRY(auto in, staged_.find<piece>(at.piece));
      if (in && in->state == piece_state::retired) { // the catalog has it between an overwrite and this packing
        in->state = piece_state::built;
        WEIR_CHECK(staged_.put(*in));
      }
    }
    return {};
  }

  /// A content that providers have in an earlier piece was repacked. That piece keeps it until the new one is safe.
  status add_whole(listed_parts parts) {
    WEIR_TRY(const auto places, places_of(staged_.state(), parts.record.id));
    if (!c_.is_stored(places.parts))
      return place(parts, places);
    const auto& old = places.parts.front();
    WEIR_TRY(const auto in, staged_.find<piece>(old.piece));
    const bool is_earlier = !in || in->names.lineage != list().lineage || in->names.at < list().at;
    const bool may_move = coverage_.covers(list()) ? is_new_piece_ : !coverage_.outranks(list(), old);
    if (auto left = find_moved_part(places.parts, parts); left && is_earlier && may_move && !parts.record.terms.own) {
      left->part = old_part;
      WEIR_CHECK(place(parts, places));
      return staged_.put(*left);
    }
    // A split content is packed again whole only after one of its pieces has stopped returning its bytes.
    if (is_earlier && may_move && in && in->encrypted && in->names.lineage == list().lineage && !parts.record.terms.own)
      return place(parts, places);
    if (in && !in->encrypted)
      parts.record.encryption = encryption_choice::inherit;
    return staged_.put(parts.record);
  }

  status place(const listed_parts& parts, const content_places& before) {
    for (const auto& at : before.parts)
      staged_.erase(at);
    // Either its new piece is not with providers, or the old place stood beside the parts that are replaced.
    if (before.old && (before.old->piece == parts.found.begin()->second.piece || before.old->parts != 1))
      staged_.erase(*before.old);
    for (const auto& [number, at] : parts.found)
      WEIR_CHECK(staged_.put(at));
    return staged_.put(parts.record);
  }

  /// `settle_contents` lists the content as lost, and keeps the parts that providers have.
  status add_incomplete(const listed_parts& parts) {
    WEIR_TRY(const auto places, places_of(staged_.state(), parts.record.id));
    if (places.parts.empty() && !places.old)
      WEIR_CHECK(place(parts, places));
    return staged_.commit_if_full();
  }

  /// A file whose path a newer one has taken was overwritten or moved, and no list tells which. It is kept if providers
  /// have it.
  status settle_displaced() {
    counted_warning kept;
    for (const auto& id : merged_.displaced) {
      WEIR_TRY(auto record, staged_.find<content>(id));
      WEIR_TRY(const bool has_path, collections::is_in_collection(staged_.state(), id));
      if (!record || has_path || record->state == content_state::removed)
        continue;
      WEIR_TRY(const auto places, places_of(staged_.state(), id));
      if (places.old || c_.is_stored(places.parts)) {
        kept.add(id.value);
        continue;
      }
      record->local = false;
      reach(*record, content_state::removed, c_.chain.head, c_.chain.time);
      WEIR_CHECK(staged_.put(*record));
      WEIR_CHECK(staged_.commit_if_full());
    }
    kept.report_to(c_.found, "replaced-files", "Newer files have taken the paths of these contents",
                   "They may have been moved, so they are kept without a path. Remove those that you do not need.");
    return {};
  }

  const step_context& c_;
  const catalog_coverage& coverage_;
  staged_records staged_;
  merged_names merged_;
  std::map<std::tuple<content_id, revision, std::uint32_t>, listed_parts> split_;
  std::map<cid, std::vector<placement>> unowned_;
  counted_warning new_users_;

  // Of the list that is being read.
  const remote_piece* remote_ = nullptr;
  piece piece_;
  bool is_new_piece_ = false;
  std::optional<name_merger> names_;
  bool takes_names_ = false; ///< of its latest content
};

result<catalog_coverage> read_coverage(const step_context& c, std::span<const cid> applied) {
  std::vector<catalog_part> parts;
  for (const auto& id : applied)
    parts.push_back(c.pieces.carrier(id).part);
  catalog_coverage coverage{std::move(parts)};
  std::set<std::string> later_runs;
  for (auto i = coverage.exact_parts(); i < applied.size(); ++i) {
    part_visitor visitor;
    visitor.row = [&, i](const mutation& row) {
      if (row.table == table_id::sync_runs)
        later_runs.insert(row.key);
      coverage.add_row(i, row);
      return status{};
    };
    WEIR_CHECK(c.pieces.read(c.pieces.carrier(applied[i]), visitor));
  }
  // A missing part may have had changes that the totals of a later run do not show.
  WEIR_CHECK(c.writer.change_each<sync_run>([&later_runs](sync_run& run) {
    return later_runs.contains(records::table_of<sync_run>::encoded_key(run)) && !std::exchange(run.is_altered, true);
  }));
  return coverage;
}

/// Revisions order the lists of one lineage, and the clock orders the lineages. A copy of a list has later deals.
void sort_oldest_first(std::vector<const remote_piece*>& listed) {
  std::map<std::string, unix_ms> began;
  for (const auto* p : listed) {
    auto& time = began.try_emplace(p->list->lineage, p->list->time).first->second;
    time = std::min(time, p->list->time);
  }
  std::ranges::sort(listed, {}, [&began](const remote_piece* p) {
    const auto& list = *p->list;
    return std::tuple{began.at(list.lineage), list.lineage.empty() ? list.time : unix_ms{}, list.at,
                      p->deals.front().id, p->deals.front().sector};
  });
}

result<std::vector<const remote_piece*>> choose_name_lists(const step_context& c, bool has_gap) {
  const auto state = c.writer.state();
  std::vector<const remote_piece*> chosen;
  counted_warning foreign, bad;
  std::vector<remote_piece*> needed;
  for (auto& [id, remote] : c.pieces.all()) {
    WEIR_TRY(const auto known, state->find<piece>(id));
    if (known) {
      WEIR_TRY(const auto packed, state->find<bucket>(known->value.bucket));
      const bool is_placed = !has_gap && (!packed || packed->value.state == bucket_state::complete);
      if (is_placed || known->value.state == piece_state::retired)
        continue;
    }
    needed.push_back(&remote);
  }
  c.pieces.probe_lists(needed);
  for (const auto* each : needed) {
    const auto& remote = *each;
    WEIR_TRY(const auto known, state->find<piece>(remote.id));
    const auto& list = remote.list;
    if (list && c.history.includes(list->lineage, list->at, list->time)
        && (list->has_current_key || precedes(*list, c.found.newest)))
      chosen.push_back(&remote);
    else if (!known && (list ? list->added != unix_ms{} : !remote.list_problem.empty()))
      (list ? foreign : bad).add(remote.id.text());
  }
  foreign.report_to(c.found, "unused-name-lists", "The name lists of these pieces belong to another history",
                    "The pieces are kept, and what the catalog lacks of them is named by its CID.");
  bad.report_to(c.found, "bad-name-list", "The name lists of these pieces are unreadable or not authentic",
                "The pieces are kept, and what the catalog lacks of them is named by its CID. If their providers are "
                "down, repeat the recovery later.");
  sort_oldest_first(chosen);
  return chosen;
}

} // namespace

status adopt_name_lists(const step_context& c, std::span<const cid> applied) {
  WEIR_TRY(const auto coverage, read_coverage(c, applied));
  if (coverage.has_gap())
    WEIR_CHECK(dissolve_groups(c.writer));
  WEIR_TRY(const auto chosen, choose_name_lists(c, coverage.has_gap()));
  list_adopter adopter{c, coverage};
  for (const auto* remote : chosen) {
    c.chain.progress("Applying the name list of piece " + remote->id.text());
    WEIR_CHECK(adopter.adopt(*remote));
  }
  WEIR_TRY(const auto changed, adopter.finish());
  if (coverage.has_gap())
    WEIR_CHECK(erase_dangling_records(c.writer));
  return c.writer.for_each<collection>([&](const records::reader&, const collection& record) {
    return coverage.has_gap() || changed.contains(record.id) ? repair_collection(c.writer, record) : status{};
  });
}

} // namespace weir::recovery
