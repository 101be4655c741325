#pragma once
// Verifies and corrects the files of a LevelDB folder without opening the database.
#include "storage/records/journal/journal_damage.hpp"
#include "storage/records/journal/sync_mark.hpp"
#include "storage/records/leveldb/damage_note.hpp"

#include <map>

namespace weir::records {

/// How a database uses LevelDB's log.
enum class log_use : std::uint8_t {
  none,   ///< what is not in a table is gone when the process ends
  lazy,   ///< some writes are not synced, so a power cut can leave holes after the last synced one
  synced, ///< every write is synced, so a power cut can tear only the last one
};

/// The marks of the newest log and of the manifest share one file.
inline constexpr const char* sync_marks_file = "SYNCED";
inline constexpr unsigned log_mark_slot = 0, manifest_mark_slot = 1;

/// Whether the file belongs to a database. Its lock does not.
bool is_database_file(const std::filesystem::path& file);
/// The number in the name of a table, log or manifest.
std::uint64_t file_number(const std::filesystem::path& file);
/// Whether an errno value means that stored bytes are lost. A lack of descriptors or memory does not.
bool is_media_error(int number);

struct damaged_file {
  std::filesystem::path path;
  std::string what;                     ///< a sentence
  std::optional<byte_correction> fix{}; ///< for a single wrong bit
  std::size_t intact_size = 0;          ///< of a log or a manifest
};

struct database_files {
  bool is_new = false; ///< no database was ever completed in the folder
  std::vector<damaged_file> damaged;
  std::vector<damaged_file> torn;                        ///< they end in a write that is not known to be synced
  std::map<std::filesystem::path, std::uint64_t> tables; ///< with their sizes
};

/// Reads CURRENT, the manifest and the logs, and compares the sizes of the tables.
result<database_files> inspect_database(const std::filesystem::path& folder, log_use use);

/// Also reads every block of every table. The database may be in use.
result<std::vector<damaged_file>> find_damaged_files(const std::filesystem::path& folder, log_use use);

/// Repairs what loses nothing: single wrong bits, and CURRENT. Adds a sentence for each to `actions`, and returns the
/// damage that remains. Without any, it clears the folder's damage note. The database must be closed.
result<std::vector<damaged_file>> correct_database_files(const std::filesystem::path& folder, log_use use,
                                                         std::vector<std::string>& actions);

} // namespace weir::records
