// /register, /login, /viewer and /user.
#include "actors/accounts/users.hpp"
#include "actors/accounts/provider_choices.hpp"
#include "actors/accounts/usage.hpp"
#include "actors/credentials/credentials.hpp"
#include "messages/types/multibase.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/config/tree_settings.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api::estuary {

namespace user_api {

/// Estuary gives a key that never expires a hundred years.
std::string expiry_text(unix_ms expires, unix_ms created) {
  constexpr std::int64_t century_ms = 36'500LL * 24 * 3600 * 1000;
  return time_text(expires.value != 0 ? expires : unix_ms{created.value + century_ms});
}

std::string hash_text(const std::string& hex) {
  return base_encode(multibase::base64url, from_hex(hex).value_or(bytes{}));
}

result<json::value> session_json(const json::value& key) {
  return json::object({{"token", key["token"]}, {"expiry", time_text(unix_ms{key["expires"].i64().value_or(0)})}});
}

json::value credentials(const request& r) {
  return json::object(
      {{"name", r.body["username"]}, {"password", r.body["passwordHash"]}, {"invitation", r.body["inviteCode"]}});
}

status register_user(const request& r, const answer& done) {
  auto explained = with_reason(done, errc::not_found, errc::not_found, "ERR_INVALID_INVITE");
  explained = with_reason(explained, errc::precondition, errc::invalid_argument, "ERR_INVITE_ALREADY_USED");
  explained = with_reason(explained, errc::already_exists, errc::invalid_argument, "ERR_USERNAME_TAKEN");
  return invoke(r, "users.register", credentials(r), explained, session_json);
}

status login(const request& r, const answer& done) {
  return invoke(r, "users.login", credentials(r),
                with_reason(done, errc::unauthenticated, errc::forbidden, "ERR_INVALID_PASSWORD"), session_json);
}

result<json::value> viewer(const request& r, const records::reader& state) {
  WEIR_TRY(const auto account, state.find<accounts::user>(r.who.owner));
  auto miners = json::array();
  WEIR_CHECK(state.each<accounts::provider_profile>([&](const stored<accounts::provider_profile>& profile) {
    if (profile.value.owner == r.who.owner)
      miners.items.push_back(json::scalar(filecoin::to_text(profile.value.provider)));
  }));
  const auto options = tree_settings(r.node->options, {});
  const auto origin = (r.node->options.tls_in_front ? "https://" : "http://") + r.x->request().host;
  const auto settings =
      json::object({{"replication", default_copies},
                    {"verified", false},
                    {"dealDuration", options.deals.duration},
                    {"fileStagingThreshold", options.buckets.threshold},
                    {"contentAddingDisabled", !options.api},
                    {"dealMakingDisabled", !r.node->has_network() || accounts::is_deal_making_paused(state)},
                    {"uploadEndpoints", json::array({origin + "/content/add"})},
                    {"flags", 0}});
  return json::object({{"username", r.who.owner.value},
                       {"perms", r.who.admin                    ? 10
                                 : r.who.scopes == upload_scope ? 1
                                                                : 2},
                       {"id", number("user", r.who.owner.value)},
                       {"address", filecoin::to_text(account ? account->value.address : address{})},
                       {"miners", std::move(miners)},
                       {"auth_expiry", expiry_text(r.who.expires, r.node->started)},
                       {"settings", settings}});
}

json::value key_json(const std::string& token, const std::string& hash, const std::string& label,
                     const std::string& expiry, bool session) {
  return json::object(
      {{"token", token}, {"tokenHash", hash_text(hash)}, {"label", label}, {"expiry", expiry}, {"isSession", session}});
}

result<json::value> list_keys(const request& r, const records::reader& state) {
  WEIR_TRY(const auto keys, accounts::keys_of(state, r.who.owner));
  auto list = json::array();
  for (const auto& [listing, token] : keys)
    list.items.push_back(
        key_json({}, token.hash, listing.label, expiry_text(token.expires, token.created), listing.session));
  return list;
}

status create_key(const request& r, const answer& done) {
  const auto perms = r.query("perms"), expiry = r.query("expiry");
  if (!perms.empty() && perms != "all" && perms != "upload")
    return fail(errc::invalid_argument, "`perms` must be all or upload.");
  constexpr std::int64_t default_lifetime_ms = 30LL * 24 * 3600 * 1000;
  const unix_ms default_expiry{r.node->clock().value + default_lifetime_ms};
  WEIR_TRY(const auto allowed, expiry_of_new_credential(r.who, *r.newest(), {}, default_expiry));
  const bool as_long_as_allowed = expiry == "false" || (expiry.empty() && allowed < default_expiry);
  const auto arguments =
      json::object({{"name", "me"},
                    {"label", r.query("label")},
                    {"level", perms == "upload" ? "upload"
                              : r.who.admin     ? "admin"
                                                : "user"},
                    {"expires", as_long_as_allowed ? json::value{} : json::scalar(expiry.empty() ? "30d" : expiry)}});
  return invoke(r, "users.keys.create", arguments, done, [](const json::value& key) {
    const unix_ms expires{key["expires"].i64().value_or(0)}, created{key["created"].i64().value_or(0)};
    return key_json(key["token"].text, token_hash(key["token"].text), key["label"].text, expiry_text(expires, created),
                    false);
  });
}

status revoke_key(const request& r, const answer& done) {
  WEIR_TRY(const auto keys, accounts::keys_of(*r.newest(), r.who.owner));
  const auto named = r.capture("key");
  for (const auto& key : keys)
    if (hash_text(key.token.hash) == named || key.token.hash == token_hash(named))
      return invoke(r, "users.keys.revoke", json::object({{"name", "me"}, {"id", key.id()}}), done);
  done(json::value{});
  return {};
}

result<json::value> export_data(const request& r, const records::reader& state) {
  std::vector<content> own;
  WEIR_CHECK(each_own_content(r, state, [&](const content& c) -> result<bool> {
    if (own.size() == max_items)
      return fail(errc::too_large, "The account has over 10,000 contents. Use `weir user export`.");
    own.push_back(c);
    return true;
  }));
  WEIR_TRY(const auto held, deals_of(state, own));
  auto contents = json::array(), deals = json::array();
  std::ranges::transform(own, std::back_inserter(contents.items), content_json);
  for (const auto& [d, of] : held)
    deals.items.push_back(deal_json(d, of));
  return json::object({{"Version", "v0.0.1"},
                       {"Date", time_text(r.node->clock())},
                       {"Version1", json::object({{"Contents", std::move(contents)}, {"Deals", std::move(deals)}})}});
}

status change_password(const request& r, const answer& done) {
  return invoke(r, "users.change", json::object({{"name", "me"}, {"password", r.body["newPasswordHash"].string()}}),
                done, as_empty_object);
}

status change_address(const request& r, const answer& done) {
  if (!filecoin::parse_address(r.body["address"].string()))
    return refusal(errc::unauthenticated, "invalid address in request body", "`address` must be a Filecoin address.");
  return invoke(r, "users.change", json::object({{"name", "me"}, {"address", r.body["address"]}}), done,
                as_empty_object);
}

result<json::value> stats(const request& r, const records::reader& state) {
  WEIR_TRY(const auto used, accounts::usage_of(state, *r.node->commits.records, r.who.owner));
  return json::object({{"totalSize", used.bytes}, {"numPins", used.contents}});
}

} // namespace user_api

routes user_routes() {
  using namespace user_api;
  return {
      {"POST /register", level::anyone, register_user},
      {"POST /login", level::anyone, login},
      {"GET /viewer", level::any_key, show<viewer>},
      {"GET /user/api-keys", level::read, show<list_keys>},
      {"POST /user/api-keys", level::account, create_key},
      {"DELETE /user/api-keys/{key}", level::account, revoke_key},
      {"GET /user/export", level::read, show<export_data>},
      {"PUT /user/password", level::account, change_password},
      {"PUT /user/address", level::account, change_address},
      {"GET /user/stats", level::read, show<stats>},
  };
}

} // namespace weir::api::estuary
