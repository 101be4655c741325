#pragma once
// The rows of set_counts.hpp in table_id::usage (internal to storage/records). The first byte of a key is its kind.
#include "storage/records/groups/set_counts.hpp"
#include "storage/records/version_tables.hpp"

#include <map>

namespace weir::records::count_rows {

/// How far the entries and versions of an older folder are counted. A row counts from the moment that its position,
/// which is its table's number and then its key, is covered.
struct progress {
  static constexpr std::uint32_t version = 1;
  static constexpr const char* key = "c";
  std::string position;
  bool is_complete = false;
  bool has_failed = false; ///< a damaged row was met; the next opening counts everything again

  bool covers(table_id table, std::string_view row) const {
    return is_complete || static_cast<char>(table) + std::string{row} <= position;
  }

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("position", s.position);
    v("complete", s.is_complete);
    v("failed", s.has_failed);
  }
};

/// What all collections together have of a group.
struct group_names {
  static constexpr std::uint32_t version = 1;
  std::uint64_t named = 0; ///< members with an entry or an old version
  std::uint64_t entries = 0, versions = 0;
  std::uint64_t borrowed = 0; ///< entries and versions without `owns_content`

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("named", s.named);
    v("entries", s.entries);
    v("versions", s.versions);
    v("borrowed", s.borrowed);
  }
};

struct null_versions {
  static constexpr std::uint32_t version = 1;
  std::vector<std::uint64_t> sequences; ///< descending

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("sequences", s.sequences);
  }
};

inline std::string totals_key(const group_id& group) {
  return 'g' + group.value;
}
inline std::string names_key(const group_id& group) {
  return 'n' + group.value;
}
inline std::string shares_prefix(const collection_id& collection) {
  return 's' + encode_prefix(collection);
}
/// Follows `shares_prefix`.
inline std::string share_suffix(const group_id& group, const content_id& content) {
  return group.value.empty() ? 'l' + content.value : 'g' + group.value;
}

/// A missing row has the default values.
template <class Row>
result<Row> read_row(const reader& state, std::string_view key) {
  WEIR_TRY(const auto raw, state.find_raw(table_id::usage, key));
  return raw ? decode<Row>(raw->value) : Row{};
}

/// Rows of one kind that a transaction changes.
template <class Row>
class changed_rows {
public:
  result<Row*> at(const reader& state, const std::string& key) {
    auto known = rows_.find(key);
    if (known == rows_.end()) {
      WEIR_TRY(auto row, read_row<Row>(state, key));
      known = rows_.emplace(key, std::move(row)).first;
    }
    return &known->second;
  }

  /// Writes every row that was asked for, and deletes those with the default values.
  void write_to(std::vector<mutation>& out) const {
    static const auto blank = encode(Row{});
    for (const auto& [key, row] : rows_) {
      auto value = encode(row);
      out.push_back({table_id::usage, key, value == blank ? std::nullopt : std::optional{std::move(value)}});
    }
  }

private:
  std::map<std::string, Row> rows_;
};

/// Adds the version for a positive `sign`, and otherwise removes it, if its id is "null". A repetition has no effect.
status count_null_version(const reader& state, changed_rows<null_versions>& rows, const entry_version& old, int sign);

} // namespace weir::records::count_rows
