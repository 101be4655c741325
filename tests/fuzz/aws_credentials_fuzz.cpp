// The input is an S3 credentials file, and a file name.
#include "messages/types/text.hpp"
#include "storage/datasets/aws_credentials.hpp"
#include "storage/datasets/name_escape.hpp"
#include "tests/fuzz/fuzz.hpp"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace weir;
  const auto text = fuzz::text_of(data, size);
  for (const auto* profile : {"", "archive"})
    if (const auto who = datasets::parse_aws_credentials(text, profile))
      fuzz::require(!who->access_key.empty()
                    && (who->access_key + who->session_token).find_first_of("\r\n") == std::string::npos);
  const auto escaped = datasets::escape_name(text);
  fuzz::require(is_utf8(escaped) && datasets::unescape_name(escaped) == text);
  return 0;
}
