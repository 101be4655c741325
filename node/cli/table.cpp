#include "node/cli/table.hpp"

#include "messages/types/safe_text.hpp"

#include <algorithm>

namespace weir::cli {

std::size_t width(const std::string& text) {
  return static_cast<std::size_t>(
      std::count_if(text.begin(), text.end(), [](char c) { return (static_cast<unsigned char>(c) & 0xC0) != 0x80; }));
}

std::vector<std::string> table::lines() const {
  std::vector<std::size_t> widths;
  auto rows = rows_;
  for (auto& row : rows)
    for (std::size_t i = 0; i < row.size(); ++i) {
      row[i] = escape_controls(row[i]);
      if (widths.size() <= i)
        widths.push_back(0);
      widths[i] = std::max(widths[i], width(row[i]));
    }
  std::vector<std::string> out;
  for (const auto& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      line += row[i];
      if (i + 1 < row.size())
        line.append(widths[i] - width(row[i]) + 2, ' ');
    }
    out.push_back(std::move(line));
  }
  return out;
}

} // namespace weir::cli
