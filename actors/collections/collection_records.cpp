// Collections themselves and their names.
#include "actors/collections/entries.hpp"
#include "actors/collections/policy_changes.hpp"
#include "actors/collections/sync_runs.hpp"
#include "actors/model/accounts/limits.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/store/content/upload.hpp"

namespace weir::collections {

using records::fact;

namespace {

status check_texts(const collection& c) {
  if (c.name.empty())
    return fail(errc::invalid_argument, "The collection name must not be empty.");
  if (c.description.size() > max_description)
    return fail(errc::too_large, "The description is too long.", std::to_string(c.description.size()),
                std::to_string(max_description) + " bytes");
  return check_name(c.name, max_name);
}

status claim_name(const records::reader& state, const collection& c, bool allow_duplicate, transaction_builder& t) {
  WEIR_TRY(const auto other, find_by_name(state, c.owner, c.name));
  if (other && !allow_duplicate)
    return fail(errc::already_exists, "A collection with this name already exists. Choose another name.", c.name);
  t.create(collection_name{c.owner, c.name, other ? c.id.value : std::string{}, c.id});
  return {};
}

status release_name(const records::reader& state, const collection& c, transaction_builder& t) {
  WEIR_TRY(const auto duplicate, state.find<collection_name>({c.owner, c.name, c.id.value}));
  t.erase(duplicate ? duplicate->value : collection_name{c.owner, c.name, {}, c.id});
  return {};
}

} // namespace

result<std::optional<collection>> find_by_name(const records::reader& state, const owner_id& owner,
                                               const std::string& name) {
  WEIR_TRY(auto row, state.find<collection_name>({owner, name, {}}));
  if (!row) {
    auto take_first = [&](stored<collection_name> any) {
      row = std::move(any);
      return false;
    };
    WEIR_CHECK(state.each<collection_name>(take_first, {records::encode_prefix(owner, name), {}}));
  }
  if (!row)
    return std::optional<collection>{};
  WEIR_TRY(auto found, get_collection(state, row->value.id));
  return std::optional{std::move(found.value)};
}

status check_bucket_limit(const caller& who, const records::reader& state, const std::string& id) {
  WEIR_TRY(const auto only, bucket_limit_of(who, state));
  if (only.empty() || only == id)
    return {};
  const bool is_grant = credentials::grant_use_of(who).has_value(); // its limit is an id
  WEIR_TRY(const auto named, find_by_name(state, who.owner, is_grant ? id : only));
  if (named && named->id.value == (is_grant ? only : id))
    return {};
  if (is_grant)
    return fail(errc::forbidden, "A grant reaches only its own collection.", id);
  return fail(errc::forbidden, "The access key is limited to the bucket `" + only + "`.", id);
}

result<collection> find_collection(const caller& who, const records::reader& state, const std::string& id) {
  WEIR_CHECK(check_bucket_limit(who, state, id));
  constexpr std::size_t uuid_size = 36;
  if (id.size() == uuid_size) {
    WEIR_TRY(auto by_id, state.find<collection>(collection_id{id}));
    if (by_id && who.sees(by_id->value.owner))
      return std::move(by_id->value);
  }
  WEIR_TRY(auto by_name, find_by_name(state, who.owner, id));
  const auto grant = credentials::grant_use_of(who);
  if (!by_name || (grant && grant->collection != by_name->id))
    return no_such("collection", id);
  return *std::move(by_name);
}

result<transaction_builder> create_collection(const records::reader& state, const collection& made,
                                              bool allow_duplicate_name) {
  transaction_builder t;
  WEIR_CHECK(check_texts(made));
  WEIR_TRY(const auto earlier_try, state.find<collection>(made.id));
  if (earlier_try)
    return t;
  WEIR_CHECK(claim_name(state, made, allow_duplicate_name, t));
  WEIR_CHECK(accounts::check_new_collection(state, made.owner));
  WEIR_CHECK(add_default_policy(state, made, t));
  t.create(made).say(event_kind::collection_created, made.id.value, made.owner, {fact("name", made.name)});
  return t;
}

result<transaction_builder> change_collection(const records::reader& state, const collection_id& id,
                                              const std::function<void(collection&)>& change) {
  transaction_builder t;
  WEIR_TRY(const auto before, get_collection(state, id));
  auto after = before.value;
  change(after);
  WEIR_CHECK(check_texts(after));
  if (after.name != before.value.name) {
    WEIR_CHECK(claim_name(state, after, false, t));
    WEIR_CHECK(release_name(state, before.value, t));
  }
  t.update(before, after);
  t.say(event_kind::collection_changed, id.value, after.owner, {fact("name", after.name), fact("cid", after.cid)});
  return t;
}

result<transaction_builder> remove_collection(const records::reader& state, const collection_id& id) {
  transaction_builder t;
  WEIR_TRY(const auto before, get_collection(state, id));
  if (before.value.entries != 0)
    return fail(errc::precondition, "The collection is not empty. Remove its entries first, or pass `force`.",
                before.value.name);
  WEIR_TRY(const auto old, totals_of(state, id));
  if (old.versions != 0)
    return fail(errc::precondition, "The collection still has old versions. Remove them first, or pass `force`.",
                before.value.name);
  WEIR_CHECK(remove_policy(state, id, t));
  WEIR_CHECK(remove_runs(state, id, t));
  WEIR_TRY(const auto grants, credentials::grants_of(state, id));
  for (const auto& grant : grants)
    WEIR_CHECK(credentials::revoke_grant(state, grant, t));
  WEIR_CHECK(release_name(state, before.value, t));
  t.remove(before).say(event_kind::collection_removed, id.value, before.value.owner, {fact("name", before.value.name)});
  return t;
}

result<transaction_builder> remove_some_of(const records::reader& state, const owner_id& owner,
                                           const change_time& when) {
  collection_id id;
  auto take_first = [&](const stored<collection_name>& row) {
    id = row.value.id;
    return false;
  };
  WEIR_CHECK(state.each<collection_name>(take_first, {records::encode_prefix(owner), {}}));
  if (id.value.empty())
    return erase_held_deletions_of(state, owner);
  WEIR_TRY(auto t, purge_some(state, id, when, true, false));
  return t.empty() ? remove_collection(state, id) : result<transaction_builder>{std::move(t)};
}

} // namespace weir::collections
