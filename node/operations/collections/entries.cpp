// The entries of a collection: list, link, move, copy and remove.
#include "node/operations/collections/assessed_collections.hpp"
#include "node/operations/collections/collections.hpp"

namespace weir::api::entry_ops {

struct list_request : collection_request, page_request {
  std::string path, search;
  bool recursive = false, totals = false;
  std::optional<unix_ms> as_of;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("path", path, "The folder to list. The default is the top of the collection.");
    f("recursive", recursive, "List every entry below the folder instead of its files and subfolders.");
    f("q", search, "Only paths that contain this text, in any case.");
    page_request::describe(f, false);
    describe_as_of(f, as_of);
    f("totals", totals, "Give each subfolder its size, number of files and verdict. This reads all files below it.");
  }
};

result<page<collection_entry_view>> read_entries(const context& c, const list_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  const collections::list_query query{collections::as_folder(q.path), q.recursive ? "" : "/", q.after, q.limit,
                                      q.search};
  WEIR_TRY(const auto found, collections::list_files(*r, parent.id, query, q.as_of));
  assessor judge{*r, evidence_for(c)};
  WEIR_TRY(auto out, assessed_page(c, *r, judge, found));
  for (auto& item : out.items) {
    if (!q.totals || item.type != "folder")
      continue;
    WEIR_TRY(const auto sum, summarize_folder(*r, judge, parent.id, item.path, q.as_of));
    item.files = sum.files;
    item.size = sum.size;
    item.modified = sum.modified;
    show_verdict(sum.safety, item);
  }
  return out;
}

task<page<collection_entry_view>> list(const context& c, const list_request& q) {
  return read_page(c, q, !q.search.empty() || q.totals || q.as_of, read_entries);
}

result<collection_entry_view> get(const context& c, const collections::version_selector& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  WEIR_TRY(const auto found, collections::select_version(*r, parent.id, q.path, q.version, q.as_of));
  assessor judge{*r, evidence_for(c)};
  return assessed_version(c, *r, judge, found);
}

operations table() {
  constexpr std::string_view in_steps =
      "A folder is changed 500 entries at a time. After an error the earlier steps remain.";
  return {
      define<list>("entries.list", "GET /collections/{id}/entries", allow::reader, "List a folder of a collection."),
      define<get>("entries.get", "GET /collections/{id}/entry", allow::reader, "Show an entry of a collection."),
      define<collections::link_request>("entries.link", "POST /collections/{id}/entries", allow::appender,
                                        "Put an existing content at a path of a collection.",
                                        {.status = 201, .description = "The content stays when the entry is removed."}),
      define<collections::move_request>("entries.move", "POST /collections/{id}/move", allow::appender,
                                        "Move or rename an entry or a folder.", {.description = in_steps}),
      define<collections::copy_request>("entries.copy", "POST /collections/{id}/copy", allow::appender,
                                        "Copy an entry or a folder. The copy shares the contents.",
                                        {.description = in_steps}),
      define<collections::remove_entries_request>(
          "entries.remove", "DELETE /collections/{id}/entries", allow::appender,
          "Remove an entry or a folder, and the contents that were uploaded there.", {.description = in_steps}),
      define<collections::link_many_request>("entries.linkMany", "POST /collections/{id}/link-many", allow::appender,
                                             "Put up to 1000 existing contents at paths of a collection.",
                                             {.status = 201, .description = "After an error, no entry is changed."}),
      define<collections::copy_one_request>(
          "entries.copyOne", "POST /collections/{id}/copy-one", allow::appender,
          "Copy one entry, with conditions or with new metadata.",
          {.status = 201, .description = "The copy shares the content, and replaces an entry at the path."}),
      define<collections::remove_many_request>(
          "entries.removeMany", "POST /collections/{id}/remove-many", allow::appender,
          "Remove up to 1000 entries, and the contents that were uploaded there.",
          {.description = "An entry that does not exist counts as removed. An error of one entry does not stop the "
                          "others."}),
  };
}

} // namespace weir::api::entry_ops
