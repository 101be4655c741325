#include "actors/store/pieces/line_spool.hpp"

#include <fcntl.h>

#include <algorithm>

namespace weir {

namespace {

constexpr std::uint64_t spool_buffer_size = 1 << 20;

} // namespace

status line_spool::append(std::string_view line) {
  tail_ += line;
  if (tail_.size() < spool_buffer_size)
    return {};
  if (file_size_ == 0) {
    WEIR_TRY(file_, open_descriptor(path_, O_RDWR | O_CREAT | O_TRUNC, 0600));
    WEIR_CHECK(remove_file(path_));
  }
  WEIR_CHECK(write_all_at(file_.get(), as_bytes(tail_), file_size_, path_));
  file_size_ += tail_.size();
  tail_.clear();
  return {};
}

status line_spool::each_line(std::uint64_t begin, std::uint64_t end,
                             const std::function<status(std::string_view)>& visit) const {
  std::string text;
  while (begin < end) {
    const auto kept = text.size();
    if (begin >= file_size_) {
      text.append(tail_, begin - file_size_, end - begin);
    } else {
      bytes slice(std::min({end - begin, file_size_ - begin, spool_buffer_size}));
      WEIR_TRY(const auto got, read_at(file_.get(), slice, begin, path_));
      text += as_text(slice).substr(0, got);
    }
    if (text.size() == kept)
      return fail(errc::io, "A temporary file ends too early.", path_.string());
    begin += text.size() - kept;
    std::size_t start = 0;
    for (auto feed = text.find('\n'); feed != std::string::npos; feed = text.find('\n', start)) {
      WEIR_CHECK(visit(std::string_view{text}.substr(start, feed + 1 - start)));
      start = feed + 1;
    }
    text.erase(0, start);
  }
  return {};
}

} // namespace weir
