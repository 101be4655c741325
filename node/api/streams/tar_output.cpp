#include "node/api/streams/tar_output.hpp"

#include "adapters/http/url.hpp"

#include <algorithm>
#include <utility>

namespace weir::api {

http::head tar_output::head_for(const std::string& name) {
  http::head head;
  head.fields = {{"X-Content-Type-Options", "nosniff"},
                 {"Content-Type", "application/x-tar"},
                 {"Content-Disposition", "attachment; filename*=UTF-8''" + http::percent_encode(name + ".tar")}};
  return head;
}

tar_output::tar_output(http_call c, const std::string& name) : now_{c.now()}, out_{std::move(c), head_for(name)} {}

std::string tar_output::path_inside(std::string_view path) const {
  std::string inside;
  while (!path.empty()) {
    const auto name = path.substr(0, path.find('/'));
    inside += safe_tar_name(std::string{name});
    while (!symlinks_.empty() && symlinks_.contains(std::hash<std::string>{}(inside)))
      inside += " (2)";
    const auto slash = path.substr(name.size(), 1);
    inside += slash;
    path.remove_prefix(name.size() + slash.size());
  }
  return inside;
}

void tar_output::add_header(tar_entry entry, const file_attributes& attributes) {
  entry.path = path_inside(entry.path);
  if (entry.type == tar_entry::kind::symlink)
    symlinks_.insert(std::hash<std::string>{}(entry.path));
  const auto time = attributes.modified.value_or(file_time{now_.value / 1000, 0});
  entry.mode = attributes.mode.value_or(entry.type == tar_entry::kind::folder ? 0755 : 0644) & 0777;
  entry.modified = time.seconds;
  entry.nanoseconds = time.nanoseconds;
  add_tar_header(buffer_, entry);
}

task<nothing> tar_output::make_room() {
  if (!call().x->open())
    return fail(errc::cancelled);
  if (symlinks_.size() > max_symlinks)
    return fail(errc::too_large, "The archive has too many symbolic links.", {}, std::to_string(max_symlinks));
  if (!is_full())
    return nothing{};
  const task_promise<nothing> drained;
  out_.send(std::make_shared<const bytes>(std::exchange(buffer_, {})), false, [drained] { drained(nothing{}); });
  return drained.get_task();
}

void tar_output::finish(const result<nothing>& outcome) {
  if (!outcome)
    return out_.fail(outcome.error());
  buffer_.resize(buffer_.size() + tar_end);
  out_.send(std::make_shared<const bytes>(std::exchange(buffer_, {})), true, [] {});
}

std::string safe_tar_name(std::string name) {
  std::ranges::replace(name, '/', '_');
  std::ranges::replace(name, '\0', '_');
  return name.empty() || name == "." || name == ".." ? "_" : name;
}

} // namespace weir::api
