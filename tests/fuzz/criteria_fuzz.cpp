// The input is a text in the criteria language.
#include "storage/datasets/criteria.hpp"
#include "tests/fuzz/fuzz.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using weir::datasets::criteria;
  constexpr std::string_view known[] = {"provider", "success_rate", "country"};
  const std::string text{reinterpret_cast<const char*>(data), size};
  const auto parsed = criteria::parse(text, known);
  if (!parsed) {
    weir::fuzz::require(size > weir::datasets::max_criteria_size
                        || parsed.error().message.find("position") != std::string::npos);
    return 0;
  }
  const auto lookup = [](const std::string& name) {
    return name == "country" ? std::nullopt : std::optional<std::string>{name == "provider" ? "f0100" : "0.5"};
  };
  if (const auto negated = criteria::parse("!(" + text + ")", known))
    weir::fuzz::require(negated->matches(lookup) != parsed->matches(lookup));
  return 0;
}
