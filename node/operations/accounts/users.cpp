// Users: create, show, change, export and delete.
#include "actors/accounts/usage.hpp"
#include "messages/types/text.hpp"
#include "node/operations/accounts/accounts.hpp"
#include "node/operations/contents/views.hpp"
#include "node/operations/deals/budgets.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api {

result<stored<accounts::user>> find_account(const caller& who, const records::reader& r, const std::string& name) {
  const auto owner = name == "me" ? who.owner : owner_id{ascii_lower(name)};
  auto found = who.sees(owner) ? accounts::find_user(r, owner) : no_such("user", owner.value);
  if (!found && found.error().code == errc::not_found && name == "me")
    return fail(errc::not_found, "The caller has no account. Name a user, or create one with `weir user create`.",
                owner.value);
  return found;
}

namespace user_ops {

using accounts::user;

struct user_view {
  user record;
  bool has_password = false;
  std::optional<budget_view> budget{};

  static user_view of(const user& u) { return {u, !u.password_hash.empty()}; }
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
    f("budget", budget, "What the node may pay for the user's data, if that is limited.");
  }
};

struct user_with_usage : user_view {
  accounts::usage used;
  void describe(schema::builder& f) {
    user_view::describe(f);
    f.named("UserWithUsage");
    f("usedBytes", used.bytes,
      "Of the user's contents and pins, each CID once, with unfinished uploads and unpinned blocks.");
    f("contents", used.contents);
    f("pins", used.pins);
  }
};

result<user_with_usage> with_usage(const context& c, const records::reader& r, const user& u) {
  WEIR_TRY(const auto used, accounts::usage_of(r, *c.node->commits.records, u.name));
  auto view = user_view::of(u);
  WEIR_TRY(view.budget, user_budget_view(r, u.name, c.current_epoch()));
  return user_with_usage{std::move(view), used};
}

struct list_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

status list(const context& c, const list_request& q, const reply<page<user_with_usage>>& done) {
  return c.in_background(done, false, [c, q]() -> result<page<user_with_usage>> {
    const auto r = c.newest();
    page<user_with_usage> found;
    auto take = [&](const user& u) -> status {
      if (!u.deleted) {
        WEIR_TRY(found.items.emplace_back(), with_usage(c, *r, u));
      }
      return {};
    };
    WEIR_CHECK(scan_page<user>(*r, range_after(q.after), q.limit, found, take, [](auto& u) { return u.name.value; }));
    return found;
  });
}

status get(const context& c, const user_request& q, const reply<user_with_usage>& done) {
  const auto r = c.newest();
  WEIR_TRY(const auto account, find_account(c.who, *r, q.name));
  return c.in_background(done, false, [c, r, u = account.value] { return with_usage(c, *r, u); });
}

/// Calls `next` with the hash of the password, or at once with an empty text when there is none.
template <class Response, class Next>
status with_password_hash(const context& c, const std::optional<std::string>& password, const reply<Response>& done,
                          Next next) {
  if (password)
    WEIR_CHECK(check_lasting(c.who, *c.newest(), "set a password"));
  return password ? c.node->accounts->passwords->hash(*password, done.template after<std::string>(next)) : next({});
}

struct create_request {
  std::string name;
  bool admin = false;
  std::uint64_t quota = 0;
  std::optional<std::string> password;
  void describe(schema::builder& f) {
    f("name", name, "A unique name. It is stored in lower case.").required();
    f("admin", admin, "Give the user the operator's rights.");
    f("quota", quota, "How much the user may store. The default is no limit.").in(schema::unit::bytes);
    f("password", password, "A password of 8 to 1024 bytes. Without one the user cannot log in.");
  }
};

struct created_user : user_view {
  std::string token;
  void describe(schema::builder& f) {
    user_view::describe(f);
    f.named("CreatedUser");
    f("token", token, "The user's first API key.");
  }
};

status create(const context& c, const create_request& q, const reply<created_user>& done) {
  WEIR_CHECK(check_accounts_are_local(*c.node));
  WEIR_TRY(const auto name, accounts::parse_user_name(q.name));
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), {}));
  return with_password_hash(c, q.password, done, [c, q, name, expires, done](const std::string& hash) {
    const user made{name, q.admin, hash, c.node->clock(), q.quota};
    const auto key = new_key::make(name, q.admin ? "admin" : "user", "first key", made.created, expires);
    auto build = [made, key](const records::reader& newest, nothing) -> result<transaction_builder> {
      transaction_builder t;
      if (key.is_stored(newest))
        return t;
      WEIR_CHECK(accounts::add_user(newest, made, t));
      WEIR_CHECK(accounts::add_key(newest, key, t));
      return t;
    };
    return c.commit(done.with<nothing>({user_view::of(made), key.text}), build, {.patient = false});
  });
}

/// Otherwise an admin's lesser key could set a password and log in with all rights.
result<stored<user>> find_to_change(const caller& who, const records::reader& r, const std::string& name) {
  WEIR_TRY(auto found, find_account(who, r, name));
  if (found.value.admin && !who.admin)
    return fail(errc::forbidden, "An admin's account can be changed only with an admin token.");
  return found;
}

