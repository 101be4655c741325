#include "storage/support/data_folder.hpp"

#include "storage/support/folder_checks.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <numeric>
#include <thread>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir {

namespace fs = std::filesystem;

namespace {

constexpr std::array<std::string_view, 6> subfolders{"records", "blocks", "pieces", "uploads", "devnet", "keys"};
constexpr std::array<std::string_view, 5> own_files{"lock", "version", "version.tmp", "network", "network.tmp"};

/// What LevelDB writes when records and index are opened, and some more.
constexpr std::uintmax_t reserve_size = 16 << 20;

std::string_view line_of(std::string_view text) {
  return text.substr(0, text.find('\n'));
}

error damaged_version(const fs::path& root) {
  return fail(
      errc::corrupt,
      "The file `version` of the data folder is damaged or missing. Run `weir store check --data DIR --repair`.",
      (root / "version").string());
}

/// Two different hashes differ almost everywhere, so texts that differ in one character are one CID and a damaged copy.
bool is_same_genesis(std::string_view a, std::string_view b) {
  return !a.empty() && a.size() == b.size()
         && std::inner_product(a.begin(), a.end(), b.begin(), 0, std::plus{}, std::not_equal_to{}) <= 1;
}

status check_network_file(const fs::path& path) {
  const auto text = read_small_file(path, 512);
  if (text ? is_network_text(*text) : text.error().code == errc::not_found)
    return {};
  return fail(
      errc::corrupt,
      "The file `network` of the data folder is damaged. Make sure that the node is set to its own network, and "
      "run `weir store check --data DIR --repair`.",
      path.string());
}

/// Before anything is written: a mistyped path must not scatter files into someone's folder.
status check_is_ours(const fs::path& root) {
  std::error_code problem;
  if (fs::exists(root / "version", problem))
    return {};
  for (fs::directory_iterator it{root, problem}, end; !problem && it != end; it.increment(problem)) {
    auto name = it->path().filename().string();
    bool known =
        std::ranges::count(own_files, name) != 0 || std::ranges::count(subfolders, name) != 0 || name == lost_and_found;
    if (std::error_code ignored;
        !known && fs::exists(root / "blocks" / "SHARDING", ignored) && fs::exists(root / "keys", ignored))
      return damaged_version(root);
    if (!known)
      return fail(errc::precondition, "The folder is not empty and is not a Weir data folder. Choose another folder.",
                  it->path().string());
  }
  if (problem)
    return os_error(problem.value(), "The data folder could not be read", root);
  return {};
}

/// What strangers stored, secrets and tokens lie in it: they are nobody's on this machine but the
/// node's. A folder of somebody else, who lets us in, stays as he has it.
status keep_private(const fs::path& root) {
  struct stat found {};
  if (::stat(root.c_str(), &found) < 0)
    return os_error(errno, "The data folder could not be accessed", root);
  if (found.st_uid != ::geteuid() || (found.st_mode & 077) == 0)
    return {};
  if (::chmod(root.c_str(), 0700) < 0)
    return os_error(errno, "The permissions of the data folder could not be set to 0700", root);
  return {};
}

/// Sets errno if it fails. A command that asks whether a node runs holds a shared lock for an instant, which is waited
/// out. A node's lock is exclusive.
bool lock_exclusively(int fd) {
  constexpr int max_tries = 1000;
  for (int tries = 1; ::flock(fd, LOCK_EX | LOCK_NB) < 0; ++tries) {
    if (errno != EWOULDBLOCK || tries == max_tries || ::flock(fd, LOCK_SH | LOCK_NB) < 0)
      return false;
    ::flock(fd, LOCK_UN);
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  return true;
}

result<file_descriptor> lock_folder(const fs::path& root) {
  auto path = root / "lock";
  auto opened = open_descriptor(path, O_RDWR | O_CREAT, 0644);
  if (!opened && errno == EROFS)
    return fail(errc::io,
                "The disk of the data folder is read-only. Repair it and mount it for writing. Meanwhile `weir store "
                "check` and `weir store export` can read it.",
                root.string());
  WEIR_TRY(auto fd, std::move(opened));
  if (!lock_exclusively(fd.get())) {
    if (errno != EWOULDBLOCK)
      return os_error(errno, "The data folder could not be locked", path);
    auto holder = read_small_file(path, 64).value_or("");
    return fail(errc::data_in_use,
                "The data folder is in use by another node (process " + std::string{line_of(holder)}
                    + "). Stop that node or choose another folder.",
                root.string());
  }
  auto holder = std::to_string(::getpid()) + "\n";
  if (::ftruncate(fd.get(), 0) < 0)
    return os_error(errno, "The lock file could not be written", path);
  (void)write_all_at(fd.get(), as_bytes(holder), 0, path); // for people; a full disk is no obstacle
  return fd;
}

} // namespace

result<data_folder> data_folder::open(const fs::path& root) {
  std::error_code problem;
  fs::create_directories(root, problem);
  if (problem)
    return os_error(problem.value(), "The data folder could not be created", root);
  WEIR_CHECK(check_is_ours(root));
  WEIR_CHECK(keep_private(root));
  WEIR_TRY(auto lock, lock_folder(root));
  fs::remove(root / "addresses.json", problem); // left by a crash; commands trust it while the folder is locked
  fs::remove(root / "reserve", problem);
  data_folder folder{fs::absolute(root), std::move(lock)};
  WEIR_CHECK(folder.check_version());
  WEIR_CHECK(folder.make_subfolders());
  WEIR_CHECK(folder.read_network());
  return folder;
}

status data_folder::check_version() {
  auto path = root_ / "version";
  auto text = read_small_file(path, 64);
  if (!text && text.error().code == errc::not_found)
    return write_file_durably(path, as_bytes(std::to_string(format_version) + "\n"));
  if (!text)
    return damaged_version(root_);
  auto line = line_of(*text);
  std::uint32_t found = 0;
  auto [end, code] = std::from_chars(line.data(), line.data() + line.size(), found);
  if (code != std::errc{} || end != line.data() + line.size() || found == 0)
    return damaged_version(root_);
  if (found > format_version)
    return fail(errc::data_too_new,
                "The data folder was written by a newer version of Weir. Run that version. If none has used it, "
                "delete its file `version` and run `weir store check --data DIR --repair`.",
                std::to_string(found), std::to_string(format_version));
  return {};
}

status data_folder::make_subfolders() {
  for (auto name : subfolders)
    WEIR_CHECK(make_folder(root_ / name, name == "keys" ? 0700 : 0755));
  return {};
}

void data_folder::keep_reserve() const {
  std::error_code problem;
  auto path = root_ / "reserve";
  const auto space = fs::space(root_, problem);
  if (problem)
    return;
  const auto size = static_cast<off_t>(std::min(reserve_size, space.available / 4 * 3));
  auto file = open_descriptor(path, O_WRONLY | O_CREAT, 0600);
  if (file && ::fallocate(file->get(), 0, 0, size) < 0) // some file systems cannot
    fs::remove(path, problem);
}

status data_folder::read_network() {
  auto text = read_small_file(root_ / "network", 512);
  if (!text || !is_network_text(*text))
    return {}; // `belong_to` reports the damage, so that the folder opens for its repair
  network_ = line_of(*text);
  if (text->size() > network_.size())
    genesis_ = line_of(std::string_view{*text}.substr(network_.size() + 1));
  return {};
}

status data_folder::belong_to(std::string_view network, const cid& genesis) {
  if (network.empty() || network.size() > 200 || network.find('\n') != network.npos)
    return fail(errc::invalid_argument, "The network name is invalid.", std::string{network});
  WEIR_CHECK(check_network_file(root_ / "network"));
  // The genesis identifies the chain, so a name or character that differs is damage, and the file is written again.
  const bool is_same_chain = !genesis.empty()
                             && (is_same_genesis(genesis_, genesis.text())
                                 || network_.ends_with(genesis.text())); // or the line feed is damaged
  if (!is_same_chain && !network_.empty() && network != network_)
    return fail(errc::wrong_network,
                "The data folder belongs to the network '" + network_
                    + "' and cannot be used with another. Choose another folder.",
                std::string{network}, network_);
  auto first = genesis.empty() ? genesis_ : genesis.text();
  if (!is_same_chain && !genesis_.empty() && first != genesis_)
    return fail(errc::wrong_network,
                "The data folder belongs to a chain of the network '" + network_
                    + "' with a different genesis block. The network may have been reset, and this folder's deals are "
                      "not on the current chain. Choose another folder.",
                first, genesis_);
  if (network == network_ && first == genesis_)
    return {};
  auto kept = write_file_durably(root_ / "network", as_bytes(std::string{network} + "\n" + first + "\n"));
  if (!kept && network_.empty()) // the chain of a known network can wait until the disk has room
    return kept;
  network_ = network;
  genesis_ = first;
  return {};
}

} // namespace weir
