#pragma once
// The generation that new parts of the catalog belong to. A recovery writes the next one, which begins with a base.
#include "storage/records/reader.hpp"
#include "storage/records/tables.hpp"

#include <algorithm>

namespace weir {

/// A lineage, and its last revision that the next generation has.
struct fork_point {
  std::string lineage;
  revision through{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("lineage", s.lineage);
    v("through", s.through);
  }
};

struct catalog_state {
  static constexpr std::uint32_t version = 2;
  static constexpr const char* key = "node";
  std::uint64_t generation = 1;
  std::string lineage;             ///< a UUID
  std::vector<fork_point> forks{}; ///< of the earlier generations, oldest first
  user_change changed{};           ///< applies until a user changes something in this lineage
  revision recovered_at{};         ///< the records up to this revision came from the providers

  /// Whether the part belongs to an earlier generation, up to the point where this history has left it.
  bool inherits(const catalog_part& part) const {
    return std::ranges::any_of(forks, [&part](const fork_point& fork) {
      return fork.lineage == part.lineage && part.through <= fork.through;
    });
  }

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("generation", s.generation);
    v("lineage", s.lineage);
    v("forks", s.forks, 2);
    v("changed", s.changed, 2);
    v("recoveredAt", s.recovered_at, 2);
  }
};

template <>
struct records::table_of<catalog_state> {
  static constexpr table_id id = table_id::catalog_state;
  using key_type = std::string;
  static key_type key(const catalog_state&) { return catalog_state::key; }
  static std::string encoded_key(const catalog_state& r) { return encode_key(key(r)); }
};

namespace recovery {

inline constexpr std::size_t max_fork_points = 100;

/// The generation that continues from the part `newest`, which need not exist. `before` is the state in that part.
inline catalog_state next_generation(const catalog_state& before, const catalog_part& newest, std::string lineage) {
  catalog_state next{newest.generation + 1, std::move(lineage), before.forks, newest.changed};
  if (newest.exists())
    next.forks.push_back({newest.lineage, newest.through});
  if (next.forks.size() > max_fork_points)
    next.forks.erase(next.forks.begin());
  return next;
}

/// Of the newest parts of two histories, a recovery takes the one with the higher rank.
inline auto history_rank(const catalog_part& part) {
  return std::tuple{part.changed.at, part.changed.time, part.time, part.generation};
}

} // namespace recovery

} // namespace weir
