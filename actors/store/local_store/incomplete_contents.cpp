#include "actors/store/local_store/incomplete_contents.hpp"

#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/contents/unpacked_contents.hpp"
#include "actors/model/replicas/data_replicas.hpp"

namespace weir::local_store {

namespace {

constexpr std::size_t max_holders_of_block = 1000;

result<std::map<content_id, cid>> with_recorded_problem(const records::reader& state) {
  std::map<content_id, cid> found;
  WEIR_CHECK(each_waiting_set(state, [&](const content_set& set) -> status {
    if (!has_holes(set.sample))
      return {};
    WEIR_TRY(const auto members, records::members_of(state, set));
    for (const auto& member : members)
      found[member.value.id] = member.value.cid;
    return {};
  }));
  return found;
}

/// The records are older than the disk, or the disk is new. A content with active deals has only lost its local copy.
result<transaction_builder> record_absence(const records::reader& state, const content_id& id, const cid& block) {
  using records::fact;
  transaction_builder t;
  WEIR_TRY(const auto c, state.find<content>(id));
  if (!c || !c->value.local)
    return t;
  auto after = c->value;
  if (waits_for_packing(after)) {
    after.problem = {errc::not_found, "Blocks of the content are missing from this node's disk (" + block.text()
                                          + "), and it has no deals. Add the content again from its source."};
    t.update(*c, after);
    t.say(event_kind::content_problem, id.value, after.owner, {fact("message", after.problem.message)});
    t.say(event_kind::content_lost, id.value, after.owner, {fact("name", after.name), fact("cid", after.cid)});
  } else if (after.state == content_state::active && !state.get<placement>({id, old_part})) {
    after.local = false;
    t.update(*c, after);
    t.say(event_kind::content_offloaded, id.value, after.owner,
          {fact("cid", after.cid), fact("size", after.size), fact("missing", block)});
  }
  return t;
}

/// Returns a block that the content still lacks, or an empty CID.
result<cid> find_missing_block(const records::reader& state, piece_shelf& shelf, const content_id& id,
                               const cid& known) {
  WEIR_TRY(const auto c, state.find<content>(id));
  if (!c || !waits_for_packing(c->value))
    return cid{};
  if (!shelf.blocks().has(known))
    return known;
  WEIR_TRY(const auto missing, shelf.ledger().lacking(id));
  return missing.empty() ? cid{} : missing.front();
}

} // namespace

task<nothing> incomplete_contents::load() {
  missing_blocks absent;
  WEIR_CO_CHECK(parts_.env().records().local_scan(
      incomplete_contents_table, {}, [&absent](std::string_view id, std::string_view block) {
        absent.emplace(content_id{std::string{id}}, cid::parse(block).value_or({}));
        return true;
      }));
  for (const auto& entry : absent) {
    WEIR_AWAIT_CHECK(parts_.owner.commit(
        [&entry](const records::reader& state) { return record_absence(state, entry.first, entry.second); }));
    const records::local_mutation row{incomplete_contents_table, entry.first.value, std::nullopt};
    WEIR_CO_CHECK(parts_.env().records().local_write({&row, 1}, records::durability::lazy));
  }
  WEIR_AWAIT(auto recorded, parts_.run([](const domain& d, piece_shelf&) { return with_recorded_problem(*d.look()); }));
  missing_.merge(absent);
  missing_.merge(recorded);
  co_return nothing{};
}

task<nothing> incomplete_contents::add_holders_of(cid block) {
  WEIR_CO_TRY(const auto holders, parts_.shelf->ledger().holders(block, max_holders_of_block));
  const problem damaged{errc::corrupt, "A block of the content is damaged or missing, and there is no other copy ("
                                           + block.text() + "). Add the content again if you still have it."};
  for (const auto& id : holders) {
    WEIR_AWAIT_CHECK(set_problem(id, damaged));
    missing_[id] = block;
  }
  co_return nothing{};
}

task<nothing> incomplete_contents::add_without_holder() {
  const auto find = [](const domain& d, piece_shelf&) -> result<std::vector<content_id>> {
    const auto state = d.look();
    std::vector<content_id> found;
    WEIR_CHECK(each_waiting(*state, [&](const content& c) -> status {
      WEIR_TRY(const auto object, cluster::find_object_of_content(*state, c.id));
      if (waits_for_packing(c) && !has_holes(c) && cluster::has_no_holder(*state, object))
        found.push_back(c.id);
      return status{};
    }));
    return found;
  };
  WEIR_AWAIT(const auto ids, parts_.run(find));
  const problem gone{errc::not_found, "No member of the cluster has the content any more, and it has no deals. Add it "
                                      "again from its source."};
  for (const auto& id : ids)
    WEIR_AWAIT_CHECK(set_problem(id, gone));
  co_return nothing{};
}

task<nothing> incomplete_contents::clear_complete() {
  if (missing_.empty())
    co_return nothing{};
  auto update = [before = missing_](const domain& d, piece_shelf& shelf) -> result<missing_blocks> {
    const auto state = d.look();
    auto now = before;
    for (auto& entry : now) {
      WEIR_TRY(entry.second, find_missing_block(*state, shelf, entry.first, entry.second));
    }
    return now;
  };
  WEIR_AWAIT(const auto now, parts_.run(std::move(update)));
  const problem none;
  for (const auto& entry : now) {
    missing_[entry.first] = entry.second;
    if (!entry.second.empty())
      continue;
    WEIR_AWAIT_CHECK(set_problem(entry.first, none));
    missing_.erase(entry.first);
  }
  co_return nothing{};
}

std::vector<content_id> incomplete_contents::ids() const {
  std::vector<content_id> all;
  all.reserve(missing_.size());
  for (const auto& entry : missing_)
    all.push_back(entry.first);
  return all;
}

/// A content that has such a problem keeps it, so that retries add no events.
task<nothing> incomplete_contents::set_problem(const content_id& id, const problem& now) {
  return parts_.owner.commit([id, now](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto c, state.find<content>(id));
    if (!c || !waits_for_packing(c->value) || has_holes(c->value) == now.any())
      return t;
    auto after = c->value;
    after.problem = now;
    t.update(*c, after);
    t.say(event_kind::content_problem, id.value, after.owner, {records::fact("message", now.message)});
    return t;
  });
}

} // namespace weir::local_store
