// The recovered node has no bytes, so nothing may wait for packing: a content is in pieces with deals, or it is lost.
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/dataset_cleanup.hpp"
#include "actors/model/datasets/replaced_contents.hpp"
#include "actors/model/lifecycle/rollup_records.hpp"
#include "actors/recovery/rebuild/deal_adoption.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "actors/recovery/rebuild/warm_adoption.hpp"
#include "storage/records/group_tables.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

class content_settler {
public:
  explicit content_settler(const step_context& c) : c_{c} {}

  status settle(const records::reader& state, const content& before) {
    if (before.state == content_state::removed)
      return {};
    auto after = before;
    after.local = false;
    WEIR_TRY(auto places, places_of(state, before.id));
    if (places.old && lacks_new_part(places))
      WEIR_CHECK(undo_repacking(state, after, places));
    WEIR_TRY(const bool is_replaced, datasets::is_replaced_content(state, before));
    if (after.owner != catalog_owner && !is_replaced) {
      if (!is_complete(places.parts))
        give_up(after, places.parts);
      count(after, c_.is_stored(places.parts));
    } else if (!c_.is_stored(places.parts)) { // bookkeeping that never reached a provider, or was given up
      reach(after, content_state::removed, c_.chain.head, c_.chain.time);
    }
    if (!records::same_shared_part(before, after))
      c_.writer.batch().put(after, &before);
    return {};
  }

  /// The pieces that contents have moved back to.
  std::set<cid> revived;

private:
  static bool is_complete(const std::vector<placement>& parts) {
    return !parts.empty() && parts.size() == parts.front().parts;
  }

  bool lacks_new_part(const content_places& places) const {
    if (places.old->parts == 1)
      return !c_.is_stored(places.parts);
    return std::ranges::any_of(
        places.parts, [&](const placement& at) { return has_old_place(places, at) && !c_.is_stored(at.piece); });
  }

  /// The new piece never reached a provider, so the old one has to be renewed.
  status undo_repacking(const records::reader& state, content& moved, content_places& places) {
    auto& batch = c_.writer.batch();
    const auto back = places.old.value();
    batch.erase(back);
    for (const auto& at : places.parts)
      batch.erase(at);
    places = {parts_before_move(places), {}};
    for (const auto& at : places.parts)
      batch.put(at, static_cast<const placement*>(nullptr));
    revived.insert(back.piece);
    WEIR_TRY(const auto old, state.get<piece>(back.piece));
    if (moved.encryption == encryption_choice::on && !old.value.encrypted) {
      moved.encryption = encryption_choice::inherit;
      if (!std::exchange(has_warned_, true))
        c_.found.warn("not-reencrypted", "Some contents were being moved into encrypted pieces, and are still in their "
                                         "plain ones. Restore them and run `weir reencrypt` again.");
    }
    return {};
  }

  /// The pieces that have a part of the content are kept as unknown contents.
  void give_up(content& lost, const std::vector<placement>& parts) {
    for (const auto& at : parts) {
      c_.writer.batch().erase(at);
      if (!c_.is_stored(at.piece))
        continue;
      add_unknown_content(c_, at);
      c_.found.unknown.push_back({at.piece, 1, {}});
    }
    if (lost.state == content_state::failed)
      return;
    reach(lost, content_state::failed, c_.chain.head, c_.chain.time);
    lost.lost = true;
    lost.problem = {errc::not_found, "The node was lost before the content had a deal that the recovery could find. "
                                     "Add it again."};
  }

  void count(const content& settled, bool has_deals) {
    auto& found = c_.found;
    if (has_deals && !settled.unverified) {
      ++found.contents;
      found.bytes += settled.size;
    } else if (has_deals) {
      found.contents += settled.name != settled.cid.text() ? 1 : 0;
    } else if (settled.use == content_use::promise && ++found.lost_count <= report::max_listed_lost) {
      found.lost.push_back({settled.id, settled.owner, settled.name});
    }
  }

