#include "tests/sim/model/file_tree.hpp"

#include "tests/sim/model/plan.hpp"
#include "tests/sim/system/trace.hpp"

#include <array>
#include <fstream>

#include <fcntl.h>
#include <sys/stat.h>

namespace weir::sim {

namespace fs = std::filesystem;

namespace {

constexpr std::uint64_t page_size = 4 * kib;
/// The folder stays above the first, so that no day deletes most of it, which would be a condition.
constexpr std::size_t min_files = 10, max_files = 24;

bool has_bytes(const fs::path& path, const model_file& file) {
  std::string found(file.size + 1, '\0');
  std::ifstream in{path, std::ios::binary};
  found.resize(static_cast<std::size_t>(in.read(found.data(), std::ssize(found)).gcount()));
  return found.size() == file.size && found == file.bytes();
}

} // namespace

std::string model_file::bytes() const {
  std::string data(size, '\0');
  dice{seed}.fill(data.data(), data.size());
  if (const auto at = page_seed % size; page_seed != 0)
    dice{page_seed}.fill(&data[at], std::min(page_size, size - at));
  return data;
}

std::uint64_t size_of(const file_tree& files) {
  std::uint64_t sum = 0;
  for (const auto& [path, file] : files)
    sum += file.size;
  return sum;
}

void write_model_file(const fs::path& path, const model_file& file) {
  fs::create_directories(path.parent_path());
  std::ofstream{path, std::ios::binary} << file.bytes();
  const timespec time{true_calendar() / std::chrono::seconds{1}, true_calendar().count() % std::nano::den};
  ::utimensat(AT_FDCWD, path.c_str(), std::array{time, time}.data(), 0);
}

std::string first_difference(const fs::path& folder, const file_tree& files) {
  for (const auto& [path, file] : files)
    if (!has_bytes(folder / path, file))
      return path;
  for (const auto& entry : fs::recursive_directory_iterator{folder})
    if (auto path = entry.path().lexically_relative(folder).string(); !entry.is_directory() && !files.contains(path))
      return path;
  return {};
}

source_folder::source_folder(fs::path top, dice choices) : top_{std::move(top)}, dice_{choices} {
  while (files_.size() < min_files)
    put(new_path(), new_file());
}

std::string source_folder::new_path() {
  return dice_.pick({"", "letters/", "photos/", "photos/old/"}) + ("file" + std::to_string(++paths_made_));
}

model_file source_folder::new_file() {
  const auto size = dice_.one_in(25) ? 300 * kib + dice_.below(mib) : 1 + dice_.below(30 * kib);
  return {size, dice_.next()};
}

void source_folder::put(const std::string& path, const model_file& file) {
  trace(trace_level::events, "the user writes " + path + ", " + std::to_string(file.size) + " bytes");
  write_model_file(top_ / path, file);
  files_[path] = file;
  history_.emplace(path, file);
}

file_tree source_folder::identify(const fs::path& folder) const {
  file_tree found;
  for (const auto& [path, file] : history_)
    if (has_bytes(folder / path, file))
      found[path] = file;
  if (const auto path = first_difference(folder, found); !path.empty())
    fail_run("a night comes back as it was", "The user has never written these bytes to " + path + ".");
  return found;
}

// Empty folders go too, because a run takes one for a disk that is not mounted.
void source_folder::remove(const std::string& path) {
  trace(trace_level::events, "the user deletes " + path);
  files_.erase(path);
  std::error_code is_not_empty;
  for (auto each = top_ / path; fs::remove(each, is_not_empty);)
    each = each.parent_path();
}

void source_folder::add_large_files(int count, std::uint64_t size) {
  for (; count > 0; --count)
    put(new_path(), {size, dice_.next()});
}

void source_folder::change() {
  enum class edit : std::uint8_t { add, rewrite, change_page, copy, rename, remove };
  using enum edit;
  for (auto count = dice_.pick({0, 1, 1, 2, 3}); count > 0; --count) {
    auto [path, file] = dice_.pick(files_);
    auto what = dice_.pick({add, add, rewrite, rewrite, change_page, change_page, copy, rename, remove, remove});
    if ((what == add || what == copy) && files_.size() >= max_files)
      what = remove;
    if (what == remove && files_.size() <= min_files)
      what = add;
    if (what == add || what == rewrite)
      file = new_file();
    if (what == change_page)
      file.page_seed = dice_.next();
    if (what != remove)
      put(what == rewrite || what == change_page ? path : new_path(), file);
    if (what == remove || what == rename)
      this->remove(path);
  }
}

} // namespace weir::sim
