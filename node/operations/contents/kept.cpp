#include "node/operations/contents/kept.hpp"

#include "actors/cluster/data/user_blocks.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/contents/unverified.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/store/retrieval/block_search.hpp"
#include "messages/actors/block_reads.hpp"
#include "node/operations/core/hot_reads.hpp"
#include "storage/hash/cid_names.hpp"

namespace weir::api {

namespace {

/// A content of the caller's: local ones first, unverified ones late, and a data set's CAR with that root last.
result<std::optional<content>> content_of(const caller& who, const records::reader& r, const std::vector<cid>& names) {
  std::optional<content> best;
  bool is_best_a_car = false;
  const auto can_improve = [&] { return !best || is_best_a_car || best->unverified || !best->local; };
  const auto visit = [&](const records::stored<content>& found) -> result<bool> {
    if (!who.sees(found.value.owner) || found.value.state == content_state::removed)
      return can_improve();
    WEIR_TRY(const auto mark, datasets::managed_content(r, found.value.id));
    const bool is_car = mark && !mark->is_index;
    if (!best || (is_car == is_best_a_car ? best->unverified || (found.value.local && !best->local) : is_best_a_car)) {
      best = found.value;
      is_best_a_car = is_car;
    }
    return can_improve();
  };
  for (const auto& name : names)
    WEIR_CHECK(each_with_cid(r, name, visit));
  return best;
}

result<std::optional<kept_dag>> pinned(const context& c, const std::vector<cid>& names) {
  for (const auto& name : names) {
    WEIR_TRY(auto p, find_pin(*c.node->commits.records, pins_as(c.who.owner), name));
    if (p)
      return std::optional{kept_dag{{p->owner, {}, {}, {}, name}, p->name.empty() ? name.text() : p->name}};
  }
  return std::optional<kept_dag>{};
}

std::optional<kept_dag> kept_hot(const context& c, const records::reader& r, const std::vector<cid>& names) {
  if (!c.who.instance.value.empty())
    for (const auto& name : names)
      if (auto read = hot_read(r, c.who.instance, name))
        return kept_dag{*std::move(read), name.text()};
  return {};
}

/// Searches on the retriever's thread. A failed search is not-found too, because its error would reveal that another
/// owner's block is in the same piece.
task<kept_dag> find_inner_block(const context& c, cid block, read_from from, bool caller_checks_links) {
  const bool links_are_safe = c.who.admin || block.codec() == codec::raw;
  const search_scope scope{c.who.owner, c.who.instance, c.who.admin, !links_are_safe && !caller_checks_links};
  const auto search = std::make_shared<block_search>(c.node->commits.records, scope, block);
  run_read_step request{[search](block_source& blocks) { return search->run(blocks); }, from,
                        std::make_shared<read_session>()};
  WEIR_AWAIT_RESULT(const auto ran, ask_actor(c.self, slow_ask_time, c.node->actors.retriever, std::move(request)));
  if (!ran && (ran.error().code == errc::overloaded || ran.error().code == errc::shutting_down))
    co_return ran.error();
  if ((!ran || !search->found()) && c.node->cluster) { // only the members that hold an unpacked block know whose it is
    auto with_links = scope;
    with_links.by_link = !links_are_safe;
    WEIR_AWAIT_RESULT(const auto owner,
                      cluster::find_block_holder(c.self, *c.node->cluster, *c.newest(), with_links, block));
    if (owner)
      co_return kept_dag{{*owner, {}, {}, {}, block}, block.text(), true, true};
  }
  if (!ran || !search->found())
    co_return fail(errc::not_found, "None of your contents or pins contains this CID.", block.text());
  const auto& holder = *search->found();
  co_return kept_dag{
      {holder.owner, {}, {}, {}, block}, block.text(), holder.local, links_are_safe || search->found_by_link()};
}

kept_dag kept_content(const content& stored) {
  return {{stored.owner, stored.id, {}, {}, {}}, stored.name, stored.local};
}

} // namespace

task<kept_dag> find_kept(context c, cid root, read_from from, bool caller_checks_links) {
  const auto names = names_of(root);
  WEIR_CO_TRY(const auto stored, content_of(c.who, *c.newest(), names));
  if (stored && stored->local)
    co_return kept_content(*stored);
  WEIR_CO_TRY(const auto pin, pinned(c, names));
  if (pin)
    co_return *pin;
  if (const auto hot = kept_hot(c, *c.newest(), names)) {
    if (from != read_from::local)
      WEIR_AWAIT_CHECK(prepare_hot_read(c, c.who.instance, hot->read.root));
    co_return *hot;
  }
  if (stored && !stored->unverified)
    co_return kept_content(*stored);
  WEIR_AWAIT_RESULT(auto inner, find_inner_block(c, root, from, caller_checks_links));
  if (stored && !inner && inner.error().code == errc::not_found)
    co_return unverified_content(stored->id);
  co_return inner;
}

} // namespace weir::api
