// pin add, ls, rm; token ls, new, rm; dashboard.
#include "actors/support/service/access.hpp"
#include "adapters/json/build.hpp"
#include "node/cli/ipfs/ipfs.hpp"
#include "node/cli/secret_input.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/credential_output.hpp"
#include "node/cli/support/link_base.hpp"

#include <algorithm>
#include <set>

namespace weir::cli {

namespace {

result<int> pin_dag(context& c, const api_request& request) {
  constexpr const char* pinned = "{cid}  {mode}  {blocks} blocks, {bytes:size}";
  const auto& g = c.given();
  if (!g.has("fetch")) {
    if (g.has("origin"))
      return fail(errc::usage, "--origin needs --fetch.");
    WEIR_TRY(const auto made, request.send(c));
    if (g.has("public"))
      WEIR_CHECK(publish_cid(c, made["cid"].text, {}));
    return c.print(made, fill(pinned, made));
  }
  WEIR_TRY(const auto queued, start_fetch(c, request.body));
  if (!g.has("wait"))
    return c.print(queued, fill("{cid}  queued", queued));
  progress bar{c.err(), error_is_terminal() && !c.json()};
  WEIR_TRY(const auto fetched, wait_for_fetch(c, bar, queued));
  return c.print(fetched, fill(pinned, fetched));
}

/// Lists the pins, and then the fetches that have not become pins.
result<int> list_pins_and_fetches(context& c, const api_request& request) {
  const std::vector<list_source> sources{{request.path, request.parameters}, {"/fetches", {}}};
  auto mode = [](const json::value& item) { return item[item.has("state") ? "state" : "mode"].text; };
  std::set<std::string> pinned; // a later success hides a failure
  auto is_shown = [&pinned, wanted = c.given().get("cid")](const json::value& item) {
    const auto key = item["cid"].text + "@" + item["owner"].text;
    if (!item.has("state")) {
      pinned.insert(key);
      return true;
    }
    return item["state"].text != "done" && !item["asContent"].boolean() && !pinned.contains(key)
           && (wanted.empty() || item["cid"].text == wanted);
  };
  return list_all(c, sources,
                  {{"CID", "{cid}"},
                   {"MODE", mode},
                   {"BLOCKS", "{blocks}"},
                   {"SIZE", "{bytes:size}"},
                   {"OWNER", "{owner}"},
                   {"NAME", "{name}"}},
                  is_shown);
}

result<int> remove_pin(context& c, const api_request& request) {
  const auto& id = c.argument(0);
  const auto pins = c.node().get("/pins" + query_text({{"cid", id}})); // a token may remove what it may not read
  const auto listed = pins.value_or({});
  const auto owner = c.given().get("owner", owner_of_caller(c.node()).value_or(""));
  std::vector<std::string> left;
  std::string size;
  for (const auto& pin : listed["items"].items)
    if (pin["owner"].text == owner)
      size += fill(" of {blocks} blocks ({bytes:size})", pin);
    else
      left.push_back("a pin of " + pin["owner"].text);
  if (const auto contents = contents_of(c.node(), id))
    left.push_back(counted(contents->size(), "content") + " with this CID");
  if (!c.given().has("dry-run"))
    WEIR_CHECK(request.send(c));
  else if (size.empty())
    return pins ? fail(errc::not_found, "You have no pin of this CID.", id) : pins.error();
  if (c.json() && !c.given().has("dry-run"))
    c.object(one_member("cid", id));
  return report_removal(c, id, "the pin" + size, left);
}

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

std::vector<command> pin_and_token_commands() {
  return {
      api_command("pin add CID", "pins.add", "bafy… --name photos", pin_dag,
                  {{"direct", "", "pin only this block, not the blocks that it links to", false, {}, "mode=direct"},
                   {"fetch", "", "fetch the missing blocks from the IPFS network", false, {}, not_sent},
                   origin_option,
                   {"wait", "", "wait until the fetch has ended, and show its progress", false, {}, not_sent},
                   public_option})
          .with_summary("Pin a DAG, so that rm and offload keep its blocks. It must be local, or be fetched."),
      api_command("pin ls", "pins.list", "", list_pins_and_fetches)
          .with_summary("List your pins, and the fetches that are queued, running or failed. The operator sees all."),
      api_command("pin rm CID", "pins.remove", "photos", remove_pin, {dry_run_option}),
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
