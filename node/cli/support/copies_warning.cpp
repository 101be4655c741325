#include "node/cli/support/copies_warning.hpp"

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

void warn_of_plain_data(context& c, const std::string& choice) {
  if (choice == "on")
    return;
  if (choice != "off")
    if (const auto settings = c.node().get("/encryption"); !settings || (*settings)["encrypt"].boolean())
      return;
  if (c.node().get("/node").value_or({})["chain"]["problem"]["code"].text == to_string(errc::no_network))
    return;
  c.note("warning: new files of this collection go to providers unencrypted, where anyone can download them. `weir "
         "sync --encrypt` changes that.");
}

} // namespace weir::cli
