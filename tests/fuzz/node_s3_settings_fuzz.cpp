// The input is the XML of CORS rules or lifecycle rules. What is accepted must read back as it was written.
#include "node/api/s3/settings/cors_rules.hpp"
#include "node/api/s3/settings/lifecycle_rules.hpp"
#include "tests/fuzz/fuzz.hpp"

#include <pugixml.hpp>

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace weir;
  using namespace api::s3;
  if (const auto rules = stored_cors_rules(fuzz::text_of(data, size)); !rules.empty()) {
    fuzz::require(stored_cors_rules(write_cors_rules(rules).take()).size() == rules.size());
    fuzz::require(!cors_headers(rules, {rules[0].origins[0], rules[0].methods[0]}).empty());
  }
  constexpr auto options = pugi::parse_default | pugi::parse_ws_pcdata_single;
  pugi::xml_document document;
  refusal refuse_as;
  if (!document.load_buffer(data, size, options))
    return 0;
  const auto parsed = parse_lifecycle(document.document_element(), refuse_as);
  if (!parsed)
    return 0;
  const auto written = write_lifecycle(*parsed).take();
  fuzz::require(static_cast<bool>(document.load_buffer(written.data(), written.size(), options)));
  const auto again = parse_lifecycle(document.document_element(), refuse_as);
  fuzz::require(again && write_lifecycle(*again).take() == written);
  return 0;
}
