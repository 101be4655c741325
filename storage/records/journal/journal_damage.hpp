#pragma once
// Finds and repairs damage in the files of a journal that is not open (internal to storage/records).
#include "storage/records/format/journal_entry.hpp"
#include "storage/support/file.hpp"

#include <vector>

namespace weir::records {

/// One byte of an entry, and the value that it had when it was written.
struct byte_correction {
  std::size_t offset = 0;
  char value = 0;
};

/// Larger entries are never corrected.
inline constexpr std::size_t max_corrected_entry = 512u << 10;

/// Locates a single wrong byte in the entry of revision `rev` at the start of `data` by its checksum. In entries of
/// more than 16 KiB only a single wrong bit is located. With these limits fewer than 1 in 1,000 entries with other
/// damage seem correctable by chance; the corrected entry must also decode.
std::optional<byte_correction> find_correction(std::string_view data, revision rev);

/// Writes and syncs one byte; `fix.offset` is the offset in the file.
status write_correction(const std::filesystem::path& file, byte_correction fix);

/// Consecutive revisions that cannot be read.
struct journal_gap {
  revision first, last;
  unix_ms after, before;     ///< commit times of the readable neighbours; 0 if there is none
  std::vector<event> events; ///< of the first one, if its damaged bytes still decode
};

struct journal_file_damage {
  std::filesystem::path path;
  revision first; ///< of the file
  std::vector<std::pair<revision, byte_correction>> corrections;
  std::vector<journal_gap> gaps;
  /// The newest file ends in an incomplete write that begins at this revision. `journal::open` cuts it off.
  std::optional<revision> incomplete;
  revision last{}; ///< of the newest file, without an incomplete write
};

/// Reads the files in `folder`, or only the newest, and changes nothing. One result for each file, oldest first.
result<std::vector<journal_file_damage>> inspect_journal(const std::filesystem::path& folder, bool newest_only = false);

/// Rewrites a file with an empty transaction for each revision of its gaps. Its corrections must have been written.
status fill_gaps(const journal_file_damage& file);

} // namespace weir::records
