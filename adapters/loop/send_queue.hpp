#pragma once
// What a stream has to write and its socket has not taken yet: bytes, kept by
// reference, and ranges of files. Internal to adapters/loop.
#include "adapters/loop/tcp_stream.hpp"

#include <deque>

namespace weir::loop {

class send_queue {
public:
  void add(tcp_stream::part bytes);
  /// With an observer, the last byte is offered only when the socket has transmitted all earlier bytes. A range that
  /// merely fits into the send buffer is then not taken for delivered.
  void add_file(owned_fd file, std::uint64_t offset, std::uint64_t length, file_observer observer = {});
  void clear();

  /// Gives the socket what it takes now, but little more than 1 MiB: others have
  /// their turn then. errc::unreachable, errc::changed (a file became shorter).
  status send_to(int socket);

  bool empty() const { return items_.empty(); }
  std::uint64_t left() const { return left_; }
  std::uint64_t sent() const { return sent_; } ///< since the beginning

private:
  struct item {
    std::shared_ptr<const void> keep;
    bytes_view view; ///< bytes, or
    owned_fd file;   ///< a file's range
    std::uint64_t offset = 0;
    std::uint64_t length = 0;
    file_observer observer = {};
    bool holds_last_byte = false;

    bool is_file() const { return file.get() >= 0; }
  };
  ssize_t send_bytes(int socket);
  ssize_t send_file_part(int socket);
  void advance(std::uint64_t taken);

  std::deque<item> items_;
  std::uint64_t left_ = 0;
  std::uint64_t sent_ = 0;
};

} // namespace weir::loop
