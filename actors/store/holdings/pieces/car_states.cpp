#include "actors/store/holdings/pieces/car_states.hpp"

#include "actors/store/holdings/pieces/shelf.hpp"
#include "storage/blocks/unusable_copy.hpp"

#include <map>
#include <mutex>

#include <sys/stat.h>

namespace weir::datasets {

namespace car_states {

struct file_version {
  std::uint64_t inode = 0;
  std::int64_t size = 0, seconds = 0, nanoseconds = 0;
  friend bool operator==(const file_version&, const file_version&) = default;
};

std::optional<file_version> version_of(const std::filesystem::path& file) {
  struct stat info {};
  if (::stat(file.c_str(), &info) < 0)
    return std::nullopt;
  return file_version{info.st_ino, info.st_size, info.st_mtim.tv_sec, info.st_mtim.tv_nsec};
}

struct registry {
  std::mutex mutex;
  std::map<std::filesystem::path, std::pair<file_version, bool>> files;
};

registry& all() {
  static registry instance;
  return instance;
}

/// Components spell the data folder in different ways.
std::filesystem::path key_of(const std::filesystem::path& file) {
  std::error_code code;
  auto folder = std::filesystem::canonical(file.parent_path(), code);
  return code ? file : folder / file.filename();
}

void note(const std::filesystem::path& file, const std::optional<file_version>& version, std::optional<bool> intact) {
  const auto key = key_of(file);
  const std::lock_guard lock{all().mutex};
  if (version && intact)
    all().files[key] = {*version, *intact};
  else
    all().files.erase(key);
}

std::optional<std::pair<file_version, bool>> find(const std::filesystem::path& file) {
  const auto key = key_of(file);
  const std::lock_guard lock{all().mutex};
  const auto found = all().files.find(key);
  return found == all().files.end() ? std::nullopt : std::optional{found->second};
}

} // namespace car_states

bool is_tracked_car(const std::filesystem::path& file) {
  return car_states::find(file).has_value();
}

std::optional<bool> known_car_state(const std::filesystem::path& file) {
  const auto found = car_states::find(file);
  return found && found->first == car_states::version_of(file) ? std::optional{found->second} : std::nullopt;
}

void note_car_state(const std::filesystem::path& file, std::optional<bool> intact) {
  car_states::note(file, car_states::version_of(file), intact);
}

result<bool> verify_car(const std::filesystem::path& file, const piece& p, const std::function<status()>& check,
                        const piece_keys& keys) {
  const auto version = car_states::version_of(file);
  if (!version)
    return fail(errc::not_found, "The CAR is not stored on this node.", p.cid.text());
  auto matches = static_cast<std::uint64_t>(version->size) == p.file_size() ? is_piece(file, p, check, keys) : false;
  if (!matches && !is_damage(matches.error()))
    return matches;
  car_states::note(file, version, matches && *matches);
  return matches && *matches;
}

result<bool> verify_car_once(const std::filesystem::path& file, const piece& p, const std::function<status()>& check,
                             const piece_keys& keys) {
  return known_car_state(file) == true ? result<bool>{true} : verify_car(file, p, check, keys);
}

} // namespace weir::datasets
