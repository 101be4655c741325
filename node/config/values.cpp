#include "node/config/values.hpp"

#include "adapters/http/url.hpp"
#include "messages/support/rate_limiter.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "storage/pieces/piece_tree.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace weir {

status into_switch(bool& flag, const std::string& t) {
  const auto word = ascii_lower(trim_spaces(t));
  if (word != "true" && word != "false")
    return fail(errc::invalid_argument, "The value must be true or false.", t);
  flag = word == "true";
  return {};
}

status into_switch(std::optional<bool>& flag, const std::string& t) {
  bool is_on = false;
  WEIR_CHECK(into_switch(is_on, t));
  flag = is_on;
  return {};
}

status into_address(std::string& where, const std::string& t) {
  auto colon = t.rfind(':');
  if (colon == t.npos || colon == 0)
    return fail(errc::invalid_argument,
                "The address must be HOST:PORT, as in 127.0.0.1:3004. Port 0 selects a free port.", t);
  WEIR_TRY(auto port, parse_number(std::string_view{t}.substr(colon + 1)));
  if (port > 65535)
    return fail(errc::invalid_argument, "The port must be between 0 and 65535.", t, "65535");
  where = trim_spaces(t);
  return {};
}

status into_choice(std::string& value, const std::string& t, std::initializer_list<std::string_view> choices) {
  const auto word = ascii_lower(trim_spaces(t));
  if (std::find(choices.begin(), choices.end(), word) == choices.end())
    return fail(errc::invalid_argument, "The value must be one of " + join_with(choices, ", ") + ".", t);
  value = word;
  return {};
}

status into_http_url(std::string& value, const std::string& t) {
  bool right = t.starts_with("http://") || t.starts_with("https://");
  if (!right || !http::parse_url(t))
    return fail(errc::invalid_argument, "The value must be an http or https URL, as in http://127.0.0.1:1234/rpc/v1.",
                t);
  value = t;
  return {};
}

status into_path(std::string& path, const std::string& t) {
  path = t;
  if (!t.starts_with('~'))
    return {};
  const char* home = std::getenv("HOME");
  if (home == nullptr || (t.size() > 1 && t[1] != '/'))
    return fail(errc::invalid_argument, "The ~ cannot be expanded. Write the full path.", t);
  path = home + t.substr(1);
  return {};
}

status into_piece_size(std::uint64_t& size, const std::string& t) {
  WEIR_TRY(size, parse_size(t));
  return valid_piece_size(size)
             ? status{}
             : fail(errc::invalid_argument, "The piece size must be a power of two up to 64GiB, as in 32GiB.", t);
}

status into_small_block(std::uint64_t& size, const std::string& t) {
  WEIR_TRY(size, parse_size(t));
  return size <= 1 << 20 ? status{} : fail(errc::invalid_argument, "The size must be at most 1MiB.", t);
}

status into_rate_limit(std::uint64_t& limit, const std::string& t) {
  WEIR_TRY(limit, parse_rate(t == "off" || t == "none" ? "0" : t));
  if (limit != 0 && limit < rate_limiter::min_limit)
    return fail(errc::invalid_argument, "The limit must be at least 32KiB a second, or 0 for none.", t);
  return {};
}

status into_max_fee(token_amount& fee, const std::string& t) {
  WEIR_CHECK(into_gift(fee, t));
  if (fee.zero())
    return fail(errc::invalid_argument, "The fee limit must be above zero, as in 0.07FIL.", t);
  return {};
}

status into_folders(std::string& folders, const std::string& t) {
  folders.clear();
  for (std::size_t at = 0; !t.empty() && at <= t.size();) {
    const auto end = std::min(t.find(':', at), t.size());
    const auto name = t.substr(at, end - at);
    std::error_code code;
    const auto folder = std::filesystem::canonical(name, code);
    if (code || !std::filesystem::is_directory(folder, code))
      return fail(errc::invalid_argument, "The folder does not exist.", name);
    folders += (folders.empty() ? "" : ":") + folder.string();
    at = end + 1;
  }
  return {};
}

status into_gift(token_amount& sum, const std::string& t) {
  WEIR_TRY(sum, token_amount::parse_fil(t));
  return sum.negative() ? status{fail(errc::invalid_argument, "The amount must not be negative.", t)} : status{};
}

status check_section_name(std::string_view kind, std::string_view name) {
  if (!name.empty() && name.size() <= 64
      && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == name.npos)
    return {};
  return fail(errc::invalid_argument, "A " + std::string{kind} + " name must have 1 to 64 of a-z, 0-9 and '-'.",
              std::string{name});
}

error unknown_name(std::string sentence, std::string_view name, std::span<const std::string_view> names) {
  if (auto near = nearest(name, names); !near.empty())
    sentence += " Did you mean '" + near + "'?";
  return fail(errc::usage, std::move(sentence), std::string{name});
}

} // namespace weir
