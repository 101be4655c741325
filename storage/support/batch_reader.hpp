#pragma once
// Reads many small files at once. Files that the page cache lacks go to the disk in one submission with direct I/O, so
// that the kernel merges neighbouring blocks and caches none of them. For one thread at a time.
//
// Memory: 4 MiB from the first batch on.
#include "storage/support/file.hpp"
#include "storage/support/page_buffer.hpp"

#include <optional>

#include <linux/aio_abi.h>

namespace weir {

class batch_reader {
public:
  static constexpr std::size_t max_files = 64, max_file_size = 64 << 10;

  struct request {
    int fd = -1;
    std::size_t size = 0; ///< of the whole file, at most `max_file_size`
    /// Valid until the next batch. If it is absent, read the file in the ordinary way, which also reports errors.
    std::optional<bytes_view> data{};
  };

  batch_reader() = default;
  batch_reader(const batch_reader&) = delete;
  batch_reader& operator=(const batch_reader&) = delete;
  ~batch_reader();

  /// Takes at most `max_files` requests.
  void read(std::span<request> files);

private:
  void read_direct(std::span<request> files, std::uint8_t* into);

  page_buffer buffer_;
  std::optional<aio_context_t> context_; ///< 0: the kernel has no asynchronous I/O for this process
};

} // namespace weir
