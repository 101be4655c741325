// /register, /login, /viewer and /user.
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/providers/provider_choices.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "messages/types/multibase.hpp"
#include "messages/types/units.hpp"
#include "node/api/accounts/login.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/config/tree_settings.hpp"
#include "node/operations/accounts/requests.hpp"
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

json::value session_json(const credentials::created_key& key) {
  return json::object({{"token", key.token}, {"expiry", time_text(key.expires)}});
}

accounts::log_in login_of(const request& r) {
  return {r.body["username"].string(), r.body["passwordHash"].string(), client_address(r)};
}

task<json::value> register_user(const request& r) {
  return call(r, accounts::register_user{login_of(r), r.body["inviteCode"].string()}).map(session_json);
}

task<json::value> login(const request& r) {
  return call(r, login_of(r)).map(session_json);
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
  const auto limits = account ? account->value.limits : accounts::user_limits{};
  WEIR_TRY(const bool is_warm, warm::resolves_to_warm(state, r.node->actors.archive.get(), limits.storage));
  const auto settings =
      json::object({{"replication", limits.cap(is_warm ? default_warm_copies : default_copies)},
                    {"verified", false},
                    {"dealDuration", is_warm ? 0 : options.deals.duration},
                    {"fileStagingThreshold", options.buckets.threshold},
                    {"contentAddingDisabled", !r.node->actors.content},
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

json::value key_json(const credentials::key_view& key, const std::string& token) {
  return json::object({{"token", token},
                       {"tokenHash", hash_text(key.hash)},
                       {"label", key.label},
                       {"expiry", expiry_text(key.expires, key.created)},
                       {"isSession", key.session}});
}

/// A caller without an account has no keys.
task<std::vector<credentials::key_view>> own_keys(const request& r) {
  WEIR_AWAIT_RESULT(auto listed, call(r, list_api_keys{{"me"}}));
  if (!listed && listed.error().code != errc::not_found)
    co_return listed.error();
  co_return listed.value_or({}).items;
}

task<json::value> list_keys(const request& r) {
  return render_each(r, own_keys(r), [](const credentials::key_view& key) { return key_json(key, {}); });
}

task<json::value> create_key(const request& r) {
  const auto perms = r.query("perms"), expiry = r.query("expiry");
  if (!perms.empty() && perms != "all" && perms != "upload")
    return fail(errc::invalid_argument, "`perms` must be all or upload.");
  credentials::create_api_key q{{"me"},
                                r.query("label"),
                                perms == "upload" ? "upload"
                                : r.who.admin     ? "admin"
                                                  : "user"};
  constexpr std::int64_t default_seconds = 30LL * 24 * 3600;
  const unix_ms default_expiry{r.now().value + default_seconds * 1000};
  WEIR_TRY(const auto allowed, expiry_of_new_credential(r.who, *r.newest(), {}, default_expiry));
  if (expiry.empty() && allowed >= default_expiry) {
    q.seconds = default_seconds;
  } else if (!expiry.empty() && expiry != "false") {
    WEIR_TRY(const auto seconds, parse_seconds(expiry));
    q.seconds = static_cast<std::int64_t>(seconds);
  }
  return call(r, q).map([](const credentials::created_key& key) { return key_json(key, key.token); });
}

task<json::value> revoke_key(const request& r) {
  WEIR_AWAIT(const auto keys, own_keys(r));
  const auto named = r.capture("key");
  for (const auto& key : keys)
    if (hash_text(key.hash) == named || key.hash == token_hash(named))
      WEIR_AWAIT_CHECK(call(r, credentials::revoke_api_key{{"me"}, key.id}));
  co_return json::value{};
}

json::value export_json(const std::vector<content_with_deals>& own, unix_ms now) {
  auto contents = json::array(), deals = json::array();
  std::ranges::transform(own, std::back_inserter(contents.items), content_json);
  for (const auto& [d, of] : deals_of(own))
    deals.items.push_back(deal_json(d, of));
  return json::object({{"Version", "v0.0.1"},
                       {"Date", time_text(now)},
                       {"Version1", json::object({{"Contents", std::move(contents)}, {"Deals", std::move(deals)}})}});
}

task<json::value> export_data(const request& r) {
  WEIR_AWAIT(auto own, list_items(r.as_user(), newest_contents(true), {max_items + 1}));
  if (own.size() > max_items)
    co_return fail(errc::too_large, "The account has over 10,000 contents. Use `weir user export`.");
  WEIR_AWAIT_RESULT(auto document, render(r, [own = std::move(own), now = r.now()](const records::reader&) {
                      return export_json(own, now);
                    }));
  co_return document;
}

task<json::value> change_password(const request& r) {
  accounts::update_user q{{"me"}};
  q.password = r.body["newPasswordHash"].string();
  return call(r, q).map(answer_with{json::object()});
}

task<json::value> change_address(const request& r) {
  accounts::update_user q{{"me"}};
  q.address = r.body["address"].string();
  if (!filecoin::parse_address(*q.address))
    return refuse(r, errors::invalid_address, "`address` must be a Filecoin address.");
  return call(r, q).map(answer_with{json::object()});
}

/// Also for an owner without an account, whom the operations on users do not know.
result<json::value> stats(const request& r, const records::reader& state) {
  WEIR_TRY(const auto used, accounts::usage_of(state, *r.node->commits.records, r.who.owner));
  return json::object({{"totalSize", used.bytes}, {"numPins", used.contents}});
}

} // namespace user_api

routes user_routes() {
  using namespace user_api;
  return {
      route{"POST /register", level::anyone, register_user}.with_errors(
          {{errc::not_found, errors::invalid_invite},
           {errc::precondition, errors::invite_used},
           {errc::already_exists, errors::username_taken}}),
      route{"POST /login", level::anyone, login}.with_errors({{errc::unauthenticated, errors::invalid_password}}),
      {"GET /viewer", level::any_key, show<viewer>},
      {"GET /user/api-keys", level::read, list_keys},
      {"POST /user/api-keys", level::account, create_key},
      {"DELETE /user/api-keys/{key}", level::account, revoke_key},
      {"GET /user/export", level::read, export_data},
      {"PUT /user/password", level::account, change_password},
      {"PUT /user/address", level::account, change_address},
      {"GET /user/stats", level::read, show<stats>},
  };
}

} // namespace weir::api::estuary
