// S3 keys and share links. Both end with the token that created them.
//
// The token of a link is the owner's name in hexadecimal, a dot and a random secret. Only its SHA-256 is stored.
#include "actors/accounts/credentials/credential_service.hpp"
#include "actors/accounts/credentials/lookup.hpp"
#include "actors/collections/entries.hpp"
#include "actors/model/credentials/makers.hpp"
#include "messages/types/multibase.hpp"
#include "storage/hash/digest.hpp"

#include <algorithm>

namespace weir::credentials {

namespace {

constexpr std::size_t max_s3_keys = 100, max_s3_label = 255, max_share_links = 1000;
constexpr std::int64_t default_link_lifetime_ms = 7LL * 24 * 3600 * 1000;

std::string credential_id(const s3_key& key) {
  return s3_key_credential(key.access_key);
}

std::string credential_id(const share_link& link) {
  return share_link_credential(link.hash);
}

/// Writes the key's grant, so that a concurrent revocation sees the key.
status touch_grant(const records::reader& state, const s3_key& key, transaction_builder& t) {
  if (key.granted.value.empty())
    return {};
  WEIR_TRY(const auto grant, state.find<collection_grant>({key.granted, key.owner}));
  if (!grant)
    return no_such("collection", key.bucket);
  t.update(*grant, grant->value);
  return {};
}

/// Binds the key to the granted collection that the request names by its id, or by its owner and name.
status bind_to_grant(const caller& who, const records::reader& state, const create_s3_key& q, s3_key& key) {
  const bool is_foreign = !q.owner.value.empty() && !who.sees(q.owner);
  WEIR_TRY(const auto named,
           is_foreign ? collections::find_by_name(state, q.owner, q.bucket) : std::optional<collection>{});
  WEIR_TRY(const auto grant, state.find<collection_grant>({named ? named->id : collection_id{q.bucket}, key.owner}));
  if (!grant && is_foreign)
    return fail(errc::forbidden, "Only the operator may create a key for another owner. For a collection that was "
                                 "granted to you, also give its name as `bucket`.");
  if (!grant)
    return {};
  if (q.bypass_governance || q.allow_locks)
    return fail(errc::invalid_argument,
                "A key for a granted collection cannot have `bypassGovernance` or `allowLocks`.");
  WEIR_TRY(const auto target, collections::get_collection(state, grant->value.collection));
  key.granted = target.value.id;
  key.bucket = target.value.name;
  key.read_only = key.read_only || !grant->value.can_write;
  key.append_only = !key.read_only;
  return {};
}

/// Also removes those of the owner's credentials that have ended. `list` finds them, and `kind` names them in errors.
template <class Record, class View, class List>
task<View> store_bound(const request_context& c, const Record& made, View shown, const event& created, List list,
                       std::size_t max, std::string_view kind) {
  auto add = [who = c.who, made, created, list, max, kind](const records::reader& newest,
                                                           transaction_builder& t) -> status {
    WEIR_CHECK(accounts::check_enabled(newest, made.owner));
    if constexpr (std::is_same_v<Record, s3_key>)
      WEIR_CHECK(touch_grant(newest, made, t));
    WEIR_TRY(const auto own, list(newest, caller{made.owner}));
    std::size_t valid = 0;
    for (const auto& each : own) {
      WEIR_TRY(const bool ended, has_ended(newest, each, made.created));
      ended ? unbind_from_creator(each.owner, credential_id(each), t.erase(each)) : void(++valid);
    }
    if (valid >= max)
      return fail(errc::too_large, "The owner has too many " + std::string{kind} + ". Revoke one first.", {},
                  std::to_string(max));
    return bind_to_creator(who, newest, made.owner, credential_id(made), t.create(made).say(created));
  };
  return store_credential(c, made, std::move(shown), add);
}

template <class Record>
task<nothing> revoke_bound(const request_context& c, const Record& found, event_kind kind, const std::string& id) {
  return revoke_credential(c, found, [found, kind, id](const records::reader&, transaction_builder& t) {
    unbind_from_creator(found.owner, credential_id(found), t.erase(found).say(kind, id, found.owner));
    return status{};
  });
}

/// Letters and digits that are derived from a fresh random token.
std::string random_key_text(std::size_t size) {
  return base_encode(multibase::base58btc, sha2_256(as_bytes(make_token()))).substr(1, size);
}

task<created_s3_key> add_s3_key(const request_context& c, const create_s3_key& q) {
  const auto owner = q.owner.value.empty() || !c.who.admin ? c.who.owner : q.owner;
  if (std::max({q.name.size(), owner.value.size(), q.bucket.size()}) > max_s3_label)
    return fail(errc::too_large, "The key's name, owner or bucket is too long.", {},
                std::to_string(max_s3_label) + " bytes");
  if (q.bucket.find('/') != std::string::npos)
    return fail(errc::invalid_argument, "`bucket` must be the name of a bucket, without `s3://` or a path.", q.bucket);
  if (q.bypass_governance && !c.who.admin)
    return fail(errc::forbidden, "Only the operator may create a key that can bypass governance retention.");
  if (q.append_only && (q.read_only || q.bypass_governance))
    return fail(errc::invalid_argument, "`appendOnly` cannot be combined with `readOnly` or `bypassGovernance`.");
  if (q.allow_locks && !c.who.admin)
    return fail(errc::forbidden, "Only the operator may allow an append-only key to set locks.");
  if (q.allow_locks && !q.append_only)
    return fail(errc::invalid_argument,
                "`allowLocks` needs `appendOnly`. A key with full access can always set locks.");
  if (q.read_only && q.bypass_governance)
    return fail(errc::invalid_argument, "A read-only key cannot bypass governance retention.");
  const auto now = c.now();
  if (q.expires && *q.expires <= now)
    return fail(errc::invalid_argument, "`expires` must be in the future.", std::to_string(q.expires->value));
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), q.expires));
  auto access_key = "WEIR" + random_key_text(16);
  std::ranges::transform(access_key, access_key.begin(), [](char x) { return static_cast<char>(std::toupper(x)); });
  s3_key key{access_key, random_key_text(40), owner,         q.name,       now, expires, q.read_only,
             q.bucket,   q.bypass_governance, q.append_only, q.allow_locks};
  WEIR_CHECK(bind_to_grant(c.who, *c.newest(), q, key));
  WEIR_TRY(const auto by, maker_of(c.who, *c.newest()));
  by.mark(key);
  const event created{event_kind::s3_key_created, access_key, owner, {records::fact("name", q.name)}};
  return store_bound(c, key, created_s3_key{{key}}, created, s3_keys_of, max_s3_keys, "S3 keys");
}

