#pragma once
// The syntax of NAME[@TIME][/PATH]. A name may itself contain "@" or "/", so the records decide which split applies.
#include "messages/types/ids.hpp"
#include "messages/types/result.hpp"

#include <string>
#include <string_view>

namespace weir::api {

struct name_parts {
  std::string whole;          ///< the text without a prefix such as /ipfs/ or s3://
  std::string head;           ///< the part before the first slash
  std::string path;           ///< the part after it, without slashes at the end
  std::string dated_name;     ///< the part of `head` before its last "@"; empty if there is none
  std::string time;           ///< the part after that "@"
  bool is_collection = false; ///< the text begins with s3://
};

name_parts split_name(std::string_view text);

/// Reads the TIME of a name as `parse_time` does, except that a date alone, or "yesterday", is the end of that day in
/// the time zone that is `utc_offset_s` ahead of UTC. errc::invalid_argument.
result<unix_ms> parse_name_time(std::string_view text, unix_ms now, std::int64_t utc_offset_s);

/// The date that TIME is, as 2026-11-21, or "yesterday". Empty if it is no whole day.
std::string day_of_name_time(std::string_view text);

bool is_previous_run_time(std::string_view text);
bool is_latest_time(std::string_view text);
bool is_whole_run_time(std::string_view text);

} // namespace weir::api
