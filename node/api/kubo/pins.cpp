// The pin commands, block rm and repo gc. They see only the caller's own pins and unpinned blocks.
// Clients recognise some errors by Kubo's exact words.
#include "actors/store/holdings/pins.hpp"

#include "actors/disk/pin_claims.hpp"
#include "actors/ipfs/pins/requests.hpp"
#include "node/api/kubo/block_output.hpp"
#include "node/api/kubo/pin_output.hpp"
#include "node/api/kubo/public_pins.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/dag/block_import.hpp"
#include "node/operations/store/requests.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>
#include <unordered_set>

namespace weir::api::kubo {

namespace pin_rpc {

using cids = std::vector<cid>;

bool is_root_of(const pin& p, const cid& id) {
  return std::ranges::equal(p.cid.multihash(), id.multihash());
}

result<std::optional<pin>> own_pin(const command& c, const cid& id) {
  return pin_containing(*c.http.node->commits.records, c.http.who.owner, id);
}

task<nothing> add(const command& c) {
  WEIR_TRY(const bool recursive, c.flag("recursive", true, "r"));
  WEIR_TRY(const bool progress, c.flag("progress"));
  return change_pins(c, resolve_arguments(c), [&c, recursive, progress](const cid& id) {
    return fetch_and_pin(c, {id, c.option("name", "n").value_or(""), recursive}, progress);
  });
}

task<nothing> remove(const command& c) {
  WEIR_TRY(const bool recursive, c.flag("recursive", true, "r"));
  return change_pins(c, resolve_arguments(c), [&c, recursive](const cid& id) -> task<nothing> {
    WEIR_TRY(const auto found, own_pin(c, id));
    if (!found || !is_root_of(*found, id))
      return not_pinned();
    if (found->recursive && !recursive)
      return fail(errc::precondition, id.text() + " is pinned recursively");
    return call(c.http, ipfs::remove_pin_request{id});
  });
}

task<nothing> update(const command& c) {
  WEIR_CO_TRY(const bool remove_old, c.flag("unpin", true));
  WEIR_AWAIT(const auto ids, resolve_arguments(c));
  WEIR_CO_TRY(const auto old, own_pin(c, ids[0]));
  if (!old || !old->recursive || !is_root_of(*old, ids[0]))
    co_return fail(errc::precondition, "'from' cid was not recursively pinned already");
  std::shared_ptr<accounts::reservation> replacement;
  if (remove_old) {
    WEIR_CO_TRY(replacement, begin_pin_replacement(c.http.node->commits.records, *old, ids[1]));
  }
  WEIR_AWAIT_CHECK(fetch_and_pin(c, {ids[1], old->name}, false));
  if (remove_old && !is_root_of(*old, ids[1]))
    WEIR_AWAIT_CHECK(call(c.http, ipfs::remove_pin_request{ids[0]}));
  co_return respond_with_pins(c, ids);
}

/// Iterates over an owner's pins with one page of them in memory.
class pin_cursor {
public:
  explicit pin_cursor(const command& c) : records_{c.http.node->commits.records} {
    request_.owner = request_.after_owner = pins_as(c.http.who.owner);
  }

  /// The current pin, or null at the end.
  result<const pin*> peek() {
    if (next_ == page_.size()) {
      WEIR_TRY(page_, pins_in(*records_, request_));
      next_ = 0;
    }
    return next_ < page_.size() ? &page_[next_] : nullptr;
  }
  void advance() { request_.after = page_[next_++].cid; }

  result<bool> is_pinned(const cid& id) const {
    WEIR_TRY(const auto found, find_pin(*records_, request_.owner, id));
    return found.has_value();
  }

private:
  std::shared_ptr<records::record_store> records_;
  list_pins request_;
  pin_list page_;
  std::size_t next_ = 0;
};

/// Lists each pin, and after a recursive one the blocks below it that no earlier entry has named.
struct pin_lister {
  pin_cursor pins;
  pin_list_writer out;
  std::string name_part;
  std::shared_ptr<dag_walk> walk{};
  std::unordered_set<std::size_t> listed{}; ///< hashes of the CIDs of indirect pins

  status next_pin(caller_blocks& blocks, body_part& part) {
    WEIR_TRY(const auto* p, pins.peek());
    part.last = p == nullptr;
    if (part.last) {
      append(part, out.end());
      return {};
    }
    if (p->recursive && out.wants("indirect") && name_part.empty()) {
      WEIR_CHECK(blocks.resolve(p->cid, {}));
      walk = std::make_shared<dag_walk>(p->cid);
    }
    if (out.wants(pin_type(p->recursive)) && p->name.find(name_part) != std::string::npos)
      append(part, out.entry(p->cid, pin_type(p->recursive), p->name));
    pins.advance();
    return {};
  }

  status next_block(caller_blocks& blocks, const cid& id, body_part& part) {
    cids links;
    const auto hash = std::hash<cid>{}(id);
    if (id.codec() != codec::raw && !listed.contains(hash)) {
      WEIR_TRY(const auto block, blocks.get(id));
      WEIR_CHECK(links_of(id, block, links));
    }
    WEIR_TRY(const bool pinned, pins.is_pinned(id));
    if (listed.insert(hash).second && !pinned)
      append(part, out.entry(id, "indirect"));
    return walk->opened(std::move(links));
  }

