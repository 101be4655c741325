#include "actors/collections/entry_cache.hpp"

#include <algorithm>

namespace weir::collections {

namespace {

std::size_t memory_of(const collection_entry& entry) {
  auto size = sizeof entry + entry.path.size() + entry.part_sizes.size() * sizeof(std::uint64_t);
  for (const auto& header : entry.headers)
    size += sizeof header + header.name.size() + header.value.size();
  return size;
}

} // namespace

result<const collection_entry*> entry_cache::find(const std::string& path) {
  WEIR_TRY(const auto* found, lower_bound(path));
  return found != nullptr && found->path == path ? found : nullptr;
}

result<std::string> entry_cache::next_path(const std::string& prefix, const std::string& after) {
  WEIR_TRY(const auto* found, lower_bound(after < prefix ? prefix : after + '\0'));
  return found != nullptr && found->path.starts_with(prefix) ? found->path : std::string{};
}

void entry_cache::clear() {
  pages_.clear();
  bytes_ = 0;
}

result<const collection_entry*> entry_cache::lower_bound(const std::string& path) {
  auto at = pages_.lower_bound(path);
  if (at == pages_.end() || path < at->second.first) {
    WEIR_TRY(at, read_page(path));
  }
  const auto& entries = at->second.entries;
  const auto found = std::ranges::lower_bound(entries, path, {}, &collection_entry::path);
  return found == entries.end() ? nullptr : &*found;
}

result<entry_cache::page_map::iterator> entry_cache::read_page(const std::string& first) {
  if (bytes_ > max_bytes)
    clear();
  page read{first};
  read.entries.reserve(page_size);
  const auto add = [&](records::stored<collection_entry> found) {
    bytes_ += memory_of(found.value);
    read.entries.push_back(std::move(found.value));
    return read.entries.size() < page_size;
  };
  const auto state = snapshot_();
  WEIR_TRY(auto at_first, state->find<collection_entry>({id_, first})); // a scan leaves out its start
  if (at_first)
    add(*std::move(at_first));
  const auto base = records::encode_prefix(id_);
  WEIR_CHECK(state->each<collection_entry>(add, {base, base + first}));
  // The last page reaches beyond every path, because no UTF-8 text has the byte 0xff.
  auto last = read.entries.size() == page_size ? read.entries.back().path : std::max<std::string>(first, "\xff");
  bytes_ += sizeof read + first.size() + last.size();
  pages_.erase(pages_.lower_bound(first), pages_.upper_bound(last));
  return pages_.emplace(std::move(last), std::move(read)).first;
}

} // namespace weir::collections
