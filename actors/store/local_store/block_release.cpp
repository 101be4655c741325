#include "actors/store/local_store/block_release.hpp"

#include "actors/model/gate/release_gate.hpp"
#include "actors/store/content/local_copy_changes.hpp"
#include "actors/store/holdings/pieces/moves.hpp"
#include "actors/support/held_releases.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr const char* released_groups_table = "released-groups"; // group → `release_mark`

/// It changes when the group is offloaded or restored, and when a member joins.
std::string release_mark(const content_set& set) {
  return (set.sample.local ? "local " : "dropped ") + std::to_string(set.members_rev.value);
}

status write_release_mark(const domain& d, const group_id& group, std::optional<std::string> mark) {
  if (group.value.empty())
    return {};
  const records::local_mutation row{released_groups_table, group.value, std::move(mark)};
  return d.records().local_write({&row, 1}, records::durability::lazy);
}

bool lacks_release_mark(const domain& d, const content_set& group) {
  const auto mark = d.records().local_find(released_groups_table, group.group().value);
  return !mark || *mark != release_mark(group);
}

bool may_hold_blocks(const domain& d, const block_ledger& ledger, const content_set& set) {
  return set.is_group() ? lacks_release_mark(d, set) : ledger.holds_anything(set.sample.id);
}

void unlist_held_content(const domain& d, const std::string& id) {
  if (d.held)
    d.held->set({"content", id, {}});
}

status remove_marks_of_dissolved_groups(const domain& d, const records::reader& state) {
  std::vector<records::local_mutation> rows;
  WEIR_CHECK(d.records().local_scan(released_groups_table, {}, [&](std::string_view group, std::string_view) {
    if (const auto found = state.find_raw(table_id::content_groups, group); found && !*found)
      rows.push_back({released_groups_table, std::string{group}, std::nullopt});
    return true;
  }));
  return rows.empty() ? status{} : d.records().local_write(rows, records::durability::lazy);
}

bool is_local_and_packed(const content& c) {
  return c.local && c.state >= content_state::packed && c.state <= content_state::degraded;
}

/// False also if the records cannot be read.
bool is_still_packed(const records::reader& state, const content_set& set) {
  const auto group = state.get<records::content_group>(set.group());
  const auto edits = state.find_raw(table_id::group_edits, set.group().value);
  return group && edits && (*edits ? (*edits)->rev : revision{}) == set.members_rev
         && group->value.piece == set.group_piece && is_local_and_packed(group->value.shared);
}

/// Releases groups of one piece together, which reads the ledger in its order. It gives up once one of them changes.
status release_together(const domain& d, piece_shelf& shelf, const records::reader& state,
                        const std::vector<content_set>& groups) {
  constexpr std::size_t blocks_per_check = 1024;
  std::vector<content_id> members;
  for (const auto& set : groups) {
    WEIR_TRY(auto ids, records::member_ids(state, set, set.count));
    std::ranges::move(ids, std::back_inserter(members));
  }
  std::size_t blocks = 0;
  bool is_valid = true;
  const auto is_outdated = [&] {
    if (is_valid && blocks++ % blocks_per_check == 0)
      is_valid = !*d.stopping && std::ranges::all_of(groups, [now = d.look()](const content_set& set) {
        return is_still_packed(*now, set);
      });
    return !is_valid;
  };
  WEIR_TRY(const bool is_complete, shelf.release_packed(state, members, is_outdated));
  if (is_complete)
    for (const auto& set : groups)
      WEIR_CHECK(write_release_mark(d, set.group(), release_mark(set)));
  return check_running(d);
}

/// Selects the local groups that may hold blocks, without reading a member.
records::group_filter unreleased_groups(const domain& d, const records::reader& state) {
  return [&d, &state](const content& shared) {
    if (!shared.local)
      return false;
    const auto edits = state.find_raw(table_id::group_edits, shared.group.value);
    return !edits || lacks_release_mark(d, {.sample = shared, .members_rev = *edits ? (*edits)->rev : revision{}});
  };
}

status release_packed_groups(const domain& d, piece_shelf& shelf, const cid& piece_id) {
  constexpr std::size_t max_groups = 16;
  const auto state = d.look();
  std::vector<content_set> groups;
  const auto add = [&](const content_set& set) -> result<bool> {
    if (set.is_group() && is_local_and_packed(set.sample))
      groups.push_back(set);
    if (groups.size() == max_groups)
      WEIR_CHECK(release_together(d, shelf, *state, std::exchange(groups, {})));
    return set.is_group();
  };
  WEIR_CHECK(records::each_set_of_piece_if(*state, piece_id, unreleased_groups(d, *state), add));
  return release_together(d, shelf, *state, groups);
}

} // namespace

