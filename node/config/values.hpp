#pragma once
// What the text of a setting becomes: each `into_…` checks it and puts it in
// its place. errc::invalid_argument says what is right, with an example.
#include "messages/types/result.hpp"
#include "messages/types/token_amount.hpp"

#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace weir {

/// For what has a parser of its own.
template <class Value>
status into(Value& place, result<Value> parsed) {
  WEIR_TRY(place, std::move(parsed));
  return {};
}

status into_switch(bool& flag, const std::string& text);
status into_switch(std::optional<bool>& flag, const std::string& text);
status into_choice(std::string& value, const std::string& text, std::initializer_list<std::string_view> choices);
/// HOST:PORT.
status into_address(std::string& where, const std::string& text);
status into_http_url(std::string& value, const std::string& text);
/// In a configuration file no shell puts the home folder for "~".
status into_path(std::string& path, const std::string& text);
/// Folders that are there, with ":" between them. Links are resolved now, so that what is below can be told by its
/// name.
status into_folders(std::string& folders, const std::string& text);
status into_piece_size(std::uint64_t& size, const std::string& text);
/// At most 1 MiB.
status into_small_block(std::uint64_t& size, const std::string& text);
/// A rate, such as "2MiB" or "20Mbit"; 0 for no limit.
status into_rate_limit(std::uint64_t& limit, const std::string& text);
/// Not less than nothing.
status into_gift(token_amount& sum, const std::string& text);
/// Above zero.
status into_max_fee(token_amount& fee, const std::string& text);

/// The help of a setting with its default.
std::string setting_help(const struct setting& s);
/// The keys of a section, each with its help.
using key_descriptions = std::vector<std::pair<std::string, std::string>>;
key_descriptions hot_layer_keys();
key_descriptions scheduler_keys();
/// The name of a section has 1 to 64 of a-z, 0-9 and "-". `kind` names the section in the error.
status check_section_name(std::string_view kind, std::string_view name);

/// errc::usage: `sentence`, and which of `names` may have been meant.
error unknown_name(std::string sentence, std::string_view name, std::span<const std::string_view> names);

} // namespace weir
