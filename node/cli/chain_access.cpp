#include "node/cli/chain_access.hpp"

#include "storage/support/file.hpp"

#include <cstdlib>

namespace weir::cli {

status with_chain(const node_options& options, const std::function<void(const recovery::remote_sources&)>& use) {
  std::error_code code;
  auto scratch = (std::filesystem::temp_directory_path(code) / "weir-chain-XXXXXX").string();
  if (code || ::mkdtemp(scratch.data()) == nullptr)
    return os_error(code ? code.value() : errno, "No temporary folder can be created (check TMPDIR).", scratch);
  auto used = [&]() -> status {
    WEIR_TRY(const auto outside,
             recovery::remote_sources::open(options, {.is_enabled = false}, scratch, [](const std::string&) {}));
    use(*outside);
    return {};
  }();
  std::filesystem::remove_all(scratch, code);
  return used;
}

} // namespace weir::cli
