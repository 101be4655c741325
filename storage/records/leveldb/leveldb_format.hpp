#pragma once
// The parts of LevelDB's file formats that are needed to verify and correct its files (internal to storage/records).
#include "storage/records/journal/journal_damage.hpp"

#include <map>

namespace weir::records::leveldb_format {

inline constexpr std::size_t footer_size = 48;

/// Verifies what LevelDB reads from a table at `offset`: a block with its checksum, or the footer.
bool is_intact(std::string_view stored, std::uint64_t offset);
/// Locates a single wrong bit in such a part of a table. The correction's offset is that in the file.
std::optional<byte_correction> find_wrong_bit(std::string stored, std::uint64_t offset);

/// The readable beginning of a log or a manifest, which have the same format.
struct log_prefix {
  std::size_t size = 0;       ///< up to the end of the last complete record
  std::size_t stopped_at = 0; ///< the first fragment that cannot be read, or the end of the file
  bool is_malformed = false;  ///< the file does not merely end there
};
using record_visitor = std::function<void(std::string_view)>;
log_prefix read_log(std::string_view log, const record_visitor& visit = {});
/// Whether an intact record begins after `offset`.
bool has_record_after(std::string_view log, std::size_t offset);
/// Whether the fragment at `offset` has only zeros in one of its sectors, as a torn write leaves it.
bool has_blank_sector(std::string_view log, std::size_t offset);
/// Locates a single wrong bit in the fragment at `offset`.
std::optional<byte_correction> find_wrong_log_bit(std::string_view log, std::size_t offset);

/// The files of a database, according to its manifest.
struct manifest {
  std::optional<std::uint64_t> first_log;        ///< older logs are obsolete
  std::map<std::uint64_t, std::uint64_t> tables; ///< sizes by number

  /// Applies the next record of the manifest.
  void apply(std::string_view edit);
};

} // namespace weir::records::leveldb_format
