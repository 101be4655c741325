// The commands that read files and folders: cat, get, ls, resolve and files stat.
#include "adapters/http/stream_framing.hpp"
#include "adapters/json/writer.hpp"
#include "messages/types/times.hpp"
#include "node/api/kubo/block_output.hpp"
#include "node/operations/dag/codecs.hpp"
#include "storage/export/tar_stream.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/unixfs/any_node.hpp"

#include <numeric>

namespace weir::api::kubo {

namespace reads {

/// `offset` and `length` apply to the concatenation of all arguments.
struct byte_window {
  std::uint64_t skip = 0, left = 0;
  std::uint64_t total = 0; ///< of the files that have been opened
};

result<body_producer> open_file(caller_blocks& blocks, const path_argument& at, byte_window& window, bool announces) {
  WEIR_CHECK(at.require_link());
  auto content = gateway::file_content(blocks, at.id);
  if (!content && content.error().code == errc::precondition) // Clients look for Kubo's words.
    return fail(errc::precondition, "this dag node is a directory or a symbolic link", at.text);
  if (!content)
    return content.error();
  const auto start = std::min(window.skip, content->size);
  const auto length = std::min(window.left, content->size - start);
  window.skip -= start;
  window.left -= length;
  window.total += length;
  if (announces)
    at.fields->set("X-Content-Length", std::to_string(window.total));
  return body_producer{[read = content->read, offset = start, end = start + length](body_part& part) mutable -> status {
    constexpr std::size_t min_shared = 128 << 10; // A shared leaf ends the part, so small ones are copied.
    if (offset < end) {
      WEIR_TRY(auto data, read(offset, end - offset));
      offset += data.view.size();
      data.view.size() < min_shared ? append(part, as_text(data.view)) : void(part.tail = std::move(data));
    }
    part.last = offset == end;
    return {};
  }};
}

status cat(const command& c) {
  WEIR_TRY(const auto offset, c.number("offset", 0, "o"));
  WEIR_TRY(const auto length, c.number("length", INT64_MAX, "l"));
  if (offset < 0 || length < 0)
    return fail(errc::invalid_argument, "The options `offset` and `length` must not be negative.");
  const byte_window whole{static_cast<std::uint64_t>(offset), static_cast<std::uint64_t>(length)};
  const auto opener = [whole](bool announces) {
    return [window = whole, announces](caller_blocks& blocks, const path_argument& at) mutable {
      return open_file(blocks, at, window, announces);
    };
  };
  // Only a length can show that raw bytes are incomplete, so several files are measured before the first is sent.
  return send_paths(c,
                    c.arguments.size() == 1 ? path_output{opener(true)} : path_output{opener(false), {}, opener(true)});
}

status get(const command& c) {
  WEIR_TRY(const bool compress, c.flag("compress", false, "C"));
  if (compress)
    return fail(errc::unsupported, "`get` does not compress. Use `--archive`, and compress the result.");
  auto open = [now = c.http.node->clock().value / 1000](caller_blocks& blocks,
                                                        const path_argument& at) -> result<body_producer> {
    WEIR_CHECK(at.require_link());
    const auto path = at.text.substr(0, at.text.find_last_not_of('/') + 1);
    const auto name = path.substr(path.rfind('/') + 1);
    at.fields->set(http::stream_format_field, "tar");
    auto tar = std::make_shared<tar_stream>(blocks, at.id, unixfs::is_safe_name(name) ? name : at.id.text(), now);
    return body_producer{[tar](body_part& part) {
      auto appended = tar->append(part.buffer, gateway::part_size);
      part.last = tar->done();
      return appended;
    }};
  };
  return send_paths(c, {open});
}

/// The bits of Go's os.FileMode. Zero if the node has no mode.
std::uint32_t go_file_mode(const unixfs::node_info& node) {
  const auto mode = node.attr.mode.value_or(0);
  const std::uint32_t type = node.kind == unixfs::node_kind::directory ? 1U << 31
                             : node.kind == unixfs::node_kind::symlink ? 1U << 27
                                                                       : 0;
  return mode == 0 ? 0 : type | (mode & 0777) | (mode & 06000) << 12 | (mode & 01000) << 11;
}

std::string modification_time(const unixfs::attributes& attr) {
  constexpr std::int64_t end_of_year_9999 = 253'402'300'799;
  if (!attr.mtime || attr.mtime->seconds < 0 || attr.mtime->seconds > end_of_year_9999)
    return "0001-01-01T00:00:00Z"; // Go's zero time
  auto text = weir::time_text(attr.mtime->seconds);
  if (attr.mtime->nanoseconds != 0)
    text.insert(text.size() - 1, "." + std::to_string(1'000'000'000 + attr.mtime->nanoseconds).substr(1));
  return text;
}

/// Lists one argument: as a line for each link, or as one item of the array `Objects`.
struct listing {
  caller_blocks& blocks;
  cid_encoder encode;
  std::string object_start; ///< {"Hash":…,"Links":[
  bool stream = false, resolve_links = true;
  std::string pending{};                 ///< precedes the first link
  std::optional<folder_cursor> folder{}; ///< else the links are in `parts`
  std::vector<unixfs::directory_link> parts{};
  std::size_t count = 0;

  result<std::string> describe(const unixfs::directory_link& link) const {
    unixfs::node_info node;
    int type = 0; // the numbers of the UnixFS message; 0 is unknown
    if (link.id.codec() == codec::raw) {
      node.size = link.dag_size;
      type = 2;
    }
    if (link.id.codec() == codec::raw ? resolve_links && link.dag_size == 0 : resolve_links) {
      WEIR_TRY(node, unixfs::stat_any(blocks, link.id));
      type = !node.unixfs                              ? 0
             : node.kind == unixfs::node_kind::file    ? 2
             : node.kind == unixfs::node_kind::symlink ? 4
                                                       : 1;
    }
    const std::uint64_t size = type == 2 ? node.size : node.target.size();
    return json::object({{"Name", link.name},
                         {"Hash", encode(link.id)},
                         {"Size", size},
                         {"Type", type},
                         {"Target", node.target},
                         {"Mode", go_file_mode(node)},
                         {"ModTime", modification_time(node.attr)}})
        .dump();
  }

  status operator()(body_part& part) {
    const unixfs::directory_link* link = count < parts.size() ? &parts[count] : nullptr;
    if (folder) {
      WEIR_TRY(link, folder->peek(blocks));
    }
    append(part, std::exchange(pending, {}));
    part.last = link == nullptr;
    if (part.last) {
      append(part, stream ? "" : "]}");
      return {};
    }
    WEIR_TRY(const auto text, describe(*link));
    append(part, stream ? R"({"Objects":[)" + object_start + text + "]}]}\n" : (count > 0 ? "," : "") + text);
    ++count;
    if (folder)
      folder->advance();
    return {};
  }
};

status ls(const command& c) {
  WEIR_TRY(const bool stream, c.flag("stream", false, "s"));
  WEIR_TRY(const bool types, c.flag("resolve-type", true));
  WEIR_TRY(const bool sizes, c.flag("size", true));
  auto open = [stream, types, sizes, encode = c.encode](caller_blocks& blocks,
                                                        const path_argument& at) -> result<body_producer> {
    WEIR_CHECK(at.require_link());
    listing list{blocks, encode, R"({"Hash":)" + json::quoted(at.text) + R"(,"Links":[)", stream, types || sizes};
    if (!stream)
      list.pending = (at.index == 0 ? R"({"Objects":[)" : ",") + list.object_start;
    WEIR_TRY(const auto node, unixfs::stat_any(blocks, at.id));
    if (node.kind == unixfs::node_kind::directory) {
      list.folder.emplace(at.id);
    } else {
      WEIR_TRY(const auto block, blocks.get(at.id));
      WEIR_TRY(const auto links, named_links(at.id, block));
      for (const auto& link : links)
        list.parts.push_back({link.name, link.cid, link.size.value_or(0)});
    }
    return body_producer{std::move(list)};
  };
  return send_paths(c, {open, [stream] { return std::string{stream ? "" : "]}\n"}; }});
}

status resolve(const command& c) {
  WEIR_TRY(const bool recursive, c.flag("recursive", true, "r"));
  if (!recursive && c.arguments[0].starts_with("/ipns/"))
    return run_task<resolve_name>(c);
  auto open = [encode = c.encode](caller_blocks&, const path_argument& at) -> result<body_producer> {
    const auto path = "/ipfs/" + encode(at.id) + (at.rest.empty() ? "" : "/") + at.rest;
    return whole_output(json_line(json::object({{"Path", path}})));
  };
  return send_paths(c, {open});
}

std::string octal_text(std::uint32_t value) {
  std::string text;
  for (; value != 0 || text.size() < 4; value /= 8)
    text.insert(text.begin(), static_cast<char>('0' + value % 8));
  return text;
}

result<json::value> describe_node(block_source& blocks, const cid& id, const cid_encoder& encode) {
  WEIR_TRY(const auto block, blocks.get(id));
  WEIR_TRY(const auto node, unixfs::stat_any(blocks, id));
  if (!node.unixfs)
    return fail(errc::precondition, "The block is not a UnixFS file or folder.", id.text());
  WEIR_TRY(const auto parent, id.codec() == codec::raw ? result<pb_node>{pb_node{}} : decode_dag_pb(block));
  const auto total =
      std::accumulate(parent.links.begin(), parent.links.end(), std::uint64_t{block.size()},
                      [](std::uint64_t sum, const pb_link& link) { return sum + link.tsize.value_or(0); });
  const bool is_symlink = node.kind == unixfs::node_kind::symlink;
  auto out = json::object({{"Hash", encode(id)},
                           {"Size", is_symlink ? std::uint64_t{node.target.size()} : node.size},
                           {"CumulativeSize", total},
                           {"Blocks", parent.links.size()},
                           {"Type", node.kind == unixfs::node_kind::directory ? "directory" : "file"}});
  constexpr std::uint32_t default_symlink_mode = 1U << 27 | 0777;
  if (const auto mode = go_file_mode(node); mode != 0 || is_symlink)
    out.members.emplace_back("Mode", json::scalar(octal_text(mode != 0 ? mode : default_symlink_mode)));
  if (node.attr.mtime)
    out.members.emplace_back("Mtime", json::scalar(node.attr.mtime->seconds));
  if (node.attr.mtime && node.attr.mtime->nanoseconds != 0)
    out.members.emplace_back("MtimeNsecs", json::scalar(node.attr.mtime->nanoseconds));
  return out;
}

status files_stat(const command& c) {
  if (!c.arguments[0].starts_with("/ipfs/") && !c.arguments[0].starts_with("/ipns/"))
    return fail(errc::unsupported, "Weir has no mutable file system. Give a path in /ipfs or /ipns.", c.arguments[0]);
  auto open = [encode = c.encode](caller_blocks& blocks, const path_argument& at) -> result<body_producer> {
    WEIR_CHECK(at.require_link());
    WEIR_TRY(const auto described, describe_node(blocks, at.id, encode));
    return whole_output(json_line(described));
  };
  return send_paths(c, {open});
}

} // namespace reads

command_table read_commands() {
  return {
      {"cat", reads::cat, allow::reader, 1, many_arguments, body_use::arguments, true},
      {"get", reads::get, allow::reader, 1, 1, body_use::arguments, true},
      {"ls", reads::ls, allow::reader, 1, many_arguments},
      {"resolve", reads::resolve, allow::reader, 1, 1},
      {"files/stat", reads::files_stat, allow::reader, 1, 1},
  };
}

} // namespace weir::api::kubo
