#include "actors/model/buckets/succession.hpp"

#include "actors/model/buckets/rules.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir {

namespace {

bool is_opened_by_node(const bucket& b) {
  return b.global() || is_node_bucket(b);
}

bool is_closed_early(const bucket& b) {
  return b.ready != bucket_ready::open && b.ready != bucket_ready::size && b.ready != bucket_ready::count;
}

/// The other buckets of its owner and name; none for a user's bucket.
result<std::vector<bucket>> buckets_in_line_with(const records::reader& state, const bucket& b) {
  std::vector<bucket> line;
  if (is_opened_by_node(b))
    WEIR_CHECK(state.each<bucket>([&](const records::stored<bucket>& other) {
      if (other.value.owner == b.owner && other.value.name == b.name && other.value.id != b.id)
        line.push_back(other.value);
    }));
  return line;
}

/// Several buckets can be opened in one transaction. Only the last of them is not full.
bool is_later_bucket(const bucket& b, const bucket& full) {
  return b.created.value >= full.created.value && (b.ready == bucket_ready::open || b.ready_at >= full.ready_at);
}

} // namespace

result<overflow_target> find_overflow_target(const records::reader& state, const bucket& full) {
  if (full.ready != bucket_ready::size || !is_opened_by_node(full))
    return overflow_target{};
  WEIR_TRY(auto later, buckets_in_line_with(state, full));
  std::erase_if(later, [&full](const bucket& b) { return !is_closed_early(b) || !is_later_bucket(b, full); });
  std::ranges::stable_sort(later, {}, [](const bucket& b) { return b.created.value; });
  const auto unpacked = std::ranges::find(later, bucket_state::init, &bucket::state);
  return unpacked != later.end() ? overflow_target{true, unpacked->id} : overflow_target{later.empty()};
}

result<bool> awaits_overflow(const records::reader& state, const bucket& b) {
  if (b.ready != bucket_ready::open && !is_closed_early(b))
    return false;
  WEIR_TRY(const auto line, buckets_in_line_with(state, b));
  return std::ranges::any_of(line, [&b](const bucket& full) {
    return full.ready == bucket_ready::size && full.state == bucket_state::init && !full.problem.any()
           && is_later_bucket(b, full);
  });
}

moment first_assignment_of(const content& c) {
  const auto found = std::ranges::find(c.life, static_cast<std::uint8_t>(content_state::in_bucket), &moment::state);
  return found == c.life.end() ? moment{0, c.created_at, c.created} : *found;
}

/// The move allows padding, and the content was assigned before a predecessor was full.
result<bool> is_overflow(const records::reader& state, const bucket& open, const content& c) {
  if (open.ready != bucket_ready::open || c.state != content_state::in_bucket || !c.allow_padding)
    return false;
  WEIR_TRY(const auto line, buckets_in_line_with(state, open));
  return std::ranges::any_of(line, [assigned = first_assignment_of(c).at](const bucket& full) {
    return full.ready == bucket_ready::size && full.ready_at >= assigned;
  });
}

result<std::vector<bucket>> buckets_with_only_overflow(const records::reader& state, const owner_id& owner) {
  std::vector<bucket> open, found;
  WEIR_CHECK(state.each<bucket>([&open](const records::stored<bucket>& b) {
    if (b.value.ready == bucket_ready::open && b.value.count != 0 && is_opened_by_node(b.value))
      open.push_back(b.value);
  }));
  for (auto& b : open) {
    bool is_only_overflow = false;
    WEIR_CHECK(records::each_set_of_bucket(state, b.id, [&](const records::content_set& set) -> result<bool> {
      if (set.sample.state != content_state::in_bucket || (!owner.value.empty() && set.sample.owner != owner))
        return true;
      WEIR_TRY(is_only_overflow, is_overflow(state, b, set.sample));
      return is_only_overflow;
    }));
    if (is_only_overflow)
      found.push_back(std::move(b));
  }
  return found;
}

} // namespace weir
