#include "node/api/gateway/access.hpp"

#include "actors/ipfs/public_links.hpp"
#include "actors/ipfs/readable_blocks.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "actors/store/retrieval/block_search.hpp"
#include "adapters/http/guard.hpp"
#include "node/api/core/http_call.hpp"
#include "node/operations/contents/kept.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "storage/blocks/block_store.hpp"

namespace weir::api {

namespace {

/// Allows the blocks that the caller keeps.
gateway::block_filter kept_blocks_filter(const context& c) {
  return [records = c.node->commits.records,
          scope = search_scope{c.who.owner, c.who.instance, false}](const cid& block, block_source& blocks) {
    block_search search{records, scope, block};
    return search.run(blocks) && search.found().has_value();
  };
}

bool is_left_to_network(const services& node, const cid& root) {
  return node.options.gateway_fetch && !node.ipfs->blocks->has(root);
}

/// A search can miss a block of the caller's offloaded private content, which the network must not learn of.
bool must_not_be_fetched(const context& c, const cid& root) {
  return c.node->options.gateway_fetch
         && is_private_content(c.node->commits.records, c.who.owner, c.who.admin, root).value_or(true);
}

/// The operator also gets any local block as a block or a CAR, even if nothing keeps it.
void authorize_root(const context& c, const gateway::root_query& query,
                    const std::function<void(const result<gateway::root_access>&)>& done) {
  const bool any_local = c.who.admin && query.verifiable && !is_left_to_network(*c.node, query.root);
  auto found = [c, done, any_local, root = query.root](const result<kept_dag>& kept) {
    if (kept)
      done(gateway::root_access{kept->name, kept->local, true, kept->with_links ? nullptr : kept_blocks_filter(c)});
    else if (!any_local && kept.error().code == errc::not_found && must_not_be_fetched(c, root))
      done(gateway::root_access{{}, true, false, [](const cid&, block_source&) { return false; }});
    else
      done(any_local ? result<gateway::root_access>{gateway::root_access{{}, true, false}} : kept.error());
  };
  find_kept(c, query.root, query.cached_only ? read_from::local : read_from::local_or_provider, true).then(found);
}

/// Every request asks this, so a node without public roots answers from memory.
class public_root_check {
public:
  explicit public_root_check(const services& node) : node_{node} {}

  bool operator()(const cid& root) {
    if (const auto head = node_.commits.records->head(); std::exchange(checked_at_, head) != head) {
      has_public_roots_ = false;
      (void)node_.newest()->scan_raw(table_id::public_roots, {}, [this](std::string_view, std::string_view, revision) {
        has_public_roots_ = true;
        return false;
      });
    }
    return (node_.ipfs->share_all && !is_left_to_network(node_, root))
           || (has_public_roots_ && node_.ipfs->published->contains_dag(root));
  }

private:
  const services& node_;
  revision checked_at_;
  bool has_public_roots_ = false;
};

} // namespace

void add_access_hooks(gateway::backend& backend, services& node, const access_rules& rules) {
  backend.authenticate = [&node, rules](const http::request& r) -> result<gateway::client> {
    // Against DNS rebinding. A request with another Host can still read public data.
    WEIR_CHECK(http::check_guard({.hosts = {}, .any_host = rules.need_token, .origins = {}, .same_origin = false}, r));
    WEIR_TRY(auto who, admit(r, node, rules, allow::reader));
    return gateway::client{who.owner.value, std::bind_front(authorize_root, context{who, &node, node.self})};
  };
  backend.is_denied_name = [ipfs = node.ipfs](std::string_view name, std::string_view path) {
    return ipfs->denied.contains_name(name, path);
  };
  backend.is_denied = [ipfs = node.ipfs](const cid& block, std::string_view path) {
    return ipfs->denied.contains(block, path);
  };
  // What the owner has made public needs no token on loopback. Further away it needs `gateway-public`.
  if ((node.options.tls_in_front || !is_loopback(node.options.gateway)) && !node.options.gateway_public)
    return;
  backend.is_public = public_root_check{node};
  backend.is_public_block = [ipfs = node.ipfs, records = node.commits.records](const cid& block) {
    return ipfs->published->contains(block) || is_public_unpinned(*records, block).value_or(false);
  };
  backend.on_public_block = [records = node.commits.records](const cid& block, bytes_view data) {
    std::ignore = index_public_links(*records, block, data); // The block itself can be served in any case.
  };
}

} // namespace weir::api
