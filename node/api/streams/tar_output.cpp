#include "node/api/streams/tar_output.hpp"

#include "adapters/http/url.hpp"

#include <algorithm>
#include <utility>

namespace weir::api {

namespace {

error zip_too_large() {
  return fail(errc::too_large, "A zip archive cannot have so many files or such a long path. Download a tar archive.");
}

} // namespace

http::head tar_output::head_for(const std::string& name, archive_format format) {
  const bool is_zip = format == archive_format::zip;
  http::head head;
  head.fields = {{"X-Content-Type-Options", "nosniff"},
                 {"Content-Type", is_zip ? "application/zip" : "application/x-tar"},
                 {"Content-Disposition",
                  "attachment; filename*=UTF-8''" + http::percent_encode(name + (is_zip ? ".zip" : ".tar"))}};
  return head;
}

tar_output::tar_output(http_call c, const std::string& name, archive_format format)
    : now_{c.now()}, call_{std::move(c)} {
  if (format == archive_format::zip)
    zip_.emplace();
  auto slot = std::make_shared<part_callback_slot>([this](http::part_callback first) { deliver_ = std::move(first); });
  on_request_ = slot;
  http::send_download(call_.x, {[slot](http::part_callback next) { std::exchange(*slot, nullptr)(std::move(next)); },
                                [name, format] { return head_for(name, format); }, errors_to(call_)});
}

bytes& tar_output::buffer() {
  const auto tail = std::exchange(part_.tail, {});
  part_.buffer.insert(part_.buffer.end(), tail.view.begin(), tail.view.end());
  return part_.buffer;
}

void tar_output::add_bytes(bytes_view data) {
  if (zip_)
    zip_->count(data);
  auto& out = buffer();
  out.insert(out.end(), data.begin(), data.end());
}

void tar_output::add_shared(http::owned_bytes data) {
  if (is_full() || data.view.size() < part_size / 4)
    return add_bytes(data.view);
  if (zip_)
    zip_->count(data.view);
  part_.tail = std::move(data);
}

void tar_output::end_file(std::uint64_t size) {
  zip_ ? zip_->end_file(buffer()) : add_tar_padding(buffer(), size);
}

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
  zip_ ? zip_->begin(buffer(), std::move(entry)) : add_tar_header(buffer(), entry);
}

task<nothing> tar_output::make_room() {
  if (!call().x->open())
    return fail(errc::cancelled);
  if (symlinks_.size() > max_symlinks)
    return fail(errc::too_large, "The archive has too many symbolic links.", {}, std::to_string(max_symlinks));
  if (zip_ && zip_->is_too_large())
    return zip_too_large();
  if (!is_full())
    return nothing{};
  const task_promise<nothing> requested;
  *on_request_.lock() = [this, requested](http::part_callback next) {
    deliver_ = std::move(next);
    requested(nothing{});
  };
  std::exchange(deliver_, nullptr)(std::exchange(part_, {}));
  return requested.get_task();
}

void tar_output::finish(const result<nothing>& outcome) {
  const auto deliver = std::exchange(deliver_, nullptr);
  if (!deliver)
    return;
  if (!outcome)
    return deliver(outcome.error());
  if (zip_ && zip_->is_too_large())
    return deliver(zip_too_large());
  zip_ ? zip_->finish(buffer()) : add_bytes(bytes(tar_end));
  part_.last = true;
  deliver(std::exchange(part_, {}));
}

std::string safe_tar_name(std::string name) {
  std::ranges::replace(name, '/', '_');
  std::ranges::replace(name, '\0', '_');
  return name.empty() || name == "." || name == ".." ? "_" : name;
}

} // namespace weir::api
