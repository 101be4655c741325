// How `weir sync` sends a large file: as a multipart upload, which a later run can resume.
#include "adapters/json/build.hpp"
#include "node/cli/collections/sync/request_bodies.hpp"
#include "node/cli/collections/sync/sync_sender.hpp"
#include "node/cli/crew.hpp"
#include "node/cli/support/api_command.hpp"
#include "storage/hash/md5.hpp"
#include "storage/import/extra_attributes.hpp"
#include "storage/support/real_size.hpp"

#include <unordered_map>

namespace weir::cli::folder_sync {

/// The id of an earlier upload of this version of the file, or of a new one.
result<std::string> sync_sender::find_upload(client& node, const planned_file& f) {
  std::string id;
  WEIR_CHECK(node.each(route_ + "/uploads", {{"prefix", f.path}}, [&](const json::value& upload) {
    if (upload["path"].text == f.path && upload["metadata"]["x-amz-meta-mtime"].text == f.mtime)
      id = upload["id"].text;
    return id.empty();
  }));
  if (!id.empty())
    return id;
  auto body = entry_body(f);
  member_at(body, "size") = json::scalar(estimate_real_size(f.disk_path, f.size));
  WEIR_TRY(const auto made, node.send("POST", route_ + "/uploads", body.dump()));
  return made["id"].text;
}

/// Sends the parts that the upload lacks, and returns the number of all.
result<std::uint64_t> sync_sender::send_parts(client& node, const planned_file& f, live_reader& file,
                                              const std::string& upload) {
  const auto at_path = query_text({{"path", f.path}});
  WEIR_TRY(const auto earlier, node.get(upload + at_path));
  std::unordered_map<std::uint64_t, std::string> etags;
  for (const auto& part : earlier["parts"].items)
    etags[part["number"].u64().value_or(0)] = part["etag"].text;
  constexpr std::uint64_t mebibyte = 1 << 20, max_parts = 10'000;
  auto size = part_size();
  if (f.size / max_parts >= size) // also beyond a proxy's limit, which is known only roughly
    size = (f.size / max_parts / mebibyte + 1) * mebibyte;
  std::uint64_t parts = 0;
  status sent; // the first error of a part, under `mutex_`
  auto parts_outcome = [this, &sent](const status& part = {}) {
    const std::lock_guard guard{mutex_};
    return sent = sent ? part : sent;
  };
  crew workers{node_, requests_at_once};
  while (!file.at_end() && outcome() && parts_outcome()) {
    WEIR_TRY(auto data, file.read(size));
    if (data.empty() && parts > 0) // a busy file has become shorter
      break;
    if (const std::lock_guard guard{mutex_}; !file.at_end())
      listener_->on_read(file.position());
    md5_stream md5;
    if (etags.contains(++parts))
      md5.update(data);
    auto target = std::string{upload}.append("/parts/").append(std::to_string(parts)).append(at_path);
    if (etags[parts] == to_hex(md5.current()))
      count(data.size(), 0);
    else
      workers.add([this, &parts_outcome, target = std::move(target), data = std::move(data)](client& own) {
        (void)parts_outcome(when_room([&] { return put(own, target, data); }));
      });
  }
  workers.finish();
  if (!sent)
    return sent.error();
  WEIR_CHECK(outcome());
  return parts;
}

status sync_sender::send_in_parts(client& node, const planned_file& f, live_reader& file) {
  using weir::folder_sync::busy_stamp;
  auto announced = f;
  if (f.accepts_rewrite()) // it counts as busy until the read has shown otherwise
    announced.change_stamp = busy_stamp;
  WEIR_TRY(const auto id, find_upload(node, announced));
  const auto upload = route_ + "/uploads/" + coded(id), at_path = query_text({{"path", f.path}});
  const auto parts = send_parts(node, f, file, upload);
  // No later run would resume a changed file, and the parts of one that does not fit would keep the disk full.
  if (!parts
      && (parts.error().code == errc::changed
          || (parts.error().code == errc::disk_full && parts.error().limit.empty())))
    (void)node.send("DELETE", upload + at_path);
  if (!parts && parts.error().code == errc::not_found)
    return fail(errc::unreachable, "The node that had the parts of a file no longer serves this upload.", f.path);
  if (!parts)
    return parts.error();
  auto body = json::object({{"overwrite", true}, {"parts", *parts}});
  if (f.displaces)
    member_at(body, "displace") = json::scalar(true);
  WEIR_TRY(const auto entry, node.send("POST", upload + "/complete" + at_path, body.dump()));
  // An upload has the metadata of its start, which may be in an earlier run.
  const bool is_marked_busy = entry["metadata"][weir::folder_sync::change_stamp_header].text == busy_stamp;
  if (f.mode
      && (entry["mode"].u64() != std::uint64_t{*f.mode}
          || entry["metadata"][extra_attributes_header].text != f.attributes
          || is_marked_busy != (f.change_stamp == busy_stamp)))
    WEIR_CHECK(node.send("POST", route_ + "/copy-one", copy_body(f, f.path, entry["etag"].text)));
  return {};
}

} // namespace weir::cli::folder_sync
