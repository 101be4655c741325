#pragma once
// The row that an account of usage.hpp has for each of its CIDs (internal to storage/records).
#include "storage/records/groups/usage.hpp"

#include <algorithm>
#include <bit>

namespace weir::records::usage_rows {

std::string hashed(char kind, const owner_id& owner, std::string_view name = {});
std::string account_key(const owner_id& owner);
/// Both versions of a CID have one key.
std::string root_key(const owner_id& owner, const cid& root);

/// Adds `amount` for a positive `sign`, and otherwise subtracts it down to 0.
inline void adjust(std::uint64_t& counter, int sign, std::uint64_t amount = 1) {
  counter = sign > 0 ? counter + amount : counter - std::min(counter, amount);
}

inline void replace_settings(owner_usage& usage, std::uint64_t old_size, std::uint64_t size) {
  const auto excess = [&usage] { return usage.settings - std::min(usage.settings, free_settings_bytes); };
  adjust(usage.bytes, -1, excess());
  adjust(usage.settings, -1, old_size);
  usage.settings += size;
  usage.bytes += excess();
}

/// Equal references of an owner to one CID.
struct claim {
  std::string bucket; ///< a hash of the bucket's name; empty for what is not packed
  std::uint64_t size = 0, count = 0;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("bucket", s.bucket);
    v("size", s.size);
    v("count", s.count);
  }
};

/// A collection whose last commit is this CID. Its entries already count as contents, so the commit's pin counts only
/// for the folders and for what has left the collection since.
struct cover {
  std::string collection;
  std::uint64_t size = 0, removed = 0;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("collection", s.collection);
    v("size", s.size);
    v("removed", s.removed);
  }
};

struct root_row {
  static constexpr std::uint32_t version = 1;
  std::vector<claim> claims;
  std::vector<cover> covers;

  std::uint64_t size() const {
    std::uint64_t largest = 0;
    for (const auto& c : claims)
      largest = std::max(largest, c.size);
    return largest;
  }
  std::uint64_t cost() const {
    const auto whole = size();
    auto lowest = whole;
    for (const auto& c : covers)
      lowest = std::min(lowest, whole - std::min(whole, c.size) + c.removed);
    return lowest;
  }
  std::uint64_t repeated() const {
    std::uint64_t sum = 0, largest = 0;
    for (const auto& c : claims)
      if (!c.bucket.empty()) {
        sum += c.size;
        largest = std::max(largest, c.size);
      }
    return sum - largest;
  }
  void add_to(owner_usage& account, int sign) const {
    if (claims.empty())
      return;
    adjust(account.bytes, sign, cost());
    adjust(account.repeated, sign, repeated());
    auto& classes = account.size_classes;
    const auto width = static_cast<std::size_t>(std::bit_width(size()));
    classes.resize(std::max(classes.size(), width + 1));
    adjust(classes[width], sign);
    while (!classes.empty() && classes.back() == 0)
      classes.pop_back();
  }

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("claims", s.claims);
    v("covers", s.covers);
  }
};

} // namespace weir::records::usage_rows
