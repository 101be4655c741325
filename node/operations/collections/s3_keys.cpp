// Credentials for the S3 API.
#include "actors/accounts/users.hpp"
#include "actors/credentials/credentials.hpp"
#include "messages/types/collections.hpp"
#include "messages/types/multibase.hpp"
#include "node/operations/core/pages.hpp"
#include "storage/hash/digest.hpp"

#include <algorithm>

namespace weir::api::s3_key_ops {

constexpr std::size_t max_keys_per_owner = 100;
constexpr std::size_t max_label = 255;

struct key_view : s3_key {
  void describe(schema::builder& f) {
    f.named("S3Key");
    f("accessKey", access_key);
    f("owner", owner);
    f("name", name);
    f("readOnly", read_only);
    f("created", created);
    f("expires", expires, "0 is never.");
  }
};

struct new_key_view : key_view {
  void describe(schema::builder& f) {
    key_view::describe(f);
    f.named("NewS3Key");
    f("secretKey", secret, "Shown only once.");
  }
};

struct create_request {
  std::string name;
  owner_id owner;
  bool read_only = false;
  std::optional<unix_ms> expires;
  void describe(schema::builder& f) {
    f("name", name, "A label for the key.");
    f("owner", owner, "Create the key for this owner. Operator only.");
    f("readOnly", read_only, "Allow only listing and reading.");
    f("expires", expires, "When the key stops working. The default is never, or with the token that creates it.")
        .in(schema::unit::time_ms);
  }
};

/// Letters and digits that are derived from a fresh random token.
std::string random_text(std::size_t size) {
  return base_encode(multibase::base58btc, sha2_256(as_bytes(make_token()))).substr(1, size);
}

/// Counts the owner's keys, and removes those that have ended with their token.
result<std::size_t> count_and_prune(const records::reader& r, const owner_id& owner, transaction_builder& t) {
  std::vector<s3_key> own;
  WEIR_CHECK(r.each<s3_key>([&](stored<s3_key> key) {
    if (key.value.owner == owner)
      own.push_back(std::move(key.value));
  }));
  auto count = own.size();
  for (const auto& key : own) {
    WEIR_TRY(const bool ended, is_creator_revoked(r, owner, s3_key_credential(key.access_key)));
    if (ended) {
      unbind_from_creator(owner, s3_key_credential(key.access_key), t.erase(key));
      --count;
    }
  }
  return count;
}

status create(const context& c, const create_request& q, const reply<new_key_view>& done) {
  const auto owner = q.owner.value.empty() ? c.who.owner : q.owner;
  if (!c.who.sees(owner))
    return fail(errc::forbidden, "Only the operator may create a key for another owner.");
  if (std::max(q.name.size(), owner.value.size()) > max_label)
    return fail(errc::too_large, "The key's name or owner is too long.", {}, std::to_string(max_label) + " bytes");
  const auto now = c.node->clock();
  if (q.expires && *q.expires <= now)
    return fail(errc::invalid_argument, "`expires` must be in the future.", std::to_string(q.expires->value));
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), q.expires));
  auto access_key = "WEIR" + random_text(16);
  std::ranges::transform(access_key, access_key.begin(), [](char x) { return static_cast<char>(std::toupper(x)); });
  const s3_key key{access_key, random_text(40), owner, q.name, now, expires, q.read_only};
  return c.commit(done, [key, who = c.who](const records::reader& r, new_key_view& out) -> result<transaction_builder> {
    out = {{key}};
    transaction_builder t;
    WEIR_CHECK(accounts::check_enabled(r, key.owner));
    WEIR_TRY(const auto earlier_try, r.find<s3_key>(key.access_key));
    if (earlier_try)
      return t;
    WEIR_TRY(const auto count, count_and_prune(r, key.owner, t));
    if (count >= max_keys_per_owner)
      return fail(errc::too_large, "The owner has too many S3 keys. Revoke one first.", {},
                  std::to_string(max_keys_per_owner));
    t.create(key).say(event_kind::s3_key_created, key.access_key, key.owner, {records::fact("name", key.name)});
    WEIR_CHECK(bind_to_creator(who, r, key.owner, s3_key_credential(key.access_key), t));
    return t;
  });
}

struct list_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

result<page<key_view>> list(const context& c, const list_request& q) {
  page<key_view> found;
  const auto r = c.newest();
  auto take = [&](const s3_key& key) -> status {
    if (!c.who.sees(key.owner))
      return {};
    WEIR_TRY(const bool ended, is_creator_revoked(*r, key.owner, s3_key_credential(key.access_key)));
    if (!ended)
      found.items.push_back({key});
    return {};
  };
  WEIR_CHECK(scan_page<s3_key>(*r, range_after(q.after), q.limit, found, take,
                               [](const s3_key& key) { return key.access_key; }));
  return found;
}

struct revoke_request {
  std::string access_key;
  void describe(schema::builder& f) { f("accessKey", access_key, "The access key."); }
};

status revoke(const context& c, const revoke_request& q, const reply<nothing>& done) {
  return c.commit(done, [who = c.who, q](const records::reader& r, nothing&) -> result<transaction_builder> {
    WEIR_TRY(const auto found, r.find<s3_key>(q.access_key));
    if (!found || !who.sees(found->value.owner))
      return no_such("S3 key", q.access_key);
    transaction_builder t;
    t.remove(*found).say(event_kind::s3_key_revoked, q.access_key, found->value.owner);
    unbind_from_creator(found->value.owner, s3_key_credential(q.access_key), t);
    return t;
  });
}

operations table() {
  return {
      define<create>("s3.keys.create", "POST /s3/keys", allow::account_admin, "Create credentials for the S3 API.",
                     {.status = 201,
                      .secret = true,
                      .description = "A key that is created with a token or an API key ends when that is revoked."}),
      define<list>("s3.keys.list", "GET /s3/keys", allow::account_reader, "List your S3 keys. The operator sees all."),
      define<revoke>("s3.keys.revoke", "DELETE /s3/keys/{accessKey}", allow::account_admin,
                     "Revoke an S3 key and the URLs that were signed with it."),
  };
}

} // namespace weir::api::s3_key_ops
