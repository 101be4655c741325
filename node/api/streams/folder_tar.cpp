// Writes a UnixFS tree into a tar archive. Memory holds one part of a file and one page of each folder on the way down.
#include "node/api/streams/downloads.hpp"
#include "node/api/streams/file_read.hpp"
#include "storage/unixfs/any_node.hpp"

#include <algorithm>
#include <utility>

namespace weir::api {

namespace {

constexpr std::size_t tar_names_per_page = 1000;

struct tar_folder {
  cid id;
  std::string shown; ///< its path in the archive
  std::string after{};
  std::vector<unixfs::directory_link> page{};
  std::size_t next = 0; ///< in the page
  bool is_listed = false, is_announced = false;
};

/// Finds one entry after the other, depth first. It is shared with the running step.
struct tar_walk {
  std::shared_ptr<tar_sources> sources;
  cid root;
  std::vector<tar_folder> folders{};
  std::optional<unixfs::node_info> found{}; ///< empty at the end
  bytes raw_block{};                        ///< of `found`, if it is one
  std::string shown{};                      ///< of `found`, unless it is the root

  void announce() {
    auto& source = sources->blocks->source();
    if (!plans_downloads(source))
      return;
    begin_content(source, root);
    announce_blocks(source, {sources->upcoming.begin(), sources->upcoming.end()});
    sources->upcoming.clear();
    for (auto& folder : folders) {
      if (std::exchange(folder.is_announced, true))
        continue;
      std::vector<wanted_block> rest;
      for (const auto& link : std::span{folder.page}.subspan(folder.next))
        rest.push_back({link.id, wanted_block::links::all, link.dag_size});
      announce_blocks(source, std::move(rest));
    }
  }

  status open(const cid& id) {
    announce();
    if (id.codec() == codec::raw) {
      WEIR_CHECK(sources->blocks->get(id, raw_block));
      found = unixfs::node_info{.id = id, .size = raw_block.size()};
    } else {
      WEIR_TRY(found, unixfs::stat_any(*sources->blocks, id));
    }
    return {};
  }

  status open_next() {
    for (found.reset(); !folders.empty(); folders.pop_back()) {
      auto& in = folders.back();
      if (in.next == in.page.size() && !in.is_listed)
        WEIR_CHECK(list_page(in));
      if (in.next < in.page.size()) {
        WEIR_CHECK(open(in.page[in.next].id));
        shown = in.shown + "/" + safe_tar_name(in.page[in.next++].name);
        break;
      }
    }
    return {};
  }

  /// After an error the page has the names that came before it.
  status list_page(tar_folder& in) const {
    in.page.clear();
    in.next = 0;
    in.is_announced = false;
    auto listed = unixfs::tree_reader{*sources->blocks}.page(in.id, in.after, tar_names_per_page, in.page);
    in.is_listed = listed && in.page.size() < tar_names_per_page;
    if (!in.page.empty())
      in.after = in.page.back().name;
    return listed;
  }
};

file_attributes attributes_in(const unixfs::node_info& node) {
  file_attributes found{node.attr.mode, {}};
  if (const auto& time = node.attr.mtime)
    found.modified = file_time{time->seconds, time->nanoseconds};
  return found;
}

task<nothing> add_found_entry(tar_output& out, tar_walk& walk, tar_name name) {
  const auto& node = *walk.found;
  const auto attributes = name.attributes.value_or(attributes_in(node));
  if (node.kind == unixfs::node_kind::directory) {
    if (const auto max_depth = unixfs::tree_limits{}.depth; walk.folders.size() > max_depth)
      co_return fail(errc::too_large, "The folders are nested too deeply.", {}, std::to_string(max_depth));
    out.add_header({tar_entry::kind::folder, name.path + "/"}, attributes);
    walk.folders.push_back({node.id, name.path});
    co_return nothing{};
  }
  const bool is_link = node.kind == unixfs::node_kind::symlink;
  const auto size = is_link ? node.target.size() : node.size;
  file_read file{*out.call().node, out.call().x, walk.sources->blocks, node.id, 0, size};
  if (size > 0 && (name.is_symlink || is_link)) {
    WEIR_AWAIT(const auto target, file.next());
    out.add_header({tar_entry::kind::symlink, name.path, 0, std::string{as_text(target.view)}}, attributes);
    co_return nothing{};
  }
  out.add_header({tar_entry::kind::file, name.path, size}, attributes);
  if (node.id.codec() == codec::raw)
    out.add_bytes(walk.raw_block);
  while (node.id.codec() != codec::raw && !file.at_end()) {
    WEIR_AWAIT(auto data, file.next());
    out.add_shared(std::move(data));
    WEIR_AWAIT_CHECK(out.make_room());
  }
  out.end_file(size);
  co_return nothing{};
}

} // namespace

task<nothing> add_tree(tar_output& out, std::shared_ptr<tar_sources> sources, cid root, tar_name name) {
  const auto walk = std::make_shared<tar_walk>(tar_walk{sources, root});
  WEIR_AWAIT_CHECK(sources->blocks->run([walk](block_source&) { return walk->open(walk->root); }));
  while (walk->found) {
    WEIR_AWAIT_CHECK(add_found_entry(out, *walk, name));
    if (walk->folders.empty())
      break;
    WEIR_AWAIT_CHECK(out.make_room());
    WEIR_AWAIT_CHECK(sources->blocks->run([walk](block_source&) { return walk->open_next(); }));
    name = tar_name{walk->shown};
  }
  co_return nothing{};
}

task<nothing> add_tree(tar_output& out, const open_read& read, const read_ticket& opened, tar_name name) {
  const open_ticket closes{*out.call().node, opened};
  WEIR_TRY(auto blocks, reader_for(out.call(), read));
  auto sources = std::make_shared<tar_sources>(tar_sources{std::move(blocks)});
  sources->upcoming.push_back({opened.entry.cid, wanted_block::links::all});
  return add_tree(out, std::move(sources), opened.entry.cid, std::move(name));
}

void send_tar(const http_call& c, const open_read& root, const read_ticket& folder, const std::string& name) {
  if (c.x->request().verb == http::method::head) {
    const open_ticket closes{*c.node, folder};
    c.x->begin(tar_output::head_for(name));
    return c.x->end();
  }
  const auto out = std::make_shared<tar_output>(c, name);
  add_tree(*out, root, folder, {safe_tar_name(name)}).then([out](const result<nothing>& done) { out->finish(done); });
}

} // namespace weir::api
