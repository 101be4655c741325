#include "node/operations/dag/caller_blocks.hpp"

#include "actors/cluster/data/user_blocks.hpp"
#include "actors/ipfs/fetch_worker.hpp"
#include "actors/ipfs/pins/requests.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "actors/store/retrieval/segment_scans.hpp"
#include "actors/store/retrieval/wanted_block.hpp"
#include "node/operations/dag/codecs.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/ipld/node_value.hpp"
#include "storage/ipld/path.hpp"
#include "storage/unixfs/any_node.hpp"

namespace weir::api {

namespace {

/// Follows names inside one value. Returns the first link on the way, or nothing if the path ends before one.
result<std::optional<cid>> follow_to_link(const ipld::value& root, std::string_view& path) {
  for (const auto* at = &root;;) {
    if (const auto* link = std::get_if<cid>(&at->is))
      return std::optional{*link};
    const auto name = ipld::take_name(path);
    if (name.empty())
      return std::optional<cid>{};
    at = ipld::child_of(*at, name);
    if (at == nullptr)
      return fail(errc::not_found, "The node has no member with this name.", std::string{name});
  }
}

} // namespace

caller_blocks::caller_blocks(const context& c, bool may_fetch, std::stop_token stop,
                             std::function<status()> before_fetch)
    : records_{c.node->commits.records}, ipfs_{c.node->ipfs}, scope_{c.who.owner, c.who.instance, c.who.admin},
      reader_{std::make_shared<step_reader>(*c.node, c.self, c.who.owner, read_from::local_or_provider)},
      network_{may_fetch ? std::make_shared<network_read>() : nullptr}, before_fetch_{std::move(before_fetch)} {
  if (network_)
    network_->stop = std::move(stop);
}

task<nothing> caller_blocks::run(context c, step work) {
  const auto with_source = [me = shared_from_this(), work](block_source& source) {
    me->source_ = &source;
    me->step_bytes_ = 0;
    me->missing_ = {};
    return work(*me);
  };
  for (requested_.clear();;) {
    WEIR_AWAIT_RESULT(const auto outcome, reader_->run(with_source));
    if (outcome || outcome.error().code == errc::timeout) // After a timeout the step may still be running.
      co_return outcome;
    if (search_failed_) // Its error would reveal that the block exists.
      co_return block_not_found(searched_);
    if (missing_.empty() || c.is_cancelled() || !requested_.insert(missing_).second)
      co_return outcome;
    if (c.node->cluster) { // only the members that hold an unpacked block know whose it is
      WEIR_AWAIT_RESULT(auto held, cluster::read_user_block(c.self, *c.node->cluster, *c.newest(), scope_, missing_));
      if (held) {
        fetched_.put(missing_, *std::move(held));
        continue;
      }
    }
    if (!network_)
      co_return outcome;
    if (before_fetch_)
      WEIR_CO_CHECK(before_fetch_());
    const ipfs::fetch_block_request request{missing_, network_};
    WEIR_AWAIT(const auto block, c.ask(request));
    fetched_.put(missing_, *block);
  }
}

result<dag_position> caller_blocks::resolve(const cid& root, std::string_view path) {
  WEIR_TRY(root_kept_, scope_.all ? is_kept(root) : is_own_root(root));
  root_kept_ = root_kept_ || ipfs_->published->contains_dag(root);
  if (root_kept_ && root.codec() != codec::raw) // a request can have several roots
    begin_content(reader_->source(), root);
  const auto max_links = unixfs::tree_limits{}.depth;
  auto id = root;
  for (std::size_t links = 0; links <= max_links; ++links) {
    auto after_name = path;
    const auto name = ipld::take_name(after_name);
    if (name.empty())
      return dag_position{id, {}};
    if (!is_structured_codec(id.codec())) {
      WEIR_TRY(id, unixfs::named_link(*this, id, name));
      path = after_name;
      continue;
    }
    const auto inside = path.substr(path.find_first_not_of('/'));
    WEIR_TRY(const auto block, get(id));
    WEIR_TRY(const auto value, ipld::decode_node(id, block));
    WEIR_TRY(const auto link, follow_to_link(value, path));
    if (!link)
      return dag_position{id, std::string{inside}};
    id = *link;
  }
  return fail(errc::too_large, "The path passes through too many blocks.", root.text(), std::to_string(max_links));
}

bool caller_blocks::should_yield() const {
  constexpr std::uint64_t max_step_bytes = 2 << 20;
  constexpr std::size_t max_step_fetches = 64;
  return step_bytes_ >= max_step_bytes || requested_.size() >= max_step_fetches;
}

void caller_blocks::expect(std::span<const cid> ids) {
  if (root_kept_)
    source_->expect(ids);
}

void caller_blocks::expect_dag(const cid& root) {
  if (root_kept_)
    announce_dag(*source_, root);
}

/// An inner block does not count, because the bytes of a user's file may also be a node that links to other data.
result<bool> caller_blocks::is_own_root(const cid& id) const {
  const auto state = records_->snapshot();
  for (const auto& name : names_of(id)) {
    WEIR_TRY(const auto pinned, find_pin(*records_, pins_as(scope_.owner), name));
    if (pinned && pinned->recursive)
      return true;
    bool is_own = false;
    WEIR_CHECK(each_with_cid(*state, name, [&](const records::stored<content>& c) -> result<bool> {
      is_own = (scope_.all || c.value.owner == scope_.owner) && c.value.state != content_state::removed
               && !c.value.unverified;
      return !is_own;
    }));
    if (is_own)
      return true;
  }
  return false;
}

result<bool> caller_blocks::is_kept(const cid& id) {
  if (id.hash_code() == hash_code::identity)
    return false;
  // The search needs the block index, which lacks the pieces of a recovered content. A read can add them at any time,
  // so this test comes first.
  WEIR_TRY(const auto unindexed, unindexed_segments(*records_->snapshot(), block_index{records_}, id));
  if (!unindexed.empty() && is_own_root(id).value_or(false))
    return true;
  if (!search_ || searched_ != id)
    search_.emplace(records_, scope_, searched_ = id);
  const auto searched = search_->run(*source_);
  search_failed_ = !searched;
  if (!searched)
    return searched.error();
  return search_->found().has_value();
}

result<bool> caller_blocks::may_read(const cid& id) {
  if (root_kept_)
    return true;
  WEIR_TRY(const bool own, has_unpinned(*records_, scope_.owner, id));
  WEIR_TRY(const bool shared, is_public_unpinned(*records_, id));
  return own || shared || ipfs_->published->contains(id) ? result<bool>{true} : is_kept(id);
}

status caller_blocks::read(const cid& id, bytes& out) {
  constexpr std::uint64_t min_block_cost = 4096;
  WEIR_TRY(const bool allowed, may_read(id));
  if (allowed) {
    WEIR_CHECK(source_->get(id, out));
  } else if (!fetched_.get(id, out)) {
    missing_ = id;
    return block_not_found(id);
  }
  step_bytes_ += std::max<std::uint64_t>(out.size(), min_block_cost);
  return {};
}

} // namespace weir::api
