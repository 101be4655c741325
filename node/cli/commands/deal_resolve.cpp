// deal resolve: the operator settles a deal whose fate is unknown.
#include "adapters/json/writer.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/cli/units.hpp"

namespace weir::cli {

namespace {

int deal_resolve(context& c) {
  const auto& given = c.given();
  if (given.has("id") == given.has("replace"))
    return c.fail(fail(errc::usage, "Give either --id DEAL_ID or --replace."));
  json::writer w;
  w.begin_object();
  if (given.has("id")) {
    auto id = parse_number(given.get("id"));
    if (!id)
      return c.fail(id.error());
    w.member("dealId", *id);
  } else {
    w.member("replace", true);
  }
  w.end_object();
  return show_answer(c, c.node().send("POST", "/deals/" + coded(c.argument(0)) + "/resolve", w.take()), "state");
}

} // namespace

std::vector<command> deal_resolve_commands() {
  return {{"deal resolve",
           "UUID",
           "Settle a deal whose fate is unknown.",
           "weir deal resolve 0c1c… --id 91234567",
           {{"id", "DEAL_ID", "it is on chain under this id, which is verified"},
            {"replace", "", "it is not on chain: fail it and make another deal; if it is there, both are paid"}},
           1,
           1,
           deal_resolve}};
}

} // namespace weir::cli
