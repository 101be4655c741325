#include "node/cli/store/file_sender.hpp"

#include "adapters/json/writer.hpp"
#include "messages/actors/content.hpp"
#include "node/cli/context.hpp"
#include "storage/support/real_size.hpp"

#include <algorithm>

namespace weir::cli {

namespace {

constexpr std::size_t requests_at_once = 4;
constexpr std::uint64_t most_of_batched_file = max_chunk / 4;
/// Bytes of the paths in a batch: in JSON each may become six, and the list may be a chunk long.
constexpr std::uint64_t most_batch_names = max_chunk / 8;

error about(const found_file& f, error e) {
  e.value = printable(f.disk_path);
  return e;
}

status expect_same(const steady_file& file, const found_file& f) {
  auto same = file.unchanged();
  return same ? same : about(f, same.error());
}

/// Returns whether the disk was waited for.
result<bool> append_whole(const found_file& f, bytes& out) {
  WEIR_TRY(auto file, open_found(f));
  out.resize(out.size() + f.size);
  if (auto got = file.read(std::span{out}.last(f.size)); !got)
    return about(f, got.error());
  WEIR_CHECK(expect_same(file, f));
  return file.missed();
}

/// When one is not in memory, all behind it are asked for at once.
result<bytes> batch_body(std::span<const found_file> files) {
  json::writer w;
  w.begin_array();
  for (const auto& f : files)
    w.begin_object().member("path", f.path).member("size", f.size).end_object();
  auto body = to_bytes(as_bytes(w.end_array().take() + '\n'));
  body.reserve(body.size() + max_chunk);
  for (bool fetched = false; !files.empty();) {
    WEIR_TRY(bool missed, append_whole(files.front(), body));
    files = files.subspan(1);
    if (missed && !std::exchange(fetched, true))
      for (const auto& f : files)
        prefetch_file(f.disk_path);
  }
  return body;
}

} // namespace

result<steady_file> open_found(const found_file& f) {
  auto file = steady_file::open(f.disk_path);
  if (!file)
    return about(f, file.error());
  if (file->size() != f.size)
    return about(f,
                 fail(errc::changed, "The file changed while it was being read, so nothing was added. Add it again."));
  return file;
}

file_sender::file_sender(client& node, std::string upload, progress& bar)
    : node_{node}, upload_{std::move(upload)}, bar_{bar}, crew_{node, requests_at_once} {}

status file_sender::send(const found_file& f) {
  WEIR_CHECK(stopped());
  if (f.path.empty() || f.size >= bulk_reader::least_direct)
    return put_file(node_, f);
  if (f.size > most_of_batched_file) {
    hand_over([this, f](client& node) { return put_file(node, f); });
    return {};
  }
  if (batch_.size() == max_batch_files || batch_bytes_ + f.size > max_chunk
      || batch_names_ + f.path.size() > most_batch_names)
    hand_over_batch();
  batch_.push_back(f);
  batch_bytes_ += f.size;
  batch_names_ += f.path.size();
  return {};
}

status file_sender::finish() {
  if (!batch_.empty())
    hand_over_batch();
  crew_.finish();
  return stopped();
}

void file_sender::hand_over(std::function<status(client&)> request) {
  crew_.add([this, request = std::move(request)](client& node) {
    auto sent = stopped() ? request(node) : status{};
    std::lock_guard held{mutex_};
    if (!sent && stopped_)
      stopped_ = sent;
  });
}

void file_sender::hand_over_batch() {
  hand_over([this, files = std::exchange(batch_, {})](client& node) { return put_batch(node, files); });
  batch_bytes_ = batch_names_ = 0;
}

status file_sender::put_file(client& node, const found_file& f) {
  WEIR_TRY(auto file, open_found(f));
  auto source = [&](std::span<std::uint8_t> into) -> result<std::size_t> {
    WEIR_CHECK(stopped());
    WEIR_TRY(auto got, file.read(into));
    count(got);
    return got;
  };
  // The node refuses an announced length that its disk has no room for, so a sparse file announces none.
  const auto length = estimate_real_size(f.disk_path, f.size) < f.size ? std::nullopt : std::optional{f.size};
  auto sent = node.put(upload_ + "/files/" + coded(f.path, true), length, source);
  if (!sent)
    return sent.error().value.empty() ? about(f, sent.error()) : sent.error();
  return expect_same(file, f);
}

status file_sender::put_batch(client& node, const std::vector<found_file>& files) {
  WEIR_TRY(const auto body, batch_body(files));
  bytes_view rest{body};
  WEIR_CHECK(node.put(upload_ + "/batch", body.size(), [&](std::span<std::uint8_t> into) -> result<std::size_t> {
    const auto size = std::min(into.size(), rest.size());
    std::copy_n(rest.begin(), size, into.begin());
    rest = rest.subspan(size);
    return size;
  }));
  for (const auto& f : files)
    count(f.size);
  return {};
}

void file_sender::count(std::uint64_t bytes) {
  std::lock_guard held{mutex_};
  bar_.update(done_ += bytes);
}

/// Why nothing more is sent.
status file_sender::stopped() {
  std::lock_guard held{mutex_};
  return stopped_;
}

} // namespace weir::cli
