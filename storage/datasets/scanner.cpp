#include "storage/datasets/scanner.hpp"

#include "storage/datasets/chunk_size.hpp"

#include <algorithm>
#include <map>

namespace weir::datasets {

namespace {

bool is_stored(const list_entry& entry, const catalog_item& known) {
  if (known.current.empty())
    return false;
  const auto& stored = known.current.front();
  return stored.kind == entry.kind && stored.size == entry.size && stored.mtime == entry.mtime
         && stored.target == entry.target;
}

} // namespace

void skip_report::add(std::string_view path, const error& why) {
  if (count++ < max_named_skips)
    named.push_back({printable_path(path).substr(0, 1024), why.message});
}

scanner::scanner(scan_options options, scan_cursor from, catalog known)
    : options_{std::move(options)}, from_{std::move(from)}, known_{std::move(known)} {}

result<scanner> scanner::open(scan_options options, scan_cursor from, std::vector<catalog_car> earlier) {
  WEIR_TRY(auto known, catalog::open(options.lists, std::move(earlier)));
  scanner made{std::move(options), std::move(from), std::move(known)};
  if (made.options_.remote) {
    made.remote_walk_.emplace(made.options_.remote, made.from_.path);
  } else {
    WEIR_TRY(made.walk_, folder_walk::open(made.options_.source, made.from_.path));
  }
  WEIR_TRY(made.known_item_, made.known_.next());
  return made;
}

void scanner::queue_missing(list_entry entry) {
  std::map<std::uint64_t, std::uint64_t> covered; // start to end
  if (known_item_ && known_item_->path == entry.path) {
    if (is_stored(entry, *known_item_))
      return;
    for (const auto& part : known_item_->all)
      if (part.length < part.size && part.same_version(entry))
        covered[part.offset] = part.offset + part.length;
  }
  if (entry.size == 0) {
    pending_.push_back(std::move(entry));
    return;
  }
  auto at = entry.path == from_.path && entry.ctime == from_.ctime ? from_.offset : 0;
  covered[entry.size] = entry.size;
  for (const auto& [start, end] : covered) {
    if (start > at) {
      entry.offset = at;
      entry.length = start - at;
      pending_.push_back(entry);
    }
    at = std::max(at, end);
  }
}

status scanner::find_pending(skip_report& skipped, const interruption& check) {
  while (pending_.empty()) {
    WEIR_CHECK(check());
    auto found = walk_ ? walk_->next() : remote_walk_->next(check);
    if (!found && options_.skip_unreadable && is_skippable(found.error())) {
      skipped.add(walk_ ? walk_->path() : remote_walk_->path(), found.error());
      continue;
    }
    WEIR_TRY(auto entry, std::move(found));
    if (!entry)
      break;
    while (known_item_ && compare_paths(known_item_->path, entry->path) < 0) {
      WEIR_CHECK(check());
      WEIR_TRY(known_item_, known_.next());
    }
    queue_missing(std::move(*entry));
  }
  return {};
}

result<planned_chunk> scanner::next(const interruption& check) {
  planned_chunk chunk;
  WEIR_CHECK(find_pending(chunk.skipped, check));
  if (pending_.empty())
    return chunk;
  WEIR_TRY(const auto plan, list_writer::create(options_.lists));
  chunk_size size{options_.min_size, options_.max_size};
  for (bool split = false; !split && !size.full() && !pending_.empty();) {
    auto& rest = pending_.front();
    const auto length = size.room_for(rest);
    if (!length)
      break;
    auto part = rest;
    part.length = *length;
    WEIR_CHECK(plan->add(part));
    size.add(part);
    ++chunk.entries;
    chunk.bytes += part.length;
    rest.offset += part.length;
    rest.length -= part.length;
    split = rest.length > 0;
    if (split)
      continue;
    pending_.pop_front();
    chunk.files += part.kind == entry_kind::file && pending_.empty() ? 1 : 0;
    WEIR_CHECK(find_pending(chunk.skipped, check));
  }
  if (chunk.entries == 0)
    return fail(errc::too_large, "The folders above this path do not fit into one CAR. Use a larger deal size.",
                printable_path(pending_.front().path));
  if (!pending_.empty())
    chunk.next = {pending_.front().path, pending_.front().offset, pending_.front().ctime};
  WEIR_TRY(chunk.plan, plan->finish());
  return chunk;
}

} // namespace weir::datasets
