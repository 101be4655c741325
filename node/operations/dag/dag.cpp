// Single DAG nodes and unpinned blocks. The operations that stream bytes are in node/api/streams/blocks.cpp.
#include "node/operations/core/operation.hpp"
#include "node/operations/dag/block_import.hpp"
#include "node/operations/dag/caller_blocks.hpp"
#include "node/operations/dag/codecs.hpp"
#include "storage/ipld/dag_json.hpp"
#include "storage/ipld/node_value.hpp"
#include "storage/unixfs/folder_node.hpp"

#include <numeric>

namespace weir::api::dag_ops {

struct link_view : dag_link {
  void describe(schema::builder& f) {
    f.named("DagLink");
    f("name", name, "In DAG-CBOR and DAG-JSON, the path to the link inside the node.");
    f("cid", cid);
    f("size", size, "Bytes of the DAG below the link, as a DAG-PB node states them.").omit_empty();
  }
};

struct node_view {
  weir::cid cid;
  std::string codec, kind = "node", target, value;
  std::uint64_t size = 0, link_count = 0;
  std::optional<std::uint64_t> file_size;
  bool truncated = false;
  std::vector<link_view> links;

  void describe(schema::builder& f) {
    f.named("DagNode");
    f("cid", cid);
    f("codec", codec);
    f("size", size, "Bytes of the block.");
    f("kind", kind, "`node` is anything that is not UnixFS.").one_of("file directory shard symlink raw node");
    f("fileSize", file_size).omit_empty();
    f("target", target, "What a symbolic link points to.").omit_empty();
    f("value", value, "A CBOR or JSON node as DAG-JSON text, at most 64 KiB of it.").omit_empty();
    f("truncated", truncated, "`value` is incomplete.");
    f("linkCount", link_count);
    f("links", links);
  }
};

struct node_request {
  weir::cid cid;
  std::string path;
  std::uint32_t offset = 0, limit = 100;
  void describe(schema::builder& f) {
    f("cid", cid, "The CID of any block that you can read.").required();
    f("path", path, "A path below it.");
    f("offset", offset, "The number of links to skip.");
    f("limit", limit, "The most links to return. The default is 100.").range(1, 1000);
  }
};

void describe_unixfs(const unixfs::data& message, node_view& view) {
  const auto content = message.content.value_or(bytes{});
  if (message.type == unixfs::data_type::directory) {
    view.kind = "directory";
  } else if (message.type == unixfs::data_type::hamt_shard) {
    view.kind = "shard";
  } else if (message.type == unixfs::data_type::symlink) {
    view.kind = "symlink";
    view.target = as_text(content);
  } else if (message.type != unixfs::data_type::metadata) {
    view.kind = "file";
    view.file_size = std::accumulate(message.block_sizes.begin(), message.block_sizes.end(), content.size());
  }
}

/// A block that does not decode is still described, by its codec and size.
result<node_view> read_node(caller_blocks& blocks, const node_request& q) {
  constexpr std::size_t max_value = 64 << 10;
  WEIR_TRY(const auto at, blocks.resolve(q.cid, q.path));
  WEIR_TRY(const auto block, blocks.get(at.id));
  node_view view;
  view.cid = at.id;
  view.codec = codec_name(at.id.codec());
  view.size = block.size();
  if (at.id.codec() == codec::raw) {
    view.kind = "raw";
    view.file_size = block.size();
  } else if (const auto node = unixfs::load_node(blocks, at.id, {.limit = 0})) {
    describe_unixfs(node->message, view);
  } else if (const auto value = ipld::decode_node(at.id, block); value && is_structured_codec(at.id.codec())) {
    const auto text = ipld::display_dag_json(*value).value_or({});
    view.value = text.substr(0, max_value);
    view.truncated = text.size() > max_value;
  }
  const auto links = named_links(at.id, block).value_or({});
  view.link_count = links.size();
  for (std::size_t i = q.offset; i < links.size() && view.links.size() < q.limit; ++i)
    view.links.push_back({links[i]});
  return view;
}

task<node_view> show(const context& c, const node_request& q) {
  auto view = std::make_shared<node_view>();
  auto step = [view, q](caller_blocks& blocks) -> status {
    WEIR_TRY(*view, read_node(blocks, q));
    return {};
  };
  return std::make_shared<caller_blocks>(c)->run(c, step).map([view](nothing) { return *view; });
}

struct remove_request {
  weir::cid cid;
  void describe(schema::builder& f) { f("cid", cid, "The CID of the block.").required(); }
};

task<nothing> remove(const context& c, const remove_request& q) {
  WEIR_AWAIT(const auto deleted, delete_unpinned(c, {q.cid}));
  if (deleted.empty())
    co_return no_such("unpinned block", q.cid.text());
  co_return nothing{};
}

task<nothing> clear(const context& c, const no_request&) {
  WEIR_AWAIT_CHECK(delete_unpinned(c, {}));
  co_return nothing{};
}

operations table() {
  return {
      define<show>("dag.node", "GET /dag/{cid}/{path*}", allow::reader, "Show one node of a DAG with its links."),
      define<remove>("blocks.remove", "DELETE /blocks/{cid}", allow::writer, "Delete one of your unpinned blocks."),
      define<clear>("blocks.clear", "DELETE /blocks", allow::writer, "Delete all your unpinned blocks.",
                    {.description = "Nothing is deleted while one of your imports is running."}),
  };
}

} // namespace weir::api::dag_ops
