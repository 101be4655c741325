#pragma once
// The XML of S3's responses and requests.
#include <string>
#include <string_view>

#include <pugixml.hpp>

namespace weir::clients {

/// Empty unless the text is a complete document.
pugi::xml_document parse_xml(std::string_view text);
/// The text of the first element with this name in the document; empty if there is none.
std::string xml_text(std::string_view text, std::string_view name);
std::string xml_escape(std::string_view text);

} // namespace weir::clients
