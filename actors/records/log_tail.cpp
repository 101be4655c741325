#include "actors/records/log_tail.hpp"

#include "storage/records/groups/group_expansion.hpp"

namespace weir {

namespace {

constexpr std::size_t most_bytes = 4u << 20;
constexpr std::size_t most_entries = 4096;

} // namespace

void log_tail::push(committed_ptr entry) {
  last_expanded_.reset();
  if (!recent_.empty() && recent_.back().entry->rev.value + 1 != entry->rev.value) {
    recent_.clear();
    bytes_ = 0;
  }
  auto size = records::size_of(*entry);
  recent_.push_back({std::move(entry), size});
  bytes_ += size;
  while (recent_.size() > most_entries || (bytes_ > most_bytes && recent_.size() > 1)) {
    bytes_ -= recent_.front().bytes;
    recent_.pop_front();
  }
}

result<committed_ptr> log_tail::expand(const committed_ptr& entry) const {
  if (!records::needs_expansion(*entry))
    return entry;
  if (auto shared = expanded_[entry->rev].lock())
    return shared;
  std::erase_if(expanded_, [](const auto& known) { return known.second.expired(); });
  WEIR_TRY(last_expanded_, records::expand(*store_, entry));
  expanded_[entry->rev] = last_expanded_;
  return last_expanded_;
}

committed_ptr log_tail::find(revision rev) const {
  if (recent_.empty() || rev < recent_.front().entry->rev || rev > recent_.back().entry->rev)
    return {};
  return recent_[rev.value - recent_.front().entry->rev.value].entry;
}

result<std::vector<committed_ptr>> log_tail::read(revision after, revision upto, records::log_limits limits) const {
  if (recent_.empty() || recent_.front().entry->rev.value > after.value + 1) {
    WEIR_TRY(auto found, store_->read_log(after, limits));
    // The disk may be ahead of what was announced; that will come by itself.
    std::erase_if(found, [&](const committed_ptr& entry) { return entry->rev > upto; });
    return found;
  }
  std::vector<committed_ptr> found;
  std::size_t bytes = 0;
  auto first = after.value + 1 - recent_.front().entry->rev.value;
  for (auto i = first; i < recent_.size() && found.size() < limits.count && bytes < limits.bytes; ++i) {
    if (recent_[i].entry->rev > upto)
      break;
    found.push_back(recent_[i].entry);
    bytes += recent_[i].bytes;
  }
  return found;
}

} // namespace weir
