#include "storage/records/journal/journal_reader.hpp"

#include <algorithm>
#include <cerrno>

#include <fcntl.h>
#include <unistd.h>

namespace weir::records {

result<std::size_t> read_journal_bytes(int file, std::span<std::uint8_t> into, std::uint64_t offset,
                                       const std::filesystem::path& path) {
  constexpr std::size_t sector = 512;
  if (auto got = read_at(file, into, offset, path))
    return got;
  std::error_code code;
  const auto size = std::filesystem::file_size(path, code);
  if (code)
    return os_error(code.value(), "The journal cannot be read", path);
  into = into.first(std::min<std::uint64_t>(into.size(), size - std::min(size, offset)));
  for (std::size_t done = 0; done < into.size();) {
    const auto part = into.subspan(done, std::min(into.size() - done, sector - (offset + done) % sector));
    std::ranges::fill(part, 0);
    if (::pread(file, part.data(), part.size(), static_cast<off_t>(offset + done)) < 0 && errno != EIO)
      return os_error(errno, "The journal cannot be read", path);
    done += part.size();
  }
  return into.size();
}

result<std::string> read_journal_file(const std::filesystem::path& path) {
  constexpr std::uint64_t max_size = 1U << 30U;
  WEIR_TRY(const auto file, open_descriptor(path, O_RDONLY));
  std::error_code code;
  const auto size = std::filesystem::file_size(path, code);
  if (code || size > max_size)
    return fail(code ? errc::io : errc::too_large, "The journal file cannot be read.", path.string());
  std::string text(size, '\0');
  WEIR_TRY(const auto got,
           read_journal_bytes(file.get(), {reinterpret_cast<std::uint8_t*>(text.data()), text.size()}, 0, path));
  text.resize(got);
  return text;
}

status journal_reader::fill(std::size_t wanted) {
  if (ahead().size() >= wanted)
    return {};
  begin_ += at_;
  buffer_.erase(0, std::exchange(at_, 0));
  while (buffer_.size() < wanted) {
    auto have = buffer_.size();
    buffer_.resize(have + std::max(step, std::min(wanted - have, have))); // twice as much each time
    auto room = std::span{reinterpret_cast<std::uint8_t*>(buffer_.data()), buffer_.size()}.subspan(have);
    auto got = read_journal_bytes(file_.get(), room, begin_ + have, path_);
    buffer_.resize(have + (got ? *got : 0));
    if (!got)
      return got.error();
    if (*got < room.size())
      return {}; // the end
  }
  return {};
}

result<std::optional<journal_entry>> journal_reader::next() {
  WEIR_CHECK(fill(journal_entry::head_size));
  if (auto size = entry_size(ahead()))
    WEIR_CHECK(fill(*size));
  auto found = read_entry(ahead());
  if (!found && !ahead().empty()) {
    WEIR_CHECK(fill(std::string::npos)); // a file is not large
    auto further = find_entry(ahead(), last_);
    if (!further)
      return std::optional<journal_entry>{};
    at_ += *further;
    found = read_entry(ahead());
  }
  if (found) {
    at_ += found->size();
    last_ = found->rev;
  }
  return found;
}

} // namespace weir::records
