#include "node/operations/vaults/vault_reads.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/contents/content_entries.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "adapters/http/url.hpp"
#include "messages/types/text.hpp"
#include "node/operations/collections/collections.hpp"
#include "node/operations/contents/files.hpp"
#include "node/operations/schema/json.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/unixfs/file_reader.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <map>

namespace weir::api {

namespace vault_read_ops {

/// A path inside a content, with the blocks to read it from.
struct opened_node {
  std::unique_ptr<block_source> blocks;
  unixfs::node_info info;
  std::string name;
};

/// `id` is a content's id, or its CID.
result<opened_node> open_node(const context& c, const std::string& id, const std::string& path) {
  const auto state = c.newest();
  content_id chosen{id};
  if (const auto root = cid::parse(id)) {
    WEIR_TRY(const auto keys, state->keys<records::cid_contents>(*root));
    chosen = keys.empty() ? chosen : std::get<1>(keys.front());
  }
  WEIR_TRY(const auto found, state->find<content>(chosen));
  if (!found)
    return fail(errc::not_found, "The vault has no such content.", id);
  WEIR_TRY(auto blocks, c.node->vault->blocks_of(chosen));
  unixfs::node_info info{found->value.cid};
  if (!path.empty() || info.id.codec() != codec::raw) { // a small file is then read only once
    WEIR_TRY(info, unixfs::tree_reader{*blocks}.resolve(info.id, path));
  }
  info.size = path.empty() && info.id.codec() == codec::raw ? found->value.size : info.size;
  return opened_node{std::move(blocks), info, path.empty() ? found->value.name : path.substr(path.rfind('/') + 1)};
}

file_ops::listed_entry entry_of(const std::string& name, const unixfs::node_info& info) {
  using kind = directory_entry::kind;
  directory_entry entry;
  entry.name = name;
  entry.cid = info.id;
  entry.size = info.kind == unixfs::node_kind::symlink ? info.target.size() : info.size;
  entry.type = info.kind == unixfs::node_kind::directory ? kind::directory
               : info.kind == unixfs::node_kind::symlink ? kind::symlink
                                                         : kind::file;
  file_attributes attributes{info.attr.mode};
  if (const auto& time = info.attr.mtime)
    attributes.modified = file_time{time->seconds, time->nanoseconds};
  return {entry_view::of(entry), attributes};
}

result<file_ops::listing> list_files(const context& c, const file_ops::list_request& q) {
  WEIR_TRY(const auto node, open_node(c, q.id, q.path));
  const auto self = entry_of(node.name, node.info);
  if (node.info.kind != unixfs::node_kind::directory)
    return file_ops::listing{self.entry, self.attributes, {self}};
  file_ops::listing found{self.entry, self.attributes};
  unixfs::tree_reader tree{*node.blocks};
  std::vector<unixfs::directory_link> links;
  WEIR_CHECK(tree.page(node.info.id, q.page.after, q.page.limit, links));
  for (const auto& link : links) { // a file that cannot be read fails by itself, when it is downloaded
    const auto info = tree.stat(link.id);
    found.entries.push_back(entry_of(link.name, info.value_or({link.id, unixfs::node_kind::file, link.dag_size})));
  }
  found.next = links.size() == q.page.limit ? links.back().name : "";
  found.encoded_next = encoded_unless_utf8(found.next);
  return found;
}

struct listed_content : content {
  void describe(schema::builder& f) {
    f("id", id);
    f("name", name);
    f("owner", owner);
    f("size", size);
    f("created", created);
  }
};

/// Those that no collection has, in one page.
result<page<listed_content>> list_contents(const context& c, const no_request&) {
  const auto state = c.newest();
  page<listed_content> found;
  status read;
  const auto add = [&](const content& each) -> status {
    WEIR_TRY(const auto entries, collections::entries_of(*state, each.id));
    WEIR_TRY(const auto versions, collections::versions_of(*state, each.id));
    if (entries.empty() && versions.empty() && each.state != content_state::removed
        && each.owner != recovery::catalog_owner)
      found.items.push_back({each});
    return {};
  };
  WEIR_CHECK(state->each<content>([&](const stored<content>& row) { return (read = add(row.value)).ok(); }));
  WEIR_CHECK(std::move(read));
  return found;
}

struct page_query : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

/// Those of all owners.
result<page<collection_view>> list_collections(const context& c, const page_query& q) {
  collection_ops::list_request all;
  static_cast<page_request&>(all) = q;
  all.all_owners = true;
  return collection_ops::list(c, all);
}

result<empty_object> show_node(const context&, const no_request&) {
  return empty_object{};
}

/// By their paths, in which the id is the second segment.
const std::map<std::string, operation>& by_path() {
  static const auto all = [] {
    std::map<std::string, operation> table;
    for (const char* name :
         {"resolve", "collections.settings", "collections.runs", "entries.list", "entries.get", "entries.versions"}) {
      const auto& op = *find_operation(core_operations(), name);
      table.emplace(op.path, op);
    }
    table.emplace("/collections/{id}", table.at("/collections/{id}/settings"));
    table.emplace("/collections", define<list_collections>({}, "GET /collections", allow::reader, {}));
    table.emplace("/contents", define<list_contents>({}, "GET /contents", allow::reader, {}));
    table.emplace("/contents/{id}/files", define<list_files>({}, "GET /contents/{id}/files", allow::reader, {}));
    table.emplace("/node", define<show_node>({}, "GET /node", allow::reader, {}));
    return table;
  }();
  return all;
}

/// A request's target, taken apart as /KIND/ID/REST?QUERY.
struct parsed_target {
  std::string kind, id, rest;
  http::query parameters;

