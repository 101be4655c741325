#include "storage/datasets/aws_credentials.hpp"

#include "messages/types/text.hpp"

#include <algorithm>
#include <map>

namespace weir::datasets {

namespace aws_file {

using profiles = std::map<std::string, aws_credentials>;

error malformed(const std::string& message) {
  return fail(errc::malformed, message);
}

std::string_view without_prefix(std::string_view text, std::string_view prefix) {
  return text.starts_with(prefix) ? trim_spaces(text.substr(prefix.size())) : text;
}

/// Removes a comment and quotes. Neither keys nor tokens contain spaces.
result<std::string> value_of(std::string_view text) {
  for (const auto* comment : {" #", "\t#", " ;", "\t;"})
    text = text.substr(0, text.find(comment));
  text = trim_spaces(text);
  if (text.size() > 1 && text.front() == text.back() && (text.front() == '"' || text.front() == '\''))
    text = text.substr(1, text.size() - 2);
  if (std::ranges::any_of(text, [](char c) { return c <= ' ' || c > '~'; }))
    return malformed("The value has a space or a character that is not ASCII.");
  return std::string{text};
}

status read_line(std::string_view line, std::string& section, profiles& found) {
  if (line.empty() || line.front() == '#' || line.front() == ';')
    return {};
  if (const auto end = line.find(']'); line.front() == '[' && end != std::string_view::npos) {
    section = without_prefix(trim_spaces(line.substr(1, end - 1)), "profile ");
    return {};
  }
  const auto separator = line.find_first_of("=:");
  if (separator == std::string_view::npos)
    return malformed("Expected [PROFILE] or KEY = VALUE.");
  const auto key = ascii_lower(without_prefix(trim_spaces(line.substr(0, separator)), "export "));
  auto& who = found[section];
  auto* field = key == "aws_access_key_id"       ? &who.access_key
                : key == "aws_secret_access_key" ? &who.secret_key
                : key == "aws_session_token"     ? &who.session_token
                                                 : nullptr;
  if (field == nullptr)
    return {};
  WEIR_TRY(auto value, value_of(line.substr(separator + 1)));
  if (!field->empty() && *field != value)
    return malformed("The profile has another value for " + key + " already.");
  *field = std::move(value);
  return {};
}

result<aws_credentials> read_pair(std::string_view raw) {
  WEIR_TRY(const auto text, single_line(raw, "A credentials file without aws_access_key_id"));
  const auto line = without_prefix(text, "basic:");
  const auto colon = line.find(':');
  if (colon == 0 || colon == std::string_view::npos
      || std::ranges::any_of(line, [](char c) { return static_cast<std::uint8_t>(c) < 0x20 || c == 0x7f; }))
    return malformed(
        "S3 credentials must be one line ACCESS-KEY:SECRET-KEY, or have the format of ~/.aws/credentials.");
  return aws_credentials{std::string{line.substr(0, colon)}, std::string{line.substr(colon + 1)}};
}

} // namespace aws_file

result<aws_credentials> parse_aws_credentials(std::string_view raw, const std::string& profile) {
  WEIR_TRY(const auto text, decode_text(raw));
  if (ascii_lower(text).find("aws_access_key_id") == std::string::npos)
    return aws_file::read_pair(raw);
  aws_file::profiles found;
  std::string section = "default";
  std::string_view rest = text;
  for (std::size_t number = 1; !rest.empty(); ++number) {
    const auto line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    if (const auto read = aws_file::read_line(trim_spaces(line), section, found); !read)
      return at_line(read.error(), number, "credentials file");
  }
  const auto chosen =
      profile.empty() && found.size() == 1 ? found.begin() : found.find(profile.empty() ? "default" : profile);
  if (chosen == found.end())
    return aws_file::malformed(
        "The credentials file has no profile [" + (profile.empty() ? "default" : profile)
        + "]. Name one of its profiles with `profile` in [dataset_s3], or --profile for a vault.");
  if (chosen->second.access_key.empty() || chosen->second.secret_key.empty())
    return aws_file::malformed("The profile needs both aws_access_key_id and aws_secret_access_key.");
  return chosen->second;
}

} // namespace weir::datasets
