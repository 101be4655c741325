#include "node/operations/summary/tally.hpp"

#include <algorithm>

namespace weir::api {

namespace {

constexpr std::int64_t shown_steps = 120;

void write_sum(json::writer& w, std::string_view name, std::uint64_t count, std::uint64_t bytes) {
  w.key(name).begin_object().member("count", count).member("bytes", bytes).end_object();
}

} // namespace

void tally::write_health(json::writer& w, const caller& who) const {
  constexpr std::array names{"replicated", "underReplicated", "inProgress", "lost", "unprotected"};
  w.key("health").begin_object();
  for (std::size_t i = 0; i < names.size(); ++i) {
    sum total;
    for (const auto& [owner, sums] : health_)
      if (who.sees(owner_id{owner})) {
        total.count += sums[i].count;
        total.bytes += sums[i].bytes;
      }
    write_sum(w, names[i], total.count, total.bytes);
  }
  w.end_object();
}

std::string tally::summary_json(const caller& who) const {
  auto seen = [&who](const std::map<std::string, by_state>& owners) {
    by_state all{};
    for (const auto& [owner, states] : owners)
      if (who.sees(owner_id{owner}))
        for (std::size_t i = 0; i < states.size(); ++i) {
          all[i].count += states[i].count;
          all[i].bytes += states[i].bytes;
        }
    return all;
  };
  const auto mine = seen(owners_), let_go = seen(let_go_);
  auto total = [&](std::initializer_list<content_state> which) {
    std::pair<sum, sum> out; // promised, and not any more
    for (auto s : which) {
      auto i = static_cast<std::size_t>(s);
      out.second.count += let_go[i].count;
      out.second.bytes += let_go[i].bytes;
      out.first.count += mine[i].count - let_go[i].count;
      out.first.bytes += mine[i].bytes - let_go[i].bytes;
    }
    return out;
  };
  using enum content_state;
  auto [safe, safe_still] = total({active});
  auto [on_their_way, left] = total({packed, proposed, published, degraded});
  auto [none, never] = total({stored, in_bucket, failed});
  for (const auto& more : {safe_still, left, never}) {
    none.count += more.count;
    none.bytes += more.bytes;
  }
  json::writer w;
  w.begin_object();
  write_sum(w, "contents", safe.count + on_their_way.count + none.count, safe.bytes + on_their_way.bytes + none.bytes);
  write_sum(w, "safe", safe.count, safe.bytes);
  write_sum(w, "onTheirWay", on_their_way.count, on_their_way.bytes);
  write_sum(w, "none", none.count, none.bytes);
  write_health(w, who);
  troubles_.write(w, who);
  std::uint64_t unrepaired = 0;
  for (const auto& [owner, count] : unrepaired_)
    unrepaired += who.sees(owner_id{owner}) ? count : 0;
  w.member("unrepaired", unrepaired).key("byState").begin_object();
  for (std::size_t i = 0; i < mine.size(); ++i)
    write_sum(w, to_string(static_cast<content_state>(i)), mine[i].count, mine[i].bytes);
  w.end_object();
  std::uint64_t open = 0, ready = 0, complete = 0;
  for (const auto& [id, b] : buckets_) {
    if (!b.owner.value.empty() && !who.sees(b.owner))
      continue;
    b.state == bucket_state::complete ? ++complete : b.ready == bucket_ready::open ? ++open : ++ready;
  }
  w.key("buckets").begin_object().member("open", open).member("ready", ready).member("complete", complete).end_object();
  w.key("deals").begin_object();
  auto deals = who.admin ? deals_.all() : deals_.of(who.owner);
  for (std::size_t i = 0; i < deals.size(); ++i)
    w.member(to_string(static_cast<deal_state>(i)), deals[i]);
  w.end_object().member("revision", at_.value).end_object();
  return w.take();
}

std::string tally::flow_json(const caller& who, unix_ms now, std::int64_t window) const {
  auto step = std::max(step_ms, (window * 1000 / shown_steps + step_ms - 1) / step_ms * step_ms);
  auto count = std::max<std::int64_t>(1, window * 1000 / step);
  auto from = (now.value / step - count + 1) * step;
  std::array<std::vector<std::uint64_t>, series_count> bytes;
  for (auto& line : bytes)
    line.resize(static_cast<std::size_t>(count));
  for (const auto& s : steps_) {
    auto place = (s.begins - from) / step;
    if (s.begins < from || place >= count)
      continue;
    for (const auto& [owner, moved] : s.bytes)
      for (std::size_t i = 0; i < series_count && who.sees(owner); ++i)
        bytes[i][static_cast<std::size_t>(place)] += moved[i];
  }
  json::writer w;
  w.begin_object().member("step", step / 1000).member("from", from).key("series").begin_object();
  constexpr std::array<std::string_view, series_count> names{"in", "packed", "proposed", "active"};
  for (std::size_t i = 0; i < series_count; ++i) {
    w.key(names[i]).begin_array();
    for (auto b : bytes[i])
      w.value(b);
    w.end_array();
  }
  w.end_object().end_object();
  return w.take();
}

} // namespace weir::api
