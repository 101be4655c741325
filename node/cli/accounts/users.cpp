// user: accounts, their API keys and invitations.
#include "actors/accounts/credentials/invitation_codes.hpp"
#include "actors/model/accounts/user_limits.hpp"
#include "messages/types/units.hpp"
#include "node/cli/accounts/login.hpp"
#include "node/cli/accounts/user_removal.hpp"
#include "node/cli/filecoin/warm.hpp"
#include "node/cli/secret_input.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/credential_output.hpp"
#include "node/cli/support/link_base.hpp"

namespace weir::cli {

namespace {

const option password_file_option{"password-file", "FILE", "read the password from this file; - is standard input",
                                  false,           {},     "password"};

/// Replaces the file name that the request has as its password with the file's text. `required` defaults to "-".
api_output with_password(api_output output, bool required = false) {
  return [output = std::move(output), required](context& c, api_request request) -> result<int> {
    if (required || c.given().has("password-file")) {
      WEIR_TRY(auto password, read_secret_text(c.given().get("password-file", "-"), "password"));
      member_at(request.body, "password") = json_string(std::move(password));
    }
    return output(c, request);
  };
}

/// Prints one JSON object a line: the user, then each key, then each content.
result<int> export_user(context& c, const api_request& request) {
  auto print = [&](const char* kind, const json::value& item) {
    json::value line;
    member_at(line, kind) = item;
    c.object(line);
  };
  std::string after;
  do {
    WEIR_TRY(const auto page, c.node().get(request.path + query_text({{"limit", "500"}, {"after", after}})));
    if (after.empty()) {
      print("user", page["user"]);
      for (const auto& key : page["keys"].items)
        print("key", key);
    }
    for (const auto& item : page["items"].items)
      print("content", item);
    after = page["next"].text;
  } while (!after.empty());
  return 0;
}

void print_invitation(context& c, const json::value& made) {
  c.line(made["code"].text);
  const auto base = link_base(c);
  c.note("To register in a browser, open " + base + "/#/join?code=" + coded(made["code"].text));
  note_expiry(c, made);
}

/// The list has ids in place of codes, so a dry run with a code looks for its id.
result<int> remove_invitation(context& c, const api_request& request) {
  const auto& named = c.argument(0);
  std::size_t others = 0;
  bool exists = false;
  WEIR_CHECK(c.node().each("/invitations", {}, [&](const json::value& item) {
    const bool is_named = item["code"].text == named || item["code"].text == accounts::invitation_id(named);
    exists = exists || is_named;
    others += is_named ? 0 : 1;
    return true;
  }));
  if (!c.given().has("dry-run"))
    WEIR_CHECK(request.send(c));
  else if (!exists)
    return fail(errc::not_found, "There is no such invitation.");
  return report_removal(c, named, "the invitation", {counted(others, "other invitation")});
}

std::string quota_cell(const json::value& item) {
  return item["quota"].u64() == 0U ? "none" : fill("{quota:size}", item);
}

/// The rent of warm copies, and the price of market deals if there are any.
std::string user_rent_cell(const json::value& user) {
  const auto is_paid = [&user](const char* member) { return user.has(member) && user[member].text != "0"; };
  std::vector<std::string> parts;
  if (is_paid("rent"))
    parts.push_back(usdfc_of(user["rent"]) + "/month");
  if (is_paid("cost"))
    parts.push_back(fil_of(user["cost"]) + " for deals");
  return parts.empty() ? "none" : join_with(parts, ", ");
}

std::string user_fees_cell(const json::value& user) {
  return user.has("fees") && user["fees"].text != "0" ? usdfc_of(user["fees"]) : "none";
}

std::string last_write_cell(const json::value& user) {
  return user["lastWrite"].i64().value_or(0) == 0 ? "never" : fill("{lastWrite:minute}", user);
}

std::string user_verdict_cell(const json::value& user) {
  return user["contents"].u64() == 0U ? "empty" : user["verdict"].text;
}

void format_user_budget(json::value& user, const char* member, std::string (*amount_text)(const json::value&)) {
  if (!user[member].is_object())
    return;
  auto& budget = member_at(user, member);
  for (const char* amount : {"limit", "spent", "remaining"})
    member_at(budget, amount) = json_string(amount_text(budget[amount]));
  member_at(budget, "period") = json_string(epochs_text(budget["period"].i64().value_or(0)));
}

/// Prints a user's fields, with the units of the sizes, the limits and the budget.
void print_user(context& c, json::value user) {
  member_at(user, "quota") = json_string(quota_cell(user));
  for (const char* field : {"usedBytes", "oldVersionsSize", "settingsBytes"})
    if (user.has(field))
      member_at(user, field) = json_string(size_text(user[field].u64().value_or(0)));
  if (user["maxCopies"].u64() == 0U)
    member_at(user, "maxCopies") = json_string("no limit");
  if (const auto seconds = user["maxLock"].u64())
    member_at(user, "maxLock") = json_string(accounts::max_lock_text(*seconds));
  if (user.has("lockModes") && user["lockModes"].items.empty())
    member_at(user, "lockModes") = json_string("none");
  format_user_budget(user, "budget", fil_of);
  format_user_budget(user, "warmBudget", usdfc_of);
  if (user.has("lastWrite")) {
    member_at(user, "lastWrite") = json_string(last_write_cell(user));
    member_at(user, "verdict") = json_string(user["contents"].u64() == 0U ? "empty" : verdict_text(user));
    member_at(user, "problem") = json_string(user["problem"]["message"].text);
    member_at(user, "rent") = json_string(usdfc_of(user["rent"]) + " a month");
    member_at(user, "fees") = json_string(user_fees_cell(user) + " in the last 30 days");
    member_at(user, "cost") = json_string(fil_of(user["cost"]));
  }
  std::erase_if(user.members, [](const auto& member) {
    return member.first == "budgetWarning" || member.first == "asOf" || member.first == "keptUntil";
  });
  show_members(c, user);
}

/// Prints the user, and the warning about the budgets on standard error.
result<int> show_user(context& c, const api_request& request) {
  WEIR_TRY(const auto user, request.send(c));
  c.json() ? c.object(user) : print_user(c, user);
  if (user.has("budgetWarning"))
    c.note("warning: " + user["budgetWarning"].text);
  return 0;
}

command set_flag_command(const char* usage, const char* summary, const char* field, bool value) {
  return {usage, summary, "alice", [field, value](context& c) -> result<int> {
            WEIR_TRY(auto request, request_for(c, "PATCH /users/{name}"));
            member_at(request.body, field) = {json::value::kind::boolean, value};
            return as_line("{name}  admin: {admin:yesno}, disabled: {disabled:yesno}")(c, request);
          }};
}

} // namespace

std::vector<command> user_commands() {
  const option expires{"expires", "DURATION",
                       "how long the key is valid (default: forever, or as long as the key in use)"};
  return {
      api_command("user create NAME", "users.create", "alice --quota 100GiB",
                  with_password(as_new_credential("{token}")), {password_file_option})
          .with_summary("Create a user and print a first API key, which is shown only once. Operator only."),
      api_command("user ls", "users.list", "",
                  as_table({{"NAME", "{name}"},
                            {"ADMIN", "{admin:yes}"},
                            {"DISABLED", "{disabled:yes}"},
                            {"CONTENTS", "{contents}"},
                            {"USED", "{usedBytes:size}"},
                            {"OLD VERSIONS", "{oldVersionsSize:size}"},
                            {"QUOTA", quota_cell},
                            {"VERDICT", user_verdict_cell},
                            {"LAST WRITE", last_write_cell},
                            {"RENT", user_rent_cell},
                            {"FEES (30 DAYS)", user_fees_cell}})),
      api_command("user show NAME", "users.get", "me", show_user),
      api_command("user set NAME", "users.change admin disabled keepIssuedKeys dryRun keep", "alice --quota 1TiB",
                  with_password(show_user), {password_file_option})
          .with_summary("Change a user's password, address, quota, limits or budget."),
      disable_user_command(),
      set_flag_command("user enable NAME", "Accept a disabled user again. Operator only.", "disabled", false),
      set_flag_command("user promote NAME", "Make a user an admin. Operator only.", "admin", true),
      demote_user_command(),
      {"user export NAME", "Print a user's account, keys and contents with their deals, as JSON lines.", "me",
       [](context& c) -> result<int> {
         WEIR_TRY(const auto request, request_for(c, "GET /users/{name}/export"));
         return export_user(c, request);
       }},
      remove_user_command(),
      api_command("user login NAME", "users.login", "alice --password-file -", with_password(log_in, true),
                  {password_file_option, save_login_option}),
      api_command("user register NAME CODE", "users.register name invitation", "alice 4f1c… --password-file -",
                  with_password(log_in, true), {password_file_option, save_login_option}),
      api_command("user key new NAME", "users.keys.create", "me --level upload --expires 90d",
                  as_new_credential("{token}"), {expires})
          .with_summary("Create an API key for a user. It is shown only once."),
      api_command("user key ls NAME", "users.keys.list", "me",
                  as_table({{"ID", "{id}"}, {"LEVEL", "{level}"}, expiry_column(), {"LABEL", "{label}"}})),
      api_command("user key rm NAME ID", "users.keys.revoke", "me 9b2e41c07a55d3f8", as_line("{1}  revoked the key")),
      api_command("user invite new", "invitations.create", "--expires 7d --quota 100GiB",
                  with_printer(print_invitation)),
      api_command("user invite ls", "invitations.list", "",
                  as_table({{"ID", "{code}"}, expiry_column(), {"QUOTA", quota_cell}, {"USED BY", "{claimedBy}"}})),
      api_command("user invite rm CODE", "invitations.revoke", "4f1c…", remove_invitation, {dry_run_option}),
  };
}

} // namespace weir::cli
