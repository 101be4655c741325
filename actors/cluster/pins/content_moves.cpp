#include "actors/cluster/pins/content_moves.hpp"

#include "actors/cluster/members/member_service.hpp"
#include "actors/model/replicas/allocation.hpp"
#include "actors/model/replicas/data_replicas.hpp"

#include <set>

namespace weir::cluster {

namespace {

/// A content is replicated as blocks, as pieces, or for a while as both.
status add_objects_of(const records::reader& state, const content_id& id, std::set<object_id>& into) {
  WEIR_TRY(const auto found, state.find<content>(id));
  if (!found || found->value.state == content_state::removed)
    return no_such("content", id.value);
  if (!found->value.local)
    return fail(errc::precondition, "The content is offloaded, so no member has it. Restore it first.", id.value);
  WEIR_TRY(auto blocks, find_object_of_content(state, id));
  into.insert(std::move(blocks));
  WEIR_TRY(const auto pieces, complete_pieces_of(state, id));
  for (const auto& piece_id : pieces)
    into.insert(piece_object(piece_id));
  return {};
}

/// The member is preferred only for this choice, because the preferred members of a piece are those that serve it.
status allocate_to(const records::reader& state, const roster& members, const member& to,
                   const stored<replicated_object>& before, transaction_builder& t) {
  if (std::ranges::contains(before.value.allocations, to.id))
    return {};
  auto after = before.value;
  after.preferred.push_back(to.id);
  after.allocations.push_back(to.id);
  WEIR_TRY(const auto replicas, replicas_of(state, after.id));
  reallocate(after, before.rev, members, replicas);
  if (!std::ranges::contains(after.allocations, to.id))
    return fail(errc::precondition,
                "The member cannot take a copy. It must respond, have room and the role core, and not be draining.",
                to.name);
  after.preferred = before.value.preferred;
  after.reason = "it was moved to member " + to.name;
  write_object(before, after, t);
  return {};
}

} // namespace

task<nothing> move_contents(const request_context& c, const move_contents_request& q) {
  WEIR_CHECK(require_replication(c.env().cluster.get()));
  return c.commit([cluster = c.env().cluster, q](const records::reader& state) -> result<transaction_builder> {
    WEIR_TRY(const auto to, find_member(state, q.member));
    WEIR_TRY(const auto members, read_roster(*cluster, state));
    std::set<object_id> objects;
    for (const auto& id : q.contents)
      WEIR_CHECK(add_objects_of(state, id, objects));
    transaction_builder t;
    for (const auto& id : objects) {
      WEIR_TRY(const auto before, state.find<replicated_object>(id));
      if (before)
        WEIR_CHECK(allocate_to(state, members, to.value, *before, t));
    }
    return t;
  });
}

} // namespace weir::cluster
