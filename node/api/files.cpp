// What is inside a content: folders, and the bytes of files.
#include "node/api/bytes.hpp"
#include "node/api/endpoints.hpp"
#include "node/api/join.hpp"
#include "node/api/reading.hpp"
#include "node/json/record.hpp"

#include "adapters/http/url.hpp"
#include "storage/ipld/utf8.hpp"

namespace weir::api {

namespace {

/// JSON text cannot hold a name that is not UTF-8. Its exact bytes follow percent-encoded, ready for a URL.
void write_encoded(json::writer& w, std::string_view member, std::string_view name) {
  if (!ipld::valid_utf8(name))
    w.member(member, http::percent_encode(name, true));
}

void write_attributes(json::writer& w, const file_attributes& a) {
  w.key("mode");
  a.mode ? w.value(*a.mode) : w.null();
  w.key("mtime");
  if (a.modified)
    w.begin_object().member("seconds", a.modified->seconds).member("nanoseconds", a.modified->nanoseconds).end_object();
  else
    w.null();
}

/// What was asked for, and the entries in it; of what is no folder, itself.
struct listing {
  std::shared_ptr<open_ticket> open;
  directory_entry at;
  std::vector<directory_entry> entries;
  bool more = false;

  std::string text(const std::vector<file_attributes>& known) const {
    json::writer w;
    w.begin_object().member("name", at.name).member("type", kind_name(at.type));
    write_attributes(w, known.at(0));
    w.key("entries").begin_array();
    for (std::size_t i = 0; i < entries.size(); ++i) {
      begin_entry(w, entries[i]);
      write_attributes(w, known.at(i + 1));
      w.end_object();
    }
    w.end_array().key("next");
    more && !entries.empty() ? w.value(entries.back().name) : w.null();
    if (more && !entries.empty())
      write_encoded(w, "encodedNext", entries.back().name);
    return w.end_object().take();
  }
};

void answer_listing(const call& c, const listing& l) {
  std::vector<cid> of{l.at.cid};
  for (const auto& e : l.entries)
    of.push_back(e.cid);
  ask_attributes(c, l.open->number(), std::move(of),
                 [c, l](const std::vector<file_attributes>& known) { c.json(200, l.text(known)); });
}

void list_files(call c) {
  auto p = page_of(c);
  auto from = source_of(c);
  if (!good(c, p) || !good(c, from))
    return;
  open_at(c, c.param("path"), *from, [c, p = *p](const std::string& name, const read_ticket& t) {
    auto open = std::make_shared<open_ticket>(*c.node, t);
    auto itself = t.entry;
    if (itself.name.empty())
      itself.name = name;
    if (t.entry.type != directory_entry::kind::directory)
      return answer_listing(c, {open, itself, {itself}, false});
    ask(
        c, c.node->retriever, list_folder{t.read, p.after, static_cast<std::uint32_t>(p.limit)},
        [c, open, p, itself](const std::vector<directory_entry>& entries) {
          answer_listing(c, {open, itself, entries, entries.size() == p.limit});
        },
        slow_ask_time);
  });
}

void send_what(const call& c, const open_read& read, const std::string& of, const read_ticket& t) {
  const auto& path = read.path;
  auto name = path.substr(path.rfind('/') + 1);
  if (name.empty())
    name = of;
  if (t.entry.type != directory_entry::kind::directory) // the bytes of a link are its target
    return send_bytes(c, read, t, name, true);
  if (c.param("folder") == "tar")
    return send_tar(c, read, t, name);
  open_ticket closes{*c.node, t};
  c.fail(fail(errc::invalid_path, "This is a folder; name a file inside it, or ask for folder=tar.", path));
}

void send_file(call c) {
  auto from = source_of(c);
  if (!good(c, from))
    return;
  find_root(c, *from, [c](const kept_dag& root) {
    auto read = root.read;
    read.path = c.capture("path");
    while (read.path.ends_with('/'))
      read.path.pop_back();
    ask(
        c, c.node->retriever, read, [c, read, of = root.name](const read_ticket& t) { send_what(c, read, of, t); },
        slow_ask_time);
  });
}

} // namespace

void begin_entry(json::writer& w, const directory_entry& e, std::string_view path) {
  w.begin_object();
  if (!path.empty())
    w.member("path", path);
  w.member("name", e.name).member("type", kind_name(e.type)).member("size", e.size).key("cid");
  json::write(w, e.cid);
  write_encoded(w, "encodedName", e.name);
  write_encoded(w, "encodedPath", path);
  if (!e.unixfs)
    w.member("unixfs", false);
}

std::string_view kind_name(directory_entry::kind k) {
  switch (k) {
  case directory_entry::kind::directory:
    return "dir";
  case directory_entry::kind::symlink:
    return "symlink";
  default:
    return "file";
  }
}

void find_root(const call& c, read_from from, std::function<void(const kept_dag&)> then) {
  auto found = [c, from, then = std::move(then)](const result<kept_dag>& kept) {
    if (!good(c, kept))
      return;
    auto root = *kept;
    root.read.from = from;
    then(root);
  };
  if (auto root = cid::parse(c.capture("id")))
    return find_kept(c, *root, found);
  auto content = find_content(c, *c.node->newest());
  found(content ? result<kept_dag>{kept_dag{{content->owner, content->id, {}, {}, {}}, content->name}}
                : content.error());
}

void open_at(const call& c, std::string path, read_from from,
             std::function<void(const std::string&, const read_ticket&)> then) {
  find_root(c, from, [c, path = std::move(path), then = std::move(then)](const kept_dag& root) {
    auto wanted = root.read;
    wanted.path = path;
    ask(
        c, c.node->retriever, wanted, [name = root.name, then](const read_ticket& t) { then(name, t); }, slow_ask_time);
  });
}

result<read_from> source_of(const call& c) {
  auto from = c.param("from");
  if (from.empty())
    return read_from::local_or_provider;
  if (from == "local")
    return read_from::local;
  if (from == "provider")
    return read_from::provider;
  return fail(errc::invalid_argument, "from is local or provider.", from);
}

endpoints file_endpoints() {
  return {
      {"GET", "/contents/{id}/files", access::user,
       "The entries of a folder inside a content, by name; of a sharded one by the names' hashes.",
       "path limit after from", "", 200,
       "{name:text type:file/dir/symlink mode:int? mtime:FileTime? entries:[Entry] next:text? encodedNext?:text}",
       list_files},
      {"GET", "/contents/{id}/search", access::user,
       "Looks for a part of a name in a folder and all below it, the upper ones first; `whole` or `why` not.",
       "q path limit from", "", 200, "{entries:[FoundEntry] names:int whole:bool why:text}", search_names},
      {"GET", "/contents/{id}/data/{path*}", access::user,
       "The bytes of a file; ranges, ETag. Always as an attachment. With folder=tar a folder comes as an archive.",
       "from folder", "", 200, "bytes", send_file},
  };
}

} // namespace weir::api
