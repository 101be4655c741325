#include "node/cli/support/path_filter.hpp"

#include "node/cli/support/shared.hpp"
#include "storage/import/saved_patterns.hpp"
#include "storage/support/text_file.hpp"

#include <ranges>

namespace weir::cli {

namespace {

bool may_hold_secrets(const std::string& path, bool is_folder) {
  static const auto rules = [] {
    ignore_rules made;
    for (const char* pattern : {".git", ".env", ".env.*", ".ssh/", ".gnupg/", ".aws/", ".netrc", "id_rsa", "id_dsa",
                                "id_ecdsa", "id_ed25519", "*.pem", "*.key", "*.p12", "*.pfx", "*.kdbx"})
      made.add(pattern);
    return made;
  }();
  return rules.excludes(path.substr(path.rfind('/') + 1), is_folder);
}

status each_ignore_file_line(const context& c, const std::function<status(std::string_view)>& take) {
  const auto take_line = [&take](std::string_view line, std::size_t) { return take(line); };
  for (const auto& file : c.given().all("ignore-file"))
    WEIR_CHECK(each_text_line(file, max_ignore_file_line, take_line));
  return {};
}

} // namespace

void noted_paths::add(const std::string& path) {
  if (++count <= 10)
    first.push_back(path);
}

std::string noted_paths::text() const {
  return join_with(first, ", ")
         + (count > first.size() ? " and " + std::to_string(count - first.size()) + " more" : "");
}

status each_exclude_pattern(const context& c, const std::function<status(std::string_view)>& take) {
  WEIR_CHECK(each_ignore_file_line(c, take));
  for (const auto& pattern : c.given().all("exclude"))
    WEIR_CHECK(take(pattern));
  return {};
}

result<ignore_rules> exclude_rules(const context& c, const std::string& root) {
  ignore_rules rules;
  WEIR_CHECK(each_ignore_file_line(c, [&](std::string_view line) { return rules.add_typed(line, root); }));
  WEIR_CHECK(add_saved_patterns(rules, c.given().all("exclude"), root)); // a backup passes its patterns on as these
  return rules;
}

void warn_of_unmatched(context& c, const ignore_rules& rules, const std::vector<bool>& matched) {
  noted_paths unmatched;
  for (const auto& pattern : rules.unmatched(matched) | std::views::reverse) // those of --exclude first
    unmatched.add(printable(pattern));
  if (unmatched.count > 0)
    c.note("warning: " + counted(unmatched.count, "exclude pattern") + " matched nothing: " + unmatched.text());
}

path_filter::path_filter(const ignore_rules& rules, const std::string& root) : rules_{rules} {
  const auto name = root.substr(0, root.find_last_not_of('/') + 1);
  if (may_hold_secrets(name, true))
    secret_.add(root);
}

bool path_filter::skip(const std::string& inside, bool is_folder) {
  rules_.mark_matches(inside, is_folder, matched_);
  const bool excluded = !rules_.empty() && rules_.excludes(inside, is_folder);
  if (excluded)
    excluded_.add(inside + (is_folder ? "/" : ""));
  else if (may_hold_secrets(inside, is_folder))
    secret_.add(inside);
  return excluded;
}

void path_filter::add_unstored(unstored_folder why, const std::string& inside) {
  if (!skip(inside, true))
    unstored_notes_.push_back(unstored_folder_note(why, printable(inside) + "/"));
}

void path_filter::report(context& c, bool is_encrypted) const {
  for (const auto& note : unstored_notes_)
    c.note(note);
  if (excluded_.count > 0 && !c.given().has("quiet"))
    c.note("Excluded " + counted(excluded_.count, "path") + ": " + excluded_.text());
  warn_of_unmatched(c, rules_, matched_);
  if (secret_.count > 0 && !is_encrypted && !c.given().has("encrypt"))
    c.note("warning: unless encrypted, deals are public and cannot be withdrawn, and these paths may hold secrets: "
           + secret_.text() + ". Leave them out with --exclude, or run `weir rm` before the bucket is packed.");
}

} // namespace weir::cli
