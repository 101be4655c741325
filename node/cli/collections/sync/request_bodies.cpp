#include "node/cli/collections/sync/request_bodies.hpp"

#include "adapters/json/build.hpp"
#include "node/cli/support/api_command.hpp"

namespace weir::cli::folder_sync {

void list_file(json::writer& list, const planned_file& f) {
  list.begin_object().member("path", f.path).member("size", f.size).member("mtime", f.mtime);
  if (f.mode)
    list.member("mode", *f.mode);
  if (f.kind == file_kind::link)
    list.member("symlink", true);
  if (!f.attributes.empty())
    list.member("changeStamp", f.change_stamp).member("attributes", f.attributes);
  list.end_object();
}

json::value entry_body(const planned_file& f) {
  auto body = json::object({{"path", f.path}, {"mtime", f.mtime}});
  if (f.mode)
    member_at(body, "mode") = json::scalar(*f.mode);
  if (!f.attributes.empty()) {
    member_at(body, "changeStamp") = json_string(f.change_stamp);
    member_at(body, "attributes") = json_string(f.attributes);
  }
  return body;
}

std::string copy_body(const planned_file& f, const std::string& source, const std::string& etag) {
  auto body = entry_body(f);
  member_at(body, "source") = json_string(source);
  member_at(body, "sourceEtag") = json_string(etag);
  if (source == f.source && !f.source_version.empty())
    member_at(body, "sourceVersion") = json_string(f.source_version);
  member_at(body, "contentType") = json_string(f.content_type);
  member_at(body, "replaceMetadata") = json::scalar(true);
  member_at(body, "symlink") = json::scalar(f.kind == file_kind::link);
  return body.dump();
}

} // namespace weir::cli::folder_sync
