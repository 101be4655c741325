// Links with which anyone can download one file for a limited time.
#include "node/operations/collections/shares.hpp"

#include "actors/accounts/users.hpp"
#include "node/operations/collections/collections.hpp"

#include <algorithm>

namespace weir::api {

result<share_link> find_share(const records::reader& r, const std::string& token, unix_ms now) {
  const auto owner = from_hex(token.substr(0, std::min<std::size_t>(token.find('.'), 400))).value_or(bytes{});
  WEIR_TRY(auto found, r.find<share_link>({owner_id{std::string{as_text(owner)}}, token_hash(token)}));
  if (!found || found->value.expires < now || !accounts::check_enabled(r, found->value.owner))
    return fail(errc::not_found, "This link has expired or was revoked.");
  return std::move(found->value);
}

namespace share_ops {

constexpr std::size_t max_links = 1000, id_size = 16;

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

struct create_request : entry_request {
  std::int64_t seconds = 7LL * 24 * 3600;
  void describe(schema::builder& f) {
    entry_request::describe(f);
    f("expires", seconds, "How long the link works. The default is 7d.")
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
  const share_link made{parent.owner,
                        token_hash(token),
                        parent.id,
                        q.path,
                        entry.value.content,
                        now,
                        unix_ms{now.value + q.seconds * 1000}};
  auto build = [made](const records::reader& newest, nothing&) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(accounts::check_enabled(newest, made.owner));
    WEIR_TRY(const auto links, links_of(newest, caller{made.owner}));
    std::size_t valid = 0;
    for (const auto& link : links)
      link.expires < made.created ? void(t.erase(link)) : void(++valid);
    if (valid >= max_links)
      return fail(errc::too_large, "The owner has too many share links. Revoke one first.", {},
                  std::to_string(max_links));
    t.put(made).say(event_kind::share_created, share_view::of(made).id, made.owner, {records::fact("path", made.path)});
    return t;
  };
  return c.commit(done.with<nothing>({share_view::of(made), "/api/v1/shared/" + token}), build, {.patient = false});
}

result<page<share_view>> list(const context& c, const no_request&) {
  const auto r = c.newest();
  WEIR_TRY(auto links, links_of(*r, c.who));
  std::ranges::sort(links, std::greater{}, &share_link::created);
  page<share_view> found{{}, {}, r->at()};
  for (const auto& link : links)
    if (link.expires >= c.node->clock())
      found.items.push_back(share_view::of(link));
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
    t.erase(link).say(event_kind::share_revoked, id, link.owner);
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
