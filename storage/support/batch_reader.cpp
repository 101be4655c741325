#include "storage/support/batch_reader.hpp"

#include <array>
#include <cerrno>

#include <sys/syscall.h>
#include <unistd.h>

namespace weir {

namespace {

/// Direct I/O takes whole, aligned pages.
std::size_t in_whole_pages(std::size_t size) {
  constexpr std::size_t page = 4096;
  return (size + page - 1) / page * page;
}

} // namespace

batch_reader::~batch_reader() {
  if (context_.value_or(0) != 0)
    ::syscall(SYS_io_destroy, *context_);
}

void batch_reader::read(std::span<request> files) {
  if (buffer_.size() == 0)
    buffer_.resize(max_files * max_file_size);
  auto* into = buffer_.data();
  for (std::size_t i = 0; i < files.size(); ++i) {
    auto& file = files[i];
    // Asking the cache starts to fetch the file, so the rest of the batch is not asked after the first miss.
    if (read_cached(file.fd, {into, file.size}, 0) != file.size)
      return read_direct(files.subspan(i + 1), into);
    file.data = bytes_view{into, file.size};
    into += in_whole_pages(file.size);
  }
}

void batch_reader::read_direct(std::span<request> files, std::uint8_t* into) {
  if (!context_ && ::syscall(SYS_io_setup, max_files, &context_.emplace(0)) < 0)
    context_ = 0;
  if (context_ == 0U)
    return;
  std::array<iocb, max_files> reads{};
  std::array<iocb*, max_files> submission{};
  std::array<std::uint8_t*, max_files> targets{};
  std::size_t count = 0;
  for (; count < files.size() && set_direct(files[count].fd, true); ++count) {
    auto& read = *(submission[count] = &reads[count]);
    read.aio_data = count;
    read.aio_lio_opcode = IOCB_CMD_PREAD;
    read.aio_fildes = static_cast<std::uint32_t>(files[count].fd);
    read.aio_buf = reinterpret_cast<std::uintptr_t>(targets[count] = into);
    read.aio_nbytes = in_whole_pages(files[count].size);
    into += read.aio_nbytes;
  }
  std::array<io_event, max_files> events{};
  for (auto pending = ::syscall(SYS_io_submit, *context_, count, submission.data()); pending > 0;) {
    const auto ended = ::syscall(SYS_io_getevents, *context_, pending, pending, events.data(), nullptr);
    if (ended < 0 && errno == EINTR)
      continue;
    if (ended < 0) {
      ::syscall(SYS_io_destroy, std::exchange(*context_, 0)); // waits until nothing writes to the buffer
      break;
    }
    for (const auto& event : std::span{events}.first(static_cast<std::size_t>(ended)))
      if (auto& file = files[event.data]; event.res == static_cast<std::int64_t>(file.size))
        file.data = bytes_view{targets[event.data], file.size};
    pending -= ended;
  }
  for (const auto& file : files.first(count))
    if (!file.data)
      set_direct(file.fd, false);
}

} // namespace weir
