#pragma once
// Sends a response whose body is read part by part. The next part is read while the previous one is written, and no
// further, so a download holds at most two. It holds no thread while it waits. HTTP thread only.
#include "adapters/http/content.hpp"

namespace weir::http {

struct body_part {
  bytes buffer;
  owned_bytes tail; ///< follows `buffer`, and shares a block's memory
  bool last = false;

  std::size_t size() const { return buffer.size() + tail.view.size(); }
};

/// Owns the download. Dropping it without a call ends the download.
using part_callback = std::function<void(result<body_part>)>;

struct download {
  /// Reads the next part, and calls back on the HTTP thread, at once or later. A part may be empty.
  std::function<void(part_callback)> read;
  /// Called when the first bytes have been read, so that an error before them gets its own status.
  std::function<head()> make_head{};
  /// Reports an error of `read` or `observer`. The default is `fail_download`.
  std::function<void(const error&)> on_error{};
  /// Optional. Called when the last part has been written.
  std::function<void()> on_end{};
  /// Optional. Called before and after each write, with offsets in the body. False before a write ends the download.
  loop::file_observer observer{};
};

/// Responds with the error, or cuts the connection if the status has been sent.
void fail_download(exchange& x, const error& why);

/// The functions of `what` are destroyed when the response has ended or the client has gone.
void send_download(exchange_ptr x, download what);
/// Takes the head from the plan. Reads nothing for HEAD, for an empty range, or if the plan has an answer.
void send_download(exchange_ptr x, content_plan plan, download what);

} // namespace weir::http
