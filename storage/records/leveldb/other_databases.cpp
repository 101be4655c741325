#include "storage/records/leveldb/other_databases.hpp"

#include "storage/records/leveldb/database_files.hpp"

#include <algorithm>
#include <array>

namespace weir::records {

namespace {

struct other_database {
  const char* folder;
  log_use use;
  const char* remedy;
};

constexpr const char* pack_index_path = "blocks/.packs/index";
constexpr std::array other_databases{
    other_database{pack_index_path, log_use::lazy, "The next start rebuilds the pack index."},
    other_database{"cluster/raft", log_use::synced, raft_log_remedy}};

} // namespace

std::vector<damage> known_damage_of_other_databases(const std::filesystem::path& data) {
  std::vector<damage> found;
  for (const auto& database : other_databases)
    if (const auto known = damage_note{data / database.folder}.get())
      found.push_back({database.folder, known->what + " " + database.remedy});
  return found;
}

result<std::vector<damage>> check_other_databases(const std::filesystem::path& data) {
  std::vector<damage> found;
  for (const auto& database : other_databases) {
    WEIR_TRY(const auto files, find_damaged_files(data / database.folder, database.use));
    damage_note note{data / database.folder};
    if (files.empty()) {
      note.clear();
      continue;
    }
    const auto what = files.front().path.filename().string() + ": " + files.front().what;
    note.set({database.folder, what});
    found.push_back({database.folder, what + " " + database.remedy});
  }
  return found;
}

status correct_other_databases(const std::filesystem::path& data, std::vector<std::string>& actions) {
  for (const auto& database : other_databases)
    WEIR_CHECK(correct_database_files(data / database.folder, database.use, actions));
  return {};
}

status check_derived_databases(const std::filesystem::path& data) {
  for (const std::filesystem::path folder : {pack_index_path, "records/local"}) {
    WEIR_TRY(const auto files, inspect_database(data / folder, log_use::lazy));
    if (!files.damaged.empty())
      return fail(errc::corrupt, "The file " + (folder / files.damaged.front().path.filename()).string()
                                     + " is damaged. " + files.damaged.front().what
                                     + " Run `weir store check --data DIR --repair`.");
  }
  return {};
}

bool is_damage_of_other_database(const damage& found) {
  return std::ranges::any_of(other_databases, [&](const auto& database) { return found.where == database.folder; });
}

} // namespace weir::records
