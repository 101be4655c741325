#pragma once
// Turns one plan into a CAR, its commP and its manifest, reading each byte of the source once. The CAR holds a complete
// UnixFS folder tree of its own. A part of a split file is a file of that tree under the original path.
#include "storage/datasets/moved_files.hpp"
#include "storage/datasets/scanner.hpp"
#include "storage/import/car_builder.hpp"

namespace weir::datasets {

struct generation_options {
  std::string source;
  std::filesystem::path lists;
  bool skip_unreadable = false; ///< leaves out files that are gone, unreadable or changed when they are opened
  /// Is called after every few MiB with the bytes read so far. Its error stops the generation.
  std::function<status(std::uint64_t bytes)> progress{};
  std::shared_ptr<remote_source> remote{}; ///< is read instead of the folder `source`, through a temporary file
  bool any_version = false;                ///< the files only need the bytes of the plan, and may have grown
  moved_files moved{};                     ///< where else to look for a file that is gone or has another version
  /// Reads an entry of the plan that has `stored_in`. After a skippable error the entry is left out, and not reported.
  std::function<status(const list_entry& part, const std::function<status(bytes_view)>& sink)> read_stored{};
  /// If set, a file that has changed since the scan, or changes while it is read, is stored as it is when it is opened,
  /// by the rules of storage/support/live_file.hpp. The files may add so many bytes to the CAR. One that needs more, is
  /// split between CARs, or is rewritten during two reads counts as changed.
  std::optional<std::uint64_t> max_growth{};
  bool skips_changed = false; ///< leaves out the files that are gone or count as changed
};

struct generated_car {
  built_car car;
  cid manifest;
  skip_report skipped;
  std::uint64_t skipped_files = 0; ///< that would have ended in this CAR
  std::uint64_t skipped_bytes = 0;
  bool is_empty = false;         ///< it has nothing but the folders above skipped files
  bool has_stored_parts = false; ///< the source cannot give it again
  bool has_live_files = false;   ///< they are being written, so the source may not give it again
  std::int64_t growth = 0;       ///< of the bytes of those files, against the plan
};

/// Writes the CAR to `output`, which is deleted after an error. errc::changed if a file differs from the plan or
/// changes while it is read; errc::disk_full.
result<generated_car> generate_car(const cid& plan, const std::filesystem::path& output,
                                   const generation_options& options);

} // namespace weir::datasets
