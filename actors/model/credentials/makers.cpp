#include "actors/model/credentials/makers.hpp"

#include "messages/types/accounts.hpp"
#include "storage/records/reader.hpp"

#include <algorithm>

namespace weir::credentials {

result<maker> maker_of(const caller& who, const records::reader& state) {
  constexpr std::size_t max_users = 64;
  maker found{"user:" + who.owner.value, {}};
  WEIR_TRY(const auto token, state.find<access_token>(who.token_hash));
  WEIR_TRY(const auto listed, state.find<accounts::user_key>({who.owner, who.token_hash}));
  WEIR_TRY(const auto account, state.find<accounts::user>(who.owner));
  if (token)
    found.users = token->value.maker_users;
  if (token && !(listed && account))
    found.name = "token:" + token->value.name;
  if (listed && !account) // a sign-in link, which lasts a day
    found.name = found.user_or_name();
  if (account && found.users.size() < max_users && std::ranges::count(found.users, who.owner.value) == 0)
    found.users.push_back(who.owner.value);
  return found;
}

bool has_operator_rights(const access_token& token) {
  return token.admin || token.owner == operator_owner;
}

status check_maker_enabled(const records::reader& state, const std::string& user) {
  WEIR_TRY(const auto account, state.find<accounts::user>(owner_id{user}));
  if (!account || !account->value.disabled || account->value.deleting || account->value.deleted)
    return {};
  return fail(errc::unauthenticated, "The user who made this credential is disabled. Ask an admin for a new one.",
              user);
}

status check_makers_enabled(const records::reader& state, const access_token& token) {
  if (has_operator_rights(token))
    for (const auto& user : token.maker_users)
      WEIR_CHECK(check_maker_enabled(state, user));
  return {};
}

std::string member_maker(const std::string& member_id) {
  return "member:" + member_id;
}

status touch_makers(const records::reader& state, const std::vector<std::string>& users, const owner_id& changed,
                    records::transaction_builder& t) {
  for (const auto& name : users) {
    WEIR_TRY(const auto account, state.find<accounts::user>(owner_id{name}));
    if (account && name != changed.value)
      t.update(*account, account->value);
  }
  return {};
}

} // namespace weir::credentials
