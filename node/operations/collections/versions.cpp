// The versions of a collection's entries: list, change, remove and prune.
#include "actors/collections/path_removal.hpp"
#include "actors/collections/path_search.hpp"
#include "actors/collections/version_requests.hpp"
#include "node/operations/collections/assessed_collections.hpp"
#include "node/operations/collections/folder_usage.hpp"

#include <algorithm>

namespace weir::api::version_ops {

struct list_request : collection_request, page_request {
  std::string path, search;
  bool exact = false, recursive = false, latest = false;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("path", path, "The folder to list. The default is the top of the collection.");
    f("exact", exact, "The path is that of one file.");
    f("recursive", recursive, "List every version below the folder instead of its files and subfolders.");
    f("latest", latest, "List only the newest version of each path, which is a delete marker for a deleted file.");
    f("q", search, "Only paths that contain this text, in any case.");
    page_request::describe(f, false);
  }
};

/// The cursor is VERSION/PATH.
result<page<collection_entry_view>> read_versions(const context& c, const list_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  const auto slash = q.after.find('/');
  if (!q.after.empty() && slash == std::string::npos)
    return invalid_cursor(q.after);
  const collections::version_query query{{q.exact ? q.path : collections::as_folder(q.path), q.recursive ? "" : "/",
                                          q.after.substr(slash + 1), q.limit, q.search},
                                         q.after.substr(0, slash),
                                         q.exact,
                                         q.latest};
  WEIR_TRY(const auto found, collections::list_versions(*r, parent.id, query));
  assessor judge{*r, evidence_for(c)};
  WEIR_TRY(auto out, assessed_page(c, *r, judge, found));
  out.next = found.next.empty() ? std::string{} : found.next_version + "/" + found.next;
  return out;
}

task<page<collection_entry_view>> list(const context& c, const list_request& q) {
  return read_page(c, q, !q.search.empty(), read_versions);
}

struct find_request : collection_request, page_request {
  std::string path, pattern;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("q", pattern, "A text that the path contains, or a pattern such as *.jpg or 2024/*. Case is ignored.").required();
    f("path", path, "The folder to search. The default is the whole collection.");
    page_request::describe(f, false);
  }
};

struct found_path : collection_entry_view {
  std::string collection_name{}, state{}, renamed_to{};
  unix_ms removed{};
  void describe(schema::builder& f) {
    collection_entry_view::describe(f);
    f.named("FoundPath");
    f("collectionName", collection_name);
    f("state", state, "Unless it is present, the other fields describe the path's last file.")
        .one_of("present renamed deleted");
    f("renamedTo", renamed_to, "The present path of a renamed file.").omit_empty();
    f("removed", removed, "When the path was renamed or deleted; 0 if that is not recorded.");
  }
};

result<page<found_path>> read_matches(const context& c, const find_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  const collections::list_query query{collections::as_folder(q.path), {}, q.after, q.limit, q.pattern};
  WEIR_TRY(const auto matches, collections::find_paths(*r, parent.id, query));
  assessor judge{*r, evidence_for(c)};
  page<found_path> out{{}, matches.next, r->at()};
  for (const auto& match : matches.found) {
    WEIR_TRY(auto file, assessed_version(c, *r, judge, match.file));
    file.path = match.path;
    const char* state = match.is_present ? "present" : match.renamed_to.empty() ? "deleted" : "renamed";
    out.items.push_back({std::move(file), parent.name, state, match.renamed_to, match.removed});
  }
  return out;
}

task<page<found_path>> find(const context& c, const find_request& q) {
  return read_page(c, q, true, read_matches);
}

struct summary_request : collection_request {
  std::string path;
  std::optional<unix_ms> as_of;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("path", path, "The folder. The default is the whole collection.");
    describe_as_of(f, as_of);
  }
};

task<folder_summary> summary(const context& c, const summary_request& q) {
  return c.run_blocking(pool_lane::read, [c, q]() -> result<folder_summary> {
    const auto r = c.newest();
    WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
    assessor judge{*r, evidence_for(c)};
    return summarize_folder(*r, judge, parent.id, collections::as_folder(q.path), q.as_of);
  });
}

operations table() {
  return {
      define<list>("entries.versions", "GET /collections/{id}/versions", allow::reader,
                   "List the versions and delete markers of a folder or a file, newest first."),
      define<find>("entries.find", "GET /collections/{id}/find", allow::reader,
                   "Search the present, renamed and deleted paths of a collection.",
                   {.description = "A page can be short or empty and still have a next one."}),
      define<summary>("entries.summary", "GET /collections/{id}/summary", allow::reader,
                      "Show the totals and the verdict of a folder of a collection."),
      define<get_folder_usage>("entries.usage", "GET /collections/{id}/usage", allow::reader,
                               "List the largest subfolders and files of a folder, with their old versions."),
      define<collections::forget_request>(
          "entries.forget", "POST /collections/{id}/forget", allow::writer,
          "Remove a file or folder for good, with all its versions.",
          {.description = "It removes nothing if a version is locked, and otherwise 500 at a time. After an error, "
                          "repeat the request."}),
      define<collections::change_version_request>("entries.change", "PATCH /collections/{id}/entry", allow::writer,
                                                  "Change the tags or the lock of a version."),
      define<collections::remove_version_request>(
          "entries.removeVersion", "DELETE /collections/{id}/versions", allow::writer,
          "Remove one version or delete marker for good.",
          {.description = "If it was the newest of its path, the one before it takes its place."}),
      define<collections::restore_folder_request>(
          "entries.revert", "POST /collections/{id}/revert", allow::appender,
          "Restore a folder as of a time, or its deleted files.",
          {.description =
               "The restored files become new versions, 500 at a time. After an error, repeat the request."}),
      define<collections::prune_request>("collections.prune", "POST /collections/{id}/prune", allow::writer,
                                         "Apply the retention rule and the lifecycle rules of a collection now.",
                                         {.description = "The node also does this by itself when a rule is due."}),
      define<collections::set_document_request>("collections.setDocument", "POST /collections/{id}/documents",
                                                allow::writer,
                                                "Store a setting of the S3 API, such as a bucket's CORS rules."),
  };
}

} // namespace weir::api::version_ops
