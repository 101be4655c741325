#include "actors/model/collections/append_only.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/grants.hpp"

#include <set>

namespace weir::collections {

status check_may_write(const caller& who, const records::reader& state, const collection_id& id) {
  if (!is_append_only(who))
    return {};
  WEIR_TRY(const auto policy, policy_of(state, id));
  if (policy.versioning == versioning_state::on)
    return {};
  if (credentials::grant_use_of(who))
    return fail(errc::forbidden,
                "A grant can write only to a collection that keeps versions. Ask its owner to turn them on.");
  return fail(errc::forbidden, "An append-only key can write only to a collection that keeps versions. Turn them on "
                               "with a key that has full access.");
}

status check_may_remove_version(const caller& who) {
  return is_append_only(who) ? fail(errc::forbidden, "An append-only key cannot remove a version.") : status{};
}

status check_may_lock(const caller& who, const records::reader& state, const collection_id& id,
                      const version_lock& lock, unix_ms written) {
  if (!is_append_only(who) || (lock.mode == lock_mode::none && !lock.legal_hold))
    return {};
  WEIR_TRY(const auto policy, policy_of(state, id));
  const auto limit = default_lock_of(policy, written);
  if (!lock.legal_hold && lock.mode <= limit.mode && lock.until <= limit.until)
    return {};
  WEIR_TRY(const bool is_allowed, is_allowed_locks(who, state));
  if (is_allowed)
    return {};
  return fail(errc::forbidden, "An append-only key cannot set a legal hold, or a retention that is longer or stricter "
                               "than the collection's default. Leave the lock out, or ask the operator for a key with "
                               "--allow-locks.");
}

status enforce_append_only(const caller& who, const records::reader& state, transaction_builder& t) {
  if (!is_append_only(who))
    return {};
  const auto grant = credentials::grant_use_of(who);
  auto edit = t.take();
  std::set<collection_id> written;
  std::set<records::table_of<collection_entry>::key_type> with_history;
  for (auto& m : edit.mutations) {
    if (m.table != table_id::entry_versions)
      continue;
    if (!m.value)
      return check_may_remove_version(who);
    WEIR_TRY(auto old, records::decode<entry_version>(*m.value));
    written.insert(old.entry.collection);
    with_history.emplace(old.entry.collection, old.entry.path);
    old.delete_marker ? set_protects_previous(old.entry) : protect_from_rules(old);
    if (grant && old.delete_marker && old.replaced.value == 0) // else it is an older marker
      set_writer(old.entry, grant->user);
    m.value = records::encode(old);
  }
  for (auto& m : edit.mutations) {
    if (m.table != table_id::collection_entries)
      continue;
    const auto key = records::decode_key<records::table_of<collection_entry>::key_type>(m.key);
    written.insert(key ? std::get<0>(*key) : collection_id{});
    if (!key || !m.value)
      continue;
    WEIR_TRY(auto entry, records::decode<collection_entry>(*m.value));
    WEIR_CHECK(check_may_lock(who, state, entry.collection, lock_of(entry.headers), entry.modified));
    if (with_history.contains(*key))
      set_protects_previous(entry);
    if (grant)
      set_writer(entry, grant->user);
    m.value = records::encode(entry);
  }
  for (const auto& id : written)
    WEIR_CHECK(check_may_write(who, state, id));
  t = transaction_builder{std::move(edit)};
  return {};
}

} // namespace weir::collections
