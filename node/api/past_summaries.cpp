#include "node/api/past_summaries.hpp"

#include "adapters/loop/aside.hpp"
#include "node/api/lists.hpp"
#include "node/operations/summary/tally.hpp"

#include <algorithm>
#include <map>

namespace weir::api {

namespace {

constexpr std::size_t most_waiting = 64; ///< for the overview of a past
constexpr std::size_t most_lists = 2048;
constexpr std::ptrdiff_t most_lists_of_one = 512;
constexpr std::size_t answers_known = 32; ///< of some KiB

result<std::string> summary_at(const records::reader& then, const caller& who) {
  tally past;
  WEIR_CHECK(past.load(then));
  return past.summary_json(who);
}

error too_many(std::size_t most = most_waiting) {
  return fail(errc::overloaded, "Too many ask for the past, or search, at once; try again.", {}, std::to_string(most));
}

/// Owners take turns: the place of a list whose owner has `before` others in the row.
template <class Lists>
auto turn_of(const Lists& waiting, std::ptrdiff_t before) {
  std::map<owner_id, std::ptrdiff_t> seen;
  return std::ranges::find_if(waiting, [&](const auto& w) { return seen[w.first.who.owner]++ > before; });
}

/// By keys or an index: it reads about as much as it shows.
bool is_quick(const call& c) {
  constexpr std::string_view slow[] = {"at", "q", "state", "name", "provider", "bucket"};
  return c.who.admin && std::ranges::all_of(slow, [&](auto name) { return c.param(name).empty(); });
}

} // namespace

void answer_list(const call& c, const past_summaries::maker& make) {
  if (!is_quick(c))
    return c.node->past->list(c, make);
  auto text = make(c);
  if (good(c, text))
    c.json(200, *std::move(text));
}

void past_summaries::show(const call& c, snapshot then) {
  if (waiting_.size() >= most_waiting)
    return c.fail(too_many());
  waiting_.push_back({c, std::move(then)});
  next();
}

void past_summaries::list(const call& c, maker make) {
  auto& to = c.param("at").empty() ? searches_ : past_lists_;
  if (to.waiting.size() >= most_lists)
    return c.fail(too_many(most_lists));
  auto mine = std::ranges::count_if(to.waiting, [&](const auto& w) { return w.first.who.owner == c.who.owner; });
  if (mine >= most_lists_of_one)
    return c.fail(too_many(most_lists_of_one));
  to.waiting.emplace(turn_of(to.waiting, mine), c, std::move(make));
  next_list(to);
}

void past_summaries::next_list(row& of) {
  while (!of.busy && !of.waiting.empty()) {
    auto [c, make] = std::move(of.waiting.front());
    of.waiting.pop_front();
    if (!c.x->open())
      continue; // nobody waits for it any more
    of.busy = true;
    auto made = std::make_shared<result<std::string>>(std::string{});
    auto done = [me = shared_from_this(), &of, made, c = c] {
      of.busy = false;
      if (good(c, *made))
        c.json(200, **std::move(made));
      me->next_list(of);
    };
    loop::aside(
        owner_, [made, make = std::move(make), c = c] { *made = make(c); }, std::move(done));
  }
}

const past_summaries::answer* past_summaries::find(const waiting& w) const {
  const auto& who = w.c.who;
  auto same = [&](const answer& a) {
    return a.at == w.then->at() && a.admin == who.admin && (who.admin || a.owner == who.owner);
  };
  auto found = std::find_if(known_.begin(), known_.end(), same);
  return found == known_.end() ? nullptr : &*found;
}

void past_summaries::next() {
  while (!busy_ && !waiting_.empty()) {
    auto w = std::move(waiting_.front());
    waiting_.pop_front();
    if (const auto* known = find(w))
      w.c.json(200, known->text);
    else if (w.c.x->open()) // else nobody waits for it any more
      count(std::move(w));
  }
}

void past_summaries::count(waiting w) {
  busy_ = true;
  auto made = std::make_shared<result<std::string>>(std::string{});
  auto work = [made, then = w.then, who = w.c.who] { *made = summary_at(*then, who); };
  auto done = [me = shared_from_this(), made, c = w.c, at = w.then->at()] {
    me->busy_ = false;
    if (good(c, *made)) {
      c.json(200, **made);
      me->known_.push_front({at, c.who.admin, c.who.owner, **made});
      me->known_.resize(std::min(me->known_.size(), answers_known));
    }
    me->next();
  };
  loop::aside(owner_, std::move(work), std::move(done));
}

} // namespace weir::api
