#include "actors/model/credentials/grants.hpp"

#include "actors/model/accounts/users.hpp"
#include "actors/model/contents/content_entries.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "storage/records/version_tables.hpp"

#include <set>

namespace weir::credentials {

namespace {

/// It is followed by COLLECTION:USER:CREDENTIAL. Neither of the first two can have a colon.
constexpr std::string_view grant_prefix = "grant:";

result<caller> caller_through(const caller& who, const records::reader& state, const collection_grant& grant) {
  WEIR_TRY(const auto target, collections::get_collection(state, grant.collection));
  const auto& owner = target.value.owner;
  if (const auto enabled = accounts::check_enabled(state, owner); !enabled)
    return enabled.error().code == errc::unauthenticated
               ? fail(errc::forbidden, "The owner of this collection is disabled.", owner.value)
               : enabled.error();
  const bool writes = grant.can_write && authorize(who, allow::appender);
  return caller{owner,
                false,
                {},
                writes ? append_scopes : who.scopes & ffs::scope::read,
                std::string{grant_prefix} + grant.collection.value + ":" + who.owner.value + ":" + who.token_hash,
                who.expires};
}

result<std::set<collection_id>> collections_with(const records::reader& state, const content_id& content) {
  std::set<collection_id> found;
  WEIR_TRY(const auto entries, state.keys<records::content_entries>(content));
  for (const auto& key : entries)
    found.insert(std::get<1>(key));
  WEIR_TRY(const auto versions, state.keys<records::content_versions>(content));
  for (const auto& key : versions)
    found.insert(std::get<1>(key));
  return found;
}

} // namespace

std::optional<grant_use> grant_use_of(const caller& who) {
  const auto& id = who.token_hash;
  if (!id.starts_with(grant_prefix))
    return std::nullopt;
  const auto start = grant_prefix.size(), first = id.find(':', start), second = id.find(':', first + 1);
  return grant_use{collection_id{id.substr(start, first - start)}, owner_id{id.substr(first + 1, second - first - 1)},
                   id.substr(second + 1)};
}

result<caller> caller_for_collection(const caller& who, const records::reader& state, const std::string& id) {
  constexpr std::size_t uuid_size = 36;
  // An S3 key reaches a granted collection only if it was made for it.
  if (who.admin || id.size() != uuid_size || who.token_hash.starts_with(s3_key_credential({})) || grant_use_of(who))
    return who;
  WEIR_TRY(const auto grant, state.find<collection_grant>({collection_id{id}, who.owner}));
  return grant ? caller_through(who, state, grant->value) : who;
}

result<caller> caller_with_usable_grant(const caller& who, const records::reader& state, const std::string& id) {
  auto through = caller_for_collection(who, state, id);
  if (!through && (through.error().code == errc::forbidden || through.error().code == errc::not_found))
    return who;
  return through;
}

result<caller> caller_with_grant(const s3_key& key, const records::reader& state) {
  if (key.granted.value.empty())
    return caller_of_s3_key(key);
  WEIR_TRY(const auto grant, state.find<collection_grant>({key.granted, key.owner}));
  if (!grant)
    return fail(errc::unauthenticated, "The grant of this access key was revoked.");
  return caller_through(caller_of_s3_key(key), state, grant->value);
}

result<bool> has_content(const records::reader& state, const collection_id& id, const content_id& content) {
  WEIR_TRY(const auto all, collections_with(state, content));
  return all.contains(id);
}

result<bool> is_content_granted(const caller& who, const records::reader& state, const content_id& content) {
  WEIR_TRY(const auto all, collections_with(state, content));
  for (const auto& id : all) {
    WEIR_TRY(const auto through, caller_with_usable_grant(who, state, id.value));
    if (through.owner != who.owner)
      return true;
  }
  return false;
}

status revoke_grant(const records::reader& state, const collection_grant& grant, transaction_builder& t) {
  WEIR_TRY(const auto target, state.find<collection>(grant.collection));
  WEIR_TRY(const auto current, state.get<collection_grant>({grant.collection, grant.user}));
  t.remove(current).say(event_kind::grant_revoked, grant.collection.value, target ? target->value.owner : owner_id{},
                        {records::fact("user", grant.user)});
  return state.each<s3_key>([&](const stored<s3_key>& row) {
    const auto& key = row.value;
    if (key.granted == grant.collection && key.owner == grant.user)
      unbind_from_creator(key.owner, s3_key_credential(key.access_key),
                          t.erase(key).say(event_kind::s3_key_revoked, key.access_key, key.owner));
  });
}

result<std::vector<collection_grant>> grants_of(const records::reader& state, const collection_id& id) {
  std::vector<collection_grant> found;
  WEIR_CHECK(
      state.each<collection_grant>([&found](stored<collection_grant> row) { found.push_back(std::move(row.value)); },
                                   {records::encode_prefix(id), {}}));
  return found;
}

result<std::vector<collection_grant>> grants_to(const records::reader& state, const owner_id& user) {
  std::vector<collection_grant> found;
  WEIR_CHECK(state.each<collection_grant>([&](stored<collection_grant> row) {
    if (row.value.user == user)
      found.push_back(std::move(row.value));
  }));
  return found;
}

} // namespace weir::credentials
