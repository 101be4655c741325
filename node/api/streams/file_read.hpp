#pragma once
// Reads a range of a file, leaf by leaf. A symbolic link reads as its target, and a node that is not UnixFS as its
// block. The file stays on the node while this object lives. HTTP thread only.
#include "adapters/http/download_sender.hpp"
#include "node/api/core/http_call.hpp"
#include "node/operations/core/step_reader.hpp"

#include <list>

namespace weir::api {

/// Returns a reader for the DAG that `wanted` opens. Call it before the ticket is closed.
result<std::shared_ptr<step_reader>> reader_for(const context& c, const open_read& wanted);

struct opened_download {
  directory_entry entry;
  bool local = true; ///< whether the bytes come from the local copy
  std::shared_ptr<step_reader> blocks;
};

/// Resolves the path like the retriever's `open_read`, but does not wait for other reads and leaves nothing to close.
task<opened_download> open_download(context c, open_read wanted);

class file_read {
public:
  /// Each read holds up to two leaves. Beyond this many, a new one cuts the connection that has stalled longest.
  static constexpr std::size_t max_stalled = 512;

  /// The range lies inside the file. `to` is the request that the read serves.
  file_read(services& node, const http::exchange_ptr& to, std::shared_ptr<step_reader> blocks, const cid& file,
            std::uint64_t offset, std::uint64_t length);
  file_read(const file_read&) = delete;
  file_read& operator=(const file_read&) = delete;
  ~file_read();

  bool at_end() const { return left_ == 0; }
  /// The next bytes, at least one. Those of a large leaf are the buffer that the store checked. errc::invalid_path for
  /// a folder. This object must outlive the task.
  task<http::owned_bytes> next();

private:
  struct cursor;

  services& node_;
  std::weak_ptr<http::exchange> to_;
  std::shared_ptr<cursor> cursor_; ///< shared with the running step
  std::uint64_t left_;
  std::optional<unix_ms> idle_since_;          ///< empty while it reads
  std::shared_ptr<std::list<file_read*>> all_; ///< shared, because a read can outlive its thread at shutdown
  std::list<file_read*>::iterator place_;
};

/// Makes `http::download::read` from a reader that has `next` and `at_end`.
template <class Reader>
auto parts_from(std::shared_ptr<Reader> reader) {
  return [reader = std::move(reader)](http::part_callback done) {
    reader->next().then([reader, done = std::move(done)](result<http::owned_bytes> data) {
      data ? done(http::body_part{{}, *std::move(data), reader->at_end()}) : done(data.error());
    });
  };
}

/// Makes `http::download::on_error` for an operation.
std::function<void(const error&)> errors_to(const http_call& c);

} // namespace weir::api
