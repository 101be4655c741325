#include "actors/datasets/sources.hpp"

#include "messages/types/text.hpp"
#include "storage/datasets/remote_source.hpp"
#include "storage/support/data_folder_guard.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::datasets {

namespace {

bool is_in_folder(const std::filesystem::path& folder, const std::filesystem::path& path) {
  const auto inside = path.lexically_relative(folder);
  return !inside.empty() && *inside.begin() != "..";
}

} // namespace

/// A path outside of the roots gets the same error whether or not it exists.
result<std::string> allowed_source(const dataset_backends& backends, const std::string& given, bool or_file) {
  namespace fs = std::filesystem;
  if (!given.starts_with('/') || given.find('\0') != std::string::npos)
    return fail(errc::invalid_argument, "`path` must be an absolute path on the node's machine.", given);
  std::error_code code;
  const auto path = fs::weakly_canonical(given, code);
  if (code || std::ranges::none_of(backends.reference_roots, [&path](const std::string& root) {
        return is_in_folder(root, path);
      }))
    return fail(errc::forbidden,
                "The source must be under a --reference-root folder of the node. Start the node with that option.",
                given);
  const auto source = fs::canonical(path, code);
  if (code)
    return fail(errc::not_found,
                or_file ? "The path does not exist on the node's machine."
                        : "The source folder does not exist on the node's machine.",
                given);
  if (!fs::is_directory(source, code) && !(or_file && fs::is_regular_file(source, code)))
    return fail(errc::invalid_argument,
                or_file ? "The path must be a file or a folder." : "The source must be a folder.", given);
  if (const auto data = fs::canonical(backends.data_folder, code);
      is_in_folder(source, data) || is_in_folder(data, source))
    return fail(errc::invalid_argument, "The source must neither contain the node's data folder nor be inside it.",
                given);
  WEIR_CHECK(check_outside_data_folders(source));
  return source.string();
}

result<std::string> allowed_dataset_source(const dataset_backends& backends, const std::string& given) {
  if (!is_remote_source(given))
    return allowed_source(backends, given);
  WEIR_TRY(auto path, backends.check_remote_source(given));
  if (!backends.open_source)
    return fail(errc::precondition, "An S3 source needs `url` in [dataset_s3] of the node's configuration.", given);
  return path;
}

} // namespace weir::datasets
