#include "node/cli/collections/sync/sync_sender.hpp"

#include "actors/collections/folder_sync/batch_splitting.hpp"
#include "actors/model/collections/put_many_limits.hpp"
#include "actors/model/contents/disk_wait.hpp"
#include "adapters/json/build.hpp"
#include "adapters/json/writer.hpp"
#include "messages/types/text.hpp"
#include "node/cli/collections/sync/request_bodies.hpp"
#include "node/cli/store/file_sender.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/shared.hpp"
#include "node/support/problem.hpp"

#include <bit>

namespace weir::cli::folder_sync {

namespace {

constexpr std::uint64_t default_part_size = 8 << 20, min_body_limit = 16 << 10;

bool has_leaf_of_zeros(bytes_view data) {
  constexpr std::size_t leaf_size = 1 << 20;
  for (; data.size() >= leaf_size; data = data.subspan(leaf_size))
    if (std::ranges::all_of(data.first(leaf_size), [](auto byte) { return byte == 0; }))
      return true;
  return false;
}

/// Whether every other file would fail in the same way.
bool ends_sync(const error& e) {
  return is_outage(e) || e.code == errc::protocol || e.code == errc::unauthenticated || e.code == errc::forbidden
         || e.code == errc::cancelled;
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
  return f.size <= put_many_limits::max_file_size && !f.displaces && is_utf8(f.path);
}

struct planned_batch {
  std::vector<planned_file*> files;
  std::size_t size = 0, list_size = 0;

