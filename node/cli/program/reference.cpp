// weir reference: writes the files that are generated from the program's own tables.
#include "node/api/reference/reference.hpp"
#include "node/api/rpc/generator.hpp"
#include "node/api/server/metrics.hpp"
#include "node/cli/manual.hpp"
#include "node/cli/support/shared.hpp"
#include "storage/support/file.hpp"

#include <fstream>

namespace weir::cli {

namespace {

/// By their path in the repository. `./dev docs` rewrites them, and a test fails when one is stale.
const std::map<std::string, std::string (*)()> generated_files{
    {"docs/reference/cli.md", command_reference},          {"docs/reference/configuration.md", configuration_reference},
    {"docs/reference/api.md", api::api_reference},         {"docs/reference/errors.md", api::error_reference},
    {"docs/reference/metrics.md", api::metrics_reference}, {"webui/src/api/generated.ts", api::typescript_types},
};

result<int> write_reference(context& c) {
  auto files = c.given().has("man") ? man_pages() : std::map<std::string, std::string>{};
  if (files.empty()) {
    // The Cap'n Proto files depend on the ordinals that the repository has recorded.
    if (std::ifstream ordinals{std::filesystem::path{c.argument(0)} / rpc::ordinal_file_path}) {
      WEIR_TRY(files, rpc::generate_files(std::string{std::istreambuf_iterator<char>{ordinals}, {}}));
    }
    for (const auto& [path, generate] : generated_files)
      files[path] = generate();
  }
  for (const auto& [name, text] : files) {
    const auto path = std::filesystem::path{c.argument(0)} / name;
    std::error_code reported_below;
    std::filesystem::create_directories(path.parent_path(), reported_below);
    if (!(std::ofstream{path} << text << std::flush))
      return os_error(errno, "The file cannot be written", path);
    c.json() ? c.object(one_member("file", name)) : c.line(name);
  }
  return 0;
}

} // namespace

std::vector<command> reference_commands() {
  return {{"reference DIR",
           "Write the generated reference pages into DIR, replacing older versions.",
           "/usr/local/share/man --man",
           write_reference,
           {{"man", "", "write the man pages instead"}}}};
}

} // namespace weir::cli
