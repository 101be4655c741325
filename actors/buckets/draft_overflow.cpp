// The part of the bucket creator's transaction that moves the overflow of a full bucket.
#include "actors/buckets/draft.hpp"
#include "actors/model/buckets/succession.hpp"

namespace weir {

result<bucket_draft::draft*> bucket_draft::open_successor_of(const bucket& b) {
  if (const auto open = find_open(name_of(b)))
    return look(*open);
  return &make(b.global() ? create_bucket{} : successor_of(b));
}

/// Returns the closed bucket that takes the next content. One that the overflow has filled counts as full, so that no
/// bucket needs more room for its packing than the disk has set aside. Another closed one takes its place in the line.
bucket_draft::draft* bucket_draft::continue_closed(draft& closed) {
  auto reopened = closed.after;
  reopened.ready = bucket_ready::open;
  const auto why = why_ready(reopened, set_.now);
  if (why != bucket_ready::size && why != bucket_ready::count)
    return &closed;
  const auto closed_for = std::exchange(closed.after.ready, why);
  auto& next = add_draft(
      new_bucket(successor_of(closed.after), set_.policy, bucket_id{set_.uuid()}, set_.now, closed.after.created));
  mark_ready(next, closed_for);
  return &next;
}

status bucket_draft::carry_overflow(const bucket_id& from, std::span<const content_id> contents) {
  WEIR_TRY(auto* source, look(from));
  WEIR_TRY(const auto target, find_overflow_target(state_, source->after));
  WEIR_TRY(auto* closed, target.closed ? look(*target.closed) : result<draft*>{static_cast<draft*>(nullptr)});
  for (const auto& id : contents) {
    WEIR_TRY(const auto c, state_.find<content>(id));
    if (!c || c->value.bucket != from || c->value.state != content_state::in_bucket)
      continue;
    WEIR_TRY(auto* to, closed != nullptr ? result<draft*>{closed} : open_successor_of(source->after));
    drain(source->after, c->value);
    fill(to->after, c->value, set_.policy, set_.now);
    to->after.due_at = std::min(to->after.due_at, first_assignment_of(c->value).at + set_.policy.max_age);
    source->filled = to->filled = has_split_ = true;
    auto after = c->value;
    after.bucket = to->after.id;
    // It would have needed no approval in the doubled piece, and a padded piece costs no more than its move has saved.
    after.allow_padding = true;
    made_.update(*c, after);
    made_.say(event_kind::content_assigned, id.value, after.owner, {records::fact("bucket", after.bucket)});
    if (closed != nullptr)
      closed = continue_closed(*closed);
    else
      close_if_ready(*to);
  }
  return {};
}

} // namespace weir
