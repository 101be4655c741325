#include "actors/store/member_copies/release_check.hpp"

#include "actors/model/replicas/components.hpp"
#include "actors/store/holdings/pieces/rehashed_blocks.hpp"
#include "actors/support/service/ask.hpp"
#include "storage/ipld/links.hpp"

namespace weir::cluster {

namespace {

/// The timeout of a verification assumes that a busy disk delivers this much.
constexpr std::uint64_t min_verified_bytes_per_second = 4 << 20;

status check_can_verify(const cluster_context& cluster, const member_id& id) {
  const auto reports = components_of(cluster).reports();
  const auto report = reports->find(id);
  if (id == cluster.self)
    return {};
  if (report == reports->end() || !report->second.responsive)
    return fail(errc::unreachable, "The member does not respond.", id);
  return {};
}

} // namespace

/// It uses its arguments only before it first waits.
task<nothing> verify_copies(caf::scheduled_actor* self, const cluster_context& cluster, const replicated_object& object,
                            const std::vector<member_id>& members) {
  if (members.empty())
    co_return fail(errc::not_found, "No other member has a copy.", object.id.value);
  for (const auto& id : members)
    WEIR_CO_CHECK(check_can_verify(cluster, id));
  const std::chrono::seconds timeout{60 + object.size / min_verified_bytes_per_second};
  std::vector<task<peer_reply>> calls;
  calls.reserve(members.size());
  for (const auto& id : members)
    calls.push_back(
        ask_actor(self, own_timeout, cluster.peers, peer_call{id, verify_method, object.id.value, timeout}));
  status first_error;
  for (auto& call : calls) {
    WEIR_AWAIT_RESULT(const auto answer, std::move(call));
    first_error = first_error ? to_status(answer) : first_error;
  }
  co_return to_result(first_error);
}

status verify_dag(block_store& blocks, const cid& root, bool recursive, const read_observer& on_read) {
  rehashed_blocks source{blocks};
  status damage;
  bytes block;
  WEIR_CHECK(walk_dag(root, [&](const cid& id, std::vector<cid>& links) -> status {
    auto read = source.get(id, block);
    if (read) {
      WEIR_CHECK(on_read(block.size()));
      return recursive ? links_of(id, block, links) : status{};
    }
    if (read.error().code != errc::corrupt && read.error().code != errc::not_found)
      return read;
    damage = read;
    return {};
  }));
  return damage;
}

} // namespace weir::cluster
