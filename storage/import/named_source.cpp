#include "storage/import/named_source.hpp"

#include <array>
#include <cerrno>

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

namespace weir {

result<named_source> resolve_source(const std::filesystem::path& path) {
  namespace fs = std::filesystem;
  std::error_code code;
  const bool is_link = fs::is_symlink(path, code);
  const auto target = fs::status(path, code);
  if (code)
    return os_error(code.value(),
                    is_link ? "The target of this symbolic link cannot be read" : "The source cannot be read", path);
  if (fs::is_fifo(target))
    return named_source{path, false, true};
  if (!fs::is_regular_file(target) && !fs::is_directory(target))
    return fail(errc::unsupported,
                "The source is a device or a socket. To store its bytes, pipe them in and use - as the path.",
                path.string());
  if (!is_link)
    return named_source{path, false, false};
  auto real = fs::canonical(path, code); // fails for /dev/fd/N of a deleted file
  return code ? named_source{path, false, true} : named_source{std::move(real), true, false};
}

result<file_descriptor> open_stream(const std::filesystem::path& path) {
  constexpr int writer_timeout_ms = 3000;
  WEIR_TRY(auto stream, open_descriptor(path, O_RDONLY | O_NONBLOCK));
  pollfd input{stream.get(), POLLIN, 0};
  int ready = 0;
  do
    ready = ::poll(&input, 1, writer_timeout_ms);
  while (ready < 0 && errno == EINTR);
  if (std::array<int, 2> ends{}; ready == 0 && ::pipe2(ends.data(), O_CLOEXEC) == 0) {
    const file_descriptor read_end{ends[0]}, write_end{ends[1]};
    // tee(2) consumes nothing. It returns 0 if there is no writer, and fails with EAGAIN if the writer is only slow.
    if (::tee(stream.get(), write_end.get(), 1, SPLICE_F_NONBLOCK) == 0)
      return fail(errc::unsupported, "No program writes to this pipe. Start the writer first.", path.string());
  }
  if (::fcntl(stream.get(), F_SETFL, 0) != 0)
    return os_error(errno, "The source cannot be read", path);
  return stream;
}

} // namespace weir
