#include "storage/import/named_source.hpp"

#include "storage/support/file.hpp"

namespace weir {

result<named_source> resolve_source(const std::filesystem::path& path) {
  namespace fs = std::filesystem;
  std::error_code code;
  const bool is_link = fs::is_symlink(path, code);
  const auto target = fs::status(path, code);
  if (code)
    return os_error(code.value(), is_link ? "The target of this symbolic link cannot be read" : "This cannot be read",
                    path);
  if (fs::is_fifo(target))
    return named_source{path, false, true};
  if (!fs::is_regular_file(target) && !fs::is_directory(target))
    return fail(errc::unsupported, "This is a device or a socket. To store its bytes, pipe them in and name -.",
                path.string());
  if (!is_link)
    return named_source{path, false, false};
  auto real = fs::canonical(path, code); // fails for /dev/fd/N of a deleted file
  return code ? named_source{path, false, true} : named_source{std::move(real), true, false};
}

} // namespace weir
