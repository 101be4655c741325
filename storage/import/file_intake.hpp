#pragma once
// The regular files of an import become DAGs in its sink (internal to
// storage/import): what an earlier run knew is not read again, and files of one
// leaf wait for each other to be hashed together.
#include "storage/import/tree_import.hpp"
#include "storage/support/page_buffer.hpp"

namespace weir {

/// A regular file that is open, and what it was then.
struct source_file {
  int fd;
  const std::string& path;
  const struct stat& info;
  std::optional<bytes_view> data{}; ///< all its bytes, if the caller has read them since `info` was taken

  std::uint64_t size() const { return static_cast<std::uint64_t>(info.st_size); }
};

/// What of them is to be kept.
unixfs::attributes attributes_of(const struct stat& info, const tree_import_options& options);

class file_intake {
public:
  /// Gets each file that `add` was given, in any order.
  using on_file = std::function<status(const std::string& path, const unixfs::imported&)>;

  /// `sink` and `options` outlive it. `missed` is called when a file was not in memory.
  file_intake(block_sink& sink, const tree_import_options& options, on_file made, std::function<void()> missed);

  /// Its bytes are read when it returns; its blocks may still wait.
  status add(const source_file& file);
  /// Imports `length` bytes from `offset` on as a file of their own.
  status add_part(const source_file& file, std::uint64_t offset, std::uint64_t length);
  /// Nothing waits any more: before other blocks go to the sink.
  status flush();

private:
  /// Read, not yet hashed; its bytes are in the buffer.
  struct small_file {
    std::string path;
    struct stat info;
    bytes_view data;
  };

  status add_small(const source_file& file);
  status read_small(const source_file& file, std::span<std::uint8_t> into);
  status small_is_made(const std::string& path, const unixfs::child& leaf);
  status add_large(const source_file& file);
  status read_rest(const source_file& file, unixfs::file_importer& importer, std::uint64_t left_out);
  result<std::uint64_t> read_part(unixfs::file_importer& importer);
  status skip_known(const source_file& file, unixfs::file_importer& importer);
  result<std::uint64_t> each_known(const source_file& file, const std::function<status(const unixfs::child&)>& use);
  status go_on() const { return options_.go_on ? options_.go_on(progress_) : status{}; }

  block_sink& sink_;
  const tree_import_options& options_;
  on_file made_;
  std::function<void()> missed_;
  page_buffer buffer_;
  std::optional<std::size_t> small_; ///< bytes of the largest file that is nothing but a leaf, if there are such
  unixfs::node_writer small_leaves_;
  bulk_reader reader_;
  placed_reader placed_;
  std::vector<small_file> batch_;
  std::size_t batched_ = 0; ///< their bytes
  std::vector<bytes_view> chunks_;
  std::vector<unixfs::child> leaves_;
  import_progress progress_;
};

} // namespace weir
