// The commands that read blocks and DAGs of any codec: block get and stat, dag get, resolve, export and stat, and refs.
#include "adapters/http/stream_framing.hpp"
#include "adapters/json/writer.hpp"
#include "node/api/kubo/block_output.hpp"
#include "node/operations/dag/codecs.hpp"
#include "storage/export/car_selector.hpp"
#include "storage/ipld/links.hpp"
#include "storage/ipld/node_value.hpp"
#include "storage/ipld/path.hpp"

#include <unordered_set>

namespace weir::api::kubo {

namespace dags {

status block_get(const command& c) {
  auto open = [](caller_blocks& blocks, const path_argument& at) -> result<body_producer> {
    WEIR_TRY(auto block, blocks.get(at.id));
    return whole_output(std::move(block));
  };
  return send_paths(c, {open});
}

status block_stat(const command& c) {
  auto open = [encode = c.encode](caller_blocks& blocks, const path_argument& at) -> result<body_producer> {
    WEIR_TRY(const auto block, blocks.get(at.id));
    return whole_output(json_line(json::object({{"Key", encode(at.id)}, {"Size", block.size()}})));
  };
  return send_paths(c, {open});
}

status dag_get(const command& c) {
  WEIR_TRY(const auto output, parse_codec(c.option("output-codec").value_or("dag-json")));
  auto open = [output](caller_blocks& blocks, const path_argument& at) -> result<body_producer> {
    WEIR_TRY(const auto block, blocks.get(at.id));
    WEIR_TRY(const auto node, ipld::decode_node(at.id, block));
    const auto* value = &node;
    std::string_view rest = at.rest;
    for (auto name = ipld::take_name(rest); !name.empty(); name = ipld::take_name(rest))
      value = ipld::child_of(*value, name); // `resolve` has followed the same names
    WEIR_TRY(auto encoded, encode_value(output, *value));
    return whole_output(std::move(encoded));
  };
  return send_paths(c, {open});
}

status dag_resolve(const command& c) {
  auto open = [](caller_blocks&, const path_argument& at) -> result<body_producer> {
    return whole_output(json_line(json::object({{"Cid", json_link(at.id.text())}, {"RemPath", at.rest}})));
  };
  return send_paths(c, {open});
}

status dag_export(const command& c) {
  WEIR_TRY(const bool partial, c.flag("local-only"));
  if (partial)
    return fail(errc::unsupported, "`dag export` writes only complete DAGs. Remove `--local-only`.");
  auto open = [](caller_blocks& blocks, const path_argument& at) -> result<body_producer> {
    WEIR_CHECK(at.require_link());
    at.fields->set(http::stream_format_field, "car");
    auto car = std::make_shared<car_selector>(blocks, path_resolver{at.id, {}}, car_selection{});
    return body_producer{[car](body_part& part) {
      auto appended = car->append(part.buffer, gateway::part_size);
      part.last = car->done();
      return appended;
    }};
  };
  return send_paths(c, {open});
}

struct dag_totals {
  struct root {
    std::string id;
    std::uint64_t blocks = 0, size = 0;
  };
  std::vector<root> roots;
  std::unordered_set<std::size_t> seen; ///< hashes of the CIDs of all roots' blocks
  std::uint64_t unique_size = 0;

  status visit_next(block_source& blocks, dag_walk& walk, const cid& id) {
    WEIR_TRY(const auto block, blocks.get(id));
    std::vector<cid> links;
    WEIR_CHECK(links_of(id, block, links));
    ++roots.back().blocks;
    roots.back().size += block.size();
    unique_size += seen.insert(std::hash<cid>{}(id)).second ? block.size() : 0;
    return walk.opened(std::move(links));
  }

  std::string summary() const {
    json::writer w;
    std::uint64_t sum = 0;
    w.begin_object().key("DagStats").begin_array();
    for (const auto& each : roots) {
      w.begin_object().member("Cid", each.id).member("Size", each.size).member("NumBlocks", each.blocks).end_object();
      sum += each.size;
    }
    w.end_array().member("UniqueBlocks", seen.size()).member("TotalSize", unique_size);
    w.member("SharedSize", sum - unique_size);
    w.member("Ratio", unique_size == 0 ? 1.0 : static_cast<double>(sum) / static_cast<double>(unique_size));
    return w.end_object().take() + "\n";
  }
};

status dag_stat(const command& c) {
  auto totals = std::make_shared<dag_totals>();
  auto open = [totals, encode = c.encode](caller_blocks& blocks, const path_argument& at) -> result<body_producer> {
    WEIR_CHECK(at.require_link());
    totals->roots.push_back({encode(at.id)});
    return body_producer{[totals, &blocks, walk = std::make_shared<dag_walk>(at.id)](body_part& part) {
      const auto* id = walk->next();
      part.last = id == nullptr;
      return part.last ? status{} : totals->visit_next(blocks, *walk, *id);
    }};
  };
  return send_paths(c, {open, [totals] { return totals->summary(); }});
}

struct ref_options {
  std::string format;
  cid_encoder encode;
  bool unique = false;
  std::int64_t max_depth = -1; ///< negative: any
  /// With `unique`, the least depth at which each CID was met, by the CID's hash.
  std::unordered_map<std::size_t, std::int64_t> depths{};
};

/// Writes the links below one root, depth first.
class ref_walk {
public:
  ref_walk(caller_blocks& blocks, std::shared_ptr<ref_options> options, cid root)
      : blocks_{blocks}, options_{std::move(options)}, unopened_{std::move(root)} {}

