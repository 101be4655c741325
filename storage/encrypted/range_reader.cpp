#include "storage/encrypted/range_reader.hpp"

#include "storage/support/file.hpp"

#include <memory>

#include <fcntl.h>

namespace weir::encrypted {

result<range_reader> open_range_reader(const std::filesystem::path& path) {
  WEIR_TRY(auto opened, open_descriptor(path, O_RDONLY));
  auto file = std::make_shared<file_descriptor>(std::move(opened));
  return range_reader{[file, path](std::uint64_t offset, std::span<std::uint8_t> out) -> status {
    WEIR_TRY(const auto size, read_at(file->get(), out, offset, path));
    if (size != out.size())
      return fail(errc::corrupt, "The file is truncated.", path.string());
    return {};
  }};
}

} // namespace weir::encrypted
