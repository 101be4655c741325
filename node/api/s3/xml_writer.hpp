#pragma once
// Writes the XML of S3 responses. Unlike pugixml's writer it escapes a carriage return, which a key may contain and
// which a parser would otherwise change into a line feed.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace weir::api::s3 {

/// Percent-encodes the bytes that XML 1.0 cannot hold even as a reference: control characters other than tab, line
/// feed and carriage return, U+FFFE, U+FFFF, and invalid UTF-8.
std::string representable_in_xml(std::string_view text);
/// Reverses `representable_in_xml` for valid UTF-8. Other percent signs stay as they are.
std::string restore_from_xml(std::string_view text);

/// Element names must outlive the writer.
class xml_writer {
public:
  explicit xml_writer(std::string_view root) {
    open(root, root == "Error" || root == "PostResponse" ? "" : R"( xmlns="http://s3.amazonaws.com/doc/2006-03-01/")");
  }

  xml_writer& open(std::string_view name, std::string_view attributes = {}) {
    out_.append("<").append(name).append(attributes).append(">");
    open_.push_back(name);
    return *this;
  }
  xml_writer& close() {
    out_.append("</").append(open_.back()).append(">");
    open_.pop_back();
    return *this;
  }
  xml_writer& text(std::string_view name, std::string_view value) {
    open(name);
    for (const unsigned char c : representable_in_xml(value))
      if (c < ' ' || c == '<' || c == '>' || c == '&')
        out_.append("&#").append(std::to_string(c)).append(";");
      else
        out_ += static_cast<char>(c);
    return close();
  }
  xml_writer& number(std::string_view name, std::uint64_t value) { return text(name, std::to_string(value)); }
  xml_writer& flag(std::string_view name, bool value) { return text(name, value ? "true" : "false"); }
  /// Writes nothing for an empty value.
  xml_writer& optional(std::string_view name, std::string_view value) {
    return value.empty() ? *this : text(name, value);
  }
  xml_writer& owner(std::string_view element, std::string_view name) {
    return open(element).text("ID", name).text("DisplayName", name).close();
  }

  /// Closes the elements that are open.
  std::string take() {
    while (!open_.empty())
      close();
    return std::move(out_);
  }

private:
  std::string out_ = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
  std::vector<std::string_view> open_;
};

} // namespace weir::api::s3
