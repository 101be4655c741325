#include "actors/accounts/credentials/invitation_codes.hpp"

#include "actors/model/credentials/tokens.hpp"
#include "messages/types/text.hpp"

namespace weir::accounts {

namespace {

constexpr std::size_t invitation_id_digits = 16;
/// No code has a space, so a hashed key is never taken for a code.
constexpr std::string_view hashed_code_prefix = "sha256 ";

std::string id_of_key(const std::string& key) {
  return std::string{invitation_id_prefix} + key.substr(hashed_code_prefix.size(), invitation_id_digits);
}

} // namespace

std::string key_of_code(std::string_view code) {
  return std::string{hashed_code_prefix} + token_hash(code);
}

result<std::optional<stored<invitation>>> invitation_with_code(const records::reader& state, std::string_view code) {
  code = trim_spaces(code);
  WEIR_TRY(auto found, state.find<invitation>(key_of_code(code)));
  if (found || code.size() > max_invitation_code || code.starts_with(hashed_code_prefix))
    return found;
  return state.find<invitation>(std::string{code});
}

std::string invitation_id(std::string_view code) {
  return id_of_key(key_of_code(code));
}

std::string listed_code(const invitation& record) {
  return record.code.starts_with(hashed_code_prefix) ? id_of_key(record.code) : record.code;
}

} // namespace weir::accounts
