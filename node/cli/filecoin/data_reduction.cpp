#include "node/cli/filecoin/data_reduction.hpp"

#include "adapters/json/build.hpp"

namespace weir::cli {

namespace {

result<int> run_data_reduction(context& c) {
  const auto choice = c.given().arguments.empty() ? std::string{} : c.argument(0);
  if (!c.given().arguments.empty() && choice != "on" && choice != "off")
    return fail(errc::usage, "Give on or off, or nothing to show the setting.", choice);
  WEIR_TRY(const auto now, choice.empty() ? c.node().get("/data-reduction")
                                          : c.node().send("PUT", "/data-reduction",
                                                          json::object({{"enabled", choice == "on"}}).dump()));
  if (c.json()) {
    c.object(now);
    return 0;
  }
  c.line(now["enabled"].boolean() ? "Data reduction is on for new encrypted data in warm storage."
                                  : "Data reduction is off.");
  if (const auto rented = rented_size_text(now); !rented.empty())
    c.line("The node rents " + rented + ".");
  if (choice == "on")
    c.note("Replace your saved copies of rescue.py: those of earlier releases cannot read the new pieces.");
  return 0;
}

} // namespace

std::string rented_size_text(const json::value& reduction) {
  const auto& sizes = reduction["sizes"];
  if (sizes["rented"].u64().value_or(0) == 0)
    return "";
  return fill("{rented:size} in all warm copies", sizes)
         + (sizes["uncompressed"].u64() == sizes["rented"].u64()
                ? ""
                : fill(", which would be {uncompressed:size} uncompressed", sizes));
}

std::vector<command> data_reduction_commands() {
  return {{"data-reduction [SETTING]",
           "Show whether the node stores fewer bytes in new encrypted warm pieces, or turn that on or off. SETTING is "
           "on or off. "
           "Existing pieces stay as they are.",
           "on", run_data_reduction}};
}

} // namespace weir::cli
