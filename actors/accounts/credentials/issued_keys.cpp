#include "actors/accounts/credentials/issued_keys.hpp"

#include "actors/accounts/credentials/lookup.hpp"

#include <algorithm>

namespace weir::credentials {

namespace {

result<std::vector<issued_key>> working_keys(const records::reader& state, const std::vector<bound_credential>& bound,
                                             unix_ms now) {
  std::vector<issued_key> found;
  for (const auto& each : bound) {
    if (each.is_s3_key) {
      WEIR_TRY(const auto key, state.find<s3_key>(each.key));
      if (key && (key->value.expires.value == 0 || now <= key->value.expires))
        found.push_back({"s3", each.key, each.owner, key->value.name, key->value.expires});
      continue;
    }
    WEIR_TRY(const auto link, state.find<share_link>({each.owner, each.key}));
    WEIR_TRY(const bool ended, link ? has_ended(state, link->value, now) : true);
    if (!ended)
      found.push_back({"share", share_view::of(link->value).id, each.owner, link->value.path, link->value.expires});
  }
  return found;
}

} // namespace

result<std::vector<issued_key>> keys_issued_by(const records::reader& state, const withdrawal& of, unix_ms now) {
  WEIR_TRY(const auto bound, bound_for_others(state, of.user, of.keep));
  return working_keys(state, bound, now);
}

result<std::vector<issued_key>> keys_ended_by_demotion(const records::reader& state, const withdrawal& of,
                                                       unix_ms now) {
  WEIR_TRY(auto bound, bound_for_others(state, of.user, of.keep));
  std::erase_if(bound, [&state](const bound_credential& each) {
    return !state.get<access_token>(each.token_hash).value_or({}).value.admin;
  });
  return working_keys(state, bound, now);
}

status keep_issued_keys(const records::reader& state, const withdrawal& of, records::transaction_builder& t) {
  WEIR_TRY(const auto bound, bound_for_others(state, of.user, of.keep));
  for (const auto& each : bound)
    unbind_from_creator(each.owner, each.id, t);
  return {};
}

} // namespace weir::credentials
