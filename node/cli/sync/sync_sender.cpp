#include "node/cli/sync/sync_sender.hpp"

#include "adapters/json/build.hpp"
#include "node/cli/commands/api_command.hpp"
#include "node/cli/commands/file_sender.hpp"
#include "storage/hash/md5.hpp"

#include <unordered_map>

namespace weir::cli::folder_sync {

namespace {

constexpr std::uint64_t mebibyte = 1 << 20;
constexpr std::uint64_t min_part_size = 8 * mebibyte;
constexpr std::uint64_t max_parts = 10'000;
constexpr std::size_t requests_at_once = 4;
constexpr std::size_t removals_at_once = 500;

/// Whether every other file would fail in the same way.
bool ends_sync(errc code) {
  return code == errc::unreachable || code == errc::protocol || code == errc::timeout || code == errc::no_quorum
         || code == errc::unauthenticated || code == errc::forbidden || code == errc::cancelled
         || code == errc::shutting_down;
}

/// A missing permission concerns only this file, unlike a refusal by the node.
result<steady_file> open_local(const found_file& f) {
  auto file = open_found(f);
  if (!file && file.error().code == errc::forbidden)
    file.error().code = errc::io;
  return file;
}

result<bytes> read_next(steady_file& file, std::uint64_t max) {
  bytes data(std::min(max, file.size() - file.position()));
  for (std::span rest{data}; !rest.empty();) {
    WEIR_TRY(const auto got, file.read(rest));
    rest = rest.subspan(got);
  }
  return data;
}

json::value entry_body(const planned_file& f) {
  auto body = json::object({{"path", f.path}, {"mtime", f.mtime}});
  if (f.mode)
    member_at(body, "mode") = json::scalar(*f.mode);
  return body;
}

std::string copy_body(const planned_file& f, const std::string& source, const std::string& etag) {
  auto body = entry_body(f);
  member_at(body, "source") = json_string(source);
  member_at(body, "sourceEtag") = json_string(etag);
  member_at(body, "contentType") = json_string(f.content_type);
  member_at(body, "replaceMetadata") = json::scalar(true);
  member_at(body, "symlink") = json::scalar(f.local.type == found_file::kind::link);
  return body.dump();
}

} // namespace

result<std::vector<planned_file>> sync_sender::copy(const std::vector<planned_file>& files) {
  std::vector<planned_file> left;
  crew workers{node_, requests_at_once};
  for (const auto& f : files) {
    if (!outcome())
      break;
    workers.add([this, &f, &left](client& node) {
      const auto copied = node.send("POST", route_ + "/copy-one", copy_body(f, f.source, f.source_etag));
      if (!copied && ends_sync(copied.error().code))
        record(f, copied.error());
      const std::lock_guard guard{mutex_};
      if (!copied)
        left.push_back(f);
    });
  }
  workers.finish();
  WEIR_CHECK(outcome());
  return left;
}

result<std::uint64_t> sync_sender::remove(const std::vector<std::string>& paths) {
  std::uint64_t removed = 0;
  for (auto next = paths.begin(); next != paths.end();) {
    auto entries = json::array();
    for (; next != paths.end() && entries.items.size() < removals_at_once; ++next)
      entries.items.push_back(json::object({{"path", *next}}));
    WEIR_TRY(const auto answer,
             node_.send("POST", route_ + "/remove-many", json::object({{"entries", entries}}).dump()));
    for (const auto& item : answer["items"].items)
      if (item["code"].text != "none")
        failures_.push_back(fail(errc_from_name(item["code"].text), item["message"].text, item["path"].text));
      else if (!item["path"].text.ends_with('/'))
        ++removed;
  }
  return removed;
}

status sync_sender::send(const std::vector<planned_file>& files) {
  crew workers{node_, requests_at_once};
  for (const auto& f : files) {
    if (!outcome())
      break;
    if (f.local.size <= min_part_size)
      workers.add([this, &f](client& node) { record(f, send_whole(node, f)); });
    else
      record(f, send_in_parts(f));
  }
  workers.finish();
  return outcome();
}

/// The file is read first, so that one that changes meanwhile is not stored.
status sync_sender::send_whole(client& node, const planned_file& f) {
  bytes data = to_bytes(as_bytes(f.local.target));
  if (f.local.type == found_file::kind::file) {
    WEIR_TRY(auto file, open_local(f.local));
    WEIR_TRY(data, read_next(file, file.size()));
    WEIR_CHECK(file.unchanged());
  }
  const query parameters{{"path", f.path},
                         {"mtime", f.mtime},
                         {"mode", f.mode ? std::to_string(*f.mode) : ""},
                         {"symlink", f.local.type == found_file::kind::link ? "1" : ""},
                         {"displace", f.displaces ? "1" : ""},
                         {"overwrite", "1"}};
  return put(node, route_ + "/data" + query_text(parameters), data);
}

/// The id of an earlier upload of this version of the file, or of a new one.
result<std::string> sync_sender::find_upload(const planned_file& f) {
  std::string id;
  WEIR_CHECK(node_.each(route_ + "/uploads", {{"prefix", f.path}}, [&](const json::value& upload) {
    if (upload["path"].text == f.path && upload["metadata"]["x-amz-meta-mtime"].text == f.mtime)
      id = upload["id"].text;
    return id.empty();
  }));
  if (!id.empty())
    return id;
  const auto body = entry_body(f);
  WEIR_TRY(const auto made, node_.send("POST", route_ + "/uploads", body.dump()));
  return made["id"].text;
}

status sync_sender::send_in_parts(const planned_file& f) {
  WEIR_TRY(auto file, open_local(f.local));
  WEIR_TRY(const auto id, find_upload(f));
  const auto upload = route_ + "/uploads/" + coded(id), at_path = query_text({{"path", f.path}});
  WEIR_TRY(const auto earlier, node_.get(upload + at_path));
  std::unordered_map<std::uint64_t, std::string> etags;
  for (const auto& part : earlier["parts"].items)
    etags[part["number"].u64().value_or(0)] = part["etag"].text;
  const auto part_size = std::max(min_part_size, (file.size() / max_parts / mebibyte + 1) * mebibyte);
  std::uint64_t parts = 0;
  status sent; // the first error of a part, under `mutex_`
  auto parts_outcome = [this, &sent](const status& part = {}) {
    const std::lock_guard guard{mutex_};
    return sent = sent ? part : sent;
  };
  crew workers{node_, requests_at_once};
  while (file.position() < file.size() && outcome() && parts_outcome()) {
    WEIR_TRY(auto data, read_next(file, part_size));
    md5_stream md5;
    if (etags.contains(++parts))
      md5.update(data);
    auto target = std::string{upload}.append("/parts/").append(std::to_string(parts)).append(at_path);
    if (etags[parts] == to_hex(md5.current()))
      count(data.size(), 0);
    else
      workers.add([this, &parts_outcome, target = std::move(target), data = std::move(data)](client& node) {
        (void)parts_outcome(put(node, target, data));
      });
  }
  workers.finish();
  if (!sent)
    return sent.error();
  WEIR_CHECK(outcome());
  WEIR_CHECK(file.unchanged());
  auto body = json::object({{"overwrite", true}, {"parts", parts}});
  if (f.displaces)
    member_at(body, "displace") = json::scalar(true);
  WEIR_TRY(const auto entry, node_.send("POST", upload + "/complete" + at_path, body.dump()));
  if (f.mode && entry["mode"].u64() != std::uint64_t{*f.mode}) // a resumed upload has the mode of its start
    WEIR_CHECK(node_.send("POST", route_ + "/copy-one", copy_body(f, f.path, entry["etag"].text)));
  return {};
}

status sync_sender::put(client& node, const std::string& target, bytes_view rest) {
  WEIR_CHECK(node.put(target, rest.size(), [&](std::span<std::uint8_t> into) -> result<std::size_t> {
    const auto size = std::min(into.size(), rest.size());
    std::copy_n(rest.begin(), size, into.begin());
    rest = rest.subspan(size);
    count(size, size);
    return size;
  }));
  return {};
}

void sync_sender::count(std::uint64_t done, std::uint64_t sent) {
  const std::lock_guard guard{mutex_};
  sent_ += sent;
  bar_.update(done_ += done);
}

void sync_sender::record(const planned_file& f, const status& s) {
  const std::lock_guard guard{mutex_};
  sent_files_ += s && !f.is_parent ? 1 : 0;
  if (!s && !ends_sync(s.error().code))
    failures_.push_back(failure_of(f.local, s.error()));
  else if (outcome_)
    outcome_ = s;
}

status sync_sender::outcome() {
  const std::lock_guard guard{mutex_};
  return outcome_;
}

} // namespace weir::cli::folder_sync
