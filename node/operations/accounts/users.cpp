// The operations on users, logins and invitations.
#include "actors/accounts/credentials/invitation_codes.hpp"
#include "node/operations/accounts/user_survey.hpp"
#include "node/operations/contents/content_paths.hpp"

namespace weir::api {

namespace user_ops {

using accounts::user;

task<page<user_with_usage>> list(const context& c, const list_users& q) {
  return c.run_blocking(pool_lane::read, [c, q]() -> result<page<user_with_usage>> {
    const auto r = c.newest();
    page<user_with_usage> found;
    user_survey survey{c, *r};
    auto take = [&](const user& u) -> status {
      if (!u.deleted) {
        WEIR_TRY(found.items.emplace_back(), survey.read(u));
      }
      return {};
    };
    WEIR_CHECK(scan_page<user>(*r, range_after(q.after), q.limit, found, take, [](auto& u) { return u.name.value; }));
    return found;
  });
}

task<user_with_usage> get(const context& c, const get_user& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto account, accounts::find_account(c.who, *r, q.name));
  return c.run_blocking(pool_lane::read, [c, r, u = account.value] { return user_survey{c, *r}.read(u); });
}

/// The change is committed, so it succeeds even if the budgets cannot be read afterwards.
task<accounts::user_view> change(const context& c, const accounts::update_user& q) {
  WEIR_AWAIT(const auto changed, c.ask(q));
  const auto read = [c, state = c.newest(), changed]() -> result<accounts::user_view> {
    auto view = changed;
    WEIR_CHECK(user_survey(c, *state).add_budgets(view));
    return view;
  };
  WEIR_AWAIT_RESULT(const auto shown, c.run_blocking(pool_lane::read, read));
  co_return shown.value_or(changed);
}

struct export_request : present_page_request {
  accounts::user_request user;
  void describe(schema::builder& f) {
    user.describe(f);
    present_page_request::describe(f);
  }
};

struct export_page : page<content_with_deals> {
  accounts::user_view user;
  std::vector<credentials::key_view> keys;
  void describe(schema::builder& f) {
    f("user", user);
    f("keys", keys);
    schema::describe(f, static_cast<page<content_with_deals>&>(*this));
  }
};

task<export_page> export_data(const context& c, const export_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto account, accounts::find_account(c.who, *r, q.user.name));
  return c.run_blocking(pool_lane::read, [r, q, u = account.value]() -> result<export_page> {
    export_page found{{}, accounts::user_view::of(u)};
    WEIR_TRY(const auto keys, accounts::keys_of(*r, u.name));
    for (const auto& key : keys)
      found.keys.push_back(credentials::key_view::of(key));
    deal_lookup deals{*r};
    auto take = [&](content& each) -> status {
      if (each.owner == u.name) {
        WEIR_TRY(found.items.emplace_back(), deals.join(std::move(each)));
        WEIR_TRY(found.items.back().paths, paths_of(*r, found.items.back().id));
      }
      return {};
    };
    WEIR_CHECK(scan_page<content>(*r, range_after(q.after), q.limit, found, take, [](auto& x) { return x.id.value; }));
    return found;
  });
}

operations table() {
  return {
      define<list>("users.list", "GET /users", allow::admin, "List users with their data, its rent and its verdict."),
      define<accounts::create_user>(
          "users.create", "POST /users", allow::admin, "Create a user and a first API key.",
          {.status = 201,
           .secret = true,
           .description = "If tokens or contents already have this owner, they become the user's."}),
      define<get>("users.get", "GET /users/{name}", allow::account_reader, "Show a user's account and storage use."),
      define<change>("users.change", "PATCH /users/{name}", allow::account_admin,
                     "Change a user's password, address, rights, quota, limits or budget.", {.secret = true})
          .owned_by(service_ids::accounts),
      define<accounts::delete_user>(
          "users.delete", "DELETE /users/{name}", allow::account_admin, "Delete a user and all of the user's data.",
          {.status = 202,
           .description = "The user's tokens stop working at once. The event `user.deleted` follows when "
                          "the data is removed. Deals run to their end and are not renewed."}),
      define<export_data>("users.export", "GET /users/{name}/export", allow::account_reader,
                          "Export a user's account, keys and contents with their deals."),
  };
}

} // namespace user_ops

namespace login_ops {

operations table() {
  return {
      define<accounts::log_in>(
          "users.login", "POST /login", allow::anyone, "Exchange a name and password for a token.",
          {.status = 201,
           .secret = true,
           .description = "The token is valid for 30 days. Repeated failures are answered with 429."}),
      define<accounts::register_user>("users.register", "POST /register", allow::anyone,
                                      "Create an account with an invitation, and log in.",
                                      {.status = 201, .secret = true}),
  };
}

} // namespace login_ops

namespace invitation_ops {

result<list_invitations::response> list(const context& c, const list_invitations& q) {
  list_invitations::response found;
  auto take = [&](const accounts::invitation& each) {
    found.items.push_back(accounts::invitation_view::of(each));
    found.items.back().code = listed_code(each);
    return status{};
  };
  WEIR_CHECK(scan_page<accounts::invitation>(*c.newest(), range_after(q.after), q.limit, found, take,
                                             [](auto& each) { return each.code; }));
  return found;
}

operations table() {
  return {
      define<list>("invitations.list", "GET /invitations", allow::admin, "List invitations and who has used them.",
                   {.description = "Codes are stored as hashes, so `code` has an id in their place."}),
      define<accounts::create_invitation>(
          "invitations.create", "POST /invitations", allow::admin, "Create a code with which one person can register.",
          {.status = 201, .secret = true, .description = "The code is shown only once."}),
      define<accounts::revoke_invitation>("invitations.revoke", "DELETE /invitations/{code}", allow::admin,
                                          "Revoke an invitation."),
  };
}

} // namespace invitation_ops

} // namespace weir::api
