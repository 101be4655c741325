#include "node/operations/resolve/name_syntax.hpp"

#include "messages/types/cid_text.hpp"
#include "messages/types/text.hpp"
#include "messages/types/times.hpp"

namespace weir::api {

name_parts split_name(std::string_view text) {
  constexpr std::string_view s3_prefix = "s3://";
  name_parts parts;
  parts.is_collection = text.starts_with(s3_prefix);
  parts.whole = parts.is_collection ? text.substr(s3_prefix.size()) : strip_ipfs_prefix(text);
  if (const auto id = cid::parse(parts.whole); id && parts.whole.find('/') != std::string::npos)
    parts.whole = id->text(); // a CID in base 64 can contain slashes
  const auto slash = parts.whole.find('/');
  parts.head = parts.whole.substr(0, slash);
  if (slash != std::string::npos)
    parts.path = parts.whole.substr(slash + 1);
  parts.path.erase(parts.path.find_last_not_of('/') + 1);
  if (const auto at = parts.head.rfind('@'); at != std::string::npos && at > 0) {
    parts.dated_name = parts.head.substr(0, at);
    parts.time = parts.head.substr(at + 1);
  }
  return parts;
}

result<unix_ms> parse_name_time(std::string_view text, unix_ms now, std::int64_t utc_offset_s) {
  constexpr std::int64_t day_ms = 86'400'000;
  const bool is_day = !day_of_name_time(text).empty();
  const auto offset_ms = is_day ? utc_offset_s * 1000 : 0;
  const auto time = parse_time(text, now.value + offset_ms);
  if (!time)
    return fail(errc::invalid_argument, time.error().message, time.error().value);
  return unix_ms{is_day ? *time + day_ms - 1 - offset_ms : *time};
}

std::string day_of_name_time(std::string_view text) {
  if (ascii_lower(trim_spaces(text)) == "yesterday")
    return "yesterday";
  const auto time = parse_time(text, 0), midnight = parse_time(std::string{text} + "T00:00Z", 0);
  return time && midnight && *midnight == *time ? format_utc(*time / 1000, "%Y-%m-%d") : "";
}

bool is_previous_run_time(std::string_view text) {
  return ascii_lower(trim_spaces(text)) == "previous";
}

bool is_whole_run_time(std::string_view text) {
  return ascii_lower(trim_spaces(text)) == "whole";
}

bool is_latest_time(std::string_view text) {
  return ascii_lower(trim_spaces(text)) == "latest";
}

} // namespace weir::api
