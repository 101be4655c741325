// The entries of a collection: list, link, move, copy and remove.
#include "node/operations/collections/assessed_collections.hpp"
#include "node/operations/collections/collections.hpp"
#include "storage/records/transaction_batch.hpp"

#include <algorithm>

namespace weir::api {

collection_entry_view collection_entry_view::of(const collection_entry& entry) {
  collection_entry_view view{entry, "file", {}};
  for (const auto& header : entry.headers)
    view.metadata.emplace_back(header.name, header.value);
  return view;
}

void collection_entry_view::describe(schema::builder& f) {
  f.named("CollectionEntry");
  f("path", path, "The whole path. That of a folder ends with `/`.");
  f("type", type).one_of("file folder");
  f("size", size);
  f("cid", cid);
  f("content", content);
  f("etag", etag);
  f("modified", modified);
  f("ownsContent", owns_content, "Removing the entry removes the content, unless another entry has it.");
  f("metadata", metadata);
  f("verdict", verdict, "The verdict of the file's content.").omit_empty();
}

void entry_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("path", path, "The path in the collection.").required();
}

namespace entry_ops {

/// Builds the change to one entry.
using entry_change = std::function<result<transaction_builder>(const records::reader&, const collection_entry&,
                                                               const collections::change_time&)>;

/// Changes every entry that `query` lists, one page in each transaction.
status change_all(const context& c, const collection_id& id, const collections::list_query& query,
                  const entry_change& change, std::uint64_t count, const reply<changed_entries>& done) {
  struct progress {
    std::uint64_t count = 0;
    std::string next;
  };
  auto build = [id, query, change](const records::reader& r, const collections::change_time& when,
                                   progress& out) -> result<transaction_builder> {
    WEIR_TRY(const auto found, collections::list(r, id, query));
    records::transaction_batch batch{r};
    for (const auto& entry : found.entries)
      WEIR_CHECK(batch.add(change(batch, entry, when)));
    out = {found.entries.size(), found.next};
    return std::move(batch).take();
  };
  auto go_on = [c, id, query, change, count, done](const progress& made) -> status {
    if (!made.next.empty())
      return change_all(c, id, {query.prefix, {}, made.next, query.limit}, change, count + made.count, done);
    done(changed_entries{count + made.count});
    return {};
  };
  return edit_collection(c, done.after<progress>(go_on), build);
}

status change_folder(const context& c, const collection_id& id, const std::string& prefix, const entry_change& change,
                     const reply<changed_entries>& done) {
  constexpr std::size_t entries_per_transaction = 500;
  return change_all(c, id, {prefix, {}, {}, entries_per_transaction}, change, 0, done);
}

status change_one(const context& c, const collection_id& id, const std::string& path, const entry_change& change,
                  const reply<changed_entries>& done) {
  auto build = [id, path, change](const records::reader& r, const collections::change_time& when,
                                  changed_entries& out) -> result<transaction_builder> {
    WEIR_TRY(const auto entry, collections::get_entry(r, id, path));
    out.entries = 1;
    return change(r, entry.value, when);
  };
  return edit_collection(c, done, build);
}

entry_change removal(bool keep_contents) {
  return
      [keep_contents](const records::reader& r, const collection_entry& entry, const collections::change_time& when) {
        return collections::remove_entry(r, entry.collection, entry.path, keep_contents, when);
      };
}

/// The prefix of the paths in a folder.
std::string as_folder(const std::string& path) {
  return path.empty() || path.ends_with('/') ? path : path + "/";
}

struct list_request : collection_request, page_request {
  std::string path, search;
  bool recursive = false;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("path", path, "The folder to list. The default is the top of the collection.");
    f("recursive", recursive, "List every entry below the folder instead of its files and subfolders.");
    f("q", search, "Only paths that contain this text, in any case.");
    page_request::describe(f, false);
  }
};

result<page<collection_entry_view>> read_entries(const context& c, const list_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  WEIR_TRY(const auto found,
           collections::list(*r, parent.id, {as_folder(q.path), q.recursive ? "" : "/", q.after, q.limit, q.search}));
  page<collection_entry_view> out{{}, found.next, r->at()};
  for (const auto& entry : found.entries) {
    WEIR_TRY(out.items.emplace_back(), assessed_entry(*r, entry));
  }
  for (const auto& folder : found.folders) {
    auto& item = out.items.emplace_back();
    item.path = folder;
    item.type = "folder";
  }
  std::ranges::sort(out.items, {}, &collection_entry::path);
  return out;
}

status list(const context& c, const list_request& q, const reply<page<collection_entry_view>>& done) {
  return read_page(c, q, done, !q.search.empty(), read_entries);
}

result<collection_entry_view> get(const context& c, const entry_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  WEIR_TRY(const auto entry, collections::get_entry(*r, parent.id, q.path));
  return assessed_entry(*r, entry.value);
}

struct link_request : entry_request {
  content_id content;
  bool overwrite = false;
  void describe(schema::builder& f) {
    entry_request::describe(f);
    f("content", content, "The id of a content of the collection's owner.").required();
    f("overwrite", overwrite, "Replace an entry at the path.");
  }
};

status link(const context& c, const link_request& q, const reply<collection_entry_view>& done) {
  WEIR_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  auto build = [id = parent.id, q](const records::reader& r, const collections::change_time& when,
                                   collection_entry& entry) {
    entry = {};
    entry.collection = id;
    entry.path = q.path;
    entry.content = q.content;
    entry.modified = when.time;
    return collections::put_entry(r, entry, {!q.overwrite}, when);
  };
  return edit_collection(c, done.from<collection_entry>(collection_entry_view::of), build);
}

