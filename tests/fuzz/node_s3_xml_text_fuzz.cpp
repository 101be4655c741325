#include "node/api/s3/xml_writer.hpp"
#include "storage/ipld/utf8.hpp"
#include "tests/fuzz/fuzz.hpp"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace weir;
  const std::string text{fuzz::text_of(data, size)};
  const auto shown = api::s3::representable_in_xml(text);
  fuzz::require(ipld::valid_utf8(shown) && api::s3::representable_in_xml(shown) == shown);
  fuzz::require(api::s3::restore_from_xml(text).size() <= size);
  if (ipld::valid_utf8(text) && text.find_first_of(std::string_view{"%\0", 2}) == std::string::npos) // as in a key
    fuzz::require(api::s3::restore_from_xml(shown) == text);
  return 0;
}
