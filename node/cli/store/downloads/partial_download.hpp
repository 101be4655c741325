#pragma once
// The unfinished bytes of a large file, which stay when its download fails or is interrupted or killed, so that
// --continue resumes inside the file.
//
// They lie beside the target in `.weir-HASH.kept`, where HASH is derived from the target's name. `.weir-HASH.sums` has
// a CRC-32C for each MiB as it was received, and each of those also covers the stored file's version. Neither file is
// synced: what a power cut or anything else has changed fails its checksum, and is downloaded again.
#include "node/cli/client.hpp"
#include "node/cli/store/downloads/output.hpp"

#include <atomic>

namespace weir::cli {

class partial_download {
public:
  /// A smaller file starts again.
  static constexpr std::uint64_t min_file_size = (4 << 20) + 1;

  /// Makes `output` write to the kept file of its target. `version` changes whenever the stored bytes do. Returns null,
  /// and leaves `output` as it was, if that file belongs to another user or to a running command.
  static std::unique_ptr<partial_download> attach(whole_output& output, std::string_view version);
  /// Deletes the files, unless they have a complete MiB and `discard` was not called.
  ~partial_download();

  /// Passes on the kept bytes up to the first that fail their checksum. Call it before `truncate`, or not at all.
  status replay(const byte_sink& sink);
  /// Drops all bytes that were not replayed. The next write follows the others.
  status truncate();
  /// Takes the bytes that were just written to the output.
  status note_written(bytes_view data);
  /// Call it when the output has its name, or its bytes are of no use.
  void discard() { blocks_ = 0; }
  std::uint64_t kept_size() const { return blocks_ * block_size; }

  /// The room that the kept bytes of a target take.
  static std::uint64_t size_for(const std::filesystem::path& target);
  /// Whether a file of this name has kept bytes or their checksums.
  static bool is_own_name(std::string_view name);

private:
  static constexpr std::uint64_t block_size = 1 << 20;

  partial_download() = default;
  void remove_if_useless() const;

  std::filesystem::path data_path_, sums_path_;
  int data_ = -1; ///< the output owns it
  file_descriptor sums_;
  std::uint32_t version_sum_ = 0, open_sum_ = 0;
  std::uint64_t open_size_ = 0;          ///< of the block that is being written
  std::uint64_t replayed_ = 0;           ///< blocks
  std::atomic<std::uint64_t> blocks_{0}; ///< that have a checksum
  std::optional<when_interrupted> on_interrupt_;
};

} // namespace weir::cli
