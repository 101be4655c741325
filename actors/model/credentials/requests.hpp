#pragma once
// The requests of the credentials service, and their responses. A secret is in the response that creates it, and
// nowhere else.
#include "actors/model/accounts/users.hpp"
#include "actors/model/credentials/tables.hpp"
#include "actors/support/schema/records.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/types/collections.hpp"

namespace weir::service_ids {
inline constexpr service_id credentials{"credentials"};
} // namespace weir::service_ids

namespace weir::credentials {
/// The bit numbers of ffs::scope.
enum class scope_name : std::uint8_t { read, store, wallet, admin };
} // namespace weir::credentials

namespace weir::schema {
WEIR_SCHEMA_TYPE(credentials::scope_name)
}

namespace weir::credentials {

inline constexpr const char* token_lifetime_help =
    "How long the token is valid. The default is forever, or as long as the token that creates it.";
inline constexpr const char* maker_help = "user:NAME or token:NAME. Empty if an earlier release made it.";
inline constexpr const char* append_only_help =
    "Allow only reading, and adding files and delete markers to collections that keep versions.";

// Tokens of the node

struct created_token : access_token {
  std::string text;
  void describe(schema::builder& f) {
    f.named("MadeToken");
    f.record<access_token>(*this);
    f("token", text);
  }
};

struct create_token {
  static constexpr auto service = service_ids::credentials;
  using response = created_token;
  std::string name;
  owner_id owner;
  bool admin = false;
  std::optional<std::int64_t> lifetime; ///< in milliseconds
  bool append_only = false, metrics = false, sign_in = false;
  void describe(schema::builder& f) {
    f("name", name, "A unique name of at most 100 bytes.").required();
    f("owner", owner, "The user that the token acts as. The default is its name, or `local` for an admin token.");
    f("admin", admin, "Give it the operator's rights.");
    f("expires", lifetime, token_lifetime_help).in(schema::unit::duration_ms);
    f("appendOnly", append_only, append_only_help);
    f("metrics", metrics, "Allow only reading /metrics, as Prometheus needs.");
    f("signIn", sign_in,
      "Make an admin token for a sign-in link. It lasts a day at most, and what it creates can outlast it.");
  }
};

struct revoke_token {
  static constexpr auto service = service_ids::credentials;
  using response = nothing;
  std::string name;
  void describe(schema::builder& f) { f("name", name, "The name of the token."); }
};

// Tokens of the FFS instance that the call names

struct instance_token_view {
  access_token record;
  std::vector<scope_name> scopes;
  unix_ms last_use;

  static instance_token_view of(const access_token& token, unix_ms last_use = {});
  void describe(schema::builder& f) {
    f.named("InstanceToken");
    f("name", record.name);
    f("instance", record.instance);
    f("scopes", scopes);
    f("created", record.created);
    f("expires", record.expires, "0 is never.");
    f("lastUse", last_use, "To the minute; 0 is never.");
  }
};

struct created_instance_token : instance_token_view {
  std::string text;
  void describe(schema::builder& f) {
    instance_token_view::describe(f);
    f.named("MadeInstanceToken");
    f("token", text);
  }
};

struct create_instance_token {
  static constexpr auto service = service_ids::credentials;
  using response = created_instance_token;
  std::string name;
  std::optional<std::vector<std::string>> scopes;
  std::optional<std::int64_t> lifetime; ///< in milliseconds
  std::vector<scope_name> scope_list;
  unix_ms expires_at;
  void describe(schema::builder& f) {
    f("name", name, "A name that is unique in the instance.").required();
    f("scopes", scopes, "Any of read, store, wallet and admin. The default is all that the caller has.").or_single();
    f("expires", lifetime, token_lifetime_help).in(schema::unit::duration_ms);
    f.rpc_only_from_here();
    f("scopeList", scope_list);
    f("expiresAt", expires_at);
  }
};

struct revoke_instance_token : revoke_token {};

// API keys and sessions of users

struct user_request {
  std::string name;
  void describe(schema::builder& f) { f("name", name, "The user's name, or `me`."); }
};

struct key_view {
  std::string id, label, level;
  bool session = false;
  unix_ms created, expires, last_use;
  std::string hash; ///< the SHA-256 of the key, which is not a field of the API
  std::string maker;

