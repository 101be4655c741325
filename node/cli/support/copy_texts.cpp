#include "node/cli/support/copy_texts.hpp"

#include <map>

namespace weir::cli {

std::vector<column> term_columns(std::int64_t chain_began) {
  const auto day_of_copy = [chain_began](const char* heading, const char* member) -> column {
    return {heading, [day = day_column(heading, member, chain_began).cell](const json::value& deal) {
              return day(deal["copy"]);
            }};
  };
  return {day_of_copy("START", "start"), day_of_copy("END", "end"), {"PRICE", "{copy.priceText}"}};
}

std::vector<std::string> copies_left(const std::vector<json::value>& deals,
                                     const std::vector<json::value>& vault_copies) {
  std::map<std::string, std::uint64_t> by_removal;
  const auto count = [&by_removal](const json::value& copy) {
    if (copy["state"].text == "sound" || copy["state"].text == "in-doubt")
      ++by_removal[(copy["outlastsRemoval"].boolean() ? ". " : ", which will end. ") + copy["removal"].text];
  };
  for (const auto& deal : deals)
    count(deal["copy"]);
  std::ranges::for_each(vault_copies, count);
  std::vector<std::string> left;
  left.reserve(by_removal.size());
  for (const auto& [removal, number] : by_removal)
    left.push_back(std::to_string(number) + (number == 1 ? " copy" : " copies")
                   + removal.substr(0, removal.rfind('.')));
  return left;
}

} // namespace weir::cli
