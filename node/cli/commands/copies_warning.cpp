#include "node/cli/commands/copies_warning.hpp"

namespace weir::cli {

void warn_of_missing_providers(context& c) {
  const auto& given = c.given();
  if (!given.has("copies"))
    return;
  const auto estimate = c.node().get("/estimate"
                                     + query_text({{"size", "1"},
                                                   {"copies", given.get("copies")},
                                                   {"storage", given.get("storage")},
                                                   {"providers", given.get("providers")},
                                                   {"excludeProviders", given.get("exclude-providers")}}));
  if (estimate && (*estimate)["problem"]["code"].text == "no-providers")
    c.note("warning: only " + std::to_string((*estimate)["providers"].items.size()) + " of the " + given.get("copies")
           + " copies can be made with the providers that are eligible now. The data is not safe until more are "
             "found or it wants fewer copies.");
}

} // namespace weir::cli