  const step_context& c_;
  bool has_warned_ = false;
};

status roll_up_piece(const step_context& c, const cid& id) {
  constexpr std::size_t contents_at_once = 2000;
  content_id after;
  do {
    WEIR_TRY(auto t, roll_up(*c.writer.state(), id, c.chain.head, c.chain.time, contents_at_once, after));
    auto changes = t.take();
    changes.events.clear(); // these things happened on the lost node
    WEIR_CHECK(c.writer.commit(std::move(changes)));
  } while (!after.value.empty());
  return {};
}

} // namespace

status settle_contents(const step_context& c) {
  // Groups come first, so that their members need no change and stay in them.
  WEIR_CHECK(c.writer.change_each<records::content_group>(
      [](records::content_group& group) { return std::exchange(group.shared.local, false); }));
  content_settler settler{c};
  // The unknown contents that the pass adds are settled already, so it does no harm if it meets them.
  WEIR_CHECK(c.writer.for_each<content>(
      [&settler](const records::reader& state, const content& record) { return settler.settle(state, record); }));
  std::map<bucket_id, std::vector<cid>> pieces_of_buckets;
  WEIR_CHECK(c.writer.change_each<piece>([&](piece& p) {
    p.local = false;
    if (p.state == piece_state::retired && settler.revived.contains(p.cid))
      p.state = piece_state::built;
    if (c.is_stored(p.cid)) {
      p.awaits_approval = false;
      p.problem = {};
      ++c.found.pieces;
    }
    pieces_of_buckets[p.bucket].push_back(p.cid);
    return true;
  }));
  WEIR_CHECK(c.writer.change_each<bucket>([&](bucket& b) {
    if (b.state == bucket_state::complete)
      return false;
    b.problem = {};
    if (b.ready == bucket_ready::open) {
      b.size = b.count = 0;
      b.due_at = no_epoch;
    } else {
      b.state = bucket_state::complete;
      b.complete_at = c.chain.head;
      b.pieces = pieces_of_buckets[b.id];
    }
    return true;
  }));
  // The root of a commit was a pin, and went with the disk.
  return c.writer.change_each<collection>([&c](collection& record) {
    c.found.entries += record.entries;
    record.committed = {};
    return !std::exchange(record.cid, {}).empty();
  });
}

status settle_deals(const step_context& c) {
  const bool is_listing_complete =
      c.chain.list_deals && std::ranges::count(c.found.warnings, "missing-deals", &warning::code) == 0;
  WEIR_TRY(const auto adopted, adopt_deals(c.chain, c.search, is_listing_complete, c.pieces.providers(), c.writer));
  c.found.deals = adopted.recorded;
  WEIR_CHECK(adopt_warm_storage(c));
  return c.writer.for_each<piece>([&c](const records::reader&, const piece& p) { return roll_up_piece(c, p.cid); });
}

status settle_indexes(const step_context& c) {
  return c.writer.for_each<dataset>([&c](const records::reader& state, dataset set) -> status {
    if (set.state == dataset_state::removed || set.index.empty())
      return {};
    WEIR_TRY(const auto indexes, datasets::indexes_of(state, set.id));
    const content* stored_index = nullptr;
    for (const auto& index : indexes) {
      WEIR_TRY(const auto places, places_of(state, index.id));
      if (places.parts.empty()
          || !std::ranges::all_of(places.parts, [&c](const placement& at) { return c.is_stored(at.piece); }))
        continue;
      if (index.id == set.index_content)
        return {};
      stored_index = &index;
    }
    if (stored_index == nullptr)
      return {};
    set.index = stored_index->cid;
    set.index_content = stored_index->id;
    set.index_is_current = false;
    c.writer.batch().put(set);
    c.found.warn("earlier-index",
                 "No provider has the newest index of the data set " + set.name
                     + ", so it shows the files of an earlier scan. Rescan it when its source is back.");
    return {};
  });
}

} // namespace weir::recovery
