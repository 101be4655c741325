#include "storage/datasets/scanner.hpp"

#include "storage/datasets/chunk_size.hpp"
#include "storage/datasets/scratch_map.hpp"
#include "storage/support/live_file.hpp"

#include <algorithm>
#include <map>

namespace weir::datasets {

namespace {

std::int64_t cursor_version(const list_entry& entry) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(entry.mtime) + entry.size);
}

/// Returns the ranges of the file from `at` on that `parts` (start to end) leave open. Overlapping parts cannot be
/// joined, so a part that begins inside another is ignored.
std::deque<list_entry> gaps_between(const std::map<std::uint64_t, std::uint64_t>& parts, list_entry entry,
                                    std::uint64_t at) {
  std::deque<list_entry> gaps;
  const auto add_gap = [&](std::uint64_t end) {
    entry.offset = at;
    entry.length = end - at;
    if (end > at)
      gaps.push_back(entry);
  };
  for (const auto& [start, end] : parts)
    if (start >= at) {
      add_gap(start);
      at = end;
    }
  add_gap(entry.size);
  return gaps;
}

/// Counts for each CAR the parts of files that the source has neither under their path nor under one of the path list.
/// Both kinds of paths can come in any order.
class missing_parts {
public:
  /// Without `seen`, no path refers to another.
  explicit missing_parts(std::optional<scratch_map> seen) : seen_{std::move(seen)} {}

  status add(const catalog_part& part, bool is_present) {
    if (part.is_listed != is_present)
      return {};
    if (!seen_) {
      ++counts[part.car];
      return {};
    }
    const auto key = std::to_string(part.size) + " " + std::to_string(part.offset) + " " + part.node.text();
    WEIR_TRY(const bool has_moved, seen_->contains("moved " + key));
    if (has_moved)
      return {};
    if (!is_present) {
      const auto car = std::to_string(part.car);
      WEIR_TRY(const bool is_counted, seen_->contains(car + " " + key));
      if (is_counted)
        return {};
      ++counts[part.car];
      WEIR_CHECK(seen_->add(car + " " + key));
      return seen_->add("missing " + key, car);
    }
    WEIR_TRY(const auto cars, seen_->values("missing " + key, SIZE_MAX));
    for (const auto& car : cars)
      --counts[std::stoul(car)];
    return seen_->add("moved " + key);
  }

  std::map<std::size_t, std::uint64_t> counts;

private:
  std::optional<scratch_map> seen_;
};

} // namespace

bool has_doubtful_ctime(const scan_options& source, const list_entry& file, const list_entry& stored) {
  return file.kind == entry_kind::file && file.size > 0 && file.size == stored.size && file.mtime == stored.mtime
         && !is_unchanged_by_times(true, file.ctime == stored.ctime, !source.compares_ctime);
}

void skip_report::add(std::string_view path, const error& why) {
  if (count++ < max_named_skips)
    named.push_back({printable_path(unescape_name(path)).substr(0, 1024), why.message});
}

scanner::scanner(scan_options options, scan_cursor from, catalog known)
    : options_{std::move(options)}, from_{std::move(from)}, known_{std::move(known)} {}

result<scanner> scanner::open(scan_options options, scan_cursor from, std::vector<catalog_car> earlier) {
  WEIR_TRY(auto known, catalog::open(options.lists, std::move(earlier)));
  known.include_replaced();
  scanner made{std::move(options), std::move(from), std::move(known)};
  if (made.options_.remote) {
    made.remote_walk_.emplace(made.options_.remote, made.from_.path);
    made.remote_walk_->exclude(made.options_.is_excluded);
  } else {
    WEIR_TRY(made.walk_, folder_walk::open(made.options_.source, made.from_.path));
    made.walk_->preserve(made.options_.preserved);
    made.walk_->exclude(made.options_.is_excluded);
  }
  WEIR_TRY(made.known_item_, made.known_.next());
  return made;
}

void scanner::queue_missing(list_entry entry) {
  std::map<std::uint64_t, std::uint64_t> covered; // start to end
  is_repeated_ = false;
  if (known_item_ && known_item_->path == entry.path) {
    const auto twin = std::ranges::find_if(known_item_->all, [&entry](const catalog_part& part) {
      return part.kind == entry_kind::file && !part.dropped && part.size == entry.size && part.mtime == entry.mtime;
    });
    entry.is_known_by_ctime =
        twin != known_item_->all.end() && (twin->is_known_by_ctime || has_doubtful_ctime(options_, entry, *twin));
    is_repeated_ = known_item_->has_version(entry)
                   && std::ranges::none_of(known_item_->current, std::bind_front(&scanner::is_lost, this));
    if (is_repeated_ && std::ranges::none_of(known_item_->current, std::bind_front(&scanner::is_waiting, this)))
      return;
    for (const auto& part : known_item_->all)
      if (part.length < part.size && part.same_version(entry) && !part.dropped && !is_lost(part) && !is_waiting(part))
        covered[part.offset] = part.offset + part.length;
  }
  if (entry.size == 0) {
    pending_.push_back(std::move(entry));
    return;
  }
  if (gaps_between(covered, entry, 0).empty()) // an earlier version is back, and must become the newest
    covered.clear();
  const bool resumed = entry.path == from_.path && (from_.ctime == cursor_version(entry) || from_.ctime == entry.ctime);
  pending_ = gaps_between(covered, std::move(entry), resumed ? from_.offset : 0);
}

