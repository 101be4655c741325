#include "storage/records/engine/cleaning.hpp"

#include "storage/records/format/layout.hpp"

#include <algorithm>

namespace weir::records {

namespace {

constexpr std::uint64_t small_range = 4u << 20;    ///< bytes that are written anew without a reason
constexpr std::uint64_t between_marks = 64u << 10; ///< bytes
constexpr int halvings = 1200;          ///< of keys: enough to tell those apart that differ in their 150th byte
constexpr std::uint8_t last_table = 63; ///< that a set of bits has room for
constexpr std::string_view part_end{"\0\x01", 2}; ///< see key.hpp

/// The first key behind all that begin so.
std::string behind(std::string prefix) {
  while (!prefix.empty() && prefix.back() == '\xff')
    prefix.pop_back();
  if (!prefix.empty())
    ++prefix.back();
  return prefix;
}

key_range whole_table(char kind, std::uint8_t table) {
  const std::string base{kind, static_cast<char>(table)};
  return {base, behind(base)};
}

/// Bytes of tables between the two keys, also of what is deleted.
std::uint64_t size_of(engine& of, const std::string& from, const std::string& to) {
  leveldb::Range range{slice(from), slice(to)};
  std::uint64_t size = 0;
  of.db().GetApproximateSizes(&range, 1, &size);
  return size;
}

/// Halfway between two keys, as fractions are.
std::string middle(const std::string& from, const std::string& to) {
  const auto same = std::ranges::mismatch(from, to).in1 - from.begin();
  std::string sum(static_cast<std::size_t>(same) + 16, '\0');
  auto digit = [](const std::string& text, std::size_t at) {
    return at < text.size() ? static_cast<std::uint8_t>(text[at]) : 0u;
  };
  unsigned over = 0;
  for (auto at = sum.size(); at-- > 0; over >>= 8) {
    over += digit(from, at) + digit(to, at);
    sum[at] = static_cast<char>(over);
  }
  for (auto& c : sum) {
    over = over << 8 | static_cast<std::uint8_t>(c);
    c = static_cast<char>(over / 2);
    over %= 2;
  }
  return sum;
}

/// A key so that about `size` bytes lie before it, at most twice as many if keys can be found that tell them apart.
std::string cut_after(engine& of, const key_range& all, std::uint64_t size) {
  auto least = all.first, most = all.second;
  for (int i = 0; i < halvings && size_of(of, all.first, most) > size; ++i) {
    auto half = middle(least, most);
    if (half <= least || half >= most)
      break;
    const bool enough = size_of(of, all.first, half) >= size / 2;
    (enough ? most : least) = std::move(half);
  }
  return most;
}

} // namespace

void erased_keys::add(table_id table, std::string_view key) {
  auto [known, first] = known_.try_emplace(table);
  auto& p = known->second;
  const auto end = key.find(part_end);
  if (end == key.npos) {
    p.whole = true;
    return;
  }
  const std::string part{key.substr(0, end + part_end.size())};
  p.least = first ? part : std::min(p.least, part);
  p.most = std::max(p.most, part);
}

void erased_keys::add(const erased_keys& more) {
  for (const auto& [table, p] : more.known_) {
    if (p.whole) {
      known_[table].whole = true;
      continue;
    }
    add(table, p.least);
    add(table, p.most);
  }
}

void erased_keys::add_whole(std::uint64_t tables) {
  for (std::uint8_t table = 1; table <= last_table; ++table)
    if ((tables >> table & 1) != 0)
      known_[table_id{table}].whole = true;
}

std::uint64_t erased_keys::tables() const {
  std::uint64_t bits = 0;
  for (const auto& [table, p] : known_)
    if (static_cast<unsigned>(table) <= last_table) // the later tables are always cleaned
      bits |= std::uint64_t{1} << static_cast<unsigned>(table);
  return bits;
}

std::optional<key_range> erased_keys::range(char kind, table_id table) const {
  auto known = known_.find(table);
  if (known == known_.end())
    return std::nullopt;
  if (known->second.whole)
    return whole_table(kind, static_cast<std::uint8_t>(table));
  auto place = [&](const std::string& part) {
    if (kind == layout::record)
      return layout::record_key(table, part);
    auto key = layout::history_prefix(table, part);
    return key.substr(0, key.size() - part_end.size()); // it goes on
  };
  return key_range{place(known->second.least), behind(place(known->second.most))};
}

void table_cleaning::add(const erased_keys& keys, std::uint64_t before) {
  erased_.add_whole(before & ~erased_.tables());
  erased_.add(keys);
  begun_ = false;
}

void table_cleaning::begin(engine& of, std::uint64_t tables) {
  erased_.add_whole(tables & ~erased_.tables());
  begun_ = true;
  left_.clear();
  auto add = [&](key_range r) {
    if (!left_.empty() && left_.back().second >= r.first)
      left_.back().second = std::move(r.second);
    else
      left_.push_back(std::move(r));
  };
  // Numbers of the store, and what older ones have, lie before and behind the tables.
  add({std::string{layout::ends[0]}, whole_table(layout::history, 1).first});
  for (char kind : {layout::history, layout::record}) {
    for (std::uint8_t table = 1; table <= last_table; ++table) {
      auto all = whole_table(kind, table);
      if (size_of(of, all.first, all.second) <= small_range)
        add(std::move(all));
      else if (auto erased = erased_.range(kind, table_id{table}))
        add(*std::move(erased));
    }
    auto next = kind == layout::history ? whole_table(layout::record, 1).first : behind(std::string{layout::ends[1]});
    add({whole_table(kind, last_table).second, std::move(next)});
  }
}

std::vector<std::string> table_cleaning::next(engine& of, std::uint64_t size) {
  auto& range = left_.front();
  part_ = {range.first, cut_after(of, range, size)};
  range.first = part_.second;
  if (range.first >= range.second)
    left_.pop_front();
  std::vector<std::string> marks{part_.first};
  while (size_of(of, marks.back(), part_.second) > between_marks) {
    auto next = cut_after(of, {marks.back(), part_.second}, between_marks);
    if (next >= part_.second)
      break;
    marks.push_back(std::move(next));
  }
  marks.push_back(part_.second);
  return marks;
}

void table_cleaning::compact(engine& of) const {
  const auto from = slice(part_.first), to = slice(part_.second);
  of.db().CompactRange(&from, &to);
}

void table_cleaning::end() {
  erased_ = {};
  begun_ = false;
}

} // namespace weir::records
