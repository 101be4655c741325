#include "storage/support/write_probe.hpp"

#include "storage/support/file.hpp"

#include <array>
#include <fcntl.h>
#include <sys/random.h>

namespace weir {

status probe_write(const std::filesystem::path& folder) {
  auto file = open_descriptor(folder, O_WRONLY | O_TMPFILE, 0600);
  if (!file) { // some file systems have no unnamed files
    const auto path = folder / ".write-probe";
    WEIR_TRY(file, open_descriptor(path, O_WRONLY | O_CREAT | O_TRUNC, 0600));
    WEIR_CHECK(remove_file(path));
  }
  std::array<std::uint8_t, 4096> page{};
  std::ignore = ::getrandom(page.data(), page.size(), GRND_NONBLOCK); // zeros need no space on some file systems
  WEIR_CHECK(write_all(file->get(), page, folder));
  return sync_file(file->get(), folder);
}

} // namespace weir
