#include "actors/cluster/data/block_copies.hpp"

#include "actors/model/gate/release_gate.hpp"
#include "actors/model/gate/unread_twins.hpp"
#include "actors/model/replicas/batches.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/member_copies/dag_copy.hpp"
#include "actors/store/member_copies/release_check.hpp"
#include "actors/store/member_copies/small_dags.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::cluster {

namespace block_copying {

/// Object id → `replica_batch`, until this member has released its copy. A member that returns after a long time finds
/// neither the batch nor its removed contents in the shared records.
constexpr const char* held_batches_table = "held-batches";
constexpr std::size_t max_released_at_once = 256;

status note_batch(const domain& d, const object_id& id) {
  if (!is_batch(id))
    return {};
  WEIR_TRY(const auto noted, d.records().local_find(held_batches_table, id.value));
  if (noted)
    return {};
  WEIR_TRY(const auto batch, d.look()->find<replica_batch>(id));
  if (!batch)
    return {};
  const records::local_mutation row{held_batches_table, id.value, records::encode(batch->value)};
  return d.records().local_write({&row, 1}, records::durability::lazy);
}

/// The contents that a copy must have. One that was offloaded or removed stays in its batch a little longer.
result<std::vector<content>> required_contents(const records::reader& state, const object_id& id) {
  WEIR_TRY(const auto ids, contents_of(state, id));
  std::vector<content> found;
  found.reserve(ids.size());
  for (const auto& name : ids) {
    WEIR_TRY(auto c, state.find<content>(name));
    if (c && (c->value.local || !is_batch(id)))
      found.push_back(std::move(c->value));
  }
  return found;
}

/// Returns `why` if one of the failed contents is still required, and lists those unless all are affected.
status report_failed(const domain& d, const object_id& id, const std::vector<const content*>& failed, error why,
                     std::vector<content_id>& listed) {
  WEIR_TRY(const auto required, required_contents(*d.look(), id));
  for (const auto* c : failed)
    if (std::ranges::binary_search(required, c->id, {}, &content::id))
      listed.push_back(c->id);
  if (listed.empty())
    return {};
  if (listed.size() == required.size())
    listed.clear();
  return why;
}

status fetch_contents(const domain& d, block_ledger& ledger, const fetch_replica& request,
                      const std::vector<content>& contents) {
  std::vector<const content*> wanted;
  std::ranges::transform(contents, std::back_inserter(wanted), [](const content& c) { return &c; });
  WEIR_TRY(const auto missing, copy_small_dags(d, ledger, std::move(wanted), request.sources));
  if (!missing.empty() && missing.size() < contents.size())
    return report_failed(d, request.object.id, missing, fail(errc::not_found, "No member delivered the content."),
                         *request.failed);
  for (const auto* c : missing) {
    temporary_blocks blocks{d, ledger, disk_use::copy};
    WEIR_CHECK(blocks.copy(c->cid, request.sources, request.stop, request.progress));
    WEIR_CHECK(blocks.give_to(c->id));
  }
  return {};
}

status check_content(block_ledger& ledger, const content& c, const read_observer& on_read) {
  WEIR_TRY(const auto missing, ledger.lacking(c.id));
  if (!missing.empty() || (!ledger.holds_anything(c.id) && c.cid.hash_code() != hash_code::identity))
    return fail(errc::not_found, "Blocks of the content are missing on this member.", c.id.value);
  return on_read ? verify_dag(ledger.blocks(), c.cid, true, on_read) : status{};
}

status release_some(const domain& d, block_ledger& ledger, std::span<const content_id> ids,
                    const object_id& releasing) {
  const auto state = d.look();
  twin_evidence twins; // the evictor reads them, and releases what is held here
  const release_gate gate{d, *state, &twins};
  block_needs needs{*d.cluster, *state};
  std::optional<release_permit> permit;
  std::vector<content_id> permitted;
  for (const auto& id : ids) {
    if (!ledger.holds_anything(id))
      continue;
    WEIR_TRY(const auto object, find_object_of_content(*state, id));
    if (object != releasing && is_replicated(*state, object))
      continue;
    WEIR_TRY(const auto decision, gate.member_blocks(id, needs));
    if (decision.permit) {
      permit.emplace(*decision.permit);
      permitted.push_back(id);
    }
  }
  if (!permit)
    return {};
  WEIR_CHECK(ledger.release_copies(*permit, permitted));
  crash_point("cluster.blocks_released");
  return {};
}

} // namespace block_copying

result<replica_size> fetch_block_copy(const domain& d, block_ledger& ledger, const fetch_replica& request) {
  using namespace block_copying;
  const auto& id = request.object.id;
  WEIR_CHECK(note_batch(d, id));
  WEIR_TRY(const auto contents, required_contents(*d.look(), id));
  const auto fetched = fetch_contents(d, ledger, request, contents);
  // A content that left the batch during the fetch may have been released before its blocks arrived.
  WEIR_TRY(const auto staying, contents_of(*d.look(), id));
  std::vector<content_id> left;
  for (const auto& c : contents)
    if (!std::ranges::binary_search(staying, c.id))
      left.push_back(c.id);
  WEIR_CHECK(release_member_blocks(d, ledger, left));
  if (!fetched)
    return fetched.error();
  return replica_size{request.object.size};
}

status check_block_copy(const domain& d, block_ledger& ledger, const check_replica& request) {
  using namespace block_copying;
  const auto& id = request.object.id;
  (void)note_batch(d, id); // for the member that created it; a full disk must not fail the check
  WEIR_TRY(const auto contents, required_contents(*d.look(), id));
  std::vector<const content*> lost;
  error why;
  for (const auto& c : contents) {
    auto checked = check_content(ledger, c, request.on_read);
    if (checked)
      continue;
    if (checked.error().code != errc::not_found && checked.error().code != errc::corrupt)
      return checked;
    lost.push_back(&c);
    why = checked.error();
  }
  return lost.empty() ? status{} : report_failed(d, id, lost, std::move(why), *request.failed);
}

status release_block_copy(const domain& d, block_ledger& ledger, const object_id& object) {
  using namespace block_copying;
  WEIR_TRY(const auto noted, d.records().local_find(held_batches_table, object.value));
  if (!noted) {
    WEIR_TRY(const auto ids, contents_of(*d.look(), object));
    return release_member_blocks(d, ledger, ids, object);
  }
  WEIR_TRY(const auto batch, records::decode<replica_batch>(*noted));
  WEIR_CHECK(release_member_blocks(d, ledger, batch.contents, object));
  const records::local_mutation row{held_batches_table, object.value, std::nullopt};
  return d.records().local_write({&row, 1}, records::durability::lazy);
}

status release_member_blocks(const domain& d, block_ledger& ledger, std::span<const content_id> ids,
                             const object_id& releasing) {
  while (!ids.empty()) {
    const auto count = std::min(ids.size(), block_copying::max_released_at_once);
    WEIR_CHECK(block_copying::release_some(d, ledger, ids.first(count), releasing));
    ids = ids.subspan(count);
  }
  return {};
}

} // namespace weir::cluster