status each_possible_holder(const records::reader& state, const block_ledger& ledger,
                            const records::group_filter& wanted, const holder_visitor& visit) {
  constexpr std::size_t max_holders = 1024;
  std::vector<content_id> holders{content_id{}};
  do {
    if (holders.size() > max_holders)
      return records::each_set_if(state, wanted, [&visit](const content_set& set) { return visit(set, false); });
    WEIR_TRY(auto next, ledger.next_holder(holders.back()));
    holders.push_back(std::move(next));
  } while (!holders.back().value.empty());
  return each_share(state, std::span{holders}.subspan(1, holders.size() - 2),
                    [&visit](const set_share& share) { return visit(share.set, true); });
}

status check_running(const domain& d) {
  return d.stopping->load() ? status{fail(errc::cancelled, "The node is stopping.")} : status{};
}

status release_packed_blocks(const domain& d, piece_shelf& shelf, const cid& piece_id) {
  if (d.cluster) // the references are this member's replica, which the registrar releases
    return {};
  const auto lock = shelf.lock_moves();
  const auto moves = shelf.moves();
  if (moves.contains(piece_id))
    return {};
  WEIR_CHECK(release_packed_groups(d, shelf, piece_id));
  const auto release_alone = [&](const content_set& listed) -> result<bool> {
    WEIR_CHECK(check_running(d));
    if (!listed.sample.local || !may_hold_blocks(d, shelf.ledger(), listed))
      return true;
    const auto state = d.look(); // a member may have left the piece since the scan began
    WEIR_TRY(const auto set, records::find_set(*state, listed.key()));
    WEIR_TRY(const auto moving, count_moves(moves, *state, listed.sample.id)); // this may be its old piece
    if (!set || moving > 0)
      return true;
    WEIR_TRY(const auto members, records::member_ids(*state, *set, set->count));
    WEIR_TRY(const bool is_complete, shelf.release_packed(*state, members));
    if (is_complete)
      WEIR_CHECK(write_release_mark(d, set->group(), release_mark(*set)));
    return true;
  };
  const auto state = d.look();
  return records::each_set_of_piece_if(*state, piece_id, unreleased_groups(d, *state), release_alone);
}

status release_dropped_blocks(const domain& d, piece_shelf& shelf, const std::string& key, block_release_pass& pass) {
  WEIR_CHECK(check_running(d));
  auto& ledger = shelf.ledger();
  const auto lock = shelf.lock_moves();
  const auto moves = shelf.moves();
  const auto state = d.look();
  WEIR_TRY(const auto set, records::find_set(*state, key));
  if (!set || set->sample.local || set->sample.id.value != key)
    unlist_held_content(d, key);
  if (!set)
    return {};
  if (set->sample.local) {
    unlist_held_content(d, set->sample.id.value);
    return write_release_mark(d, set->group(), std::nullopt);
  }
  WEIR_TRY(const auto moving, count_moves(moves, *state, set->sample.id));
  if (moving > 0 && set->sample.state != content_state::removed) {
    pass.held.insert(set->sample.id);
    return {};
  }
  if (set->sample.state == content_state::removed)
    crash_point("remove.before_drop");
  else
    crash_point("offload.before_drop");
  WEIR_TRY(const auto members, records::member_ids(*state, *set, set->count));
  const bool is_forced = pass.forced.contains(key);
  pass.twins.is_exempt = [&ledger, is_forced](const content_id& id) { return is_forced || !ledger.holds_anything(id); };
  WEIR_TRY(const auto decision, release_gate(d, *state, &pass.twins).content_blocks(set->sample, members, is_forced));
  std::optional mark{release_mark(*set)};
  if (decision.permit) {
    WEIR_CHECK(ledger.release_copies(*decision.permit, members));
  } else if (std::ranges::any_of(members, [&](const content_id& id) { return ledger.holds_anything(id); })) {
    pass.held.insert(set->sample.id);
    for (const auto& id : decision.to_check)
      pass.awaited_checks[id].insert(key);
    mark.reset();
  } else {
    unlist_held_content(d, set->sample.id.value);
  }
  crash_point("offload.after_drop");
  return write_release_mark(d, set->group(), std::move(mark));
}

status release_all_dropped_blocks(const domain& d, piece_shelf& shelf, block_release_pass& pass) {
  const auto& ledger = shelf.ledger();
  const auto is_dropped = [](const content& shared) { return !shared.local; };
  status first_failure;
  WEIR_CHECK(each_possible_holder(*d.look(), ledger, is_dropped, [&](const content_set& set, bool) -> result<bool> {
    WEIR_CHECK(check_running(d));
    if (!set.sample.local && may_hold_blocks(d, ledger, set))
      if (auto released = release_dropped_blocks(d, shelf, set.key(), pass); first_failure)
        first_failure = std::move(released);
    return true;
  }));
  if (!first_failure)
    return first_failure.error();
  return remove_marks_of_dissolved_groups(d, *d.look());
}

status forget_released_groups(const domain& d, const records::reader& state, const cid& piece_id) {
  return records::each_set_of_piece(state, piece_id, [&d](const content_set& set) -> result<bool> {
    if (set.sample.local)
      WEIR_CHECK(write_release_mark(d, set.group(), std::nullopt));
    return set.is_group();
  });
}

} // namespace weir
