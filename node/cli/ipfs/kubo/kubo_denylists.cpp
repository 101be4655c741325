#include "node/cli/ipfs/kubo/kubo_denylists.hpp"

#include "adapters/json/build.hpp"
#include "storage/hash/digest.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::cli {

namespace kubo_denylists {

namespace fs = std::filesystem;

std::vector<fs::path> folders_of(const fs::path& repository) {
  std::vector<fs::path> folders{"/etc/ipfs/denylists", repository / "denylists"};
  if (const char* config = ::secure_getenv("XDG_CONFIG_HOME"); config != nullptr && *config != 0)
    folders.push_back(fs::path{config} / "ipfs/denylists");
  else if (const char* home = ::secure_getenv("HOME"))
    folders.push_back(fs::path{home} / ".config/ipfs/denylists");
  return folders;
}

/// It keeps the order of the files' names, and differs for files of the same name in other folders.
std::string name_of(const fs::path& file) {
  auto name = file.stem().string().substr(0, 80);
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  std::error_code ignored;
  return name + "-" + to_hex(sha2_256(as_bytes(fs::weakly_canonical(file, ignored).string()))).substr(0, 8);
}

status copy_list(context& c, const fs::path& path) {
  WEIR_TRY(const auto file, open_descriptor(path, O_RDONLY));
  const auto route = "/denylists/" + name_of(path);
  bytes part(256 << 10);
  for (std::uint64_t offset = 0;; offset += part.size()) {
    WEIR_TRY(const auto size, read_at(file.get(), part, offset, path));
    const bool more = size == part.size();
    const auto body =
        json::object({{"data", to_hex(bytes_view{part}.first(size))}, {"offset", offset}, {"more", more}});
    const auto answer = c.node().send("PUT", route, body.dump());
    if (!answer)
      return fail(answer.error().code,
                  "No data was imported, because the node has not taken a denylist. " + answer.error().message,
                  path.string());
    for (const auto& problem : (*answer)["problems"].items)
      c.note(path.string() + " has a line that is skipped. " + problem.text);
    if (!more)
      return {};
  }
}

} // namespace kubo_denylists

result<std::uint64_t> copy_kubo_denylists(context& c, const std::filesystem::path& repository) {
  std::uint64_t count = 0;
  for (const auto& folder : kubo_denylists::folders_of(repository)) {
    std::error_code failure;
    for (std::filesystem::recursive_directory_iterator at{folder, failure}, end; at != end; at.increment(failure)) {
      if (std::error_code ignored; at->path().extension() != ".deny" || at->is_directory(ignored))
        continue;
      WEIR_CHECK(kubo_denylists::copy_list(c, at->path()));
      ++count;
    }
    if (failure && failure != std::errc::no_such_file_or_directory)
      return fail(errc::io, "Kubo's denylists cannot be listed: " + failure.message() + ".", folder.string());
  }
  return count;
}

} // namespace weir::cli
