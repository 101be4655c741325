// Invitations: each code lets one person register.
#include "node/operations/accounts/invitations.hpp"

#include "messages/types/text.hpp"
#include "node/operations/accounts/accounts.hpp"

#include <algorithm>

namespace weir::api {

namespace invitation_ops {

using accounts::invitation;

constexpr std::size_t max_code = 100, id_digits = 16;
/// No code has a space, so a hashed key is never taken for a code.
constexpr std::string_view hashed_prefix = "sha256 ", id_prefix = "id-";

std::string key_of_code(std::string_view code) {
  return std::string{hashed_prefix} + token_hash(code);
}

std::string id_of_key(const std::string& key) {
  return std::string{id_prefix} + key.substr(hashed_prefix.size(), id_digits);
}

result<std::optional<stored<invitation>>> find_by_code_or_id(const records::reader& state, const std::string& text) {
  WEIR_TRY(auto found, invitation_with_code(state, text));
  if (!found && text.starts_with(id_prefix))
    WEIR_CHECK(state.each<invitation>([&](stored<invitation> each) {
      if (listed_code(each.value) == text)
        found = std::move(each);
      return !found;
    }));
  return found;
}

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
    found.items.push_back({i});
    found.items.back().code = listed_code(i);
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
    f("expires", lifetime,
      "How long the code is valid. The default is forever, or as long as the token that creates it.")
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
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), time_after(now, q.lifetime)));
  const invitation shown{q.code.empty() ? make_uuid() : q.code, c.who.owner, now, expires, q.quota};
  auto made = shown;
  made.code = key_of_code(shown.code);
  auto build = [made, code = shown.code, first = std::make_shared<bool>(true)](const records::reader& newest,
                                                                               nothing) -> result<transaction_builder> {
    WEIR_TRY(const auto taken, invitation_with_code(newest, code));
    const bool is_retry = !std::exchange(*first, false);
    if (taken && !(is_retry && taken->value.created == made.created))
      return fail(errc::already_exists, "An invitation with this code exists. Choose another code.");
    transaction_builder t;
    if (!taken)
      t.create(made).say(event_kind::invitation_created, made.created_by.value, operator_owner);
    return t;
  };
  return c.commit(done.with<nothing>({shown}), build, {.patient = false});
}

struct revoke_request {
  std::string code;
  void describe(schema::builder& f) {
    f("code", code, "The code of the invitation, or the id that the list shows for it.");
  }
};

status revoke(const context& c, const revoke_request& q, const reply<nothing>& done) {
  WEIR_TRY(const auto found, find_by_code_or_id(*c.newest(), q.code));
  if (!found)
    return no_such("invitation", {});
  auto build = [key = found->value.code](const records::reader& newest, nothing) -> result<transaction_builder> {
    WEIR_TRY(const auto current, newest.find<invitation>(key));
    transaction_builder t;
    if (current)
      t.remove(*current).say(event_kind::invitation_revoked, current->value.created_by.value, operator_owner);
    return t;
  };
  return c.commit(done, build, {.patient = false});
}

operations table() {
  return {
      define<list>("invitations.list", "GET /invitations", allow::admin, "List invitations and who has used them.",
                   {.description = "Codes are stored as hashes, so `code` has an id in their place."}),
      define<create>("invitations.create", "POST /invitations", allow::admin,
                     "Create a code with which one person can register.",
                     {.status = 201, .secret = true, .description = "The code is shown only once."}),
      define<revoke>("invitations.revoke", "DELETE /invitations/{code}", allow::admin, "Revoke an invitation."),
  };
}

} // namespace invitation_ops

result<std::optional<stored<accounts::invitation>>> invitation_with_code(const records::reader& state,
                                                                         std::string_view code) {
  using namespace invitation_ops;
  code = trim_spaces(code);
  WEIR_TRY(auto found, state.find<invitation>(key_of_code(code)));
  if (found || code.size() > max_code || code.starts_with(hashed_prefix))
    return found;
  return state.find<invitation>(std::string{code});
}

std::string invitation_id(std::string_view code) {
  return invitation_ops::id_of_key(invitation_ops::key_of_code(code));
}

std::string listed_code(const accounts::invitation& record) {
  return record.code.starts_with(invitation_ops::hashed_prefix) ? invitation_ops::id_of_key(record.code) : record.code;
}

} // namespace weir::api
