#include "storage/records/leveldb/database_files.hpp"

#include "storage/records/leveldb/leveldb_format.hpp"
#include "storage/records/leveldb/table_files.hpp"

#include <leveldb/filter_policy.h>
#include <leveldb/iterator.h>
#include <leveldb/options.h>
#include <leveldb/table.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>

#include <fcntl.h>
#include <unistd.h>

namespace weir::records {

namespace file_checks {

namespace fs = std::filesystem;

constexpr std::string_view manifest_prefix = "MANIFEST-";

bool is_manifest(const fs::path& file) {
  return file.filename().string().starts_with(manifest_prefix);
}

bool is_table(const fs::path& file) {
  return file.extension() == ".ldb" || file.extension() == ".sst";
}

fs::path numbered_file(const fs::path& folder, std::uint64_t number, const char* extension) {
  const auto digits = std::to_string(number);
  return folder / (std::string(6 - std::min<std::size_t>(digits.size(), 6), '0') + digits + extension);
}

struct file_contents {
  std::string data;    ///< as far as it can be read
  std::string problem; ///< why that is not all of it
};

result<file_contents> read_contents(const fs::path& path) {
  file_contents found;
  const file_descriptor file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  ssize_t got = file ? 1 : -1;
  for (std::array<char, 65'536> buffer; file && (got > 0 || (got < 0 && errno == EINTR));)
    if (got = ::read(file.get(), buffer.data(), buffer.size()); got > 0)
      found.data.append(buffer.data(), static_cast<std::size_t>(got));
  const int number = errno;
  if (got < 0 && !is_media_error(number))
    return os_error(number, "A file of a database cannot be read", path);
  if (got < 0)
    found.problem = std::string{"The file cannot be read: "} + std::strerror(number) + ".";
  return found;
}

/// The files that hold data, by number.
struct folder_listing {
  std::map<std::uint64_t, fs::path> manifests, logs, tables;
};

result<folder_listing> list_folder(const fs::path& folder) {
  folder_listing found;
  std::error_code code;
  for (fs::directory_iterator at{folder, code}, end; !code && at != end; at.increment(code)) {
    const auto& path = at->path();
    if (const auto number = file_number(path); number != 0)
      (is_manifest(path) ? found.manifests : is_table(path) ? found.tables : found.logs)[number] = path;
  }
  if (code && code != std::errc::no_such_file_or_directory)
    return os_error(code.value(), "The folder of a database cannot be read", folder);
  return found;
}

/// Reads a log or a manifest, and decides whether an unreadable end is damage or a torn write.
status inspect_log(const fs::path& path, const std::optional<sync_position>& mark, log_use use, database_files& found,
                   const leveldb_format::record_visitor& visit = {}) {
  WEIR_TRY(const auto file, read_contents(path));
  const auto prefix = leveldb_format::read_log(file.data, visit);
  const bool has_mark = mark && mark->file == file_number(path);
  const bool lacks_synced_bytes = has_mark && prefix.size < mark->end;
  if (file.problem.empty() && !lacks_synced_bytes && !prefix.is_malformed)
    return {};
  const bool is_torn = file.problem.empty() && !lacks_synced_bytes
                       && (has_mark || leveldb_format::has_blank_sector(file.data, prefix.stopped_at))
                       && (use != log_use::synced || !leveldb_format::has_record_after(file.data, prefix.stopped_at));
  (is_torn ? found.torn : found.damaged)
      .push_back({path,
                  !file.problem.empty() ? file.problem
                  : prefix.is_malformed ? "A record does not match its checksum."
                                        : "The file lacks records that were synced.",
                  leveldb_format::find_wrong_log_bit(file.data, prefix.stopped_at), prefix.size});
  return {};
}

/// Inspects the database that one manifest describes.
result<database_files> inspect_from(const fs::path& manifest_file, const folder_listing& files, log_use use) {
  const auto folder = manifest_file.parent_path();
  database_files found;
  leveldb_format::manifest listed;
  WEIR_CHECK(inspect_log(manifest_file, sync_mark{folder / sync_marks_file, manifest_mark_slot}.read(), log_use::synced,
                         found, [&listed](std::string_view edit) { listed.apply(edit); }));
  if (found.damaged.empty() && !listed.first_log)
    found.damaged.push_back({manifest_file, "The file is incomplete."});
  if (!found.damaged.empty())
    return found;
  for (const auto& [number, size] : listed.tables) {
    const auto known = files.tables.find(number);
    const auto path = known != files.tables.end() ? known->second : numbered_file(folder, number, ".ldb");
    std::error_code code;
    if (const auto actual = fs::file_size(path, code); code && !is_media_error(code.value()))
      return os_error(code.value(), "A file of a database cannot be read", path);
    else if (code || actual < size)
      found.damaged.push_back({path, code ? "The file is missing." : "The file is too short."});
    else
      found.tables[path] = size;
  }
  const auto mark = sync_mark{folder / sync_marks_file, log_mark_slot}.read();
  auto logs = files.logs;
  if (mark && mark->file >= *listed.first_log)
    logs.try_emplace(mark->file, numbered_file(folder, mark->file, ".log"));
  for (auto log = logs.lower_bound(*listed.first_log); log != logs.end(); ++log)
    WEIR_CHECK(inspect_log(log->second, mark, use, found));
  return found;
}

/// Lists the parts of a table that LevelDB fails to read.
class probed_table final : public leveldb::RandomAccessFile {
public:
  explicit probed_table(leveldb::RandomAccessFile* file) : file_{file} {}

  leveldb::Status Read(std::uint64_t offset, std::size_t size, leveldb::Slice* out, char* scratch) const override {
    auto outcome = file_->Read(offset, size, out, scratch);
    if (outcome.IsCorruption())
      failed.emplace(offset, size);
    return outcome;
  }

  mutable std::map<std::uint64_t, std::size_t> failed; ///< sizes by offset

private:
  std::unique_ptr<leveldb::RandomAccessFile> file_;
};

std::optional<byte_correction> find_table_correction(const fs::path& path, std::uint64_t offset, std::size_t size) {
  const auto file = open_descriptor(path, O_RDONLY);
  bytes stored(std::min(size, max_corrected_entry));
  if (!file || read_at(file->get(), stored, offset, path).value_or(0) != size)
    return std::nullopt;
  return leveldb_format::find_wrong_bit(std::string{as_text(stored)}, offset);
}

status verify_table(const fs::path& path, std::uint64_t size, std::vector<damaged_file>& found) {
  leveldb::RandomAccessFile* file = nullptr;
  auto outcome = table_files()->NewRandomAccessFile(path.string(), &file);
  probed_table probed{file};
  const std::unique_ptr<const leveldb::FilterPolicy> filter{leveldb::NewBloomFilterPolicy(10)};
  leveldb::Options options;
  options.filter_policy = filter.get(); // so that the filter is read too
  leveldb::Table* opened = nullptr;
  if (outcome.ok())
    outcome = leveldb::Table::Open(options, &probed, size, &opened);
  if (const std::unique_ptr<leveldb::Table> table{opened}; table) {
    const std::unique_ptr<leveldb::Iterator> at{table->NewIterator({})};
    for (at->SeekToFirst(); at->Valid();) // it goes on after a damaged block
      at->Next();
    outcome = at->status();
  }
  if (!outcome.ok() && !outcome.IsCorruption())
    return fail(errc::io, "A file of a database cannot be read: " + outcome.ToString() + ".", path.string());
  for (const auto& [offset, length] : probed.failed)
    found.push_back({path, "The block at byte " + std::to_string(offset) + " is damaged.",
                     find_table_correction(path, offset, length)});
  if (!outcome.ok() && probed.failed.empty())
    found.push_back({path, "The file cannot be read."});
  return {};
}

/// Points CURRENT to the newest manifest that is complete and has all its files. Returns whether there is one.
result<bool> restore_current(const fs::path& folder, log_use use) {
  WEIR_TRY(const auto files, list_folder(folder));
  const auto marked = sync_mark{folder / sync_marks_file, manifest_mark_slot}.read().value_or(sync_position{}).file;
  for (auto at = files.manifests.rbegin(); at != files.manifests.rend() && at->first >= marked; ++at) {
    WEIR_TRY(const auto found, inspect_from(at->second, files, use));
    if (!found.damaged.empty())
      continue;
    WEIR_CHECK(write_file_durably(folder / "CURRENT", as_bytes(at->second.filename().string() + "\n")));
    return true;
  }
  return false;
}

} // namespace file_checks

bool is_database_file(const std::filesystem::path& file) {
  const auto name = file.filename();
  return file_number(file) != 0 || name == "CURRENT" || name == "LOG" || name == "LOG.old" || name == sync_marks_file
         || name == damage_note::file_name;
}

std::uint64_t file_number(const std::filesystem::path& file) {
  using namespace file_checks;
  std::string digits;
  if (is_manifest(file))
    digits = file.filename().string().substr(manifest_prefix.size());
  else if (is_table(file) || file.extension() == ".log")
    digits = file.stem().string();
  std::uint64_t number = 0;
  const char* end = digits.data() + digits.size();
  return std::from_chars(digits.data(), end, number).ptr == end ? number : 0;
}

bool is_media_error(int number) {
  return number == EIO || number == ENOENT || number == EBADMSG || number == EUCLEAN || number == ENODATA;
}

result<database_files> inspect_database(const std::filesystem::path& folder, log_use use) {
  using namespace file_checks;
  WEIR_TRY(const auto files, list_folder(folder));
  WEIR_TRY(const auto current, read_contents(folder / "CURRENT"));
  for (const auto& [number, path] : files.manifests)
    if (current.data == path.filename().string() + "\n")
      return inspect_from(path, files, use);
  // LevelDB creates manifest 1 before CURRENT, and replaces it before the first write.
  database_files found;
  std::error_code ignored;
  found.is_new = !fs::exists(folder / "CURRENT", ignored) && files.tables.empty() && files.logs.empty()
                 && files.manifests.upper_bound(1) == files.manifests.end();
  if (!found.is_new)
    found.damaged.push_back(
        {folder / "CURRENT", current.problem.empty() ? "The file names no existing manifest." : current.problem});
  return found;
}

result<std::vector<damaged_file>> find_damaged_files(const std::filesystem::path& folder, log_use use) {
  WEIR_TRY(auto first, inspect_database(folder, use));
  auto found = first.damaged;
  for (const auto& [path, size] : first.tables)
    WEIR_CHECK(file_checks::verify_table(path, size, found));
  if (found.empty())
    return found;
  // A database in use deletes the files that it has replaced, and appends to others while they are read.
  WEIR_TRY(const auto second, inspect_database(folder, use));
  std::erase_if(found, [&](const damaged_file& file) {
    return std::ranges::count(second.damaged, file.path, &damaged_file::path) == 0
           && !(first.tables.contains(file.path) && second.tables.contains(file.path));
  });
  return found;
}

result<std::vector<damaged_file>> correct_database_files(const std::filesystem::path& folder, log_use use,
                                                         std::vector<std::string>& actions) {
  // Each correction can uncover more. The limit is for a disk that does not keep them.
  constexpr int max_rounds = 16;
  for (int round = 0;; ++round) {
    WEIR_TRY(auto found, find_damaged_files(folder, use));
    if (found.empty())
      damage_note{folder}.clear();
    const auto done_before = actions.size();
    for (const auto& file : round < max_rounds ? std::span{found} : std::span<damaged_file>{}) {
      if (file.fix) {
        WEIR_CHECK(write_correction(file.path, *file.fix));
        actions.push_back("One wrong bit in " + file.path.string() + " was corrected. No data was lost.");
      } else if (file.path.filename() == "CURRENT") {
        WEIR_TRY(const bool restored, file_checks::restore_current(folder, use));
        if (restored)
          actions.push_back("The file " + file.path.string() + " was rewritten. No data was lost.");
      }
    }
    if (actions.size() == done_before)
      return found;
  }
}

} // namespace weir::records
