#include "adapters/s3/s3_xml.hpp"

#include <array>
#include <utility>

namespace weir::clients {

namespace {

constexpr std::array<std::pair<std::string_view, char>, 5> entities{
    {{"&lt;", '<'}, {"&gt;", '>'}, {"&quot;", '"'}, {"&apos;", '\''}, {"&amp;", '&'}}};

} // namespace

pugi::xml_document parse_xml(std::string_view text) {
  pugi::xml_document document;
  if (!document.load_buffer(text.data(), text.size(), pugi::parse_default | pugi::parse_ws_pcdata_single))
    document.reset();
  return document;
}

std::string xml_text(std::string_view text, std::string_view name) {
  return parse_xml(text).find_node([name](const pugi::xml_node& node) { return node.name() == name; }).child_value();
}

std::string xml_escape(std::string_view text) {
  std::string out;
  for (char c : text) {
    std::string_view as{&c, 1};
    for (const auto& [entity, meaning] : entities)
      if (c == meaning)
        as = entity;
    out += as;
  }
  return out;
}

} // namespace weir::clients
