#include "node/cli/trees/file_batch.hpp"

#include "messages/types/varint.hpp"
#include "node/support/file_batch_limits.hpp"

#include <utility>

namespace weir::cli {

namespace {

constexpr std::size_t max_batch_query = 7500; // proxies commonly allow 8 KiB for the request line
constexpr std::size_t max_record_header = 20;
constexpr unsigned max_failed_batches = 2;

std::string batch_parameter(const tree_entry& file) {
  return "&file=" + coded(file.batch_name, true);
}

/// Gives each file its record, up to the first one that is cut short or invalid. Returns whether there was any.
bool distribute_records(bytes_view body, std::vector<tree_entry>& files) {
  for (bool has_any = false;; has_any = true) {
    const auto index = take_varint(body);
    const auto size = take_varint(body);
    if (!index || !size || *index >= files.size() || size != files[*index].size || *size > body.size())
      return has_any;
    files[*index].prefetched = to_bytes(body.first(*size));
    body = body.subspan(*size);
  }
}

} // namespace

bool file_batch::accepts(const tree_entry& file) const {
  const auto size = file.size.value_or(0);
  return failed_requests_ < max_failed_batches && !file.batch_name.empty() && file.is_unixfs && size > 0
         && size <= file_batch_limits::max_file_size;
}

bool file_batch::has_room_for(const tree_entry& file) const {
  return files_.size() < file_batch_limits::max_files && bytes_ + file.size.value_or(0) <= file_batch_limits::max_bytes
         && query_.size() + batch_parameter(file).size() <= max_batch_query;
}

void file_batch::add(tree_entry file) {
  query_ += batch_parameter(file);
  bytes_ += file.size.value_or(0);
  files_.push_back(std::move(file));
}

std::vector<tree_entry> file_batch::fetch(client& node) {
  auto files = std::exchange(files_, {});
  const auto parameters = std::exchange(query_, {});
  const auto max_body = std::exchange(bytes_, 0) + files.size() * max_record_header;
  if (files.size() < 2)
    return files;
  bytes body;
  body.reserve(max_body);
  (void)node.download("/file-batch?" + parameters.substr(1), [&](bytes_view data) -> status {
    if (data.size() > max_body - body.size())
      return fail(errc::too_large);
    body.insert(body.end(), data.begin(), data.end());
    return {};
  });
  failed_requests_ = distribute_records(body, files) ? 0 : failed_requests_ + 1;
  return files;
}

} // namespace weir::cli