void scanner::queue_vanished(const catalog_item& item) {
  if (!last_leaf_.empty() && is_below(item.path, last_leaf_)) // a CAR cannot have both
    return;
  if (!item.current.empty() && item.current.front().kind != entry_kind::folder)
    last_leaf_ = item.path;
  is_repeated_ = true;
  for (const auto& part : item.current)
    if (is_waiting(part) && !is_lost(part) && compare_paths(item.path, from_.path) >= 0)
      pending_.push_back(part.kind == entry_kind::file ? known_.as_reference(part)
                                                       : static_cast<const list_entry&>(part));
}

status scanner::pass_known(const std::optional<list_entry>& entry, const interruption& check,
                           const std::function<status(const catalog_item&)>& visit) {
  while (known_item_ && (!entry || compare_paths(known_item_->path, entry->path) < 0)) {
    WEIR_CHECK(check());
    if (!known_item_found_)
      WEIR_CHECK(visit(*known_item_));
    WEIR_TRY(known_item_, known_.next());
    known_item_found_ = false;
    if (!pending_.empty())
      return {};
  }
  known_item_found_ = known_item_ && known_item_->path == entry->path;
  return {};
}

status scanner::find_pending(skip_report& skipped, const interruption& check) {
  const std::function on_vanished = [&](const catalog_item& item) -> status {
    const auto has_no_copy = [this](const catalog_part& part) {
      return part.kind == entry_kind::file && is_lost(part) && !known_.cars()[part.car].exported;
    };
    if (std::ranges::any_of(item.current, has_no_copy) && compare_paths(item.path, from_.path) >= 0)
      skipped.add(item.path, fail(errc::not_found, "The file is missing from the source, and its CAR is neither "
                                                   "intact on this node nor with a provider. It stays in the index."));
    queue_vanished(item);
    return {};
  };
  while (pending_.empty()) {
    WEIR_CHECK(check());
    result<std::optional<list_entry>> found = std::move(held_entry_);
    if (!std::exchange(is_holding_, false))
      found = walk_ ? walk_->next() : remote_walk_->next(check);
    if (!found && walk_ && options_.passes_vanished && found.error().code == errc::not_found)
      continue;
    if (!found && (options_.skip_unreadable || (walk_ && walk_->is_at_unstored_folder()))
        && is_skippable(found.error())) {
      skipped.add(walk_ ? walk_->path() : remote_walk_->path(), found.error());
      continue;
    }
    WEIR_TRY(auto entry, std::move(found));
    if (entry || std::ranges::any_of(known_.cars(), [](const catalog_car& car) { return car.lost || car.waiting; }))
      WEIR_CHECK(pass_known(entry, check, on_vanished));
    if (!pending_.empty()) {
      held_entry_ = std::move(entry);
      is_holding_ = true;
      break;
    }
    if (entry && entry->kind != entry_kind::folder)
      last_leaf_ = entry->path;
    if (!entry)
      break;
    const auto is_due = [this](const catalog_part& part) { return is_lost(part) || is_waiting(part); };
    if (options_.only_lost && !(known_item_found_ && std::ranges::any_of(known_item_->current, is_due)))
      continue;
    queue_missing(std::move(*entry));
  }
  return {};
}

result<std::set<std::size_t>> scanner::outdated_cars(const interruption& check) {
  constexpr std::size_t chains = 1 << 20;
  std::optional<scratch_map> seen;
  if (std::ranges::any_of(known_.cars(), &catalog_car::is_path_list)) {
    WEIR_TRY(seen, scratch_map::create(options_.lists, chains));
  }
  missing_parts missing{std::move(seen)};
  const auto compare = [&](const catalog_item& item, const list_entry* now) -> status {
    for (const auto& part : item.all)
      if (part.kind == entry_kind::file && !part.dropped)
        WEIR_CHECK(missing.add(part, now != nullptr && now->kind == part.kind && now->same_version(part)
                                         && !has_doubtful_ctime(options_, *now, part)));
    return {};
  };
  while (known_item_) {
    WEIR_CHECK(check());
    const auto found = walk_ ? walk_->next() : remote_walk_->next(check);
    if (!found && is_skippable(found.error()))
      continue;
    if (!found)
      return found.error();
    WEIR_CHECK(pass_known(*found, check, [&compare](const catalog_item& item) { return compare(item, nullptr); }));
    if (known_item_found_)
      WEIR_CHECK(compare(*known_item_, &**found));
  }
  std::set<std::size_t> outdated;
  for (const auto& [car, count] : missing.counts)
    if (count > 0)
      outdated.insert(car);
  return outdated;
}

result<planned_chunk> scanner::next(const interruption& check) {
  planned_chunk chunk;
  WEIR_CHECK(find_pending(chunk.skipped, check));
  if (pending_.empty())
    return chunk;
  WEIR_TRY(const auto plan, list_writer::create(options_.lists));
  chunk_size size{options_.min_size, options_.max_size};
  bool has_changes = std::exchange(has_planned_, true) || !from_.path.empty()
                     || std::ranges::count_if(known_.cars(), &catalog_car::waiting) > 1;
  for (bool split = false; !split && !size.full() && !pending_.empty();) {
    auto& rest = pending_.front();
    const auto length = size.room_for(rest);
    if (!length || (!rest.stored_in.empty() && *length < rest.length && chunk.entries > 0))
      break;
    has_changes = has_changes || !is_repeated_;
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
    chunk.next = {pending_.front().path, pending_.front().offset, cursor_version(pending_.front())};
  else if (!has_changes) // the waiting CAR has all of this
    return planned_chunk{.skipped = std::move(chunk.skipped)};
  WEIR_TRY(chunk.plan, plan->finish());
  return chunk;
}

} // namespace weir::datasets
