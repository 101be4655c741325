#include "actors/store/member_copies/dag_copy.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/replicas/batches.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/holdings/fetched_blocks.hpp"
#include "actors/store/holdings/holdings.hpp"
#include "actors/store/holdings/pieces/rehashed_blocks.hpp"
#include "actors/store/member_copies/small_dags.hpp"
#include "messages/actors/dag_fetcher.hpp"
#include "messages/support/log.hpp"

namespace weir::cluster {

namespace {

/// The other members that have the content's blocks or one of its pieces. None if this member has all of it.
result<std::vector<member>> sources_of_content(const cluster_context& cluster, const records::reader& state,
                                               const content& c) {
  WEIR_TRY(const auto object, find_object_of_content(state, c.id));
  WEIR_TRY(const bool has_blocks, is_holder(cluster, state, object));
  if (has_blocks)
    return std::vector<member>{};
  WEIR_TRY(auto sources, holders_of(cluster, state, object));
  WEIR_TRY(const auto places, places_of(state, c.id));
  const auto parts = places.readable();
  bool has_pieces = !parts.empty();
  for (const auto& part : parts) {
    WEIR_TRY(const bool held, is_holder(cluster, state, piece_object(part.piece)));
    has_pieces = has_pieces && held;
    WEIR_TRY(const auto holders, holders_of(cluster, state, piece_object(part.piece)));
    for (const auto& m : holders)
      if (std::ranges::find(sources, m.id, &member::id) == sources.end())
        sources.push_back(m);
  }
  std::erase_if(sources, [&](const member& m) { return has_pieces || m.id == cluster.self; });
  return sources;
}

} // namespace

temporary_blocks::~temporary_blocks() {
  if (!holder_.value.empty() && (!ledger_.release(holder_) || !ledger_.finish_upload(holder_)))
    spdlog::warn("cannot release the blocks that were copied from other members; they are kept until the next start");
}

status temporary_blocks::open() {
  if (!holder_.value.empty())
    return {};
  holder_ = content_id{d_.world.uuid()};
  return ledger_.start_upload(holder_);
}

status temporary_blocks::copy(const cid& root, const std::vector<member>& sources, const std::stop_token& stop,
                              const std::shared_ptr<std::atomic<std::uint64_t>>& progress) {
  WEIR_CHECK(open());
  const auto blocks = std::make_shared<fetched_blocks>(
      d_.records(), ledger_, holder_, std::make_unique<rehashed_blocks>(ledger_.blocks()), nullptr, use_);
  dag_request request{.root = root, .origins = origins_of(sources), .by_operator = true};
  request.origins_only = true;
  if (progress)
    request.on_progress = [progress](const dag_totals&) { ++*progress; };
  const auto fetched = fetched_blocks::fetch(*d_.cluster->replication->network, request, stop, blocks);
  return fetched ? status{} : status{fetched.error()};
}

status temporary_blocks::borrow(const content& c) {
  return borrow(std::span{&c, 1});
}

status temporary_blocks::borrow(std::span<const content> contents) {
  if (!d_.cluster)
    return {};
  struct transfer {
    std::vector<member> sources;
    std::vector<const content*> contents;
  };
  std::map<std::string, transfer> by_sources;
  for (const auto state = d_.look(); const auto& c : contents) {
    WEIR_TRY(auto sources, sources_of_content(*d_.cluster, *state, c));
    std::string key;
    for (const auto& m : sources)
      key.append(m.id).append(" ");
    if (!sources.empty())
      by_sources.try_emplace(key, transfer{std::move(sources), {}}).first->second.contents.push_back(&c);
  }
  for (const auto& [key, wanted] : by_sources)
    for (const auto& batch : plan_batches(wanted.contents))
      WEIR_CHECK(borrow_batch(batch, wanted.sources));
  return {};
}

status temporary_blocks::borrow_batch(const std::vector<const content*>& batch, const std::vector<member>& sources) {
  WEIR_CHECK(open());
  WEIR_TRY(const auto missing, copy_small_dags(d_, ledger_, batch, sources, holder_));
  for (const auto* c : missing) {
    auto copied = copy(c->cid, sources, {});
    if (copied)
      continue;
    if (copied.error().code != errc::timeout && copied.error().code != errc::not_found)
      return copied;
    return fail(errc::unreachable, std::string{"The members that hold content "}
                                       .append(c->id.value)
                                       .append(" do not deliver it. See `weir cluster peers`."));
  }
  return {};
}

result<bool> temporary_blocks::borrow(const cid& root, const owner_id& owner) {
  if (!d_.cluster)
    return false;
  std::optional<content> found;
  WEIR_CHECK(each_with_cid(*d_.look(), root, [&](const stored<content>& c) -> result<bool> {
    if (c.value.local && !c.value.unverified && (owner.value.empty() || c.value.owner == owner))
      found = c.value;
    return !found;
  }));
  if (found)
    WEIR_CHECK(borrow(*found));
  return found.has_value();
}

status temporary_blocks::give_to(const content_id& id) {
  if (holder_.value.empty())
    return {};
  WEIR_CHECK(move_holdings(d_.records(), holder_, id));
  return ledger_.sync();
}

} // namespace weir::cluster
