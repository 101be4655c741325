// Invitations: each code lets one person register.
#include "actors/accounts/credentials/credential_service.hpp"
#include "actors/accounts/credentials/invitation_codes.hpp"
#include "actors/accounts/users/account_service.hpp"
#include "actors/model/credentials/makers.hpp"
#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::accounts {

namespace {

result<std::optional<stored<invitation>>> find_by_code_or_id(const records::reader& state, const std::string& text) {
  WEIR_TRY(auto found, invitation_with_code(state, text));
  if (!found && text.starts_with(invitation_id_prefix))
    WEIR_CHECK(state.each<invitation>([&](stored<invitation> each) {
      if (listed_code(each.value) == text)
        found = std::move(each);
      return !found;
    }));
  return found;
}

task<invitation_view> add_invitation(const request_context& c, const create_invitation& q) {
  WEIR_CO_CHECK(account_service::of(c).parts.options.check_local());
  if (q.code.size() > max_invitation_code || !std::ranges::all_of(q.code, [](char x) { return x > ' ' && x < '\x7f'; }))
    co_return fail(errc::invalid_argument, "`code` must have at most 100 ASCII characters and no spaces.", {}, "100");
  const auto now = c.now();
  WEIR_CO_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), time_after(now, q.lifetime)));
  WEIR_CO_TRY(const auto limits, q.limits.applied_to({}));
  WEIR_CO_TRY(const auto by, credentials::maker_of(c.who, *c.newest()));
  const auto creator = by.users.empty() ? c.who.owner : owner_id{by.users.back()};
  const invitation shown{q.code.empty() ? make_uuid() : q.code, creator, now, expires, q.quota, {}, limits};
  auto made = shown;
  made.code = key_of_code(shown.code);
  bool is_first_attempt = true;
  auto build = [&](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto taken, invitation_with_code(newest, shown.code));
    const bool is_retry = !std::exchange(is_first_attempt, false);
    if (taken && !(is_retry && taken->value.created == made.created))
      return fail(errc::already_exists, "An invitation with this code exists. Choose another code.");
    transaction_builder t;
    if (!taken)
      t.create(made).say(event_kind::invitation_created, made.created_by.value, operator_owner);
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build, {.patient = false}));
  crash_point("account.invited");
  co_return invitation_view::of(shown);
}

task<nothing> remove_invitation(const request_context& c, const revoke_invitation& q) {
  auto find = [state = c.newest(), q] { return find_by_code_or_id(*state, q.code); };
  WEIR_AWAIT(const auto found, c.run_blocking(pool_lane::read, find));
  if (!found)
    co_return no_such("invitation", {});
  auto erase = [made = found->value](const records::reader&, transaction_builder& t) {
    t.erase(made).say(event_kind::invitation_revoked, made.created_by.value, operator_owner);
    return status{};
  };
  WEIR_AWAIT_CHECK(credentials::revoke_credential(c, found->value, erase));
  co_return nothing{};
}

} // namespace

void account_service::serve_invitations() {
  serve(add_invitation);
  serve(remove_invitation);
}

} // namespace weir::accounts
