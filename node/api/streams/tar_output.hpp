#pragma once
// A tar or zip archive that is sent while it is written. Memory holds about two parts of it, and the directory of a
// zip archive. HTTP thread only.
#include "messages/actors/attributes.hpp"
#include "node/api/streams/file_read.hpp"
#include "node/api/streams/zip_writer.hpp"
#include "storage/export/tar.hpp"

#include <unordered_set>

namespace weir::api {

enum class archive_format : std::uint8_t { tar, zip };

class tar_output {
public:
  static constexpr std::size_t part_size = 512 * 1024, max_symlinks = 4'000'000;

  /// The head of the response, for a file called `name`.tar or `name`.zip.
  static http::head head_for(const std::string& name, archive_format format = archive_format::tar);

  tar_output(http_call c, const std::string& name, archive_format format = archive_format::tar);

  const http_call& call() const { return call_; }
  bool is_full() const { return part_.buffer.size() >= part_size || !part_.tail.view.empty(); }

  /// Missing attributes become the usual mode and the time of the request. A path that would lead through an earlier
  /// symbolic link gets " (2)" after the link's name.
  void add_header(tar_entry entry, const file_attributes& attributes);
  void add_bytes(bytes_view data);
  /// Sends a large buffer without a copy, if `make_room` is called next.
  void add_shared(http::owned_bytes data);
  void end_file(std::uint64_t size);

  /// Sends the buffer if it is full, and ends when there is room for more. errc::cancelled once the client has gone.
  task<nothing> make_room();
  /// Ends the archive. An error gets its own status before the first part, and cuts the connection after it.
  void finish(const result<nothing>& outcome);

private:
  using part_callback_slot = std::function<void(http::part_callback)>;

  std::string path_inside(std::string_view path) const;
  /// Returns the end of the archive, to append to.
  bytes& buffer();

  std::unordered_set<std::size_t> symlinks_; ///< hashes of their paths
  std::optional<zip_writer> zip_;
  unix_ms now_;
  http_call call_;
  http::body_part part_;
  http::part_callback deliver_; ///< takes `part_`; null while the sender has not asked for it
  /// Gets the sender's next request. The sender owns it, so a writer that waits is destroyed when the client goes.
  std::weak_ptr<part_callback_slot> on_request_;
};

/// Returns a name that cannot lead out of its folder when the archive is unpacked.
std::string safe_tar_name(std::string name);

} // namespace weir::api
