// token ls, new, rm.
#include "adapters/json/writer.hpp"
#include "node/cli/commands/shared.hpp"

namespace weir::cli {

namespace {

int token_ls(context& c) {
  return list_items(c, "/tokens", {}, {"NAME", "OWNER", "ADMIN"}, [](const json::value& t) {
    return std::vector<std::string>{t["name"].text, t["owner"].text, t["admin"].boolean() ? "yes" : ""};
  });
}

int token_new(context& c) {
  const auto& g = c.given();
  json::writer w;
  w.begin_object().member("name", c.argument(0)).member("admin", g.has("admin"));
  if (g.has("owner"))
    w.member("owner", g.get("owner"));
  if (g.has("expires"))
    w.member("expires", g.get("expires"));
  w.end_object();
  return show_answer(c, c.node().send("POST", "/tokens", w.take()), "token");
}

int token_rm(context& c) {
  return c.done(c.node().send("DELETE", "/tokens/" + coded(c.argument(0))));
}

} // namespace

std::vector<command> token_commands() {
  return {
      {"token ls", "", "List access tokens, without their text.", "weir token ls", {}, 0, 0, token_ls},
      {"token new",
       "NAME",
       "Make an access token; it is shown once.",
       "weir token new laptop",
       {{"owner", "USER", "whose contents it sees; the name otherwise"},
        {"admin", "", "may do everything"},
        {"expires", "DURATION", "for so long"}},
       1,
       1,
       token_new},
      {"token rm", "NAME", "Revoke an access token at once.", "weir token rm laptop", {}, 1, 1, token_rm},
  };
}

} // namespace weir::cli
