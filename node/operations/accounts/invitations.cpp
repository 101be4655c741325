// Invitations: each code lets one person register.
#include "node/operations/accounts/accounts.hpp"

#include <algorithm>

namespace weir::api::invitation_ops {

using accounts::invitation;

constexpr std::size_t max_code = 100;

struct invitation_view : invitation {
  void describe(schema::builder& f) {
    f.named("Invitation");
    f.record<invitation>(*this);
  }
};

struct list_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

result<page<invitation_view>> list(const context& c, const list_request& q) {
  page<invitation_view> found;
  auto take = [&](invitation& i) {
    found.items.push_back({std::move(i)});
    return status{};
  };
  WEIR_CHECK(
      scan_page<invitation>(*c.newest(), range_after(q.after), q.limit, found, take, [](auto& i) { return i.code; }));
  return found;
}

struct create_request {
  std::string code;
  std::optional<std::int64_t> lifetime;
  std::uint64_t quota = 0;
  void describe(schema::builder& f) {
    f("code", code, "Use this code instead of a random one.");
    f("expires", lifetime, "How long the code is valid. The default is forever.")
        .in(schema::unit::duration_ms)
        .range(1, 1LL << 42);
    f("quota", quota, "The quota of the new user. The default is no limit.").in(schema::unit::bytes);
  }
};

status create(const context& c, const create_request& q, const reply<invitation_view>& done) {
  WEIR_CHECK(check_accounts_are_local(*c.node));
  if (q.code.size() > max_code || !std::ranges::all_of(q.code, [](char x) { return x > ' ' && x < '\x7f'; }))
    return fail(errc::invalid_argument, "`code` must have at most 100 ASCII characters and no spaces.", {}, "100");
  const auto now = c.node->clock();
  const invitation made{q.code.empty() ? make_uuid() : q.code, c.who.owner, now,
                        unix_ms{q.lifetime ? now.value + *q.lifetime : 0}, q.quota};
  auto build = [made, first = std::make_shared<bool>(true)](const records::reader& newest,
                                                            nothing) -> result<transaction_builder> {
    WEIR_TRY(const auto taken, newest.find<invitation>(made.code));
    const bool is_retry = !std::exchange(*first, false);
    if (taken && !(is_retry && taken->value.created == made.created))
      return fail(errc::already_exists, "An invitation with this code exists. Choose another code.");
    transaction_builder t;
    if (!taken)
      t.create(made).say(event_kind::invitation_created, made.created_by.value, operator_owner);
    return t;
  };
  return c.commit(done.with<nothing>({made}), build, {.patient = false});
}

struct revoke_request {
  std::string code;
  void describe(schema::builder& f) { f("code", code, "The code of the invitation."); }
};

status revoke(const context& c, const revoke_request& q, const reply<nothing>& done) {
  WEIR_TRY(const auto found, c.newest()->find<invitation>(q.code));
  if (!found)
    return no_such("invitation", {});
  auto build = [code = q.code](const records::reader& newest, nothing) -> result<transaction_builder> {
    WEIR_TRY(const auto current, newest.find<invitation>(code));
    transaction_builder t;
    if (current)
      t.remove(*current).say(event_kind::invitation_revoked, current->value.created_by.value, operator_owner);
    return t;
  };
  return c.commit(done, build, {.patient = false});
}

operations table() {
  return {
      define<list>("invitations.list", "GET /invitations", allow::admin, "List invitations and who has used them."),
      define<create>("invitations.create", "POST /invitations", allow::admin,
                     "Create a code with which one person can register.", {.status = 201, .secret = true}),
      define<revoke>("invitations.revoke", "DELETE /invitations/{code}", allow::admin, "Revoke an invitation."),
  };
}

} // namespace weir::api::invitation_ops
