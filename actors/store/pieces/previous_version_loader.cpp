#include "actors/store/pieces/previous_version_loader.hpp"

#include "actors/model/cluster/context.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/contents/entry_chunker.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/outages.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/model/encryption/data_reduction.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/store/pieces/content_names.hpp"
#include "actors/store/pieces/reuse_checks.hpp"
#include "messages/support/log.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>

namespace weir {

namespace earlier_files {

/// The versions of one path that are considered.
constexpr std::size_t max_versions = 16;
/// The overwritten large files that are remembered for one collection.
constexpr std::size_t max_overwritten = 65'536;

/// A content that has a place is moving, and may be leaving the very pieces that it would reuse.
result<bool> may_reuse(const records::reader& state, const content& c) {
  if (c.size < min_large_file || c.files != 1 || c.copies == 0 || c.terms.own || c.state == content_state::removed
      || !needs_encryption(c) || !c.providers.is_warm())
    return false;
  WEIR_TRY(const auto places, places_of(state, c.id));
  return places.parts.empty() && !places.old;
}

/// Finds the other contents that a path has had.
class path_history {
public:
  explicit path_history(const records::reader& state) : state_{state} {}

  /// The newest comes first.
  result<std::vector<content_id>> of(const content_id& id) {
    std::vector<content_id> found;
    WEIR_TRY(const auto names, find_names(state_, {&id, 1}));
    WEIR_CHECK(each_name_of(state_, id, names[0], [&](const encrypted::listed_name& name) -> result<bool> {
      WEIR_TRY(found, at_path(name.entry.collection, name.entry.path));
      return false;
    }));
    std::erase(found, id);
    return found;
  }

private:
  using overwritten_files = std::multimap<std::string, content_id>;

  result<std::vector<content_id>> at_path(const collection_id& parent, const std::string& path) {
    std::vector<content_id> found;
    WEIR_TRY(const auto current, state_.find<collection_entry>({parent, path}));
    if (current)
      found.push_back(current->value.content);
    const auto add = [&found](const stored<entry_version>& old) {
      if (!old.value.delete_marker)
        found.push_back(old.value.entry.content);
      return found.size() < max_versions;
    };
    WEIR_CHECK(state_.each<entry_version>(add, {records::encode_prefix(parent, path), {}}));
    WEIR_TRY(const auto* overwritten, overwritten_in(parent));
    for (auto [first, last] = overwritten->equal_range(path); first != last && found.size() < max_versions;)
      found.push_back((--last)->second);
    return found;
  }

  /// Without versions, an overwritten file is removed. Its held deletion keeps its copies until the new one is safe.
  result<const overwritten_files*> overwritten_in(const collection_id& parent) {
    const auto [known, is_new] = overwritten_.try_emplace(parent);
    const auto add = [&files = known->second](const stored<held_deletion>& row) {
      const auto& entry = row.value.removed.entry;
      if (entry.size > max_chunk)
        files.emplace(entry.path, entry.content);
      return files.size() < max_overwritten;
    };
    if (is_new)
      WEIR_CHECK(state_.each<held_deletion>(add, {records::encode_prefix(parent), {}}));
    return &known->second;
  }

  const records::reader& state_;
  std::map<collection_id, overwritten_files> overwritten_;
};

struct packed_file {
  cid root{};
  std::vector<placement> parts{};
};

/// The newest other version whose inner nodes can be expected to be read. It has no parts if there is none.
result<packed_file> newest_packed(const records::reader& state, path_history& history, const content& c) {
  WEIR_TRY(const auto ids, history.of(c.id));
  for (const auto& id : ids) {
    WEIR_TRY(const auto other, state.find<content>(id));
    if (!other || other->value.owner != c.owner || other->value.unverified || other->value.terms.own)
      continue;
    WEIR_TRY(auto places, places_of(state, id));
    if (places.parts.empty())
      continue;
    WEIR_TRY(const bool lacks_root, repair::is_out_of_reach(state, {{places.parts[0]}, {}}));
    if (!lacks_root)
      return packed_file{other->value.cid, std::move(places.parts)};
  }
  return packed_file{};
}

} // namespace earlier_files

struct previous_version_loader::search {
  const records::reader& state;
  std::string seed;
  std::shared_ptr<piece_reader> reader;
  earlier_files::path_history history{state};
  std::set<cid> unreadable{}; ///< pieces, so that an outage delays the packing once for each
  std::size_t leaves = 0;
  bool is_offline = false; ///< no provider is asked, because a failed read would make its copy doubtful

  bool can_check = false; ///< the copies of an offloaded piece

