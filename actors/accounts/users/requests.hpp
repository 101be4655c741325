#pragma once
// The requests of the accounts service about users, logins and invitations, and their responses.
#include "actors/accounts/users/budgets.hpp"
#include "actors/accounts/users/limit_fields.hpp"
#include "actors/model/credentials/operator_credentials.hpp"
#include "actors/model/credentials/requests.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id accounts{"accounts"};
} // namespace weir::service_ids

namespace weir::accounts {

using credentials::user_request;

// Users

inline constexpr const char* keep_issued_keys_help =
    "Keep the keys, links, passwords, grants and invitations that the user issued for others, which end otherwise. "
    "Operator only.";
inline constexpr const char* keep_help =
    "Keep this credential with the operator's rights, although the user has made it. Operator only.";
inline constexpr const char* operator_credentials_help =
    "If an admin loses rights: all credentials with the operator's rights, and whether each has ended.";

struct user_view {
  user record;
  bool has_password = false;
  std::optional<budget_view> budget{};
  limits_view limits{};
  std::vector<credentials::issued_key> ended_keys{};
  // The operations add these two, because they take a reading of all deals.
  std::optional<budget_view> warm_budget{};
  std::string budget_warning{};
  credentials::operator_credentials of_operator{};

  static user_view of(const user& u) { return {u, !u.password_hash.empty(), {}, limits_view::of(u.limits)}; }
  void describe(schema::builder& f) {
    f.named("User");
    f("name", record.name);
    f("admin", record.admin);
    f("created", record.created);
    f("quota", record.quota, "In bytes; 0 is no limit.");
    f("disabled", record.disabled);
    f("deleting", record.deleting, "The user's data is being removed.");
    f("hasPassword", has_password);
    f("address", record.address);
    f("budget", budget, "What the node may pay for the user's market deals, in attoFIL, if that is limited.");
    limits.describe(f);
    f("endedKeys", ended_keys, "What the user issued for others, and has ended or is suspended.").omit_empty();
    f("warmBudget", warm_budget, "The same for the rent and fees of warm storage, in attoUSDFC for 30 days.");
    f("budgetWarning", budget_warning, "The budgets leave nothing for the storage in use, or do not limit it.")
        .omit_empty();
    f("operatorCredentials", of_operator, operator_credentials_help).omit_empty();
  }
};

struct created_user : user_view {
  std::string token;
  unix_ms token_expires{};
  void describe(schema::builder& f) {
    user_view::describe(f);
    f.named("CreatedUser");
    f("token", token, "The user's first API key.");
    f("tokenExpires", token_expires, "When that key expires; 0 is never.");
  }
};

struct create_user {
  static constexpr auto service = service_ids::accounts;
  using response = created_user;
  std::string name;
  bool admin = false;
  std::uint64_t quota = 0;
  std::optional<std::string> password;
  limits_change limits{};
  void describe(schema::builder& f) {
    f("name", name, "A unique name. It is stored in lower case.").required();
    f("admin", admin, "Give the user the operator's rights.");
    f("quota", quota, "How much the user may store. The default is no limit.").in(schema::unit::bytes);
    f("password", password, "A password of 8 to 1024 bytes. Without one the user cannot log in.");
    limits.describe(f);
  }
};

struct update_user : user_request {
  static constexpr auto service = service_ids::accounts;
  using response = user_view;
  std::optional<std::string> password, address, budget;
  std::optional<bool> admin, disabled;
  std::optional<std::uint64_t> quota;
  limits_change limits{};
  bool keep_issued_keys = false, dry_run = false;
  std::vector<std::string> keep{};
  void describe(schema::builder& f) {
    user_request::describe(f);
    f("password", password, "A new password. It ends the user's other sessions.");
    f("address", address, "The user's own Filecoin address, or an empty string for none.");
    f("admin", admin, "Grant or withdraw the operator's rights. Operator only.");
    f("disabled", disabled, "Refuse or accept the user's keys and logins. Operator only.");
    f("quota", quota, "How much the user may store; 0 is no limit. Operator only.").in(schema::unit::bytes);
    f("budget", budget,
      "What the node may pay for the user's data: 10FIL/30d for market deals, 5USDFC/30d for warm storage. none "
      "removes the first, and no-usdfc the second. Operator only.");
    limits.describe(f);
    f("keepIssuedKeys", keep_issued_keys, keep_issued_keys_help);
    f("dryRun", dry_run, "Return the user as the change would leave it, and change nothing.");
    f("keep", keep, keep_help);
  }
};

struct deletion_started {
  std::vector<credentials::issued_key> ended_keys{};
  credentials::operator_credentials of_operator{};
  void describe(schema::builder& f) {
    f("endedKeys", ended_keys, "What the user issued for others, and has ended or is suspended.");
    f("operatorCredentials", of_operator, operator_credentials_help).omit_empty();
  }
};

struct delete_user : user_request {
  static constexpr auto service = service_ids::accounts;
  using response = deletion_started;
  bool keep_issued_keys = false;
  std::vector<std::string> keep{};
  void describe(schema::builder& f) {
    user_request::describe(f);
    f("keepIssuedKeys", keep_issued_keys, keep_issued_keys_help).in_query();
    f("keep", keep, keep_help).in_query();
  }
};

/// Gives a user of the auth server a local record with the same rights, quota and limits, so that they apply here too.
struct mirror_user {
  static constexpr auto service = service_ids::accounts;
  using response = nothing;
  owner_id name;
  bool admin = false;
  std::uint64_t quota = 0;
  limits_change limits{};
};

// Logins

/// Counts a login or a registration against its client's address, before its body is read. errc::rate_limited.
struct count_login_request {
  static constexpr auto service = service_ids::accounts;
  using response = nothing;
  std::string client;
};

struct log_in {
  static constexpr auto service = service_ids::accounts;
  using response = credentials::created_key;
  std::string name, password;
  /// The address for which the front end has sent `count_login_request`. It is not a field of the API. Requests
  /// without one are counted together, as if they came from one address.
  std::string client;
  void describe(schema::builder& f) {
    f("name", name, "The user's name.").required();
    f("password", password, "The user's password.").required();
  }
};

/// errc::not_found for an unknown or expired invitation, errc::precondition for a used one, and errc::already_exists
/// for a name that is taken.
struct register_user : log_in {
  std::string code;
  void describe(schema::builder& f) {
    log_in::describe(f);
    f("invitation", code, "The code of an unused invitation.").required();
  }
};

// Invitations

struct invitation_view : invitation {
  limits_view shown_limits{};