task<nothing> remove_s3_key(const request_context& c, const revoke_s3_key& q) {
  WEIR_TRY(const auto found, c.newest()->find<s3_key>(q.access_key));
  if (!found || !c.who.sees(found->value.owner))
    return no_such("S3 key", q.access_key);
  return revoke_bound(c, found->value, event_kind::s3_key_revoked, q.access_key);
}

task<created_share> add_share_link(const request_context& c, const create_share_link& q) {
  const auto token = to_hex(as_bytes(q.owner.value)) + "." + make_token().substr(std::string_view{"weir_"}.size());
  const auto now = c.now();
  const auto requested = time_after(now, q.seconds ? std::optional{*q.seconds * 1000} : std::nullopt);
  WEIR_TRY(const auto expires,
           expiry_of_new_credential(c.who, *c.newest(), requested, unix_ms{now.value + default_link_lifetime_ms}));
  share_link link{q.owner, token_hash(token), q.entry.collection, q.entry.path, q.entry.content, now, expires};
  WEIR_TRY(const auto by, maker_of(c.who, *c.newest()));
  by.mark(link);
  const created_share shown{share_view::of(link), "/api/v1/shared/" + token};
  const event created{event_kind::share_created, shown.id, q.owner, {records::fact("path", link.path)}};
  return store_bound(c, link, shown, created, share_links_of, max_share_links, "share links");
}

task<nothing> remove_share_link(const request_context& c, const revoke_share_link& q) {
  auto list = [state = c.newest(), who = c.who] { return share_links_of(*state, who); };
  WEIR_AWAIT(const auto links, c.run_blocking(pool_lane::read, list));
  const auto link = std::ranges::find(links, q.id, [](const share_link& each) { return share_view::of(each).id; });
  if (link == links.end())
    co_return no_such("share link", q.id.substr(0, share_view::id_size));
  WEIR_AWAIT_CHECK(revoke_bound(c, *link, event_kind::share_revoked, q.id));
  co_return nothing{};
}

} // namespace

void credential_service::serve_bound_credentials() {
  serve(add_s3_key);
  serve(remove_s3_key);
  serve(add_share_link);
  serve(remove_share_link);
}

} // namespace weir::credentials
