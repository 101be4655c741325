#include "node/support/problem.hpp"

#include "adapters/json/value.hpp"
#include "messages/types/result.hpp"

namespace weir::json {

error read_problem(int status, const std::string& body) {
  auto parsed = parse(body);
  if (!parsed || !parsed->has("code"))
    return fail(errc::protocol, "The server's response is not from Weir. Check --api.",
                "status " + std::to_string(status));
  const auto& document = *parsed;
  return fail(errc_from_name(document["code"].string()), document["detail"].string(), document["value"].string(),
              document["limit"].string());
}

} // namespace weir::json
