#include "node/api/core/body_budget.hpp"

#include <algorithm>

namespace weir::api {

namespace {

error no_room_for_body() {
  return fail(errc::overloaded, "Too many uploads are open for the node's memory. Send fewer at once, and retry.");
}

} // namespace

void body_budget::reservation::shrink(std::uint64_t size) {
  if (size < claim_.size)
    budget_->release(claim_, std::exchange(claim_.size, size) - size);
}

bool body_budget::take(const claim& wanted) {
  const share key{wanted.owner, wanted.kind};
  const auto own = used_.find(key);
  const auto of_owner = (own == used_.end() ? 0 : own->second) + wanted.size;
  const auto total = totals_[wanted.kind] + wanted.size;
  if (total > node_limit || of_owner > (total > crowded_size ? crowded_owner_limit : owner_limit))
    return false;
  used_[key] = of_owner;
  totals_[wanted.kind] = total;
  return true;
}

result<body_budget::reservation_ptr> body_budget::try_reserve(const claim& wanted) {
  const auto is_ahead = [&wanted](const waiter& w) {
    return w.wanted.kind == wanted.kind && w.wanted.owner == wanted.owner;
  };
  if (const std::scoped_lock lock{mutex_}; std::ranges::any_of(waiting_, is_ahead) || !take(wanted))
    return no_room_for_body();
  return std::make_shared<reservation>(shared_from_this(), wanted);
}

task<body_budget::reservation_ptr> body_budget::reserve(caf::scheduled_actor* self, const claim& wanted) {
  const auto outcome = std::make_shared<result<reservation_ptr>>(try_reserve(wanted));
  if (*outcome)
    return std::move(*outcome);
  const task_promise<reservation_ptr> done;
  const actor_wakeup wakeup{self, [outcome, done] { done(std::move(*outcome)); }};
  const auto on_granted = [outcome, wakeup](reservation_ptr granted) {
    *outcome = std::move(granted);
    wakeup.send();
  };
  if (enqueue({wanted, on_granted}))
    grant_waiting(); // another thread may have returned room meanwhile
  else
    wakeup.send();
  return done.get_task();
}

/// A message always gets a place, because its connection buffers nothing meanwhile and a refusal would end it.
bool body_budget::enqueue(waiter next) {
  const std::scoped_lock lock{mutex_};
  const auto own = static_cast<std::size_t>(
      std::ranges::count_if(waiting_, [&next](const waiter& w) { return w.wanted.owner == next.wanted.owner; }));
  if (next.wanted.kind != body_kind::message && (waiting_.size() >= max_waiting || own >= max_waiting_per_owner))
    return false;
  waiting_.push_back(std::move(next));
  return true;
}

void body_budget::release(const claim& granted, std::uint64_t size) {
  {
    const std::scoped_lock lock{mutex_};
    const share key{granted.owner, granted.kind};
    totals_[granted.kind] -= size;
    used_[key] -= size;
    if (used_[key] == 0)
      used_.erase(key);
  }
  grant_waiting();
}

void body_budget::grant_waiting() {
  std::list<waiter> granted;
  {
    const std::scoped_lock lock{mutex_};
    std::set<share> blocked;
    for (auto next = waiting_.begin(); next != waiting_.end();) {
      const auto at = next++;
      const share queue{at->wanted.owner, at->wanted.kind};
      if (blocked.contains(queue) || !take(at->wanted))
        blocked.insert(queue);
      else
        granted.splice(granted.end(), waiting_, at);
    }
  }
  for (const auto& w : granted)
    w.on_granted(std::make_shared<reservation>(weak_from_this().lock(), w.wanted));
}

task<body_budget::reservation_ptr> reserve_for_body(const context& c, const http::exchange_ptr& x,
                                                    std::uint64_t max_buffered, body_kind kind) {
  const auto size = std::min(x->request().content_length.value_or(max_buffered), max_buffered);
  if (!x->request().has_body || size <= body_budget::free_size)
    return body_budget::reservation_ptr{};
  return c.node->bodies->reserve(c.self, {c.who.owner, size, kind}).map([x](body_budget::reservation_ptr room) {
    x->attach(room);
    return room;
  });
}

task<std::string> collect_body(const context& c, const http::exchange_ptr& x, std::uint64_t limit) {
  const task_promise<std::string> done;
  const bool is_too_large = x->request().content_length.value_or(0) > limit; // it is refused unread
  reserve_for_body(c, x, is_too_large ? 0 : limit).then([x, limit, done](result<body_budget::reservation_ptr> room) {
    if (!room)
      return done(room.error());
    x->read_all(limit, [done, room = *std::move(room)](result<std::string> body) {
      if (room && body)
        room->shrink(body->size());
      done(std::move(body));
    });
  });
  return done.get_task();
}

} // namespace weir::api
