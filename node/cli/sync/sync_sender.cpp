#include "node/cli/sync/sync_sender.hpp"

#include "actors/collections/put_many_limits.hpp"
#include "adapters/json/build.hpp"
#include "adapters/json/writer.hpp"
#include "messages/types/text.hpp"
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

/// A file is read before it is sent, so that one that changes meanwhile is not stored.
result<bytes> read_whole(const planned_file& f) {
  if (f.local.type != found_file::kind::file)
    return to_bytes(as_bytes(f.local.target));
  WEIR_TRY(auto file, open_local(f.local));
  WEIR_TRY(auto data, read_next(file, file.size()));
  WEIR_CHECK(file.unchanged());
  return data;
}

byte_source source_of(bytes_view rest) {
  return [rest](std::span<std::uint8_t> into) mutable -> result<std::size_t> {
    const auto size = std::min(into.size(), rest.size());
    std::copy_n(rest.begin(), size, into.begin());
    rest = rest.subspan(size);
    return size;
  };
}

/// JSON would alter a path that is not UTF-8.
bool is_batchable(const planned_file& f) {
  return f.local.size <= put_many_limits::max_file_size && !f.displaces && is_utf8(f.path);
}

struct planned_batch {
  std::vector<const planned_file*> files;
  std::size_t size = 0, list_size = 0;

  /// An upper bound, for a path of which JSON escapes every byte.
  static std::size_t listed_size(const planned_file& f) { return 6 * f.path.size() + 128; }
  bool has_room_for(const planned_file& f) const {
    return files.size() < put_many_limits::max_files && size + f.local.size <= put_many_limits::max_bytes
           && list_size + listed_size(f) <= put_many_limits::max_list_bytes;
  }
  void add(const planned_file& f) {
    files.push_back(&f);
    size += f.local.size;
    list_size += listed_size(f);
  }
};

void list_file(json::writer& list, const planned_file& f) {
  list.begin_object().member("path", f.path).member("size", f.local.size).member("mtime", f.mtime);
  if (f.mode)
    list.member("mode", *f.mode);
  if (f.local.type == found_file::kind::link)
    list.member("symlink", true);
  list.end_object();
}

/// A node of an earlier release lacks the route, and a reverse proxy may refuse the size of the body.
bool refuses_batches(errc code) {
  return code == errc::not_found || code == errc::too_large || code == errc::protocol;
}

status outcome_in(const json::value& answer, std::size_t index) {
  const auto& items = answer["items"].items;
  if (index >= items.size())
    return fail(errc::protocol, "The node's response has no outcome for a file of the batch.");
  const auto& code = items[index]["code"].text;
  return code == "none" ? status{} : fail(errc_from_name(code), items[index]["message"].text);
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
  planned_batch batch;
  auto flush = [this, &workers, &batch] {
    if (!batch.files.empty())
      workers.add([this, full = std::exchange(batch, {})](client& node) { send_batch(node, full.files); });
  };
  for (const auto& f : files) {
    if (!outcome())
      break;
    if (takes_batches_ && is_batchable(f)) {
      if (!batch.has_room_for(f))
        flush();
      batch.add(f);
    } else if (f.local.size <= min_part_size) {
      workers.add([this, &f](client& node) { record(f, send_whole(node, f)); });
    } else {
      flush(); // small files do not wait for a long upload
      record(f, send_in_parts(f));
    }
  }
  flush();
  workers.finish();
  return outcome();
}

void sync_sender::send_batch(client& node, const std::vector<const planned_file*>& files) {
  if (!outcome())
    return;
  std::vector<const planned_file*> listed, alone;
  json::writer list;
  bytes body;
  body.reserve(put_many_limits::max_bytes + put_many_limits::max_list_bytes);
  list.begin_array();
  for (const auto* f : files) {
    if (const auto data = read_whole(*f); !data) {
      record(*f, data.error());
    } else if (data->size() != f->local.size || !takes_batches_) { // the batch has room for the planned size
      alone.push_back(f);
    } else {
      list_file(list, *f);
      body.insert(body.end(), data->begin(), data->end());
      listed.push_back(f);
    }
  }
  const auto size = body.size();
  const auto line = list.end_array().take() + '\n';
  body.insert(body.begin(), line.begin(), line.end());
  const auto answer = listed.empty() ? result<json::value>{json::value{}}
                                     : node.put(route_ + "/batch?overwrite=1", body.size(), source_of(body));
  if (!answer && refuses_batches(answer.error().code)) {
    takes_batches_ = false;
    alone.insert(alone.end(), listed.begin(), listed.end());
  } else {
    count(size, size);
    for (std::size_t i = 0; i < listed.size(); ++i)
      record(*listed[i], answer ? outcome_in(*answer, i) : answer.error());
  }
  for (const auto* f : alone)
    if (outcome())
      record(*f, send_whole(node, *f));
}

status sync_sender::send_whole(client& node, const planned_file& f) {
  WEIR_TRY(const auto data, read_whole(f));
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
  const auto source = source_of(rest);
  WEIR_CHECK(node.put(target, rest.size(), [&](std::span<std::uint8_t> into) -> result<std::size_t> {
    WEIR_TRY(const auto size, source(into));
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
