#include "messages/types/times.hpp"

#include "messages/types/text.hpp"
#include "messages/types/units.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <optional>

namespace weir {

namespace {

constexpr const char* time_forms = "A time is a date (2026-11-21), RFC 3339 (2026-11-21T10:00:00+01:00), seconds or "
                                   "milliseconds since 1970, how long ago (2h), yesterday or latest.";

/// Reads the fields of a lower-case date and time from left to right.
struct time_scanner {
  std::string_view rest;

  bool skip(std::string_view one_of) {
    const bool found = !rest.empty() && one_of.find(rest[0]) != one_of.npos;
    rest.remove_prefix(found ? 1 : 0);
    return found;
  }
  /// Takes one to `digits` digits; -1 when there is none or the value is over `max`.
  int number(std::size_t digits, int max) {
    int value = -1;
    for (; digits > 0 && is_decimal(rest.substr(0, 1)); --digits, rest.remove_prefix(1))
      value = std::max(value, 0) * 10 + (rest[0] - '0');
    return value > max ? -1 : value;
  }
  std::optional<std::int64_t> date_ms() {
    const int year = number(4, 9999);
    skip("-/");
    const int month = number(2, 12);
    skip("-/");
    const int day = number(2, 31);
    const auto date = std::chrono::year{year} / month / day;
    if (year < 1970 || month < 0 || day < 0 || !date.ok())
      return std::nullopt;
    return std::int64_t{std::chrono::sys_days{date}.time_since_epoch().count()} * 86'400'000;
  }
  /// "10", "10:00", "10:00:00.5" or "100000".
  std::optional<std::int64_t> clock_ms() {
    std::int64_t ms = 0;
    for (auto [unit, max] : {std::pair{3'600'000, 23}, {60'000, 59}, {1000, 60}}) {
      if (max != 23 && !skip(":") && !is_decimal(rest.substr(0, 1)))
        break;
      const int value = number(2, max);
      if (value < 0)
        return std::nullopt;
      ms += std::int64_t{value} * unit;
    }
    if (skip(".,"))
      for (std::int64_t unit = 100; is_decimal(rest.substr(0, 1)); unit /= 10)
        ms += number(1, 9) * unit;
    return ms;
  }
};

/// The error has only a message.
result<std::int64_t> calendar_time(std::string_view text) {
  time_scanner in{text};
  const auto date = in.date_ms();
  if (!date)
    return fail(errc::usage, "This date does not exist, or is before 1970. Write it as 2026-11-21.");
  if (in.rest.empty())
    return *date;
  const auto clock = in.skip("t ") ? in.clock_ms() : std::nullopt;
  if (!clock)
    return fail(errc::usage, time_forms);
  in.skip(" ");
  if (in.rest.empty())
    return fail(errc::usage, "This time has no time zone. Add Z for UTC, or an offset such as +01:00.");
  if (in.rest == "z" || in.rest == "utc" || in.rest == "gmt")
    return *date + *clock;
  const bool east = in.rest[0] == '+';
  const auto offset = in.skip("+-") ? in.clock_ms() : std::nullopt;
  if (!offset || !in.rest.empty())
    return fail(errc::usage, "A time zone is Z or an offset such as +01:00 (in a URL, write + as %2B).");
  return std::max<std::int64_t>(0, *date + *clock + (east ? -*offset : *offset));
}

result<std::int64_t> numeric_time(std::string_view digits) {
  if (digits.size() == 8)
    return calendar_time(digits);
  const auto number = parse_number(digits);
  if (!number || *number > INT64_MAX)
    return fail(errc::usage, time_forms);
  // 202611211000 is a time in 2026 without its zone, and as milliseconds it is in 1976.
  const bool like_a_date = (digits.size() == 12 || digits.size() == 14) && digits.starts_with("20");
  if (*number != 0 && (digits.size() < 8 || like_a_date))
    return fail(errc::usage, std::string{"This number is ambiguous. "} + time_forms);
  return static_cast<std::int64_t>(*number) * (digits.size() < 12 ? 1000 : 1);
}

result<std::int64_t> typed_time(std::string_view text, std::int64_t now_ms) {
  const auto lower = ascii_lower(text);
  constexpr std::int64_t day_ms = 86'400'000;
  if (lower == "latest")
    return now_ms;
  if (lower == "yesterday") // as its date
    return std::max<std::int64_t>(0, now_ms / day_ms - 1) * day_ms;
  if (is_decimal(text))
    return numeric_time(text);
  if (auto ago = parse_duration(text.substr(0, text.size() - (lower.ends_with(" ago") ? 4 : 0))))
    return std::max<std::int64_t>(0, now_ms - *ago * epoch_seconds * 1000);
  if (text.size() >= 8 && is_decimal(text.substr(0, 4)))
    return calendar_time(lower);
  if (text.size() >= 6 && is_decimal(text.substr(0, 1)) && text.find_first_not_of("0123456789/.-") == text.npos)
    return fail(errc::usage, "The order of day and month is ambiguous. Write the date as 2026-11-21.");
  return fail(errc::usage, time_forms);
}

} // namespace

std::string format_utc(std::int64_t seconds_since_1970, const char* format) {
  const auto seconds = static_cast<std::time_t>(seconds_since_1970);
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  std::array<char, 64> text{};
  return {text.data(), std::strftime(text.data(), text.size(), format, &parts)};
}

std::optional<std::int64_t> parse_utc(const std::string& text, const char* format) {
  std::tm parts{};
  if (::strptime(text.c_str(), format, &parts) == nullptr)
    return std::nullopt;
  return ::timegm(&parts);
}

std::string time_text(std::int64_t seconds_since_1970) {
  return format_utc(seconds_since_1970, "%Y-%m-%dT%H:%M:%SZ");
}

std::string epoch_time_text(epoch at, std::int64_t genesis_seconds) {
  return at == no_epoch ? std::string{} : time_text(genesis_seconds + at.value * epoch_seconds);
}

result<std::int64_t> parse_time(std::string_view text, std::int64_t now_ms) {
  auto time = typed_time(trim_spaces(text), now_ms);
  if (!time)
    time.error().value = text;
  return time;
}

result<std::int64_t> parse_api_time(std::string_view text, std::int64_t now_ms) {
  if (auto number = parse_number(text))
    return static_cast<std::int64_t>(*number);
  auto time = parse_time(text, now_ms);
  if (!time)
    time.error().code = errc::invalid_argument;
  return time;
}

} // namespace weir
