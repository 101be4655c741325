// Links with which anyone can download one file for a limited time.
#include "node/operations/collections/shares.hpp"

#include "actors/accounts/users.hpp"
#include "actors/credentials/credentials.hpp"
#include "node/operations/collections/collections.hpp"

#include <algorithm>

namespace weir::api {

caller visitor_of(const share_link& link) {
  return {link.owner, false, {}, 0, share_link_credential(link.hash), link.expires};
}

result<share_link> find_share(const records::reader& r, const std::string& token, unix_ms now) {
  const auto owner = from_hex(token.substr(0, std::min<std::size_t>(token.find('.'), 400))).value_or(bytes{});
  WEIR_TRY(auto found, r.find<share_link>({owner_id{std::string{as_text(owner)}}, token_hash(token)}));
  if (!found || !check_credential(visitor_of(found->value), r, now))
    return fail(errc::not_found, "This link has expired or was revoked.");
  return std::move(found->value);
}

namespace share_ops {

constexpr std::size_t max_links = 1000, id_size = 16;
constexpr std::int64_t default_lifetime_ms = 7LL * 24 * 3600 * 1000;

struct share_view : share_link {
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

/// The operator gets everyone's.
result<std::vector<share_link>> links_of(const records::reader& r, const caller& who) {
  std::vector<share_link> links;
  WEIR_CHECK(r.each<share_link>([&](stored<share_link> link) { links.push_back(std::move(link.value)); },
                                {who.admin ? "" : records::encode_prefix(who.owner), {}}));
  return links;
}

result<bool> has_ended(const records::reader& r, const share_link& link, unix_ms now) {
  return link.expires < now ? true : is_creator_revoked(r, link.owner, share_link_credential(link.hash));
}

void erase_link(const share_link& link, transaction_builder& t) {
  unbind_from_creator(link.owner, share_link_credential(link.hash), t.erase(link));
}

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

status create(const context& c, const create_request& q, const reply<created_share>& done) {
  const auto r = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *r, q.id));
  WEIR_TRY(const auto entry, collections::get_entry(*r, parent.id, q.path));
  const auto token = to_hex(as_bytes(parent.owner.value)) + "." + make_token().substr(std::string_view{"weir_"}.size());
  const auto now = c.node->clock();
  const auto requested = time_after(now, q.seconds ? std::optional{*q.seconds * 1000} : std::nullopt);
  WEIR_TRY(const auto expires,
           expiry_of_new_credential(c.who, *r, requested, unix_ms{now.value + default_lifetime_ms}));
  const share_link made{parent.owner, token_hash(token), parent.id, q.path, entry.value.content, now, expires};
  auto build = [made, who = c.who](const records::reader& newest, nothing&) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(accounts::check_enabled(newest, made.owner));
    WEIR_TRY(const auto links, links_of(newest, caller{made.owner}));
    std::size_t valid = 0;
    for (const auto& link : links) {
      WEIR_TRY(const bool ended, has_ended(newest, link, made.created));
      ended ? erase_link(link, t) : void(++valid);
    }
    if (valid >= max_links)
      return fail(errc::too_large, "The owner has too many share links. Revoke one first.", {},
                  std::to_string(max_links));
    t.put(made).say(event_kind::share_created, share_view::of(made).id, made.owner, {records::fact("path", made.path)});
    WEIR_CHECK(bind_to_creator(who, newest, made.owner, share_link_credential(made.hash), t));
    return t;
  };
  return c.commit(done.with<nothing>({share_view::of(made), "/api/v1/shared/" + token}), build, {.patient = false});
}

result<page<share_view>> list(const context& c, const no_request&) {
  const auto r = c.newest();
  WEIR_TRY(auto links, links_of(*r, c.who));
  std::ranges::sort(links, std::greater{}, &share_link::created);
  page<share_view> found{{}, {}, r->at()};
  for (const auto& link : links) {
    WEIR_TRY(const bool ended, has_ended(*r, link, c.node->clock()));
    if (!ended)
      found.items.push_back(share_view::of(link));
  }
  return found;
}

struct revoke_request {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "The id of the link."); }
};

status revoke(const context& c, const revoke_request& q, const reply<nothing>& done) {
  WEIR_TRY(const auto links, links_of(*c.newest(), c.who));
  const auto link = std::ranges::find(links, q.id, [](const share_link& each) { return share_view::of(each).id; });
  if (link == links.end())
    return no_such("share link", q.id.substr(0, id_size));
  auto build = [link = *link, id = q.id](const records::reader&, nothing&) -> result<transaction_builder> {
    transaction_builder t;
    erase_link(link, t);
    t.say(event_kind::share_revoked, id, link.owner);
    return t;
  };
  return c.commit(done, build, {.patient = false});
}

operations table() {
  constexpr access sharer{access::role::account, ffs::scope::store};
  return {
      define<create>(
          "shares.create", "POST /collections/{id}/shares", sharer,
          "Create a link with which anyone can download an entry until it expires.",
          {.status = 201,
           .secret = true,
           .description = "The link is shown only once. It keeps serving the bytes that the entry has now."}),
      define<list>("shares.list", "GET /shares", allow::account_reader,
                   "List your share links that have not expired. The operator sees all."),
      define<revoke>("shares.revoke", "DELETE /shares/{id}", sharer, "Revoke a share link."),
  };
}

} // namespace share_ops

} // namespace weir::api
