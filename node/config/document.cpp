#include "node/config/document.hpp"

#include "adapters/json/syntax.hpp"
#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::json {

result<value> parse_document(std::string_view text, std::string_view file, std::size_t first_line) {
  auto parsed = parse(text);
  if (parsed)
    return parsed;
  auto e = std::move(parsed).error();
  const auto byte = find_syntax_error(text);
  if (!byte) {
    e.message = "In the " + std::string{file} + ", from line " + std::to_string(first_line) + ": " + e.message;
    return e;
  }
  e.value.clear();
  return at_line(e, first_line + static_cast<std::size_t>(std::ranges::count(text.substr(0, *byte - 1), '\n')), file);
}

status object_splitter::between_objects(char c, std::size_t number) {
  if (c == '{') {
    object_ = "{";
    object_line_ = number;
    depth_ = 1;
  } else if (c == (array_line_ == 0 ? '[' : ']')) {
    array_line_ = c == '[' ? number : 0;
  } else if (c != ',' && c != ' ' && c != '\t') {
    return at_line(fail(errc::malformed, "A JSON object or an array of objects is expected here."), number, file_);
  }
  return {};
}

status object_splitter::inside_object(char c) {
  object_ += c;
  if (in_string_) {
    in_string_ = escaped_ || c != '"';
    escaped_ = !escaped_ && c == '\\';
  } else if (c == '"') {
    in_string_ = true;
  } else if (c == '{') {
    ++depth_;
  } else if (c == '}' && --depth_ == 0) {
    WEIR_TRY(auto object, parse_document(object_, file_, object_line_));
    return take_(object, object_line_);
  }
  return {};
}

status object_splitter::add_line(std::string_view line, std::size_t number) {
  for (char c : trim_spaces(line))
    WEIR_CHECK(depth_ == 0 ? between_objects(c, number) : inside_object(c));
  if (depth_ > 0)
    object_ += '\n';
  if (in_string_)
    return at_line(fail(errc::malformed, "A quote is not closed."), number, file_);
  if (object_.size() > max_text)
    return at_line(fail(errc::too_large, "The object is too large.", {}, std::to_string(max_text)), object_line_,
                   file_);
  return {};
}

status object_splitter::finish() const {
  if (depth_ == 0 && array_line_ == 0)
    return {};
  return at_line(fail(errc::malformed, "The object or array that begins here is not closed. Is the file cut short?"),
                 depth_ > 0 ? object_line_ : array_line_, file_);
}

} // namespace weir::json