  result<std::vector<placement>> reusable(const piece_shelf& shelf, const content& c,
                                          std::vector<placement> parts) const {
    std::vector<placement> found;
    for (auto& at : parts) {
      WEIR_TRY(const auto p, state.get<piece>(at.piece));
      const bool has_file = has_intact_file(shelf, p.value);
      WEIR_TRY(const bool can, can_build_on(state, p.value, c.providers, seed, has_file));
      if (can && (has_file || can_check) && p.value.bucket != c.bucket && !unreadable.contains(at.piece))
        found.push_back(std::move(at));
    }
    return found;
  }
};

previous_version_loader::previous_version_loader(caf::scheduled_actor* self, const domain& d,
                                                 std::shared_ptr<piece_shelf> shelf, const fetcher_actor& fetcher)
    : self_{self}, domain_{d}, shelf_{std::move(shelf)}, can_fetch_{static_cast<bool>(fetcher)},
      traffic_{provider_traffic::of_actor(self, domain_, fetcher)}, offsets_{self, d, fetcher} {}

task<previous_versions> previous_version_loader::load(std::vector<content_id> ids) {
  previous_versions found;
  const auto state = domain_.look();
  WEIR_CO_TRY(const bool is_on, is_data_reduction_on(*state, domain_.archive.get()));
  if (!is_on || !domain_.archive)
    co_return found;
  const auto keys = current_keys(*domain_.archive);
  if (!keys) // the packing reports that, if it needs the seed
    co_return found;
  search from{*state, keys->seed, std::make_shared<piece_reader>(traffic_)};
  const auto began = domain_.world.wall();
  from.is_offline = (!domain_.cluster || domain_.cluster->leading) && was_offline_since(domain_.world, began);
  from.can_check = can_fetch_;
  for (const auto& id : ids) {
    WEIR_CO_TRY(const auto c, state->find<content>(id));
    WEIR_CO_TRY(const bool may_reuse, c ? earlier_files::may_reuse(*state, c->value) : result<bool>{false});
    if (!may_reuse || *domain_.stopping)
      continue;
    WEIR_AWAIT_RESULT(auto loaded, load_version(from, c->value));
    if (!from.unreadable.empty() && was_offline_since(domain_.world, began)) // no piece could be sent now anyway
      co_return fail(errc::unreachable, "The node is offline, and cannot read the previous version of a large file. "
                                        "Packing will be retried.");
    if (!loaded)
      spdlog::warn("content {} is packed whole, because its previous version cannot be read: {}", id.value,
                   to_string(loaded.error()));
    found.emplace(id, loaded ? *std::move(loaded) : previous_version{});
  }
  std::set<cid> pieces;
  for (const auto& [id, version] : found)
    for (const auto& at : version.parts)
      pieces.insert(at.piece);
  WEIR_AWAIT(const auto failing, find_failing_pieces(self_, domain_, *shelf_, std::move(pieces)));
  for (auto& [id, version] : found)
    std::erase_if(version.parts, [&failing](const placement& at) { return failing.contains(at.piece); });
  co_return std::move(found);
}

task<previous_version> previous_version_loader::load_version(search& from, content c) {
  previous_version found;
  WEIR_CO_TRY(const auto before, earlier_files::newest_packed(from.state, from.history, c));
  WEIR_CO_TRY(found.parts, from.reusable(*shelf_, c, before.parts));
  if (found.parts.empty())
    co_return found;
  for (const auto& at : before.parts) { // the inner nodes may be in pieces that are not reused
    if (!can_fetch_ || from.unreadable.contains(at.piece) || !offsets_.is_needed(from.state, at.piece))
      continue;
    if (!from.is_offline)
      WEIR_AWAIT_CHECK(load_offsets(at.piece));
    if (offsets_.is_needed(from.state, at.piece))
      from.unreadable.insert(at.piece);
  }
  WEIR_AWAIT(found.leaves, read_leaves(from, before.root));
  from.leaves += found.leaves.size();
  co_return std::move(found);
}

task<nothing> previous_version_loader::load_offsets(cid piece_id) {
  auto providers = traffic_.sources(piece_id);
  if (providers.empty())
    return nothing{};
  const task_promise<nothing> loaded;
  auto outcome = loaded.get_task();
  offsets_.load(piece_id, std::move(providers), [loaded] { loaded(nothing{}); });
  return outcome;
}

task<std::vector<cid>> previous_version_loader::read_leaves(search& from, cid root) {
  std::vector<cid> leaves;
  dag_walk walk{root};
  while (walk.next() != nullptr) {
    const auto id = *walk.next();
    if (from.leaves + walk.blocks() >= max_leaves)
      co_return fail(errc::too_large, "The bucket's files have too many blocks.", {}, std::to_string(max_leaves));
    std::vector<cid> links;
    if (id.codec() == codec::raw) {
      leaves.push_back(id);
    } else {
      WEIR_AWAIT(const auto node, read_node(from, id));
      WEIR_CO_CHECK(links_of(id, node, links));
      if (links.empty())
        co_return fail(errc::unsupported, "Its leaves are not raw blocks.");
    }
    WEIR_CO_CHECK(walk.opened(std::move(links)));
  }
  std::ranges::sort(leaves);
  co_return std::move(leaves);
}

task<bytes> previous_version_loader::read_node(search& from, cid id) {
  if (auto local = shelf_->blocks().get(id); local || !can_fetch_)
    co_return std::move(local);
  WEIR_CO_TRY(auto places, block_index{domain_.commits.records}.find(id));
  std::erase_if(places, [&from](const block_place& at) { return from.unreadable.contains(at.piece); });
  auto why = fail(errc::unreachable, "The node is offline.");
  if (!from.is_offline) {
    WEIR_AWAIT_RESULT(const auto fetched, from.reader->read_block(id, places));
    if (fetched)
      co_return **fetched;
    why = fetched.error();
  }
  for (const auto& at : places)
    from.unreadable.insert(at.piece);
  co_return why;
}

} // namespace weir
