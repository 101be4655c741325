#include "actors/datasets/source_rules.hpp"

#include "actors/datasets/repair_scan.hpp"
#include "actors/model/datasets/collected_changes.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/import/saved_patterns.hpp"

namespace weir::datasets {

namespace {

/// An absolute pattern cannot begin with the URL of an S3 source, so its top is the root.
std::string root_of_patterns(const std::string& source) {
  return is_remote_source(source) ? "/" : source;
}

} // namespace

result<std::vector<std::string>> excludes_to_save(std::vector<std::string> patterns, const std::string& typed,
                                                  const std::string& path) {
  std::erase(patterns, "");
  WEIR_CHECK(check_saved_patterns(patterns));
  ignore_rules scratch;
  for (auto& pattern : patterns) {
    if (typed != path && !is_remote_source(path))
      pattern = moved_pattern(pattern, typed, path);
    WEIR_CHECK(scratch.add_typed(pattern, root_of_patterns(path)));
  }
  return patterns;
}

result<scan_options> scan_options_of(const task_environment& env, const dataset& set, const dataset_options& options) {
  const auto state = env.d.look();
  scan_options source{.source = set.path,
                      .lists = env.folder / set.id,
                      .min_size = set.min_size,
                      .max_size = set.max_size,
                      .skip_unreadable = set.skip_unreadable,
                      .preserved = {options.preserve_mode, options.preserve_mtime},
                      .only_lost = is_repair_scan(*state, set),
                      .passes_vanished = set.scan > 1};
  source.compares_ctime = !options.ignores_ctime && !source.only_lost && !is_remote_source(set.path);
  // A repair scan takes the files of lost CARs, whatever was excluded since.
  if (options.exclude.empty() || source.only_lost)
    return source;
  const auto rules = std::make_shared<ignore_rules>();
  WEIR_CHECK(add_saved_patterns(*rules, options.exclude, root_of_patterns(set.path)));
  source.is_excluded = [rules](std::string_view path, bool is_folder) {
    return rules->excludes(unescape_name(path), is_folder);
  };
  return source;
}

} // namespace weir::datasets
