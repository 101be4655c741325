#include "node/api/archives/archive_parts.hpp"

#include "actors/collections/version_reads.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/store/retrieval/readable_content.hpp"
#include "messages/actors/datasets.hpp"
#include "node/api/streams/downloads.hpp"
#include "node/operations/datasets/index_reads.hpp"
#include "storage/blocks/read_leases.hpp"
#include "storage/datasets/part_reader.hpp"

#include <charconv>

namespace weir::api {

namespace archive_part_writers {

/// The offloaded files of a page are retrieved together.
constexpr std::size_t entries_per_page = 8192, dataset_entries_per_page = 1024;

// Contents

task<opened_path> open_content(const http_call& c, const archive_part& part) {
  return open_path(c, {part.id, part.path, {}});
}

task<nothing> write_content(tar_output& out, archive_part part) {
  WEIR_AWAIT(const auto at, open_content(out.call(), part));
  const tar_name name{part.shown};
  WEIR_AWAIT_CHECK(add_tree(out, at.dag.read, at.ticket, name));
  co_return nothing{};
}

// Collections

result<collection> find_parent(const http_call& c, const archive_part& part) {
  const auto state = c.newest();
  WEIR_TRY(const auto who, credentials::caller_for_collection(c.who, *state, part.id));
  return collections::find_collection(who, *state, part.id);
}

/// The recorded time of the file, which is SECONDS[.FRACTION], or else the time of its upload.
file_time time_of(const collection_entry& entry) {
  const auto text = collections::header_of(entry.headers, "x-amz-meta-mtime");
  const auto* end = text.data() + text.size();
  file_time time;
  const auto [rest, problem] = std::from_chars(text.data(), text.data() + text.size(), time.seconds);
  if (problem != std::errc{} || (rest != end && *rest != '.'))
    return {entry.modified.value / 1000, 0};
  std::string fraction{rest == end ? end : rest + 1, end};
  fraction.resize(9, '0');
  std::from_chars(fraction.data(), fraction.data() + fraction.size(), time.nanoseconds);
  return time;
}

/// Nothing if the path is not a file.
result<std::optional<collection_entry>> find_file(const http_call& c, const collection& parent,
                                                  const archive_part& part, const std::string& path) {
  auto found = collections::select_version(*c.newest(), parent.id, path, {}, part.as_of);
  if (found)
    return std::optional{std::move(found->entry)};
  if (found.error().code == errc::not_found)
    return std::optional<collection_entry>{};
  return found.error();
}

/// The file that the part names. Nothing if it names a folder.
result<std::optional<collection_entry>> named_file(const http_call& c, const collection& parent,
                                                   const archive_part& part) {
  if (part.path.empty() || part.path.ends_with('/'))
    return std::optional<collection_entry>{};
  return find_file(c, parent, part, part.path);
}

struct path_page {
  std::vector<std::string> paths;
  std::deque<wanted_block> roots; ///< one for each path
  std::string next;

