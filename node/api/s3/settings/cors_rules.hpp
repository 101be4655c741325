#pragma once
// The CORS rules of a bucket. https://docs.aws.amazon.com/AmazonS3/latest/userguide/ManageCorsUsing.html
#include "adapters/http/headers.hpp"
#include "node/api/s3/errors.hpp"
#include "node/api/s3/xml_writer.hpp"

namespace pugi {
class xml_node;
}

namespace weir::api::s3 {

inline constexpr std::size_t max_cors_rules = 100;

struct cors_rule {
  std::string id;
  std::vector<std::string> origins, methods, headers; ///< an origin or a header can have one `*`
  std::vector<std::string> exposed_headers;
  std::optional<std::uint64_t> max_age_s;

  friend bool operator==(const cors_rule&, const cors_rule&) = default;
};

/// `root` is the element CORSConfiguration.
result<std::vector<cors_rule>> parse_cors_rules(const pugi::xml_node& root, refusal& refuse_as);
xml_writer write_cors_rules(const std::vector<cors_rule>& rules);
/// Reads what `write_cors_rules` wrote. Any other text allows nothing.
std::vector<cors_rule> stored_cors_rules(std::string_view text);

struct cors_request {
  std::string origin, method;
  std::string headers{}; ///< of a preflight request: a list with commas
};
/// The response headers of the first rule that allows the request; empty if none does.
http::headers cors_headers(const std::vector<cors_rule>& rules, const cors_request& request);

} // namespace weir::api::s3
