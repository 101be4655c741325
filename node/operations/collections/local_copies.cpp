// Offloads and restores the files of a collection or of one of its folders.
#include "actors/model/checks/requests.hpp"
#include "actors/store/content/local_copy_service.hpp"
#include "node/operations/collections/assessed_collections.hpp"

namespace weir::api::local_copy_ops {

struct restore_request : collection_request {
  std::string path, after;
  std::optional<unix_ms> as_of;
  void describe(schema::builder& f) {
    collection_request::describe(f);
    f("path", path, "A folder or a file. The default is the whole collection.");
    describe_as_of(f, as_of);
    f("after", after, "The `next` of the previous response.");
  }
};

struct offload_request : restore_request {
  bool force = false, dry_run = false;
  void describe(schema::builder& f) {
    restore_request::describe(f);
    f("force", force, "Skip the retrieval check.");
    f("dryRun", dry_run, "Only report what would be offloaded.");
  }
};

struct failure_view {
  std::string name;
  weir::problem problem;
  void describe(schema::builder& f) {
    f.named("LocalCopyFailure");
    f("name", name, "The name of the content.");
    f("problem", problem);
  }
};

struct change_view {
  std::uint64_t contents = 0, bytes = 0, unchanged = 0, failed = 0, outdated = 0;
  std::vector<failure_view> failures{};
  std::string next{};
  void describe(schema::builder& f) {
    f.named("LocalCopyChange");
    f("contents", contents, "The number of contents that this request has changed.");
    f("bytes", bytes, "The size of their files.");
    f("unchanged", unchanged, "The number of contents that needed no change.");
    f("failed", failed, "The number of contents that could not be changed.");
    f("failures", failures, "The first eight of those.");
    f("outdated", outdated, "The number of paths whose version of that time is gone, so that an older one was used.");
    f("next", next, "Repeat the request with this as `after` for the remaining files. Empty when all are done.");
  }
};

struct selected_files {
  std::vector<content_id> ids;
  std::uint64_t outdated = 0;
  std::string next; ///< VERSION/PATH; empty at the end

  void add(const collections::found_version& version, std::optional<unix_ms> as_of) {
    if (!version.delete_marker)
      ids.push_back(version.entry.content);
    outdated += as_of && version.replaced.value > 0 && version.replaced <= *as_of ? 1 : 0;
  }
};

/// Adds the pages of one listing until it ends or the selection is full.
status add_listing(const records::reader& state, const collection_id& id, collections::version_query query,
                   std::optional<unix_ms> as_of, bool with_old, selected_files& files) {
  do {
    WEIR_TRY(auto found, with_old ? collections::list_versions(state, id, query)
                                  : collections::list_files(state, id, query, as_of));
    for (const auto& version : found.versions)
      files.add(version, as_of);
    query.after = std::move(found.next);
    query.after_version = std::move(found.next_version);
  } while (!query.after.empty() && files.ids.size() + 2 * query.limit <= change_local_copies::max_ids);
  files.next = query.after.empty() ? std::string{} : query.after_version + "/" + query.after;
  return {};
}

/// With old versions, a path means both the file and the folder of that name. Otherwise the folder takes precedence.
result<selected_files> select_files(const context& c, const restore_request& q, const std::string& cursor,
                                    bool with_old) {
  const auto state = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *state, q.id));
  const auto slash = cursor.find('/');
  if (slash == std::string::npos)
    return invalid_cursor(q.after);
  collections::version_query query{{collections::as_folder(q.path), "", cursor.substr(slash + 1)},
                                   cursor.substr(0, slash)};
  const bool is_first = query.after.empty();
  selected_files files;
  if (with_old && query.prefix != q.path && (is_first || query.after == q.path)) {
    auto of_file = std::exchange(query, {{query.prefix, "", ""}});
    of_file.prefix = q.path;
    of_file.exact = true;
    WEIR_CHECK(add_listing(*state, parent.id, std::move(of_file), q.as_of, true, files));
  }
  if (files.next.empty())
    WEIR_CHECK(add_listing(*state, parent.id, std::move(query), q.as_of, with_old, files));
  if (is_first && files.ids.empty() && !q.path.empty()) {
    WEIR_TRY(const auto file, collections::select_version(*state, parent.id, q.path, {}, q.as_of));
    files.add(file, q.as_of);
  }
  return files;
}

/// The cursor is that of the service, a slash, and that of the listing.
task<change_view> change_files(const context& c, const restore_request& q, change_local_copies request) {
  const auto slash = q.after.find('/');
  const auto listing = q.after.empty() ? std::string{"/"} : q.after.substr(slash + 1);
  const bool with_old = !request.restores && !q.as_of;
  WEIR_AWAIT(auto files, c.run_blocking(pool_lane::read,
                                        [c, q, listing, with_old] { return select_files(c, q, listing, with_old); }));
  request.ids = std::move(files.ids);
  request.after = q.after.substr(0, slash);
  const auto outdated = request.after.empty() ? files.outdated : 0;
  WEIR_AWAIT(const auto done, c.ask(std::move(request)));
  change_view view{done.changed, done.bytes, done.unchanged, done.failed, outdated};
  for (const auto& why : done.errors)
    view.failures.push_back({why.value, {why.code, why.message}});
  if (!done.next.empty() || !files.next.empty())
    view.next = done.next + "/" + (done.next.empty() ? files.next : listing);
  co_return view;
}

task<change_view> offload(const context& c, const offload_request& q) {
  return change_files(c, q, {.ids = {}, .force = q.force, .dry_run = q.dry_run});
}

task<change_view> restore(const context& c, const restore_request& q) {
  return change_files(c, q, {.ids = {}, .restores = true});
}

operations table() {
  return {
      define<offload>(
          "collections.offload", "POST /collections/{id}/offload", allow::writer,
          "Delete the local copies of the fully replicated files of a collection or a folder.",
          {.description = "Without `asOf`, old versions are included. Each piece must pass a retrieval check first."})
          .owned_by(service_ids::copy_checker),
      define<restore>("collections.restore", "POST /collections/{id}/restore", allow::writer,
                      "Retrieve the local copies of the files of a collection or a folder from providers."),
  };
}

} // namespace weir::api::local_copy_ops