struct change_request : user_request {
  std::optional<std::string> password, address, budget;
  std::optional<bool> admin, disabled;
  std::optional<std::uint64_t> quota;
  void describe(schema::builder& f) {
    user_request::describe(f);
    f("password", password, "A new password. It ends the user's other sessions.");
    f("address", address, "The user's own Filecoin address, or an empty string for none.");
    f("admin", admin, "Grant or withdraw the operator's rights. Operator only.");
    f("disabled", disabled, "Refuse or accept the user's keys and logins. Operator only.");
    f("quota", quota, "How much the user may store; 0 is no limit. Operator only.").in(schema::unit::bytes);
    f("budget", budget, "What the node may pay for the user's data, as in 10FIL/30d, or none. Operator only.");
  }
};

status change(const context& c, const change_request& q, const reply<user_view>& done) {
  if (q.password || q.admin || q.quota)
    WEIR_CHECK(check_accounts_are_local(*c.node));
  WEIR_CHECK(find_to_change(c.who, *c.newest(), q.name));
  if (!c.who.admin && (q.admin || q.disabled || q.quota))
    return fail(errc::forbidden, "Only the operator may change `admin`, `disabled` or `quota`.");
  if (q.admin.value_or(false))
    WEIR_CHECK(check_lasting(c.who, *c.newest(), "make a user an admin"));
  if (q.budget)
    WEIR_CHECK(check_may_set_budget(c));
  WEIR_TRY(const auto own_address, q.address && !q.address->empty() ? filecoin::parse_address(*q.address) : address{});
  return with_password_hash(c, q.password, done, [c, q, own_address, done](const std::string& hash) {
    auto build = [who = c.who, q, own_address, hash, now = c.current_epoch()](
                     const records::reader& newest, user_view& view) -> result<transaction_builder> {
      WEIR_TRY(const auto before, find_to_change(who, newest, q.name));
      auto after = before.value;
      after.password_hash = q.password ? hash : after.password_hash;
      after.address = q.address ? own_address : after.address;
      after.admin = q.admin.value_or(after.admin);
      after.disabled = q.disabled.value_or(after.disabled);
      after.quota = q.quota.value_or(after.quota);
      view = user_view::of(after);
      transaction_builder t;
      WEIR_CHECK(accounts::change_user(newest, before, after, who.token_hash, t));
      WEIR_TRY(view.budget, change_user_budget(newest, after.name, q.budget, now, t));
      return t;
    };
    return c.commit(done, build, {.patient = false});
  });
}

status remove(const context& c, const user_request& q, const reply<empty_object>& done) {
  auto build = [who = c.who, q](const records::reader& newest, empty_object&) -> result<transaction_builder> {
    WEIR_TRY(const auto before, find_to_change(who, newest, q.name));
    transaction_builder t;
    WEIR_CHECK(accounts::begin_deletion(newest, before, t));
    WEIR_CHECK(unbind_all_of(newest, before.value.name, t));
    return t;
  };
  return c.commit(done, build, {.patient = false});
}

struct export_request : list_request {
  user_request user;
  void describe(schema::builder& f) {
    user.describe(f);
    list_request::describe(f);
  }
};

struct export_page : page<content_with_deals> {
  user_view user;
  std::vector<key_view> keys;
  void describe(schema::builder& f) {
    f("user", user);
    f("keys", keys);
    schema::describe(f, static_cast<page<content_with_deals>&>(*this));
  }
};

status export_data(const context& c, const export_request& q, const reply<export_page>& done) {
  const auto r = c.newest();
  WEIR_TRY(const auto account, find_account(c.who, *r, q.user.name));
  return c.in_background(done, false, [r, q, u = account.value]() -> result<export_page> {
    export_page found{{}, user_view::of(u)};
    WEIR_TRY(const auto keys, accounts::keys_of(*r, u.name));
    for (const auto& key : keys)
      found.keys.push_back(key_view::of(key));
    deal_lookup deals{*r};
    auto take = [&](content& each) -> status {
      if (each.owner == u.name) {
        WEIR_TRY(found.items.emplace_back(), deals.join(std::move(each)));
      }
      return {};
    };
    WEIR_CHECK(scan_page<content>(*r, range_after(q.after), q.limit, found, take, [](auto& x) { return x.id.value; }));
    return found;
  });
}

operations table() {
  return {
      define<list>("users.list", "GET /users", allow::admin, "List users and what they store."),
      define<create>("users.create", "POST /users", allow::admin, "Create a user and a first API key.",
                     {.status = 201,
                      .secret = true,
                      .description = "If tokens or contents already have this owner, they become the user's."}),
      define<get>("users.get", "GET /users/{name}", allow::account_reader, "Show a user's account and storage use."),
      define<change>("users.change", "PATCH /users/{name}", allow::account_admin,
                     "Change a user's password, address, rights, quota or budget.", {.secret = true}),
      define<remove>("users.delete", "DELETE /users/{name}", allow::account_admin,
                     "Delete a user and all of the user's data.",
                     {.status = 202,
                      .description = "The user's tokens stop working at once. The event `user.deleted` follows when "
                                     "the data is removed. Deals run to their end and are not renewed."}),
      define<export_data>("users.export", "GET /users/{name}/export", allow::account_reader,
                          "Export a user's account, keys and contents with their deals."),
  };
}

} // namespace user_ops

} // namespace weir::api
