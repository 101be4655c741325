#include "node/cli/store/downloads/file_batch.hpp"

#include "node/support/file_records.hpp"

#include <utility>

namespace weir::cli {

namespace {

constexpr unsigned max_failed_batches = 2;
constexpr std::size_t files_per_delivery = 256, bytes_per_delivery = 1 << 20;

std::size_t request_size_of(const tree_entry& file) {
  return file_records::max_header_size + file.batch_name.size();
}

} // namespace

bool file_batch::is_small(const tree_entry& file) {
  return file.is_unixfs && file.size > 0 && file.size <= file_records::max_file_size;
}

bool file_batch::accepts(const tree_entry& file) const {
  return failed_batches_ < max_failed_batches && !file.batch_name.empty() && is_small(file);
}

bool file_batch::has_room_for(const tree_entry& file) const {
  return files_.size() < file_records::max_files
         && request_size_ + request_size_of(file) <= file_records::max_request_size;
}

void file_batch::add(tree_entry file) {
  request_size_ += request_size_of(file);
  files_.push_back(std::move(file));
}

status file_batch::stream(client& node, const receiver& receive) {
  bytes request, unread;
  for (const auto& file : files_)
    file_records::append(request, *file.size, as_bytes(file.batch_name));
  std::vector<tree_entry> arrived;
  std::size_t arrived_bytes = 0;
  status received;
  (void)node.download(route_, std::move(request), [&](bytes_view data) -> status {
    unread.insert(unread.end(), data.begin(), data.end());
    bytes_view rest{unread};
    while (const auto record = file_records::take(rest)) {
      if (record->number >= files_.size() || files_[record->number].size != record->data.size())
        return fail(errc::protocol);
      arrived.emplace_back(std::exchange(files_[record->number], {})).prefetched = to_bytes(record->data);
      arrived_bytes += record->data.size();
      if (arrived.size() < files_per_delivery && arrived_bytes < bytes_per_delivery)
        continue;
      arrived_bytes = 0;
      if (received = receive(std::exchange(arrived, {})); !received)
        return received;
    }
    unread.erase(unread.begin(), unread.end() - std::ssize(rest));
    return unread.size() > file_records::max_header_size + file_records::max_file_size ? fail(errc::protocol)
                                                                                       : status{};
  });
  std::erase_if(files_, [](const tree_entry& file) { return !file.size; });
  return arrived.empty() ? received : receive(std::move(arrived));
}

void file_batch::hand_over(const receiver& receive) {
  std::vector<tree_entry> group;
  std::uint64_t size = 0;
  for (auto& file : std::exchange(files_, {})) {
    size += *group.emplace_back(std::move(file)).size;
    if (group.size() < files_per_delivery && size < bytes_per_delivery)
      continue;
    size = 0;
    if (!receive(std::exchange(group, {})))
      return;
  }
  (void)receive(std::move(group));
}

void file_batch::fetch(client& node, const receiver& receive) {
  if (node.is_local())
    hand_over(receive);
  const auto total = files_.size();
  status received;
  // A response that breaks off is followed by a request for the rest, as long as that brings files.
  for (auto before = total + 1; received && files_.size() > 1 && files_.size() < before;) {
    before = files_.size();
    received = stream(node, receive);
  }
  if (total > 1)
    failed_batches_ = files_.size() < total ? 0 : failed_batches_ + 1;
  for (auto& file : std::exchange(files_, {}))
    if (received)
      received = receive({std::move(file)});
  request_size_ = 0;
}

} // namespace weir::cli