  static invitation_view of(const invitation& record) { return {record, limits_view::of(record.limits)}; }
  void describe(schema::builder& f) {
    f.named("Invitation");
    f("code", code);
    f("createdBy", created_by);
    f("created", created);
    f("expires", expires);
    f("quota", quota);
    f("claimedBy", claimed_by);
    shown_limits.describe(f);
  }
};

struct create_invitation {
  static constexpr auto service = service_ids::accounts;
  using response = invitation_view;
  std::string code;
  std::optional<std::int64_t> lifetime; ///< in milliseconds
  std::uint64_t quota = 0;
  limits_change limits{};
  void describe(schema::builder& f) {
    f("code", code, "Use this code instead of a random one.");
    f("expires", lifetime,
      "How long the code is valid. The default is forever, or as long as the token that creates it.")
        .in(schema::unit::duration_ms)
        .range(1, 1LL << 42);
    f("quota", quota, "The quota of the new user. The default is no limit.").in(schema::unit::bytes);
    limits.describe(f);
  }
};

struct revoke_invitation {
  static constexpr auto service = service_ids::accounts;
  using response = nothing;
  std::string code;
  void describe(schema::builder& f) {
    f("code", code, "The code of the invitation, or the id that the list shows for it.");
  }
};

} // namespace weir::accounts
