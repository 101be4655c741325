#include "adapters/http/multipart.hpp"

#include "messages/types/text.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace weir::http {

namespace {

std::string media_type_in(std::string_view content_type) {
  return ascii_lower(trimmed(content_type.substr(0, content_type.find(';'))));
}

/// Removes a token or a quoted string from the front of `rest`.
std::string take_parameter_value(std::string_view& rest) {
  rest = trimmed(rest);
  if (!rest.starts_with('"')) {
    const auto token = rest.substr(0, rest.find(';'));
    rest.remove_prefix(token.size());
    return std::string{trimmed(token)};
  }
  std::string value;
  std::size_t at = 1;
  for (; at < rest.size() && rest[at] != '"'; ++at) {
    // Browsers do not escape backslashes, so one stays unless it precedes a quote or another backslash.
    if (rest[at] == '\\' && at + 1 < rest.size() && (rest[at + 1] == '"' || rest[at + 1] == '\\'))
      ++at;
    value += rest[at];
  }
  rest.remove_prefix(std::min(at + 1, rest.size()));
  return value;
}

} // namespace

std::optional<std::string> header_parameter(std::string_view value, std::string_view name) {
  for (auto separator = value.find(';'); separator != value.npos; separator = value.find(';')) {
    value.remove_prefix(separator + 1);
    const auto equals = value.find_first_of("=;");
    if (equals == value.npos || value[equals] == ';')
      continue;
    const auto key = trimmed(value.substr(0, equals));
    value.remove_prefix(equals + 1);
    auto found = take_parameter_value(value);
    if (same_name(key, name))
      return found;
  }
  return std::nullopt;
}

result<std::string> multipart_boundary(std::string_view content_type) {
  constexpr std::size_t max_boundary = 200;
  auto boundary = header_parameter(content_type, "boundary").value_or("");
  if (media_type_in(content_type) != "multipart/form-data" || boundary.empty() || boundary.size() > max_boundary
      || boundary.find_first_of("\r\n") != boundary.npos)
    return fail(errc::invalid_argument, "The Content-Type must be multipart/form-data with a boundary.",
                std::string{content_type.substr(0, max_boundary)});
  return boundary;
}

multipart_parser::multipart_parser(std::string_view boundary, callbacks to)
    : delimiter_{std::string{"\r\n--"}.append(boundary)}, to_{std::move(to)} {}

status multipart_parser::feed(bytes_view data) {
  for (auto input = as_text(data); state_ && !input.empty() && stage_ != stage::epilogue;) {
    if (stage_ == stage::boundary_line)
      state_ = read_boundary_line(input);
    else if (stage_ == stage::header)
      state_ = read_header(input);
    else
      state_ = read_body(input);
  }
  return state_;
}

status multipart_parser::finish() const {
  if (state_ && stage_ != stage::epilogue)
    return fail(errc::malformed, "The multipart body ends before its closing boundary.");
  return state_;
}

status multipart_parser::emit(std::string_view data) const {
  return stage_ == stage::body && !data.empty() ? to_.data(as_bytes(data)) : status{};
}

/// The delimiter has a CR only at its start, so a failed match cannot contain the start of another.
status multipart_parser::read_body(std::string_view& input) {
  const std::string_view delimiter = delimiter_;
  if (matched_ == 0) {
    const void* found = ::memmem(input.data(), input.size(), delimiter.data(), delimiter.size());
    auto end = found != nullptr ? static_cast<std::size_t>(static_cast<const char*>(found) - input.data()) : input.npos;
    if (end == input.npos) {
      const auto tail = input.size() - std::min(input.size(), delimiter.size());
      const auto last = input.substr(tail).rfind('\r');
      end = last != input.npos && delimiter.starts_with(input.substr(tail + last)) ? tail + last : input.size();
    }
    WEIR_CHECK(emit(input.substr(0, end)));
    input.remove_prefix(end);
  }
  const auto expected = delimiter.substr(matched_, input.size());
  if (!input.starts_with(expected))
    return emit(delimiter.substr(0, std::exchange(matched_, 0)));
  input.remove_prefix(expected.size());
  matched_ += expected.size();
  if (matched_ < delimiter.size())
    return {};
  matched_ = 0;
  return std::exchange(stage_, stage::boundary_line) == stage::body ? to_.end() : status{};
}

status multipart_parser::read_boundary_line(std::string_view& input) {
  constexpr std::size_t max_padding = 256;
  line_ += input.front();
  input.remove_prefix(1);
  const auto rest = std::string_view{line_}.substr(std::min(line_.find_first_not_of(" \t"), line_.size()));
  if (line_ == "--" || rest == "\r\n") {
    stage_ = line_ == "--" ? stage::epilogue : stage::header;
    line_.clear();
  } else if (line_.size() > max_padding || !(line_ == "-" || rest.empty() || rest == "\r")) {
    return fail(errc::malformed, "A multipart boundary must be followed by a line break or by two hyphens.");
  }
  return {};
}

status multipart_parser::read_header(std::string_view& input) {
  const auto newline = input.find('\n');
  const auto piece = input.substr(0, newline == input.npos ? newline : newline + 1);
  input.remove_prefix(piece.size());
  header_bytes_ += piece.size();
  if (header_bytes_ > max_part_header)
    return fail(errc::too_large, "The header of a multipart part is too long.", {},
                std::to_string(max_part_header) + " bytes");
  line_ += piece;
  if (newline == input.npos)
    return {};
  const auto line = std::exchange(line_, {});
  if (line == "\r\n")
    return begin_part();
  const auto colon = line.find(':');
  if (colon == line.npos || colon == 0 || !line.ends_with("\r\n"))
    return fail(errc::malformed, "A header line of a multipart part must have the form `Name: value`.");
  const auto value = std::string_view{line}.substr(colon + 1, line.size() - colon - 3);
  fields_.add(line.substr(0, colon), std::string{trimmed(value)});
  return {};
}

status multipart_parser::begin_part() {
  const auto disposition = fields_.get("Content-Disposition").value_or("");
  multipart_part part{header_parameter(disposition, "name").value_or(""),
                      header_parameter(disposition, "filename"),
                      media_type_in(fields_.get("Content-Type").value_or("")),
                      {}};
  part.fields = std::exchange(fields_, {});
  header_bytes_ = 0;
  stage_ = stage::body;
  return to_.begin(part);
}

} // namespace weir::http
