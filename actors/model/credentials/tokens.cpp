#include "actors/model/credentials/tokens.hpp"

#include "actors/model/accounts/users.hpp"
#include "actors/model/credentials/makers.hpp"
#include "actors/model/ffs/instances.hpp"
#include "messages/types/multibase.hpp"
#include "storage/hash/digest.hpp"

#include <array>
#include <sys/random.h>

namespace weir {

std::string make_token() {
  std::array<std::uint8_t, 32> random{};
  std::size_t have = 0;
  while (have < random.size())
    if (auto n = ::getrandom(random.data() + have, random.size() - have, 0); n > 0)
      have += static_cast<std::size_t>(n);
  return "weir_" + base_encode(multibase::base64url, random);
}

std::string token_hash(std::string_view token) {
  return to_hex(sha2_256(as_bytes(token)));
}

result<caller> caller_of(std::string_view token, const records::reader& records, unix_ms now) {
  return caller_of_hash(token_hash(token), records, now);
}

result<caller> caller_of_hash(const std::string& hash, const records::reader& records, unix_ms now) {
  WEIR_TRY(auto found, records.find<access_token>(hash));
  if (!found || found->value.revoked)
    return fail(errc::unauthenticated, "This token is unknown or was revoked.");
  const auto& t = found->value;
  if (t.expires.value != 0 && t.expires < now)
    return fail(errc::unauthenticated,
                t.admin ? "This token has expired. If no other admin token is valid, restart the node: it writes a new "
                          "one to the file admin-token in its data folder."
                        : "This token has expired. Create a new one.");
  bool of_instance = !t.instance.value.empty();
  if (!of_instance)
    WEIR_CHECK(accounts::check_enabled(records, t.owner));
  WEIR_CHECK(credentials::check_makers_enabled(records, t));
  return caller{t.owner,    t.admin && !of_instance,
                t.instance, of_instance || t.scopes != 0 ? t.scopes : ffs::scope::all,
                hash,       t.expires};
}

bool is_token_expired(const std::string& hash, const records::reader& records, unix_ms now) {
  const auto found = records.get<access_token>(hash);
  return found && !found->value.revoked && found->value.expires.value != 0 && found->value.expires < now;
}

ffs::made_token new_instance_token(const instance_id& of, const ffs::token_wish& wanted, unix_ms now) {
  auto text = make_token();
  access_token record{token_hash(text), wanted.name, ffs::owner_of(of), false, now, wanted.expires, false, of,
                      wanted.scopes};
  return {std::move(record), std::move(text)};
}

result<instance_id> authorize_instance(const caller& who, const std::string& name, const records::record_store& store) {
  if (!who.instance.value.empty() && (name == "me" || name == who.instance.value))
    return who.instance;
  if (name == "me")
    return fail(errc::not_found, "There is no such instance: `me` needs the token of an FFS instance. Give the "
                                 "instance's id instead.");
  if (!who.admin)
    return no_such("instance", name);
  WEIR_TRY(auto found, ffs::find(*store.snapshot(), instance_id{name}));
  return std::move(found.id);
}

} // namespace weir
