#include "node/config/unit_check.hpp"

#include "actors/model/collections/expiry_rules.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/config/options.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace {

/// Other sizes, such as an offset or the size of a block, can well be a few bytes.
constexpr auto storage_size_names = std::to_array<std::string_view>(
    {"keep-free", "min-free", "disk-limit", "bucket-size", "max-fetch-size", "gateway-cache", "quota", "bytes"});
constexpr std::uint64_t min_plausible_size = 1 << 20;
constexpr std::uint64_t min_plausible_rate = 32 << 10;

/// The placeholder of a setting's value, such as "RATE". Empty if there is no such setting.
std::string_view placeholder_of_setting(std::string_view name) {
  const auto known = std::ranges::find(settings(), name, &setting::name);
  if (known != settings().end())
    return known->argument;
  return name.ends_with(".max-price") ? "AMOUNT" : "";
}

/// Lotus reads a bare amount as FIL, which is 10^18 times as much.
std::string amount_unit_problem(const std::string& text) {
  const auto number = text.substr(0, text.find('/')), period = text.substr(number.size());
  if (const auto amount = token_amount::parse(number); !amount || amount->zero())
    return {};
  return "has no unit, so it means " + number + " attoFIL. Write " + number + "FIL" + period + " or " + number
         + "attoFIL" + period + ".";
}

std::string rate_unit_problem(const std::string& text) {
  const auto bytes = parse_size(text).value_or(0);
  if (bytes == 0 || !(text.ends_with('b') || (is_decimal(text) && bytes < min_plausible_rate)))
    return {};
  return text + " means " + std::to_string(bytes)
         + " bytes per second. Write bits as in 20Mbit, and bytes as in 20MB/s.";
}

std::string size_unit_problem(const std::string& text) {
  if (const auto bytes = parse_size(text).value_or(0); bytes == 0 || bytes >= min_plausible_size || !is_decimal(text))
    return {};
  return "has no unit, so it means " + text + " bytes. Write the unit, as in " + text + "GiB or " + text + "B.";
}

} // namespace

status check_unit(std::string_view name, std::string_view value) {
  const std::string text{trim_spaces(value)};
  const auto placeholder = placeholder_of_setting(name);
  std::string problem;
  if (name == "keep-within") {
    const auto checked = collections::check_within_text(text);
    return checked ? checked : fail(errc::usage, checked.error().message);
  }
  if (placeholder == "AMOUNT" || (placeholder == "AMOUNT/DURATION" && text.find('/') != std::string::npos))
    problem = amount_unit_problem(text);
  else if (placeholder == "RATE")
    problem = rate_unit_problem(text);
  else if (std::ranges::count(storage_size_names, name) > 0)
    problem = size_unit_problem(text);
  return problem.empty() ? status{} : fail(errc::usage, "`" + std::string{name} + "` " + problem);
}

} // namespace weir