  status operator()(body_part& part) {
    if (!unopened_.empty())
      return open_block();
    if (!path_.empty() && path_.back().next == path_.back().links.size()) {
      open_links_ -= path_.back().links.size() + 1;
      path_.pop_back();
    } else if (!path_.empty()) {
      visit(path_.back().links[path_.back().next++], part);
    }
    part.last = path_.empty();
    return {};
  }

private:
  struct level {
    cid id;
    std::vector<dag_link> links;
    std::size_t next = 0;
  };

  status open_block() {
    const auto max_links = walk_limits{}.pending;
    WEIR_TRY(const auto block, blocks_.get(unopened_));
    WEIR_TRY(auto links, named_links(unopened_, block));
    open_links_ += links.size() + 1;
    if (open_links_ > max_links)
      return fail(errc::too_large, "The DAG is too deep or too wide.", unopened_.text(), std::to_string(max_links));
    path_.push_back({std::exchange(unopened_, {}), std::move(links)});
    return {};
  }

  void visit(const dag_link& link, body_part& part) {
    auto& o = *options_;
    const auto depth = std::ssize(path_);
    bool is_new = o.max_depth != 0;
    if (o.unique && is_new) {
      const auto [known, inserted] = o.depths.try_emplace(std::hash<cid>{}(link.cid), depth);
      if (!inserted && (o.max_depth < 0 || known->second <= depth))
        return;
      known->second = depth;
      is_new = inserted;
    }
    if (is_new)
      append(part, json_line(json::object({{"Ref", formatted(link)}, {"Err", ""}})));
    if (o.max_depth < 0 || depth < o.max_depth)
      unopened_ = link.cid;
  }

  std::string formatted(const dag_link& link) const {
    auto text = options_->format;
    auto replace = [&text](std::string_view token, const std::string& value) {
      if (const auto at = text.find(token); at != text.npos)
        text.replace(at, token.size(), value);
    };
    replace("<src>", options_->encode(path_.back().id));
    replace("<dst>", options_->encode(link.cid));
    replace("<linkname>", link.name);
    return text;
  }

  caller_blocks& blocks_;
  std::shared_ptr<ref_options> options_;
  cid unopened_; ///< the block whose links are read next
  std::vector<level> path_;
  std::size_t open_links_ = 0;
};

status refs(const command& c) {
  auto options = std::make_shared<ref_options>(ref_options{c.option("format").value_or("<dst>"), c.encode});
  WEIR_TRY(options->unique, c.flag("unique", false, "u"));
  WEIR_TRY(options->max_depth, c.number("max-depth", -1));
  WEIR_TRY(const bool recursive, c.flag("recursive", false, "r"));
  WEIR_TRY(const bool edges, c.flag("edges", false, "e"));
  if (!recursive)
    options->max_depth = 1;
  if (edges)
    options->format = "<src> -> <dst>";
  auto open = [options](caller_blocks& blocks, const path_argument& at) -> result<body_producer> {
    return body_producer{ref_walk{blocks, options, at.id}};
  };
  return send_paths(c, {open});
}

} // namespace dags

command_table dag_commands() {
  return {
      {"block/get", dags::block_get, allow::reader, 1, 1, body_use::arguments, true},
      {"block/stat", dags::block_stat, allow::reader, 1, 1},
      {"dag/get", dags::dag_get, allow::reader, 1, 1, body_use::arguments, true},
      {"dag/resolve", dags::dag_resolve, allow::reader, 1, 1},
      {"dag/export", dags::dag_export, allow::reader, 1, 1, body_use::arguments, true},
      {"dag/stat", dags::dag_stat, allow::reader, 1, many_arguments},
      {"refs", dags::refs, allow::reader, 1, many_arguments},
  };
}

} // namespace weir::api::kubo