  /// An upper bound, for a path of which JSON escapes every byte.
  static std::size_t listed_size(const planned_file& f) { return 6 * f.path.size() + 2 * f.attributes.size() + 256; }
  bool has_room_for(const planned_file& f, std::uint64_t max_body) const {
    return files.size() < put_many_limits::max_files && size + f.size <= put_many_limits::max_bytes
           && list_size + listed_size(f) <= put_many_limits::max_list_bytes
           && size + f.size + list_size + listed_size(f) <= max_body;
  }
  void add(planned_file& f) {
    files.push_back(&f);
    size += f.size;
    list_size += listed_size(f);
  }
};

/// A reverse proxy may refuse the route or the size.
bool refuses_batches(const error& e) {
  return e.code == errc::not_found || e.code == errc::too_large || e.code == errc::protocol;
}

status outcome_in(const json::value& answer, std::size_t index) {
  const auto& items = answer["items"].items;
  if (index >= items.size())
    return fail(errc::protocol, "The node's response has no outcome for a file of the batch.");
  const auto& code = items[index]["code"].text;
  return code == "none" ? status{} : fail(errc_from_name(code), items[index]["message"].text);
}

} // namespace

result<std::vector<status>> sync_sender::copy(std::span<const planned_file> files) {
  std::vector<status> outcomes(files.size());
  crew workers{node_, copies_at_once};
  for (std::size_t i = 0; i < files.size() && outcome(); ++i)
    workers.add([this, &f = files[i], &copied = outcomes[i]](client& node) {
      copied = to_status(post(node, "/copy-one", copy_body(f, f.source, f.source_etag)));
      if (!copied && ends_sync(copied.error()))
        record(f, copied);
    });
  workers.finish();
  WEIR_CHECK(outcome());
  return outcomes;
}

result<std::vector<status>> sync_sender::remove(std::span<const std::string> paths) {
  std::vector<status> outcomes;
  for (auto at_once = paths.size(); !paths.empty(); at_once = std::min(at_once, paths.size())) {
    auto entries = json::array();
    for (const auto& path : paths.first(at_once))
      entries.items.push_back(json::object({{"path", path}}));
    const auto answer = post(node_, "/remove-many", json::object({{"entries", entries}}).dump());
    if (!answer && json::is_body_limit(answer.error()) && at_once > 1) {
      at_once /= 2;
      continue;
    }
    if (!answer)
      return answer.error();
    for (std::size_t i = 0; i < (*answer)["items"].items.size(); ++i)
      outcomes.push_back(outcome_in(*answer, i));
    paths = paths.subspan(at_once);
  }
  return outcomes;
}

status sync_sender::send(std::span<planned_file> files, upload_listener& listener) {
  listener_ = &listener;
  done_ = 0;
  std::uint64_t shown_files = 0, size = 0;
  for (const auto& f : files) {
    shown_files += f.is_parent ? 0 : 1;
    size += f.size;
  }
  bar_.start(counted(shown_files, "file"), size);
  crew workers{node_, requests_at_once};
  planned_batch batch;
  auto flush = [this, &workers, &batch] {
    if (!batch.files.empty())
      workers.add([this, full = std::exchange(batch, {})](client& node) { send_batch(node, full.files); });
  };
  for (auto& f : files) {
    if (!outcome())
      break;
    if (takes_batches_ && is_batchable(f) && f.size < max_body_) {
      if (!batch.has_room_for(f, max_body_))
        flush();
      batch.add(f);
    } else if (f.size <= part_size()) {
      workers.add([this, &f](client& node) { send_alone(node, f); });
    } else {
      flush(); // small files do not wait for a long upload
      send_alone(node_, f);
    }
  }
  flush();
  workers.finish();
  if (outcome() && shown_files > 0)
    bar_.finish();
  return outcome();
}

void sync_sender::send_batch(client& node, const std::vector<planned_file*>& files) {
  std::vector<planned_file*> alone;
  auto pending = files;
  const auto sent = with_retries([&] { return try_batch(node, pending, alone); });
  const bool may_fit = !sent && !is_disk_full_ && weir::folder_sync::may_fit_in_halves(sent.error(), pending.size());
  if (!sent && !may_fit && sent.error().code == errc::disk_full)
    is_disk_full_ = true;
  if (may_fit || (!sent && json::is_body_limit(sent.error()))) {
    const auto middle = pending.begin() + std::ssize(pending) / 2;
    send_batch(node, {pending.begin(), middle});
    send_batch(node, {middle, pending.end()});
  } else {
    for (const auto* f : pending)
      record(*f, sent);
  }
  for (auto* f : alone)
    send_alone(node, *f);
}

/// After an outage it returns the error, and `pending` has the files to send again. That includes those that may be
/// stored, because their only copy can be on a member that has failed. The same holds for several files that are
/// together over a proxy's limit, or too much for the disk.
status sync_sender::try_batch(client& node, std::vector<planned_file*>& pending, std::vector<planned_file*>& alone) {
  std::vector<planned_file*> listed;
  json::writer list;
  bytes body;
  body.reserve(put_many_limits::max_bytes + put_many_limits::max_list_bytes);
  list.begin_array();
  for (auto* f : std::exchange(pending, {})) {
    const auto data = takes_batches_ ? read_small_file(*f, f->size) : std::optional<bytes>{};
    if (!data) {
      record(*f, data.error());
    } else if (!*data) { // the batch has room only for the planned size
      alone.push_back(f);
    } else {
      list_file(list, *f);
      body.insert(body.end(), (*data)->begin(), (*data)->end());
      listed.push_back(f);
    }
  }
  if (listed.empty())
    return {};
  const auto line = list.end_array().take() + '\n';
  body.insert(body.begin(), line.begin(), line.end());
  const auto answer = node.put(route_ + "/batch?overwrite=1", body.size(), source_of(body));
  if (!answer && json::is_body_limit(answer.error()) && adapt_to_refusal(body.size())) {
    if (listed.size() == 1) {
      alone.push_back(listed.front());
      return {};
    }
    pending = std::move(listed);
    return answer.error();
  }
  if (!answer && answer.error().code == errc::disk_full) {
    pending = std::move(listed);
    return answer.error();
  }
  if (!answer && refuses_batches(answer.error())) {
    if (!is_outage(answer.error()))
      takes_batches_ = false;
    alone.insert(alone.end(), listed.begin(), listed.end());
    return {};
  }
  status outage;
  for (std::size_t i = 0; i < listed.size(); ++i) {
    if (const auto stored = answer ? outcome_in(*answer, i) : answer.error(); stored || !is_outage(stored.error())) {
      count(listed[i]->size, listed[i]->size);
      record(*listed[i], stored);
    } else {
      outage = stored;
      pending.push_back(listed[i]);
    }
  }
  return outage;
}

status sync_sender::with_retries(const std::function<status()>& attempt) {
  return target_.with_retries([&] { return when_room(attempt); });
}

/// Gives up as soon as another request has ended the command.
status sync_sender::when_room(const std::function<status()>& attempt) {
  return room_.run([&] { return outcome() ? attempt() : fail(errc::cancelled); });
}

result<json::value> sync_sender::post(client& node, const std::string& route, const std::string& body) {
  json::value answer;
  WEIR_CHECK(with_retries([&]() -> status {
    WEIR_TRY(answer, node.send("POST", route_ + route, body));
    return {};
  }));
  return answer;
}

std::uint64_t sync_sender::part_size() const {
  return std::min(default_part_size, max_body_.load());
}

/// Keeps later bodies smaller than one that a proxy has refused. Returns false if that one was too small to go below.
bool sync_sender::adapt_to_refusal(std::uint64_t body_size) {
  if (body_size <= min_body_limit)
    return false;
  const std::lock_guard guard{mutex_};
  max_body_ = std::min(max_body_.load(), std::bit_floor(body_size - 1));
  return true;
}

void sync_sender::send_alone(client& node, planned_file& f) {
  std::uint64_t tried_size = 0;
  const auto attempt = [&]() -> status {
    WEIR_TRY(auto file, live_reader::open(f));
    tried_size = part_size();
    return f.size <= tried_size ? send_whole(node, f, file) : send_in_parts(node, f, file);
  };
  auto sent = with_retries(attempt);
  while (take_retry(f, sent) || (!sent && json::is_body_limit(sent.error()) && part_size() < tried_size))
    sent = with_retries(attempt);
  record(f, sent);
}

status sync_sender::send_whole(client& node, const planned_file& f, live_reader& file) {
  WEIR_TRY(const auto data, file.read(f.size)); // before the metadata, which the read can change
  const query parameters{{"path", f.path},
                         {"mtime", f.mtime},
                         {"mode", f.mode ? std::to_string(*f.mode) : ""},
                         {"symlink", f.kind == file_kind::link ? "1" : ""},
                         {"displace", f.displaces ? "1" : ""},
                         {"changeStamp", f.change_stamp},
                         {"attributes", f.attributes},
                         {"overwrite", "1"}};
  return put(node, route_ + "/data" + query_text(parameters), data);
}

status sync_sender::put(client& node, const std::string& target, bytes_view rest) {
  const auto source = source_of(rest);
  std::uint64_t counted = 0;
  // The node refuses an announced length that its disk has no room for, so a part of a sparse file announces none.
  const auto length = has_leaf_of_zeros(rest) ? std::nullopt : std::optional<std::uint64_t>{rest.size()};
  const auto answer = node.put(target, length, [&](std::span<std::uint8_t> into) -> result<std::size_t> {
    WEIR_TRY(const auto size, source(into));
    count(size, size);
    counted += size;
    return size;
  });
  const bool is_over_limit = !answer && json::is_body_limit(answer.error());
  if (is_over_limit)
    adapt_to_refusal(rest.size());
  if (is_over_limit || (!answer && is_disk_wait(answer.error()))) { // they will be sent again
    const std::lock_guard guard{mutex_};
    sent_ -= counted;
    done_ -= counted;
  }
  return answer ? status{} : answer.error();
}

void sync_sender::count(std::uint64_t done, std::uint64_t sent) {
  const std::lock_guard guard{mutex_};
  sent_ += sent;
  bar_.update(done_ += done);
}

void sync_sender::record(const planned_file& f, const status& s) {
  const std::lock_guard guard{mutex_};
  if (s || !ends_sync(s.error()))
    listener_->on_done(f, s);
  else if (outcome_)
    outcome_ = s;
}

status sync_sender::outcome() {
  const std::lock_guard guard{mutex_};
  return outcome_;
}

} // namespace weir::cli::folder_sync
