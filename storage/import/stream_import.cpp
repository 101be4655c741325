// What comes as a stream.
#include "storage/import/import_buffer.hpp"
#include "storage/import/tree_import.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <cerrno>

#include <unistd.h>

namespace weir {

result<unixfs::imported> import_stream(int fd, block_sink& sink, const tree_import_options& options,
                                       const std::string& name, const unixfs::attributes& attr) {
  WEIR_CHECK(unixfs::check(options.how));
  unixfs::file_importer importer{sink, options.how, attr};
  constexpr std::size_t max_read = 1 << 20; // files in /proc/sys refuse a much larger read
  bytes buffer(import_buffer_size(options.how));
  for (std::size_t filled = 0;;) {
    auto n = ::read(fd, buffer.data() + filled, std::min(buffer.size() - filled, max_read));
    if (n < 0 && errno == EINTR)
      continue;
    if (n < 0)
      return os_error(errno, "The input could not be read", name);
    filled += static_cast<std::size_t>(n);
    if (n > 0 && filled < buffer.size())
      continue; // whole chunks are hashed together
    WEIR_CHECK(importer.write(bytes_view{buffer}.first(filled)));
    if (n == 0)
      return importer.finish();
    filled = 0;
    if (options.go_on)
      WEIR_CHECK(options.go_on({0, importer.size()}));
  }
}

} // namespace weir