  void add(const collection_entry& entry) {
    paths.push_back(entry.path);
    roots.push_back({entry.size == 0 ? cid{} : entry.cid, wanted_block::links::all, entry.size});
  }
};

task<path_page> list_paths(const context& c, const collection& parent, const archive_part& part,
                           const std::string& after) {
  const collections::list_query query{collections::as_folder(part.path), {}, after, entries_per_page};
  return c.run_blocking(pool_lane::read, [c, id = parent.id, query, as_of = part.as_of]() -> result<path_page> {
    path_page page;
    if (as_of) {
      WEIR_TRY(const auto found, collections::list_as_of(*c.newest(), id, query, *as_of));
      for (const auto& version : found.versions)
        page.add(version.entry);
      page.next = found.next;
      return page;
    }
    WEIR_TRY(const auto found, collections::list(*c.newest(), id, query));
    for (const auto& entry : found.entries)
      page.add(entry);
    page.next = found.next;
    return page;
  });
}

task<std::string> check_collection(const http_call& c, archive_part part) {
  WEIR_CO_TRY(const auto parent, find_parent(c, part));
  WEIR_CO_TRY(const auto file, named_file(c, parent, part));
  if (file || part.path.empty())
    co_return parent.name;
  path_page page;
  do {
    WEIR_AWAIT(page, list_paths(c, parent, part, page.next));
  } while (page.paths.empty() && !page.next.empty());
  if (page.paths.empty())
    co_return fail(errc::not_found, "The collection has no file or folder at this path.", part.path);
  co_return parent.name;
}

task<nothing> write_entry(tar_output& out, std::shared_ptr<tar_sources> sources, owner_id owner, collection_entry entry,
                          std::string shown) {
  const auto mode = collections::mode_of(entry.headers);
  const file_attributes attributes{mode.permissions, time_of(entry)};
  if (entry.path.ends_with('/') && entry.size == 0) {
    out.add_header({tar_entry::kind::folder, shown + "/"}, attributes);
    co_return nothing{};
  }
  const auto& c = out.call();
  const open_read read{owner, entry.content, {}, read_from::local_or_provider, {}};
  const auto lease = c.node->blocks->leases().acquire(entry.cid); // before the check, so that no removal comes between
  WEIR_CO_TRY(const auto stored, find_readable_content(*c.newest(), read));
  const tar_name name{shown, attributes, mode.symlink};
  WEIR_AWAIT_CHECK(add_tree(out, sources, stored.cid, name));
  co_return nothing{};
}

/// Each entry is looked up again when its turn comes, because the collection can change during a long download.
task<nothing> write_collection(tar_output& out, archive_part part) {
  const auto& c = out.call();
  WEIR_CO_TRY(const auto parent, find_parent(c, part));
  WEIR_CO_TRY(const auto file, named_file(c, parent, part));
  const auto sources = std::make_shared<tar_sources>();
  sources->blocks = std::make_shared<step_reader>(*c.node, c.node->self, c.who.owner, read_from::local_or_provider);
  if (file) {
    WEIR_AWAIT_CHECK(write_entry(out, sources, parent.owner, *file, part.shown));
    co_return nothing{};
  }
  const auto prefix = collections::as_folder(part.path);
  path_page page;
  do {
    WEIR_AWAIT(page, list_paths(c, parent, part, page.next));
    sources->upcoming = std::move(page.roots);
    for (const auto& path : page.paths) {
      if (&path != page.paths.data() && !sources->upcoming.empty())
        sources->upcoming.pop_front();
      WEIR_AWAIT_CHECK(out.make_room());
      if (!c.who.sees(parent.owner)) // her grant may have ended
        WEIR_CO_CHECK(find_parent(c, part));
      WEIR_CO_TRY(const auto entry, find_file(c, parent, part, path));
      if (!entry)
        continue;
      auto inside = "/" + path.substr(prefix.size());
      if (inside.ends_with('/') && entry->size == 0)
        inside.pop_back();
      const auto shown = safe_tar_path(part.shown + inside);
      WEIR_AWAIT_CHECK(write_entry(out, sources, parent.owner, *entry, shown));
    }
  } while (!page.next.empty());
  co_return nothing{};
}

// Data sets

task<resolved_path> open_dataset(const http_call& c, const archive_part& part) {
  dataset_path_request request;
  request.id = part.id;
  request.path = part.path;
  return resolve_dataset_path(c, request);
}

task<nothing> write_dataset_entry(tar_output& out, datasets::index_entry entry, file_parts parts, std::string shown) {
  file_attributes attributes{entry.attributes.mode, {}};
  if (entry.attributes.mtime)
    attributes.modified = file_time{entry.attributes.mtime->seconds, entry.attributes.mtime->nanoseconds};
  if (entry.kind != datasets::entry_kind::file) {
    const bool is_folder = entry.kind == datasets::entry_kind::folder;
    const auto kind = is_folder ? tar_entry::kind::folder : tar_entry::kind::symlink;
    out.add_header({kind, shown + (is_folder ? "/" : ""), 0, entry.target}, attributes);
    co_return nothing{};
  }
  out.add_header({tar_entry::kind::file, shown, entry.size}, attributes);
  const auto& c = out.call();
  std::uint64_t written = 0;
  for (const auto& read : parts) {
    const read_part request{read};
    while (!read->reader->done()) {
      WEIR_AWAIT_CHECK(out.make_room());
      WEIR_AWAIT(const auto data, c.ask(slow_ask_time, c.node->actors.dataset_reader, request));
      out.add_bytes(*data);
      written += data->size();
    }
  }
  if (written != entry.size)
    co_return fail(errc::corrupt, "The parts of the file do not add up to its size.", entry.path);
  out.end_file(entry.size);
  co_return nothing{};
}

task<nothing> write_dataset(tar_output& out, archive_part part) {
  WEIR_AWAIT(const auto top, open_dataset(out.call(), part));
  part_sequence sequence{top.set.id};
  const auto open_parts = [&](const resolved_path& at) {
    return at.entry.kind == datasets::entry_kind::file ? sequence.open(*out.call().newest(), at.sources) : file_parts{};
  };
  WEIR_CO_TRY(const auto top_parts, open_parts(top));
  WEIR_AWAIT_CHECK(write_dataset_entry(out, top.entry, top_parts, part.shown));
  if (top.entry.kind != datasets::entry_kind::folder)
    co_return nothing{};
  const auto prefix_size = top.entry.path.empty() ? 0 : top.entry.path.size() + 1;
  for (std::string after;;) {
    WEIR_AWAIT(const auto page, list_dataset_tree(out.call(), top, after, dataset_entries_per_page));
    std::deque<file_parts> parts;
    for (const auto& each : page) {
      WEIR_CO_TRY(parts.emplace_back(), open_parts(each));
    }
    for (const auto& each : page) {
      WEIR_AWAIT_CHECK(out.make_room());
      const auto shown = part.shown + "/" + safe_tar_path(each.entry.path.substr(prefix_size));
      WEIR_AWAIT_CHECK(write_dataset_entry(out, each.entry, parts.front(), shown));
      parts.pop_front();
    }
    if (page.size() < dataset_entries_per_page)
      co_return nothing{};
    after = page.back().entry.path;
  }
}

} // namespace archive_part_writers

task<std::string> check_part(const http_call& c, archive_part part) {
  using namespace archive_part_writers;
  if (part.source == archive_part::kind::collection)
    return check_collection(c, std::move(part));
  if (part.source == archive_part::kind::dataset)
    return open_dataset(c, part).map([](const resolved_path& at) { return at.set.name; });
  return open_content(c, part).map([node = c.node](const opened_path& at) {
    const open_ticket closes{*node, at.ticket};
    return at.dag.name.empty() ? at.ticket.entry.cid.text() : at.dag.name;
  });
}

task<nothing> write_part(tar_output& out, archive_part part) {
  using namespace archive_part_writers;
  if (part.source == archive_part::kind::collection)
    return write_collection(out, std::move(part));
  if (part.source == archive_part::kind::dataset)
    return write_dataset(out, std::move(part));
  return write_content(out, std::move(part));
}

std::string safe_tar_path(std::string_view path) {
  std::string safe;
  for (std::size_t slash = 0; (slash = path.find('/')) != std::string_view::npos; path.remove_prefix(slash + 1))
    safe += safe_tar_name(std::string{path.substr(0, slash)}) + "/";
  return safe + safe_tar_name(std::string{path});
}

} // namespace weir::api
