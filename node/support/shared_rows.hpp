#pragma once
// The rows that many tables of a generated page have in common, so that the page states each once.
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace weir {

class shared_rows {
public:
  /// Each has a name and a description.
  using rows = std::vector<std::pair<std::string, std::string>>;

  shared_rows() = default;
  /// Takes the rows of all tables. A name is shared with its most frequent description only.
  explicit shared_rows(const rows& all) {
    constexpr std::size_t min_uses = 5;
    std::map<rows::value_type, std::size_t> uses;
    for (const auto& row : all)
      ++uses[row];
    std::map<std::string, std::size_t> max_uses;
    for (const auto& [row, count] : uses)
      if (count >= min_uses && count > max_uses[row.first]) {
        max_uses[row.first] = count;
        descriptions_[row.first] = row.second;
      }
  }

  rows list() const { return {descriptions_.begin(), descriptions_.end()}; }

  /// Removes the shared rows from `table`, and returns their names in Markdown, separated by commas.
  std::string extract(rows& table) const {
    std::string names;
    std::erase_if(table, [&](const auto& row) {
      const auto found = descriptions_.find(row.first);
      const bool is_shared = found != descriptions_.end() && found->second == row.second;
      if (is_shared)
        names += (names.empty() ? "`" : ", `") + row.first + "`";
      return is_shared;
    });
    return names;
  }

private:
  std::map<std::string, std::string> descriptions_;
};

} // namespace weir
