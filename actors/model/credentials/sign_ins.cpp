// A cookie is "cookie.", the owner's name in hexadecimal, a dot and a random secret.
//
// Its record is a session's `user_key` under a name that no user can have. The hash is that of the cookie, and the
// label is the expiry, a colon and the encrypted token in hexadecimal.
#include "actors/model/credentials/sign_ins.hpp"

#include "actors/model/accounts/users.hpp"
#include "actors/model/credentials/tokens.hpp"
#include "messages/types/multibase.hpp"
#include "storage/age/primitives.hpp"

#include <algorithm>
#include <charconv>

namespace weir::credentials {

namespace {

constexpr std::string_view cookie_prefix = "cookie.";

owner_id owner_of_cookie(std::string_view cookie) {
  constexpr std::size_t max_owner_digits = 1000;
  cookie.remove_prefix(cookie_prefix.size());
  const auto name = from_hex(cookie.substr(0, std::min(cookie.find('.'), max_owner_digits))).value_or(bytes{});
  return owner_id{std::string{as_text(name)}};
}

owner_id sign_in_owner(const owner_id& owner) {
  return owner_id{"cookie/" + owner.value};
}

result<std::optional<stored<accounts::user_key>>> find_sign_in(const records::reader& state,
                                                               const std::string& cookie) {
  return state.find<accounts::user_key>({sign_in_owner(owner_of_cookie(cookie)), token_hash(cookie)});
}

result<std::vector<accounts::user_key>> sign_ins_of(const records::reader& state, const owner_id& owner) {
  std::vector<accounts::user_key> found;
  WEIR_CHECK(state.each<accounts::user_key>(
      [&found](stored<accounts::user_key> row) { found.push_back(std::move(row.value)); },
      {records::encode_prefix(sign_in_owner(owner)), {}}));
  return found;
}

unix_ms sign_in_expiry(const accounts::user_key& record) {
  unix_ms expires;
  std::from_chars(record.label.data(), record.label.data() + record.label.size(), expires.value);
  return expires;
}

/// Each key encrypts one text, so the nonce is zero.
result<age::primitives::key> key_of_cookie(const std::string& cookie) {
  return age::primitives::hkdf_sha256(as_bytes(cookie), as_bytes(cookie_prefix), "weir sign-in");
}

} // namespace

std::string make_cookie(const owner_id& owner) {
  return std::string{cookie_prefix} + to_hex(as_bytes(owner.value)) + "." + token_hash(make_token());
}

status add_sign_in(const records::reader& state, const std::string& cookie, const std::string& token, unix_ms now,
                   records::transaction_builder& t) {
  const auto owner = owner_of_cookie(cookie);
  WEIR_TRY(auto earlier, sign_ins_of(state, owner));
  std::ranges::sort(earlier, std::greater{}, sign_in_expiry);
  for (std::size_t i = 0; i < earlier.size(); ++i)
    if (i + 1 >= accounts::max_sessions || sign_in_expiry(earlier[i]) < now)
      t.erase(earlier[i]);
  WEIR_TRY(const auto key, key_of_cookie(cookie));
  bytes encrypted(token.size() + age::primitives::aead_tag_size);
  WEIR_CHECK(age::primitives::aead_encrypt(key, {}, as_bytes(token), encrypted));
  const auto label = std::to_string(now.value + sign_in_seconds * 1000) + ":" + to_hex(encrypted);
  t.put(accounts::user_key{sign_in_owner(owner), token_hash(cookie), label, true});
  return {};
}

status end_sign_in(const records::reader& state, const std::string& cookie, records::transaction_builder& t) {
  if (!cookie.starts_with(cookie_prefix))
    return {};
  WEIR_TRY(const auto found, find_sign_in(state, cookie));
  if (found)
    t.remove(*found).say(event_kind::token_revoked, "cookie", owner_of_cookie(cookie));
  return {};
}

status end_sign_ins_of(const records::reader& state, const owner_id& owner, records::transaction_builder& t) {
  WEIR_TRY(const auto all, sign_ins_of(state, owner));
  for (const auto& each : all)
    t.erase(each);
  return {};
}

result<std::string> token_behind(const records::reader& state, const std::string& secret, unix_ms now) {
  if (!secret.starts_with(cookie_prefix))
    return secret;
  WEIR_TRY(const auto found, find_sign_in(state, secret));
  if (!found || sign_in_expiry(found->value) < now)
    return fail(errc::unauthenticated, "This sign-in has ended. Sign in again.");
  const auto& label = found->value.label;
  const auto encrypted = from_hex(label.substr(label.find(':') + 1)).value_or(bytes{});
  WEIR_TRY(const auto key, key_of_cookie(secret));
  bytes token(encrypted.size() - std::min(encrypted.size(), age::primitives::aead_tag_size));
  WEIR_TRY(const bool is_authentic, age::primitives::aead_decrypt(key, {}, encrypted, token));
  if (!is_authentic)
    return fail(errc::corrupt, "The record of this sign-in is damaged. Sign in again.");
  return std::string{as_text(token)};
}

bool is_signed_out(const records::reader& state, const std::string& secret, unix_ms now) {
  const auto token = token_behind(state, secret, now);
  return !token && token.error().code == errc::unauthenticated;
}

} // namespace weir::credentials