struct move_request : collection_request {
  std::string from, to, into;
  bool recursive = false, overwrite = false;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("from", from, "The path of an entry, or with `recursive` of a folder.");
    f("to", to, "The new path. An entry keeps its name when this is empty or ends with `/`.");
    f("into", into, "The collection that `to` is in. The default is the same one.");
    f("recursive", recursive, "Treat both paths as folders.");
    f("overwrite", overwrite, "Replace entries at the new paths.");
  }
};

/// Refuses a folder's move if a new path would again be inside the old folder, where it would be moved a second time.
status check_no_overlap(const records::reader& r, const collection_id& id, const std::string& from,
                        const std::string& to) {
  if (to.starts_with(from))
    return fail(errc::invalid_argument, "A folder cannot be moved or copied into itself.", to);
  if (!from.starts_with(to))
    return {};
  const auto nested = from + from.substr(to.size());
  WEIR_TRY(const auto found, collections::list(r, id, {nested, {}, {}, 1}));
  if (!found.entries.empty())
    return fail(errc::invalid_argument, "A subfolder would take the place of the folder itself. Rename it first.",
                nested);
  return {};
}

template <bool Move>
status relocate(const context& c, const move_request& q, const reply<changed_entries>& done) {
  const auto r = c.newest();
  WEIR_TRY(const auto source, find_collection(c.who, *r, q.id));
  WEIR_TRY(const auto target, q.into.empty() ? result<collection>{source} : find_collection(c.who, *r, q.into));
  const auto from = q.recursive ? as_folder(q.from) : q.from;
  auto to = q.recursive ? as_folder(q.to) : q.to;
  if (!q.recursive && to == as_folder(to))
    to += from.substr(from.rfind('/') + 1);
  if (source.id == target.id && q.recursive)
    WEIR_CHECK(check_no_overlap(*r, source.id, from, to));
  if (source.id == target.id && from == to)
    return fail(errc::invalid_argument, "The new path is the same as the old one.", to);
  auto change = [from, to, into = target.id,
                 absent = !q.overwrite](const records::reader& state, const collection_entry& entry,
                                        const collections::change_time& when) -> result<transaction_builder> {
    auto moved = entry;
    moved.collection = into;
    moved.path = to + entry.path.substr(from.size());
    records::transaction_batch batch{state};
    if (!moved.path.empty()) // the marker of an empty folder has no place at the top
      WEIR_CHECK(batch.add(collections::put_entry(batch, moved, {absent}, when)));
    if (Move)
      WEIR_CHECK(batch.add(collections::remove_entry(batch, entry.collection, entry.path, false, when)));
    return std::move(batch).take();
  };
  return q.recursive ? change_folder(c, source.id, from, change, done) : change_one(c, source.id, from, change, done);
}

struct remove_request : collection_request {
  std::string path;
  content_id content;
  bool recursive = false, all = false, keep_contents = false;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("path", path, "The path of an entry, or with `recursive` of a folder.").in_query();
    f("content", content, "Instead of a path: remove every entry that has this content.").in_query();
    f("recursive", recursive, "Remove every entry below the folder.").in_query();
    f("all", all, "Instead of a path: remove every entry of the collection.").in_query();
    f("keepContents", keep_contents, "Keep the contents that were uploaded into the collection.").in_query();
  }
};

status remove(const context& c, const remove_request& q, const reply<changed_entries>& done) {
  WEIR_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  const auto change = removal(q.keep_contents);
  if (std::ranges::count(std::array{!q.path.empty(), !q.content.value.empty(), q.all}, true) != 1)
    return fail(errc::invalid_argument, "Give exactly one of `path`, `content` and `all`.");
  if (q.content.value.empty())
    return q.recursive || q.all ? change_folder(c, parent.id, as_folder(q.path), change, done)
                                : change_one(c, parent.id, q.path, change, done);
  auto build = [id = parent.id, q, change](const records::reader& r, const collections::change_time& when,
                                           changed_entries& out) -> result<transaction_builder> {
    WEIR_TRY(auto entries, collections::entries_of(r, q.content));
    std::erase_if(entries, [&](const collection_entry& entry) { return entry.collection != id; });
    if (entries.empty())
      return fail(errc::not_found, "The collection has no entry with this content.", q.content.value);
    records::transaction_batch batch{r};
    for (const auto& entry : entries)
      WEIR_CHECK(batch.add(change(batch, entry, when)));
    out.entries = entries.size();
    return std::move(batch).take();
  };
  return edit_collection(c, done, build);
}

operations table() {
  constexpr std::string_view in_steps =
      "A folder is changed 500 entries at a time. After an error the earlier steps remain.";
  return {
      define<list>("entries.list", "GET /collections/{id}/entries", allow::reader, "List a folder of a collection."),
      define<get>("entries.get", "GET /collections/{id}/entry", allow::reader, "Show an entry of a collection."),
      define<link>("entries.link", "POST /collections/{id}/entries", allow::writer,
                   "Put an existing content at a path of a collection.",
                   {.status = 201, .description = "The content stays when the entry is removed."}),
      define<relocate<true>>("entries.move", "POST /collections/{id}/move", allow::writer,
                             "Move or rename an entry or a folder.", {.description = in_steps}),
      define<relocate<false>>("entries.copy", "POST /collections/{id}/copy", allow::writer,
                              "Copy an entry or a folder. The copy shares the contents.", {.description = in_steps}),
      define<remove>("entries.remove", "DELETE /collections/{id}/entries", allow::writer,
                     "Remove an entry or a folder, and the contents that were uploaded there.",
                     {.description = in_steps}),
  };
}

} // namespace entry_ops

status remove_entries(const context& c, const collection_id& id, const std::string& prefix, bool keep_contents,
                      const reply<changed_entries>& done) {
  return entry_ops::change_folder(c, id, prefix, entry_ops::removal(keep_contents), done);
}

} // namespace weir::api
