// token ls, new, rm; dashboard.
#include "actors/support/service/access.hpp"
#include "adapters/json/build.hpp"
#include "node/cli/secret_input.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/credential_output.hpp"
#include "node/cli/support/link_base.hpp"

#include <algorithm>

namespace weir::cli {

namespace {

/// Also says which access the token's owner keeps, because a token and a user can have the same name.
result<int> remove_token(context& c, const api_request& request) {
  const auto tokens = c.node().get("/tokens").value_or({})["items"].items;
  const auto token = std::ranges::find(tokens, c.argument(0), [](const json::value& t) { return t["name"].text; });
  const auto owner = token == tokens.end() ? "" : (*token)["owner"].text;
  const auto others = std::ranges::count(tokens, owner, [](const json::value& t) { return t["owner"].text; }) - 1;
  const bool has_account = !owner.empty() && c.node().get("/users/" + coded(owner));
  WEIR_TRY(const int code, as_removal("token", "name")(c, request));
  if (has_account)
    c.note("The user " + owner + " keeps the account and " + counted(static_cast<std::size_t>(others), "other key")
           + ". To end that access, run `weir user disable " + owner + "`.");
  else if (others > 0)
    c.note("The owner " + owner + " keeps " + counted(static_cast<std::size_t>(others), "other token") + ".");
  return code;
}

/// A token that expires makes an ordinary admin token.
result<json::value> create_link_token(context& c, const json::value& session) {
  auto request = json::object({{"name", "dashboard-" + make_uuid().substr(0, 8)}, {"admin", true}});
  const auto without_expiry = request.dump();
  member_at(request, "expires") = json_string("1d");
  if (session["expires"].i64() == 0)
    member_at(request, "signIn") = json::scalar(true);
  auto made = c.node().send("POST", "/tokens", request.dump());
  const bool ends_sooner =
      !made && made.error().code == errc::forbidden && session["maxExpires"].i64().value_or(0) != 0;
  return ends_sooner ? c.node().send("POST", "/tokens", without_expiry) : made;
}

/// The link has a token of its own, in the fragment, which a browser sends to no server.
result<int> print_dashboard_link(context& c) {
  WEIR_TRY(const auto session, c.node().get("/session"));
  auto url = link_base(c) + "/";
  if (session["signedIn"].boolean() && session["admin"].boolean()) {
    WEIR_TRY(const auto made, create_link_token(c, session));
    url += "#/signin?token=" + made["token"].text;
    restrict_output_file();
    c.note(fill("Until {expires:time}, this link signs in anyone who has it as the operator.", made));
    if (session["expires"].i64() != 0)
      c.note("warning: keys that are created after this sign-in end with it. For lasting ones, run this command with "
             "an admin token that does not expire, or log in with a password.");
  }
  return c.print(json::object({{"url", url}}), url);
}

column scope_column(const char* heading, std::uint32_t scopes) {
  return {heading, [scopes](const json::value& token) { return token["scopes"].u64() == scopes ? "yes" : ""; }};
}

} // namespace

std::vector<command> token_commands() {
  return {
      {"dashboard", "Print the dashboard's URL. If the operator needs a token, it is a sign-in link that lasts a day.",
       "", print_dashboard_link},
      api_command("token ls", "tokens.list", "",
                  as_table({{"NAME", "{name}"},
                            {"OWNER", "{owner}"},
                            {"ADMIN", "{admin:yes}"},
                            scope_column("APPEND-ONLY", append_scopes),
                            scope_column("METRICS", metrics_scope),
                            expiry_column(),
                            {"MAKER", "{maker}"}})),
      api_command("token new NAME", "tokens.create", "laptop", as_new_credential("{token}"))
          .with_summary("Create an access token. It is shown only once."),
      api_command("token rm NAME", "tokens.revoke", "laptop", remove_token, {dry_run_option})
          .with_summary("Revoke a token, and the S3 keys and share links that it created."),
  };
}

} // namespace weir::cli
