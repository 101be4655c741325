#include "node/cli/store/downloads/partial_download.hpp"

#include "storage/hash/digest.hpp"
#include "storage/support/checksum.hpp"

#include <cerrno>

#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir::cli {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kept_suffix = ".kept", sums_suffix = ".sums";
using stored_sum = std::array<std::uint8_t, 4>;

stored_sum encode_sum(std::uint32_t sum) {
  stored_sum encoded{};
  for (auto& byte : encoded)
    byte = static_cast<std::uint8_t>(std::exchange(sum, sum >> 8U));
  return encoded;
}

fs::path kept_path_for(const fs::path& target, std::string_view suffix) {
  const auto digest = sha2_256(as_bytes(target.filename().native()));
  return target.parent_path() / (".weir-" + to_hex(bytes_view{digest}.first(6)).append(suffix));
}

/// The name can be predicted, so another user may have put a file or a link there.
file_descriptor open_own_locked(const fs::path& path, mode_t mode) {
  auto file = open_descriptor(path, O_RDWR | O_CREAT | O_EXCL, mode);
  const bool is_new = file.ok();
  if (!is_new)
    file = open_descriptor(path, O_RDWR | O_NOFOLLOW | O_NONBLOCK);
  if (!file || (::flock(file->get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK))
    return {};
  struct stat opened {};
  struct stat named {}; // the previous holder of the lock may have renamed the file
  const bool is_own = ::fstat(file->get(), &opened) == 0 && ::lstat(path.c_str(), &named) == 0
                      && opened.st_ino == named.st_ino && S_ISREG(opened.st_mode) && opened.st_nlink == 1
                      && (is_new || opened.st_uid == ::geteuid());
  return is_own ? *std::move(file) : file_descriptor{};
}

} // namespace

std::unique_ptr<partial_download> partial_download::attach(whole_output& output, std::string_view version) {
  const auto data_path = kept_path_for(output.path(), kept_suffix);
  const auto sums_path = kept_path_for(output.path(), sums_suffix);
  auto sums = open_own_locked(sums_path, 0600);
  if (!sums)
    return nullptr;
  auto data = open_own_locked(data_path, 0644);
  if (!data) {
    (void)remove_file(sums_path);
    return nullptr;
  }
  std::unique_ptr<partial_download> partial{new partial_download};
  partial->data_path_ = data_path;
  partial->sums_path_ = sums_path;
  partial->data_ = data.get();
  partial->version_sum_ = partial->open_sum_ = crc32c(as_bytes(version));
  std::error_code code;
  partial->blocks_ = fs::file_size(sums_path, code) / sizeof(stored_sum); // so an interrupted replay deletes nothing
  partial->sums_ = std::move(sums);
  partial->on_interrupt_.emplace([own = partial.get()] { own->remove_if_useless(); });
  output.continue_in(data_path, std::move(data));
  return partial;
}

partial_download::~partial_download() {
  remove_if_useless();
}

void partial_download::remove_if_useless() const {
  if (blocks_ != 0)
    return;
  ::unlink(data_path_.c_str());
  ::unlink(sums_path_.c_str());
}

status partial_download::replay(const byte_sink& sink) {
  bytes block(block_size);
  for (stored_sum sum{};; ++replayed_) {
    const bool is_intact = read_at(sums_.get(), sum, replayed_ * sum.size(), sums_path_).value_or(0) == sum.size()
                           && read_at(data_, block, replayed_ * block_size, data_path_).value_or(0) == block_size
                           && sum == encode_sum(crc32c(block, version_sum_));
    if (!is_intact)
      return {};
    WEIR_CHECK(sink(block));
  }
}

status partial_download::truncate() {
  blocks_ = replayed_;
  WEIR_CHECK(cut_file(sums_.get(), replayed_ * sizeof(stored_sum), sums_path_));
  WEIR_CHECK(cut_file(data_, kept_size(), data_path_));
  if (::lseek(data_, 0, SEEK_END) < 0)
    return os_error(errno, "The unfinished file cannot be continued.", data_path_);
  return {};
}

status partial_download::note_written(bytes_view data) {
  while (!data.empty()) {
    const auto part = data.first(std::min<std::uint64_t>(data.size(), block_size - open_size_));
    data = data.subspan(part.size());
    open_sum_ = crc32c(part, open_sum_);
    open_size_ = (open_size_ + part.size()) % block_size;
    if (open_size_ != 0)
      break;
    const auto sum = encode_sum(std::exchange(open_sum_, version_sum_));
    WEIR_CHECK(write_all_at(sums_.get(), sum, blocks_ * sum.size(), sums_path_));
    ++blocks_;
  }
  return {};
}

std::uint64_t partial_download::size_for(const fs::path& target) {
  std::error_code missing;
  const auto size = fs::file_size(kept_path_for(target, kept_suffix), missing);
  return missing ? 0 : size;
}

bool partial_download::is_own_name(std::string_view name) {
  return is_temporary_name(name, kept_suffix) || is_temporary_name(name, sums_suffix);
}

} // namespace weir::cli
