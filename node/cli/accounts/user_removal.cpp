#include "node/cli/accounts/user_removal.hpp"

#include "adapters/json/build.hpp"
#include "node/cli/accounts/operator_credentials.hpp"
#include "node/cli/confirmation.hpp"
#include "node/cli/support/api_command.hpp"

#include <algorithm>

namespace weir::cli {

namespace {

option keep_issued_option() {
  return {"keep-issued-keys", "",
          "keep the keys, links, passwords, grants and invitations that the user issued for others"};
}

option keep_option() {
  return {"keep", "NAME", "keep this token, link or password with the operator's rights that the user has made", true};
}

query kept_names(context& c) {
  query names;
  for (const auto& name : c.given().all("keep"))
    names.emplace_back("keep", name);
  return names;
}

/// Empty for a user who is no admin and has made none.
result<json::value> preview_operator_credentials(context& c, const json::value& user) {
  auto of = kept_names(c);
  of.emplace_back("user", user["name"].text);
  WEIR_TRY(auto all, read_operator_credentials(c, of));
  const auto ends = [](const json::value& each) { return each["ends"].boolean(); };
  return user["admin"].boolean() || std::ranges::any_of(all.items, ends) ? all : json::array();
}

void name_operator_credentials(context& c, const json::value& all, const std::string& user, bool is_done,
                               bool is_reversible = false) {
  print_operator_credentials(c, all, is_done, is_reversible);
  const auto can_be_kept = [&](const json::value& each) {
    return each["ends"].boolean() && each["owner"].text != user;
  };
  if (!is_done && std::ranges::any_of(all.items, can_be_kept))
    c.note("Pass --keep NAME for each one that the user has made and that should stay.");
}

/// A user without admin rights lists none.
result<json::value> read_issued_keys(context& c, const std::string& user_path) {
  const auto listed = c.node().get(user_path + "/issued-keys" + query_text(kept_names(c)));
  if (listed)
    return (*listed)["items"];
  if (listed.error().code == errc::forbidden)
    return json::array();
  return listed.error();
}

std::string issued_key_text(const json::value& key) {
  const auto& kind = key["kind"].text;
  if (kind == "password")
    return fill("the password of {owner}", key);
  if (kind == "grant")
    return fill("the grant of {owner} for the collection {name}", key);
  if (kind == "invitation")
    return fill("the invitation {id}", key);
  const std::string what = kind == "s3" ? "S3 key" : kind == "share" ? "share link" : kind == "key" ? "API key" : kind;
  return "the " + what + fill(key["name"].text.empty() ? " {id} of {owner}" : " {id} of {owner} ({name})", key);
}

/// `effect` is a verb with the keys as its object.
void name_issued_keys(context& c, const json::value& keys, const std::string& effect) {
  for (const auto& key : keys.items) {
    const auto text = "  " + effect + " " + issued_key_text(key);
    c.json() ? c.note(text) : c.line(text);
  }
}

void name_ended_keys(context& c, const json::value& keys, bool is_done, bool is_reversible = false) {
  name_issued_keys(c, keys, withdrawal_verb(is_done, is_reversible));
  if (!is_done && !keys.items.empty())
    c.note("Pass --keep-issued-keys to keep what the user has issued for others.");
}

result<int> delete_user(context& c, const api_request& request) {
  WEIR_TRY(const auto user, c.node().get(request.path));
  WEIR_TRY(const auto issued, read_issued_keys(c, request.path));
  const bool keeps = c.given().has("keep-issued-keys"), dry_run = c.given().has("dry-run");
  const auto& name = user["name"].text;
  const auto removed = fill("the user with {contents} contents and {pins} pins ({usedBytes:size})", user);
  auto ended = keeps ? json::array() : issued;
  WEIR_TRY(auto of_operator, preview_operator_credentials(c, user));
  if (!dry_run && !c.given().has("yes")) {
    name_ended_keys(c, ended, false);
    name_operator_credentials(c, of_operator, name, false);
    WEIR_CHECK(confirm(c, "This deletes " + removed + ".", name));
  }
  if (!dry_run) {
    WEIR_TRY(const auto answer, request.send(c));
    ended = answer["endedKeys"];
    of_operator = answer["operatorCredentials"];
  }
  if (dry_run && c.json()) {
    c.note(name + "  would remove " + removed);
    c.object(
        json::object({{"id", name}, {"dryRun", true}, {"endedKeys", ended}, {"operatorCredentials", of_operator}}));
  } else {
    report_removal(c, name, removed, {});
  }
  name_ended_keys(c, ended, !dry_run);
  if (keeps)
    name_issued_keys(c, issued, dry_run ? "would keep" : "kept");
  name_operator_credentials(c, of_operator, name, !dry_run);
  return 0;
}

result<int> withdraw_access(context& c, const char* field, bool value) {
  WEIR_TRY(auto request, request_for(c, "PATCH /users/{name}"));
  member_at(request.body, field) = json::scalar(value);
  const bool dry_run = c.given().has("dry-run");
  WEIR_TRY(auto kept, read_issued_keys(c, request.path));
  WEIR_TRY(const auto user, request.send(c));
  c.print(user, fill("{name}  admin: {admin:yesno}, disabled: {disabled:yesno}", user) + (dry_run ? " (dry run)" : ""));
  const bool is_reversible = std::string_view{field} == "disabled";
  for (const auto& ended : user["endedKeys"].items)
    std::erase_if(kept.items, [&](const json::value& key) { return issued_key_text(key) == issued_key_text(ended); });
  name_ended_keys(c, user["endedKeys"], !dry_run, is_reversible);
  name_issued_keys(c, kept, dry_run ? "would keep" : "kept");
  name_operator_credentials(c, user["operatorCredentials"], user["name"].text, !dry_run, is_reversible);
  return 0;
}

command withdrawal_command(const char* usage, const char* summary, const char* field, bool value) {
  return {usage,
          summary,
          "alice",
          [field, value](context& c) { return withdraw_access(c, field, value); },
          {keep_issued_option(),
           keep_option(),
           {"dry-run", "", "name the credentials that this affects, and change nothing"}}};
}

} // namespace

command remove_user_command() {
  return api_command("user rm NAME", "users.delete", "alice --yes", delete_user,
                     {keep_issued_option(), keep_option(), yes_option("confirm the deletion"), dry_run_option});
}

command disable_user_command() {
  return withdrawal_command("user disable NAME", "Refuse a user's keys and logins. Operator only.", "disabled", true);
}

command demote_user_command() {
  return withdrawal_command("user demote NAME", "Withdraw a user's admin rights and keys. Operator only.", "admin",
                            false);
}

} // namespace weir::cli
