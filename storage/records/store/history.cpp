// What the journal answers.
#include "storage/records/engine/readers.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/store/store_impl.hpp"

#include <algorithm>
#include <set>

namespace weir::records {

std::size_t size_of(const committed& c) {
  std::size_t size = sizeof c;
  for (auto& m : c.mutations)
    size += sizeof m + m.key.size() + (m.value ? m.value->size() : 0);
  for (auto& e : c.events) {
    size += sizeof e + e.subject.size() + e.owner.value.size();
    for (auto& [name, value] : e.fields)
      size += sizeof name * 2 + name.size() + value.size();
  }
  return size;
}

result<std::vector<committed_ptr>> record_store::read_log(revision after, log_limits limits) const {
  const auto newest = impl_->head.load(); // the journal may have a group that the records have not
  std::vector<committed_ptr> found;
  std::size_t bytes = 0;
  status good;
  auto add = [&](const journal_entry& e) {
    auto entry = layout::decode_committed(e.what);
    if (!entry) {
      good = layout::damaged("journal/" + std::to_string(e.rev.value));
      return false;
    }
    bytes += size_of(*entry);
    found.push_back(std::make_shared<committed>(*std::move(entry)));
    return e.rev.value < newest && found.size() < limits.count && bytes < limits.bytes;
  };
  auto too_old = [&] {
    auto first = impl_->oldest.load();
    return after.value + 1 < first
               ? status{fail(errc::compacted, "The requested revision was compacted and is no longer in the journal.",
                             std::to_string(after.value), std::to_string(first))}
               : status{};
  };
  WEIR_CHECK(too_old());
  auto read = after.value < newest ? impl_->log->each(after, add) : status{};
  WEIR_CHECK(too_old()); // a file may have gone meanwhile
  WEIR_CHECK(read);
  WEIR_CHECK(good);
  return found;
}

/// The last of its files that begins before, then from there on.
result<revision> record_store::first_since(unix_ms since) const {
  auto is_before = [&](revision rev) {
    auto entry = read_log(revision{rev.value - 1}, {1, 1});
    return entry && !entry->empty() && entry->front()->time < since;
  };
  auto starts = impl_->log->starts();
  std::erase_if(starts, [&](revision rev) { return rev <= oldest(); });
  auto behind = std::partition_point(starts.begin(), starts.end(), is_before);
  revision found = behind == starts.begin() ? oldest() : *std::prev(behind);
  const auto newest = head();
  bool reached = false;
  auto look = [&](const journal_entry& e) {
    auto entry = layout::decode_committed(e.what);
    reached = entry && entry->time >= since;
    found.value = e.rev.value + (reached ? 0 : 1);
    return !reached && e.rev < newest;
  };
  while (!reached && found <= newest) {
    auto read = impl_->log->each(revision{found.value - 1}, look);
    if (!read && read.error().code != errc::corrupt)
      return read.error();
    if (!read)
      ++found.value; // what is damaged is passed over: the journal is to be folded all the same
  }
  return found;
}

result<bool> record_store::superseded(table_id table, std::string_view key, revision at) const {
  auto source = impl_->records.current();
  if (!source)
    return impl_->records.closed_because();
  WEIR_TRY(auto newest, newest_reader(source, head()).find_raw(table, key));
  if (newest)
    return newest->rev > at;
  // It is gone: by the transaction at `at`, or by a later one that left what it was.
  WEIR_CHECK(impl_->records.apply_pending());
  std::string after;
  detail::put_big_endian(after, at.value);
  cursor later{source, checked(nullptr), layout::history_prefix(table, key), {{}, after}};
  if (!later.status().ok())
    return from_leveldb(later.status(), "history of " + describe(table, key));
  return later.valid();
}

} // namespace weir::records
