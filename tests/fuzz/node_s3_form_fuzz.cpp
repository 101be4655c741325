// The input is a line with the JSON of a policy, and then lines NAME:VALUE with the fields of a form.
#include "messages/types/base64.hpp"
#include "node/api/s3/form/form_policy.hpp"
#include "tests/fuzz/fuzz.hpp"

#include <sstream>

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace weir;
  std::istringstream lines{std::string{fuzz::text_of(data, size)}};
  std::string text;
  std::getline(lines, text);
  http::headers fields{{"policy", base64_encode(as_bytes(text))}};
  for (std::string name, value; std::getline(lines, name, ':') && std::getline(lines, value);)
    fields.add(name, value);

  if (api::s3::form_access_key(fields))
    fuzz::require(!api::s3::verify_form_signature(fields, "a secret that signed no input"));
  api::s3::refusal refusal;
  const auto policy = api::s3::parse_form_policy(fields.joined("policy"), refusal);
  if (policy && api::s3::check_form_fields(*policy, fields, policy->expires))
    fuzz::require(!api::s3::check_form_fields(*policy, fields, unix_ms{policy->expires.value + 1}));
  return 0;
}
