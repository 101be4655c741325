#include "actors/health/summary/troubles.hpp"

#include "actors/health/summary/views.hpp"

#include <algorithm>

namespace weir::health {

namespace {

constexpr std::size_t max_examples = 100;

/// A content and its piece say the same words; what a config keeps is looked at in its instance.
std::string cause_of(const trouble& t) {
  bool apart = t.kind == "bucket" || t.kind == "config";
  return (apart ? t.kind + " " + t.owner.value + " " : std::string{}) + t.problem.message;
}

} // namespace

troubles::cause& troubles::cause_for(const trouble& t) {
  return causes_.try_emplace(cause_of(t), cause{.since = now_}).first->second;
}

void troubles::put(const std::string& key, trouble t) {
  forget(key);
  if (!t.problem.any())
    return;
  auto& c = cause_for(t);
  (t.kind == "piece" ? c.pieces : c.keys[t.owner]).insert(key);
  all_.emplace(key, std::move(t));
}

void troubles::forget(const std::string& key) {
  auto known = all_.find(key);
  if (known == all_.end())
    return;
  auto of = causes_.find(cause_of(known->second));
  auto& [counted, keys, pieces, since] = of->second;
  pieces.erase(key);
  if (auto mine = keys.find(known->second.owner); mine != keys.end() && mine->second.erase(key) && mine->second.empty())
    keys.erase(mine);
  if (counted.empty() && keys.empty() && pieces.empty())
    causes_.erase(of);
  all_.erase(known);
}

void troubles::add_counted(const trouble& t, std::uint64_t count) {
  if (!t.problem.any())
    return;
  auto& group = cause_for(t).counted[t.owner];
  group.count += count;
  if (std::exchange(group.outdated, false))
    group.examples.clear();
  if (group.examples.size() < max_examples)
    group.examples.insert_or_assign(t.subject, t);
}

void troubles::remove_counted(const trouble& t, std::uint64_t count) {
  const auto of = t.problem.any() ? causes_.find(cause_of(t)) : causes_.end();
  if (of == causes_.end() || !of->second.counted.contains(t.owner))
    return;
  auto& [counted, keys, pieces, since] = of->second;
  auto& group = counted[t.owner];
  group.count -= std::min(group.count, count);
  if (group.count == 0)
    counted.erase(t.owner);
  else if (group.examples.size() > 1)
    group.examples.erase(t.subject);
  else
    group.outdated = group.outdated || group.examples.contains(t.subject);
  if (counted.empty() && keys.empty() && pieces.empty())
    causes_.erase(of);
}

void troubles::each_counted(const std::function<void(const trouble&, std::uint64_t)>& visit) const {
  for (const auto& [words, c] : causes_)
    for (const auto& [owner, group] : c.counted)
      visit(group.examples.begin()->second, group.count);
}

troubles::seen troubles::look(const cause& c, const caller& who) const {
  seen s{.since = c.since};
  const auto add = [&s](const trouble& example, std::size_t count) {
    s.count += count;
    if (s.first == nullptr)
      s.first = &example;
    if (s.worst == nullptr || example.verdict > s.worst->verdict)
      s.worst = &example;
  };
  for (const auto& [owner, group] : c.counted)
    if (who.sees(owner))
      add(group.examples.begin()->second, group.count);
  for (const auto& [owner, keys] : c.keys)
    if (who.sees(owner))
      add(all_.at(*keys.begin()), keys.size());
  if (who.admin && !c.pieces.empty()) {
    s.pieces = c.pieces.size();
    s.first = &all_.at(*c.pieces.begin());
  }
  return s;
}

void troubles::report(summary_view& into, const caller& who, const std::vector<attention_item>& more) const {
  std::vector<seen> found;
  found.reserve(more.size());
  for (const auto& item : more)
    found.push_back({&item, item.count, item.pieces});
  for (const auto& [words, c] : causes_)
    if (auto s = look(c, who); s.first != nullptr)
      found.push_back(s);
  std::ranges::stable_sort(found, [](const seen& a, const seen& b) {
    return std::pair{a.first->heavy, a.count} > std::pair{b.first->heavy, b.count};
  });
  into.needs = found.size();
  for (const auto& each : found) {
    auto& item = into.attention.emplace_back(attention_item{*each.first, each.count, each.pieces});
    item.since = each.since;
    if (each.worst != nullptr) {
      item.verdict = each.worst->verdict;
      item.has_failed = each.worst->has_failed;
    }
    if (each.worst != nullptr && each.worst->kind == "content") {
      item.owner = item.verdict == data_verdict::lost ? each.worst->owner : item.owner;
      item.content = each.worst->subject;
      item.content_name = each.worst->name;
    }
  }
}

} // namespace weir::health