  status operator()(caller_blocks& blocks, body_part& part, http::headers&) {
    constexpr int max_entries = 5000;
    for (int i = 0; i < max_entries && !part.last && has_room(blocks, part); ++i) {
      const auto* id = walk ? walk->next() : nullptr;
      WEIR_CHECK(id != nullptr ? next_block(blocks, *id, part) : next_pin(blocks, part));
    }
    return {};
  }
};

task<nothing> list(const command& c) {
  const auto name_part = c.option("name", "n").value_or("");
  WEIR_CO_TRY(auto out, pin_list_writer::of(c));
  WEIR_CO_TRY(const bool names, c.flag("names"));
  out.names = names || !name_part.empty();
  if (!out.wants("direct") && !out.wants("recursive") && !out.wants("indirect"))
    co_return fail(errc::invalid_argument, "The option `type` must be direct, indirect, recursive or all.", out.type);
  if (c.arguments.empty()) {
    send_blocks(c, pin_lister{pin_cursor{c}, out, name_part});
    co_return nothing{};
  }
  WEIR_AWAIT(const auto ids, resolve_arguments(c));
  std::string text;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    WEIR_CO_TRY(const auto found, own_pin(c, ids[i]));
    const bool is_root = found && is_root_of(*found, ids[i]);
    if (!found || !out.wants(is_root ? pin_type(found->recursive) : "indirect"))
      co_return path_not_pinned(c.arguments[i]);
    text += is_root ? out.entry(ids[i], pin_type(found->recursive), found->name)
                    : out.entry(ids[i], "indirect through " + c.encode(found->cid));
  }
  c.finish(text + out.end());
  co_return nothing{};
}

/// Reads every block of each recursive pin, and reports the first that is missing or damaged.
struct pin_verifier {
  pin_cursor pins;
  cid_encoder encode;
  bool verbose = false;
  std::shared_ptr<dag_walk> walk{};

  /// Returns the pin's line once its walk has ended.
  result<std::optional<std::string>> check_next_block(caller_blocks& blocks, const pin& p) {
    if (!walk) {
      WEIR_CHECK(blocks.resolve(p.cid, {}));
      walk = std::make_shared<dag_walk>(p.cid);
    }
    const auto* id = walk->next();
    if (id == nullptr)
      return std::optional{verbose ? json_line(json::object({{"Cid", encode(p.cid)}, {"Ok", true}})) : ""};
    cids links;
    const auto block = blocks.get(*id);
    const auto hashed = block ? verify_block(*id, *block) : block.error(); // a read compares only a checksum
    if (const auto read = hashed ? links_of(*id, *block, links) : hashed; !read) {
      const auto bad = json::object({{"Cid", encode(*id)}, {"Err", error_text(read.error())}});
      return std::optional{json_line(json::object({{"Cid", encode(p.cid)}, {"BadNodes", json::array({bad})}}))};
    }
    WEIR_CHECK(walk->opened(std::move(links)));
    return std::optional<std::string>{};
  }

  status operator()(caller_blocks& blocks, body_part& part, http::headers&) {
    while (has_room(blocks, part)) {
      WEIR_TRY(const auto* p, pins.peek());
      part.last = p == nullptr;
      if (part.last)
        break;
      WEIR_TRY(const auto line, p->recursive ? check_next_block(blocks, *p) : std::optional{std::string{}});
      if (line) {
        append(part, *line);
        walk.reset();
        pins.advance();
      }
    }
    return {};
  }
};

status verify(const command& c) {
  WEIR_TRY(const bool verbose, c.flag("verbose"));
  send_blocks(c, pin_verifier{pin_cursor{c}, c.encode, verbose});
  return {};
}

task<std::string> remove_blocks(const command& c) {
  WEIR_CO_TRY(const bool force, c.flag("force", false, "f"));
  WEIR_CO_TRY(const bool quiet, c.flag("quiet", false, "q"));
  WEIR_AWAIT(const auto ids, resolve_arguments(c));
  WEIR_AWAIT(const auto deleted, delete_unpinned(c.http, ids));
  std::string lines;
  for (const auto& id : ids) {
    WEIR_CO_TRY(const auto pinned, own_pin(c, id));
    const bool gone = force || std::ranges::binary_search(deleted, cid::v1(codec::raw, id.multihash()));
    const auto problem = pinned ? "pinned via " + pinned->cid.text() : gone ? "" : "unpinned block not found";
    if (!problem.empty()) // Some clients take any member `Error` for a failure.
      lines += json_line(json::object({{"Hash", c.encode(id)}, {"Error", problem}}));
    else if (!quiet)
      lines += json_line(json::object({{"Hash", c.encode(id)}}));
  }
  co_return lines;
}

task<std::string> collect_garbage(const command& c) {
  WEIR_CO_TRY(const bool silent, c.flag("silent"));
  WEIR_AWAIT(const auto deleted, delete_unpinned(c.http, {}));
  if (c.http.who.admin)
    WEIR_AWAIT_CHECK(call(c.http, collect_garbage_request{}));
  std::string lines;
  for (std::size_t i = 0; i < deleted.size() && !silent; ++i)
    lines += json_line(json::object({{"Key", json_link(deleted[i].text())}}));
  co_return lines;
}

} // namespace pin_rpc

command_table pin_commands() {
  return {
      {"pin/add", run_task<pin_rpc::add>, allow::writer, 1, many_arguments},
      {"pin/rm", run_task<pin_rpc::remove>, allow::writer, 1, many_arguments},
      {"pin/update", run_task<pin_rpc::update>, allow::writer, 2, 2},
      {"pin/ls", run_task<pin_rpc::list>, allow::reader, 0, many_arguments},
      {"pin/verify", pin_rpc::verify, allow::reader},
      {"block/rm", run_task<pin_rpc::remove_blocks>, allow::writer, 1, many_arguments},
      {"repo/gc", run_task<pin_rpc::collect_garbage>, allow::writer},
  };
}

} // namespace weir::api::kubo
