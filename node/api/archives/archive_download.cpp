#include "node/api/archives/archive_download.hpp"

#include "actors/collections/entries.hpp"
#include "node/api/archives/archive_parts.hpp"

#include <set>

namespace weir::api {

namespace archive_ops {

constexpr std::size_t max_selected = 1000;

struct archive_request {
  std::vector<std::string> content_ids, collection_ids, dataset_ids, names;
  std::string path, format;
  std::optional<unix_ms> as_of;
  void describe(schema::builder& f) {
    f("content", content_ids, "The ids of contents, or CIDs that the caller keeps.").at_most(max_selected);
    f("collection", collection_ids, "The ids or names of collections.").at_most(max_selected);
    f("dataset", dataset_ids, "The ids or names of data sets.").at_most(max_selected);
    f("path", path, "Only this folder or file. Needs exactly one content, collection or data set.");
    f("name", names, "Only these files and folders, relative to `path`.").at_most(max_selected);
    f("asOf", as_of, "Read the collections as they were at this time.").in(schema::unit::time_ms);
    f("format", format, "The default is `tar`. A zip archive is not compressed.").one_of("tar zip");
  }
};

std::string without_last_slash(std::string path) {
  if (path.ends_with('/'))
    path.pop_back();
  return path;
}

/// `shown` stays empty for a part that is named after its source.
result<std::vector<archive_part>> parts_of(const archive_request& q) {
  std::vector<archive_part> parts;
  const auto add = [&](archive_part::kind source, const std::vector<std::string>& ids) {
    for (const auto& id : ids)
      parts.push_back({source, id, {}, q.as_of});
  };
  add(archive_part::kind::collection, q.collection_ids);
  add(archive_part::kind::dataset, q.dataset_ids);
  add(archive_part::kind::content, q.content_ids);
  if (parts.empty())
    return fail(errc::invalid_argument, "Name at least one `content`, `collection` or `dataset`.");
  if (q.as_of && parts.size() != q.collection_ids.size())
    return fail(errc::invalid_argument, "`asOf` applies only to collections.");
  if (q.path.empty() && q.names.empty())
    return parts;
  if (parts.size() > 1)
    return fail(errc::invalid_argument, "`path` and `name` need exactly one content, collection or data set.");
  const auto whole = parts.front();
  parts.clear();
  const auto select = [&](const std::string& path, std::string shown) {
    auto& part = parts.emplace_back(whole);
    part.path = whole.source == archive_part::kind::collection ? path : without_last_slash(path);
    part.shown = std::move(shown);
  };
  for (const auto& name : q.names)
    select(collections::as_folder(q.path) + name, safe_tar_path(without_last_slash(name)));
  if (const auto path = without_last_slash(q.path); q.names.empty())
    select(q.path, safe_tar_name(path.substr(path.rfind('/') + 1)));
  return parts;
}

/// Checks every part before the first byte is sent, so that a wrong name gets an error response.
task<nothing> send(http_call c, std::vector<archive_part> parts, archive_format format) {
  std::set<std::string> taken;
  for (auto& part : parts) {
    WEIR_AWAIT(const auto source_name, check_part(c, part));
    const auto wanted = part.shown.empty() ? safe_tar_name(source_name) : part.shown;
    part.shown = wanted;
    for (int number = 2; !taken.insert(part.shown).second; ++number)
      part.shown = wanted + " (" + std::to_string(number) + ")";
  }
  const auto name = parts.size() == 1 ? safe_tar_name(parts.front().shown) : std::string{"files"};
  if (c.x->request().verb == http::method::head) {
    c.x->begin(tar_output::head_for(name, format));
    c.x->end();
    co_return nothing{};
  }
  tar_output out{c, name, format};
  result<nothing> outcome = nothing{};
  for (std::size_t i = 0; i < parts.size() && outcome; ++i) {
    WEIR_AWAIT_RESULT(outcome, write_part(out, parts[i]));
  }
  out.finish(outcome);
  co_return nothing{};
}

status download(const http_call& c, const archive_request& q) {
  WEIR_TRY(auto parts, parts_of(q));
  send(c, std::move(parts), q.format == "zip" ? archive_format::zip : archive_format::tar)
      .then([c](const result<nothing>& sent) {
        if (!sent)
          c.fail(sent.error());
      });
  return {};
}

} // namespace archive_ops

operations archive_operations() {
  return {define<archive_ops::download>(
      "files.archive", "GET /archive", allow::reader,
      "Download folders or a selection of files as a tar or zip archive.",
      {.description = "It keeps modes, times and symbolic links. If a file cannot be read after the response has "
                      "begun, the archive ends as an invalid one, and the connection is cut.",
       .produces = "application/x-tar"})};
}

} // namespace weir::api
