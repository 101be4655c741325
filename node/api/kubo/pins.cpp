// The pin commands, block rm and repo gc. They see only the caller's own pins and unpinned blocks.
// Clients recognise some errors by Kubo's exact words.
#include "actors/content/pins.hpp"

#include "actors/content/pin_claims.hpp"
#include "adapters/json/writer.hpp"
#include "node/api/kubo/block_output.hpp"
#include "node/api/kubo/public_pins.hpp"
#include "node/operations/dag/block_import.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>
#include <unordered_set>

namespace weir::api::kubo {

namespace pin_rpc {

using cids = std::vector<cid>;

command::continuation respond_with_pins(const command& c, const cids& ids) {
  return [c, ids] {
    std::vector<std::string> texts;
    std::ranges::transform(ids, std::back_inserter(texts), c.encode);
    c.finish(json::object({{"Pins", json::array_of(texts)}}));
    return status{};
  };
}

bool is_root_of(const pin& p, const cid& id) {
  return std::ranges::equal(p.cid.multihash(), id.multihash());
}

result<std::optional<pin>> own_pin(const command& c, const cid& id) {
  return pin_containing(*c.http.node->commits.records, c.http.who.owner, id);
}

status add(const command& c) {
  WEIR_TRY(const bool recursive, c.flag("recursive", true, "r"));
  WEIR_TRY(const bool progress, c.flag("progress"));
  return resolve_arguments(c, [c, recursive, progress](const cids& ids) {
    auto add_one = [c, ids, recursive, progress](std::size_t index, const command::continuation& next) {
      return fetch_and_pin(c, {ids[index], c.option("name", "n").value_or(""), recursive}, progress,
                           c.then<nothing>([next](nothing) { return next(); }));
    };
    return c.for_each(ids.size(), add_one, respond_with_pins(c, ids));
  });
}

status unpin(const command& c, const cid& id, const command::continuation& next) {
  return c.invoke("pins.remove", json::object({{"cid", id.text()}}), [next](const json::value&) { return next(); });
}

status remove(const command& c) {
  WEIR_TRY(const bool recursive, c.flag("recursive", true, "r"));
  return resolve_arguments(c, [c, recursive](const cids& ids) {
    auto remove_one = [c, ids, recursive](std::size_t index, const command::continuation& next) -> status {
      WEIR_TRY(const auto found, own_pin(c, ids[index]));
      if (!found || !is_root_of(*found, ids[index]))
        return fail(errc::not_found, "not pinned or pinned indirectly");
      if (found->recursive && !recursive)
        return fail(errc::precondition, ids[index].text() + " is pinned recursively");
      return unpin(c, ids[index], next);
    };
    return c.for_each(ids.size(), remove_one, respond_with_pins(c, ids));
  });
}

status update(const command& c) {
  WEIR_TRY(const bool remove_old, c.flag("unpin", true));
  return resolve_arguments(c, [c, remove_old](const cids& ids) -> status {
    WEIR_TRY(const auto old, own_pin(c, ids[0]));
    if (!old || !old->recursive || !is_root_of(*old, ids[0]))
      return fail(errc::precondition, "'from' cid was not recursively pinned already");
    std::shared_ptr<accounts::reservation> replacement;
    if (remove_old) {
      WEIR_TRY(replacement, begin_pin_replacement(c.http.node->commits.records, *old, ids[1]));
    }
    auto pinned = [c, ids, remove_old, replacement, same = is_root_of(*old, ids[1]),
                   respond = respond_with_pins(c, ids)](nothing) {
      return remove_old && !same ? unpin(c, ids[0], respond) : respond();
    };
    return fetch_and_pin(c, {ids[1], old->name}, false, c.then<nothing>(pinned));
  });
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

/// Writes pins as lines, or as the members of one object.
struct pin_writer {
  cid_encoder encode;
  std::string type, name_part;
  bool stream = false, names = false, started = false;

  bool wants(std::string_view kind) const { return type == "all" || type == kind; }

  std::string entry(const cid& id, const std::string& kind, const std::string& name = {}) {
    const auto shown = names || !name_part.empty() ? name : "";
    if (stream)
      return json_line(json::object({{"Cid", encode(id)}, {"Type", kind}, {"Name", shown}}));
    return (std::exchange(started, true) ? "," : R"({"Keys":{)") + json::quoted(encode(id)) + ":"
           + json::object({{"Type", kind}, {"Name", shown}}).dump();
  }
  std::string end() const { return stream ? "" : started ? "}}\n" : "{\"Keys\":{}}\n"; }
};

std::string kind_of(const pin& p) {
  return p.recursive ? "recursive" : "direct";
}

/// Lists each pin, and after a recursive one the blocks below it that no earlier entry has named.
struct pin_lister {
  pin_cursor pins;
  pin_writer out;
  std::shared_ptr<dag_walk> walk{};
  std::unordered_set<std::size_t> listed{}; ///< hashes of the CIDs of indirect pins

  status next_pin(caller_blocks& blocks, body_part& part) {
    WEIR_TRY(const auto* p, pins.peek());
    part.last = p == nullptr;
    if (part.last) {
      append(part, out.end());
      return {};
    }
    if (p->recursive && out.wants("indirect") && out.name_part.empty()) {
      WEIR_CHECK(blocks.resolve(p->cid, {}));
      walk = std::make_shared<dag_walk>(p->cid);
    }
    if (out.wants(kind_of(*p)) && p->name.find(out.name_part) != std::string::npos)
      append(part, out.entry(p->cid, kind_of(*p), p->name));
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

status list_arguments(const command& c, pin_writer out, const cids& ids) {
  std::string text;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    WEIR_TRY(const auto found, own_pin(c, ids[i]));
    const bool is_root = found && is_root_of(*found, ids[i]);
    if (!found || !out.wants(is_root ? kind_of(*found) : "indirect"))
      return fail(errc::not_found, "path '" + c.arguments[i] + "' is not pinned");
    text += is_root ? out.entry(ids[i], kind_of(*found), found->name)
                    : out.entry(ids[i], "indirect through " + c.encode(found->cid));
  }
  c.finish(text + out.end());
  return {};
}

status list(const command& c) {
  pin_writer out{c.encode, c.option("type", "t").value_or("all"), c.option("name", "n").value_or("")};
  WEIR_TRY(out.stream, c.flag("stream", false, "s"));
  WEIR_TRY(out.names, c.flag("names"));
  if (!out.wants("direct") && !out.wants("recursive") && !out.wants("indirect"))
    return fail(errc::invalid_argument, "The option `type` must be direct, indirect, recursive or all.", out.type);
  if (!c.arguments.empty())
    return resolve_arguments(c, [c, out](const cids& ids) { return list_arguments(c, out, ids); });
  send_blocks(c, pin_lister{pin_cursor{c}, out});
  return {};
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
    if (const auto read = block ? links_of(*id, *block, links) : block.error(); !read) {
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

status remove_blocks(const command& c) {
  WEIR_TRY(const bool force, c.flag("force", false, "f"));
  WEIR_TRY(const bool quiet, c.flag("quiet", false, "q"));
  return resolve_arguments(c, [c, force, quiet](const cids& ids) {
    return delete_unpinned(c.http, ids, c.then<cids>([c, ids, force, quiet](const cids& deleted) -> status {
      std::string lines;
      for (const auto& id : ids) {
        WEIR_TRY(const auto pinned, own_pin(c, id));
        const bool gone = force || std::ranges::binary_search(deleted, cid::v1(codec::raw, id.multihash()));
        const auto problem = pinned ? "pinned via " + pinned->cid.text() : gone ? "" : "unpinned block not found";
        if (!quiet || !problem.empty())
          lines += json_line(json::object({{"Hash", c.encode(id)}, {"Error", problem}}));
      }
      c.finish(std::move(lines));
      return {};
    }));
  });
}

status collect_garbage(const command& c) {
  WEIR_TRY(const bool silent, c.flag("silent"));
  return delete_unpinned(c.http, {}, c.then<cids>([c, silent](const cids& deleted) {
    std::string lines;
    for (std::size_t i = 0; i < deleted.size() && !silent; ++i)
      lines += json_line(json::object({{"Key", json_link(deleted[i].text())}}));
    auto respond = [c, lines](const json::value&) {
      c.finish(lines);
      return status{};
    };
    return c.http.who.admin ? c.invoke("store.gc", json::object(), respond) : respond({});
  }));
}

} // namespace pin_rpc

command_table pin_commands() {
  return {
      {"pin/add", pin_rpc::add, allow::writer, 1, many_arguments},
      {"pin/rm", pin_rpc::remove, allow::writer, 1, many_arguments},
      {"pin/update", pin_rpc::update, allow::writer, 2, 2},
      {"pin/ls", pin_rpc::list, allow::reader, 0, many_arguments},
      {"pin/verify", pin_rpc::verify, allow::reader},
      {"block/rm", pin_rpc::remove_blocks, allow::writer, 1, many_arguments},
      {"repo/gc", pin_rpc::collect_garbage, allow::writer},
  };
}

} // namespace weir::api::kubo
