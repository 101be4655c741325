#include "actors/model/gate/exposed_pieces.hpp"

#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/replicas/data_replicas.hpp"

#include <algorithm>

namespace weir::cluster {

namespace {

result<bool> is_exposed_piece(const cluster_context& cluster, const records::reader& state, const piece& p,
                              std::size_t min_holders) {
  WEIR_TRY(const auto holders, holders_of(cluster, state, piece_object(p.cid)));
  if (holders.size() >= min_holders)
    return false;
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  if (std::ranges::any_of(deals, [](const deal& d) { return is_good(d.state) && !awaits_bytes(d); }))
    return false;
  const auto has_other_copy = [&](const content_set& set, std::uint32_t) -> result<bool> {
    const auto& c = set.sample;
    if (c.state > content_state::degraded || (c.terms.own && !p.local)) // such as a CAR that is not stored
      return true;
    return is_content_replicated(state, c.id);
  };
  WEIR_TRY(const bool is_covered, each_placed_set(state, p.cid, has_other_copy));
  return !is_covered;
}

} // namespace

result<std::optional<cid>> find_exposed_successor(const cluster_context& cluster, const records::reader& state,
                                                  const piece& old) {
  WEIR_TRY(const auto two_members, state.list<member>(2));
  const auto min_holders = std::min<std::size_t>(two_members.size(), cluster.settings.replication);
  result<bool> is_exposed = false;
  cid last;
  WEIR_CHECK(state.each<piece>([&](const stored<piece>& p) {
    last = p.value.cid;
    const bool is_older = p.value.created < old.created && p.value.created_at <= old.created_at;
    if (last != old.cid && !is_older && p.value.state != piece_state::retired)
      is_exposed = is_exposed_piece(cluster, state, p.value, min_holders);
    return is_exposed && !*is_exposed;
  }));
  WEIR_TRY(const bool is_found, std::move(is_exposed));
  return is_found ? std::optional{last} : std::nullopt;
}

} // namespace weir::cluster
