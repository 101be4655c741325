// The input is a request target and then header lines.
#include "node/api/s3/payload.hpp"
#include "tests/fuzz/fuzz.hpp"

#include <sstream>

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace weir;
  std::istringstream lines{std::string{fuzz::text_of(data, size)}};
  http::request r;
  r.verb_name = "GET";
  std::getline(lines, r.raw_target);
  const auto target = http::split_target(r.raw_target);
  if (!target)
    return 0;
  r.path = r.raw_path = target->path;
  r.params = http::query::parse(target->query).value_or({});
  for (std::string name, value; std::getline(lines, name, ':') && std::getline(lines, value);)
    r.fields.add(name, value);

  api::s3::refusal refusal;
  const auto claimed = api::s3::parse_signature(r, refusal);
  if (!claimed)
    return 0;
  fuzz::require(
      !api::s3::verify_signature(r, *claimed, "a secret that signed no input", claimed->valid_from, {}, refusal));
  if (const auto payload = api::s3::payload_reader::create(r, claimed->payload_hash, {}, true, refusal))
    if ((*payload)->feed({data, size}, [](bytes_view) {}))
      (void)(*payload)->finish({});
  return 0;
}