  static result<parsed_target> of(const std::string& text) {
    WEIR_TRY(const auto target, http::split_target(text));
    const auto path = target.path;
    const auto second = std::min(path.find('/', 1), path.size());
    const auto third = std::min(path.find('/', second + 1), path.size());
    parsed_target parsed{std::string{path.substr(0, second)}};
    WEIR_TRY(parsed.id, http::percent_decode(path.substr(0, third).substr(std::min(second + 1, third))));
    WEIR_TRY(parsed.rest, http::percent_decode(path.substr(third)));
    WEIR_TRY(parsed.parameters, http::query::parse(target.query));
    return parsed;
  }
};

error needs_node() {
  return fail(errc::unsupported, "This needs a node, so it does not work with --vault.");
}

} // namespace vault_read_ops

vault_reads::vault_reads(std::shared_ptr<recovery::vault_reader> vault) : node_{std::make_shared<services>()} {
  node_->vault = std::move(vault);
  node_->clock = node_->world.wall = devnet_clock();
}

result<std::string> vault_reads::get(const std::string& target) const {
  using namespace vault_read_ops;
  WEIR_TRY(auto parsed, parsed_target::of(target));
  const auto found = by_path().find(parsed.kind + (parsed.id.empty() ? "" : "/{id}") + parsed.rest);
  if (found == by_path().end())
    return needs_node();
  const auto& op = found->second;
  schema::request_input input{*op.request};
  parsed.parameters.add("id", parsed.id);
  for (const auto& [name, value] : parsed.parameters)
    if (const auto* f = op.request->find(name); f != nullptr && !value.empty())
      WEIR_CHECK(input.set(*f, value));
  WEIR_TRY(auto request, input.finish());
  const context c{local_operator, node_.get()};
  const schema::boxed boxed{op.request, std::move(request)};
  WEIR_TRY(const auto response, op.run(c, boxed).take());
  json::writer w;
  schema::write_json(w, *op.response, response.value.get());
  return w.take();
}

status vault_reads::download(const std::string& target, std::uint64_t offset, const byte_sink& sink) const {
  using namespace vault_read_ops;
  constexpr std::string_view data = "/data/";
  WEIR_TRY(const auto parsed, parsed_target::of(target));
  if (parsed.kind != "/contents" || !parsed.rest.starts_with(data))
    return needs_node();
  WEIR_TRY(const auto node, open_node({local_operator, node_.get()}, parsed.id, parsed.rest.substr(data.size())));
  if (node.info.kind == unixfs::node_kind::symlink)
    return sink(as_bytes(node.info.target).subspan(std::min<std::uint64_t>(offset, node.info.target.size())));
  return unixfs::read_file(*node.blocks, node.info.id, offset, UINT64_MAX - offset, sink);
}

} // namespace weir::api