  static key_view of(const accounts::api_key& key, unix_ms last_use = {});
  void describe(schema::builder& f) {
    f.named("ApiKey");
    f("id", id);
    f("label", label);
    f("level", level).one_of("read upload user admin append");
    f("session", session, "The key was made by a login.");
    f("created", created);
    f("expires", expires, "0 is never.");
    f("lastUse", last_use, "To the minute; 0 is never.");
    f("maker", maker, maker_help);
  }
};

struct created_key : key_view {
  std::string token;
  owner_id user;
  void describe(schema::builder& f) {
    key_view::describe(f);
    f.named("CreatedApiKey");
    f("user", user);
    f("token", token);
  }
};

struct create_api_key : user_request {
  static constexpr auto service = service_ids::credentials;
  using response = created_key;
  std::string label, level;
  std::optional<std::int64_t> seconds;
  void describe(schema::builder& f) {
    user_request::describe(f);
    f("label", label, "What the key is for, in at most 100 bytes.");
    f("level", level, "What the key may do. The default is `user`.").one_of("read upload user admin append");
    f("expires", seconds, "How long the key is valid. The default is forever, or as long as the key that creates it.")
        .in(schema::unit::seconds)
        .range(1, 100LL * 366 * 24 * 3600);
  }
};

struct revoke_api_key : user_request {
  static constexpr auto service = service_ids::credentials;
  using response = nothing;
  std::string id;
  void describe(schema::builder& f) {
    user_request::describe(f);
    f("id", id, "The id of the key.");
  }
};

/// Is sent by the accounts service, once it has checked the password against this record.
struct open_session {
  static constexpr auto service = service_ids::credentials;
  using response = created_key;
  accounts::user verified;
};

/// Creates the cookie of a browser that has signed in with the caller's token, and returns its value.
struct open_sign_in {
  static constexpr auto service = service_ids::credentials;
  using response = std::string;
  std::string token;
};

struct close_sign_in {
  static constexpr auto service = service_ids::credentials;
  using response = nothing;
  std::string cookie;
};

// S3 keys

struct s3_key_view : s3_key {
  void describe(schema::builder& f) {
    f.named("S3Key");
    f("accessKey", access_key);
    f("owner", owner);
    f("name", name);
    f("readOnly", read_only);
    f("created", created);
    f("expires", expires, "0 is never.");
    f("bucket", bucket, "The only bucket that the key reaches. Empty is all of the owner's.");
    f("bypassGovernance", bypass_governance);
    f("appendOnly", append_only);
    f("allowLocks", allow_locks);
    f("maker", maker, maker_help);
    f("granted", granted, "The id of the granted collection that it was made for.").omit_empty();
  }
};

struct created_s3_key : s3_key_view {
  void describe(schema::builder& f) {
    s3_key_view::describe(f);
    f.named("NewS3Key");
    f("secretKey", secret, "Shown only once.");
  }
};

struct create_s3_key {
  static constexpr auto service = service_ids::credentials;
  using response = created_s3_key;
  std::string name;
  owner_id owner;
  bool read_only = false;
  std::optional<unix_ms> expires;
  std::string bucket{};
  bool bypass_governance = false;
  bool append_only = false;
  bool allow_locks = false;
  void describe(schema::builder& f) {
    f("name", name, "A label for the key.");
    f("owner", owner, "The owner of `bucket`, if that was granted to you. The operator can name any owner.");
    f("readOnly", read_only, "Allow only listing and reading.");
    f("expires", expires, "When the key stops working. The default is never, or with the token that creates it.")
        .in(schema::unit::time_ms);
    f("bucket", bucket, "Limit the key to the bucket with this name, which need not exist yet.");
    f("bypassGovernance", bypass_governance,
      "Allow the key to bypass governance retention, lift legal holds and shorten the default retention.");
    f("appendOnly", append_only, append_only_help);
    f("allowLocks", allow_locks,
      "Allow an append-only key to set legal holds, and retentions beyond the bucket's default. Operator only.");
  }
};

struct revoke_s3_key {
  static constexpr auto service = service_ids::credentials;
  using response = nothing;
  std::string access_key;
  void describe(schema::builder& f) { f("accessKey", access_key, "The access key."); }
};

// Share links

struct share_view : share_link {
  static constexpr std::size_t id_size = 16;
  std::string id;

  static share_view of(const share_link& link) { return {link, link.hash.substr(0, id_size)}; }
  void describe(schema::builder& f) {
    f.named("Share");
    f("id", id);
    f("owner", owner);
    f("collection", collection);
    f("path", path);
    f("created", created);
    f("expires", expires);
    f("maker", maker, maker_help);
  }
};

struct created_share : share_view {
  std::string url;
  void describe(schema::builder& f) {
    share_view::describe(f);
    f.named("CreatedShare");
    f("url", url, "The path of the link on this listener.");
  }
};

/// The sender has looked up the entry for the caller.
struct create_share_link {
  static constexpr auto service = service_ids::credentials;
  using response = created_share;
  owner_id owner;
  collection_entry entry;
  std::optional<std::int64_t> seconds;
};

/// A credential, grant or invitation that an admin has issued for another owner, and that ends with her rights.
struct issued_key {
  std::string kind, id;
  owner_id owner;
  std::string name;
  unix_ms expires;
  void describe(schema::builder& f) {
    f.named("IssuedKey");
    f("kind", kind).one_of("s3 share key token password grant invitation");
    f("id", id, "The access key, the name of a token, the collection of a grant, or the id. Empty for a password.");
    f("owner", owner, "For a grant, the user who has it.");
    f("name", name, "The label of a key, the path of a link, or the name of a granted collection.");
    f("expires", expires, "0 is never.");
  }
};

struct revoke_share_link {
  static constexpr auto service = service_ids::credentials;
  using response = nothing;
  std::string id;
  void describe(schema::builder& f) { f("id", id, "The id of the link."); }
};

} // namespace weir::credentials
