// The operations on tokens, API keys, S3 keys and share links.
#include "actors/accounts/credentials/issued_keys.hpp"
#include "actors/accounts/credentials/lookup.hpp"
#include "actors/cluster/members/member_service.hpp"
#include "actors/collections/version_reads.hpp"
#include "actors/model/ffs/instances.hpp"
#include "node/operations/accounts/requests.hpp"
#include "node/operations/collections/collections.hpp"

#include <algorithm>

namespace weir::api {

namespace {

/// Lists credentials of any kind in one page, on the pool. `find` takes the records and returns a list, and `show`
/// takes the times of last use and one of its items.
template <class View, class Find, class Show>
task<page<View>> list_credentials(const context& c, Find find, Show show) {
  return c.run_blocking(pool_lane::read, [r = c.newest(), uses = c.node->uses, find, show]() -> result<page<View>> {
    WEIR_TRY(const auto all, find(*r));
    page<View> found{{}, {}, r->at()};
    for (const auto& each : all)
      found.items.push_back(show(*uses, each));
    return found;
  });
}

} // namespace

namespace token_ops {

struct token_view : access_token {
  unix_ms last_use;
  bool session = false;
  void describe(schema::builder& f) {
    f.named("Token");
    f.record<access_token>(*this);
    f("lastUse", last_use, "To the minute; 0 is never.");
    f("session", session, "The token was made by a login, or for a sign-in link.");
  }
};

task<page<token_view>> list(const context& c, const no_request&) {
  auto show = [r = c.newest()](const token_uses& uses, const access_token& t) {
    const auto listed = r->get<accounts::user_key>({t.owner, t.hash});
    return token_view{t, uses.last(t.hash), listed && listed->value.session};
  };
  return list_credentials<token_view>(c, credentials::node_tokens, show);
}

struct operator_request {
  std::string user, member;
  std::vector<std::string> keep;
  void describe(schema::builder& f) {
    f("user", user, "Mark those that end if this user is deleted or is no admin any more.");
    f("keep", keep, accounts::keep_help);
    f("member", member, "Mark those that end if the member with this id or name is removed.");
  }
};

task<page<credentials::operator_credential>> list_of_operator(const context& c, const operator_request& q) {
  credentials::withdrawal of{{}, q.keep};
  if (!q.user.empty()) {
    WEIR_TRY(const auto account, accounts::find_account(c.who, *c.newest(), q.user));
    of.user = account.value.name;
  }
  if (!q.member.empty()) {
    WEIR_TRY(const auto leaving, cluster::find_member(*c.newest(), q.member));
    of.member = leaving.value.id;
  }
  auto find = [of, now = c.now()](const records::reader& r) {
    return credentials::list_operator_credentials(r, now, of);
  };
  return list_credentials<credentials::operator_credential>(c, find, [](auto&, const auto& each) { return each; });
}

operations table() {
  return {
      define<list_of_operator>("tokens.operators", "GET /operator-credentials", allow::admin,
                               "List all that gives the operator's rights, each with the command that ends it."),
      define<list>("tokens.list", "GET /tokens", allow::admin, "List access tokens, without their text."),
      define<credentials::create_token>(
          "tokens.create", "POST /tokens", allow::admin, "Create an access token.",
          {.status = 201, .secret = true, .description = "The token is shown only once."}),
      define<credentials::revoke_token>(
          "tokens.revoke", "DELETE /tokens/{name}", allow::admin, "Revoke a token and end its open requests.",
          {.description = "The S3 keys and share links that it created end with it. Other tokens and API "
                          "keys of its owner keep working."}),
  };
}

} // namespace token_ops

namespace ffs_token_ops {

using credentials::instance_token_view;

task<page<instance_token_view>> list(const context& c, const no_request&) {
  return list_credentials<instance_token_view>(
      c, [id = c.instance](const records::reader& r) { return ffs::tokens_of(r, id); },
      [](const token_uses& uses, const access_token& t) { return instance_token_view::of(t, uses.last(t.hash)); });
}

operations table() {
  return {
      define<list>("ffs.tokens.list", "GET /ffs/instances/{instance}/tokens", allow::tenant_admin,
                   "List the tokens of an instance, without their text."),
      define<credentials::create_instance_token>(
          "ffs.tokens.create", "POST /ffs/instances/{instance}/tokens", allow::tenant_admin,
          "Create a token of an instance.",
          {.status = 201,
           .secret = true,
           .description = "The token is shown only once, and has at most the scopes of the caller."}),
      define<credentials::revoke_instance_token>("ffs.tokens.revoke", "DELETE /ffs/instances/{instance}/tokens/{name}",
                                                 allow::tenant_admin, "Revoke a token and close its open watches."),
  };
}

} // namespace ffs_token_ops

namespace api_key_ops {

using credentials::key_view;

task<page<key_view>> list(const context& c, const list_api_keys& q) {
  WEIR_TRY(const auto account, accounts::find_account(c.who, *c.newest(), q.name));
  return list_credentials<key_view>(
      c, [name = account.value.name](const records::reader& r) { return accounts::keys_of(r, name); },
      [](const token_uses& uses, const accounts::api_key& key) {
        return key_view::of(key, uses.last(key.token.hash));
      });
}

struct issued_request : accounts::user_request {
  std::vector<std::string> keep;
  void describe(schema::builder& f) {
    user_request::describe(f);
    f("keep", keep, accounts::keep_help);
  }
};

task<page<credentials::issued_key>> list_issued(const context& c, const issued_request& q) {
  WEIR_TRY(const auto account, accounts::find_account(c.who, *c.newest(), q.name));
  auto find = [of = credentials::withdrawal{account.value.name, q.keep}, now = c.now()](const records::reader& r) {
    return credentials::keys_issued_by(r, of, now);
  };
  return list_credentials<credentials::issued_key>(c, find, [](auto&, const auto& key) { return key; });
}

operations table() {
  return {
      define<list_issued>("users.issued", "GET /users/{name}/issued-keys", allow::admin,
                          "List what the user has issued for others, which ends if she is deleted or demoted."),
      define<list>("users.keys.list", "GET /users/{name}/keys", allow::account_reader,
                   "List a user's API keys and sessions, without their text."),
      define<credentials::create_api_key>(
          "users.keys.create", "POST /users/{name}/keys", allow::account_admin, "Create an API key.",
          {.status = 201, .secret = true, .description = "The key is shown only once."}),
      define<credentials::revoke_api_key>(
          "users.keys.revoke", "DELETE /users/{name}/keys/{id}", allow::account_admin,
          "Revoke an API key or end a session.",
          {.description = "The S3 keys and share links that an API key created end with it."}),
  };
}

} // namespace api_key_ops

namespace s3_key_ops {

task<page<credentials::s3_key_view>> list(const context& c, const present_page_request& q) {
  return c.run_blocking(pool_lane::read, [c, q]() -> result<page<credentials::s3_key_view>> {
    page<credentials::s3_key_view> found;
    const auto r = c.newest();
    auto take = [&](const s3_key& key) -> status {
      WEIR_TRY(const bool hidden, c.who.sees(key.owner) ? credentials::has_ended(*r, key, c.now()) : true);
      if (!hidden)
        found.items.push_back({key});
      return {};
    };
    WEIR_CHECK(
        scan_page<s3_key>(*r, range_after(q.after), q.limit, found, take, [](auto& key) { return key.access_key; }));
    return found;
  });
}

operations table() {
  return {
      define<credentials::create_s3_key>(
          "s3.keys.create", "POST /s3/keys", allow::account_admin, "Create credentials for the S3 API.",
          {.status = 201,
           .secret = true,
           .description = "A key that is created with a token or an API key ends when that is revoked."}),
      define<list>("s3.keys.list", "GET /s3/keys", allow::account_reader, "List your S3 keys. The operator sees all."),
      define<credentials::revoke_s3_key>("s3.keys.revoke", "DELETE /s3/keys/{accessKey}", allow::account_admin,
                                         "Revoke an S3 key and the URLs that were signed with it."),
  };
}

} // namespace s3_key_ops

namespace share_ops {

using namespace collections;
using credentials::share_view;

struct create_request : entry_request {
  std::optional<std::int64_t> seconds;
  void describe(schema::builder& f) {
    entry_request::describe(f);
    f("expires", seconds,
      "How long the link works. The default is 7d, or less if the key that creates it expires sooner.")
        .in(schema::unit::seconds)
        .range(1, 366LL * 24 * 3600);
  }
};

status check_is_no_folder(const records::reader& state, const collection& parent, const std::string& path) {
  const auto file = get_entry(state, parent.id, path);
  if (file && (!path.ends_with('/') || file->value.size > 0))
    return {};
  const auto prefix = path == "/" || path == "." ? "" : collections::as_folder(path);
  WEIR_TRY(const auto below, collections::path_cursor(state, parent.id, prefix).next({}));
  if (below.empty() && !file)
    return {};
  return fail(errc::not_found,
              "This is a folder, and a link shares one file. Pass one of its files to `weir collection share`. To let "
              "a colleague read the whole collection, run `weir collection grant "
                  + parent.name + " USER --read`, or create a key with `weir s3 key new --read-only --bucket "
                  + parent.name + "`.",
              path);
}

task<credentials::created_share> create(const context& c, const create_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  WEIR_CHECK(check_is_no_folder(*r, parent, q.path));
  WEIR_TRY(const auto entry, get_entry(*r, parent.id, q.path));
  return c.ask(credentials::create_share_link{parent.owner, entry.value, q.seconds});
}

task<page<share_view>> list(const context& c, const no_request&) {
  auto find = [who = c.who, now = c.now()](const records::reader& r) -> result<std::vector<share_link>> {
    WEIR_TRY(const auto links, credentials::share_links_of(r, who));
    std::vector<share_link> valid;
    for (const auto& link : links) {
      WEIR_TRY(const bool ended, credentials::has_ended(r, link, now));
      if (!ended)
        valid.push_back(link);
    }
    std::ranges::sort(valid, std::greater{}, &share_link::created);
    return valid;
  };
  return list_credentials<share_view>(c, find, [](auto&, const share_link& link) { return share_view::of(link); });
}

operations table() {
  constexpr access sharer{access::role::account, ffs::scope::store};
  return {
      define<create>("shares.create", "POST /collections/{id}/shares", sharer,
                     "Create a link with which anyone can download an entry until it expires.",
                     {.status = 201,
                      .secret = true,
                      .description = "The link is shown only once. It keeps serving the bytes that the entry has now, "
                                     "and ends when the entry is deleted."}),
      define<list>("shares.list", "GET /shares", allow::account_reader,
                   "List your share links that have not expired. The operator sees all."),
      define<credentials::revoke_share_link>("shares.revoke", "DELETE /shares/{id}", sharer, "Revoke a share link."),
  };
}

} // namespace share_ops

} // namespace weir::api
