#include "node/cli/collections/download_scope.hpp"

#include "node/cli/store/downloads/output.hpp"
#include "node/cli/store/downloads/tree_writer.hpp"
#include "node/cli/support/shared.hpp"
#include "node/config/default_file.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/support/data_folder_guard.hpp"

namespace weir::cli {

namespace download_scopes {

namespace fs = std::filesystem;

/// A pattern for the path, relative to the home folder; empty if it is elsewhere.
std::string pattern_in(const fs::path& home, const fs::path& path) {
  std::error_code ignored;
  const auto inside = fs::weakly_canonical(path, ignored).lexically_relative(home).string();
  return inside.empty() || inside == "." || (inside + "/").starts_with("../") ? "" : "/" + literal_pattern(inside);
}

/// At the default places, which the first machine may have used, and at those of this one.
result<ignore_rules> node_file_rules(const fs::path& home) {
  WEIR_TRY(const auto config, default_config_file());
  WEIR_TRY(const auto data, default_data_folder());
  ignore_rules rules;
  for (const auto& folder : {std::string{"/.config"}, pattern_in(home, config.parent_path().parent_path())})
    for (const char* name : {"/weir", "/systemd/user/**/weir.service*", "/systemd/user/**/weir-backup-*"})
      rules.add(folder.empty() ? "" : folder + name);
  rules.add("/.local/share/weir");
  rules.add(pattern_in(home, data));
  rules.add(pattern_in(home, "/proc/self/exe"));
  return rules;
}

} // namespace download_scopes

result<download_scope> download_scope::of(context& c, const resolved_name& name) {
  download_scope scope;
  scope.output_ = output_name(c.given());
  if (c.given().has(home_option.name))
    WEIR_CHECK(scope.use_home(c, name));
  WEIR_CHECK(scope.read_excludes(c, name));
  return scope;
}

status download_scope::use_home(context& c, const resolved_name& name) {
  namespace fs = std::filesystem;
  std::error_code code;
  const auto home = fs::canonical(expand_pattern("~/"), code);
  if (code)
    return fail(errc::not_found, "The home folder does not exist. Set HOME, or pass -o OUT.");
  WEIR_TRY(node_files_, download_scopes::node_file_rules(home));
  c.given().options["continue"] = {"true"};
  output_ = home.string();
  if (name.path.empty())
    return {};
  const auto path = datasets::unescape_name(name.path);
  WEIR_CHECK(check_relative_path(path));
  if (node_files_.excludes_path(path, true) || !check_outside_data_folders((home / path).parent_path())
      || is_data_folder(home / path))
    return fail(errc::invalid_argument, "This path belongs to the node of this machine. Write it elsewhere with -o.",
                path);
  folder_ = path + "/";
  output_ = (home / path).string();
  fs::create_directories((home / path).parent_path(), code); // the write reports a failure
  return {};
}

/// An absolute pattern names a path in the output, or else in the folder that was backed up.
status download_scope::read_excludes(context& c, const resolved_name& name) {
  if (!c.given().has("exclude") && !c.given().has("ignore-file"))
    return {};
  std::error_code ignored;
  const auto top = (std::filesystem::absolute(output_, ignored) / "").lexically_normal().string();
  std::string source;
  if (name.kind == "collection") {
    const auto runs = c.node().get(name.route() + "/runs?limit=1").value_or({});
    for (const auto& run : runs["items"].items)
      if (run["folder"].text.empty())
        source = run["source"].text + "/" + name.path;
  }
  return each_exclude_pattern(c, [&](std::string_view line) {
    const bool is_of_output = source.empty() || expand_pattern(line).substr(pattern_mark_size(line)).starts_with(top);
    return excluded_.add_typed(line, is_of_output ? output_ : source);
  });
}

bool download_scope::belongs_to_node(const tree_entry& entry) {
  const auto path = folder_ + entry.path;
  const bool is_folder = entry.type == entry_type::folder;
  if (const auto slash = path.rfind('/');
      slash != std::string::npos && node_files_.excludes_path(path.substr(0, slash), true))
    return true;
  if (is_folder && is_data_folder(output_ + "/" + entry.path)) // the configuration may have put it anywhere
    node_files_.add("/" + literal_pattern(path));
  if (!node_files_.excludes(path, is_folder))
    return false;
  kept_.insert(path);
  return true;
}

bool download_scope::leaves_out(const tree_entry& entry) {
  const bool is_folder = entry.type == entry_type::folder;
  excluded_.mark_matches(entry.path, is_folder, matched_);
  return (!excluded_.empty() && excluded_.excludes_path(entry.path, is_folder))
         || (!node_files_.empty() && belongs_to_node(entry));
}

void download_scope::report(context& c) const {
  if (!kept_.empty())
    c.note("Left out, because they belong to the node of this machine: " + join_with(kept_, ", "));
  warn_of_unmatched(c, excluded_, matched_);
}

} // namespace weir::cli
