#include "actors/collections/policy_changes.hpp"

#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/store/content/locked_copies.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/records/groups/transaction_batch.hpp"

#include <set>

namespace weir::collections {

namespace {

constexpr std::uint32_t max_rule_days = 36'500;

status check_lifecycle_rule(const lifecycle_rule& rule) {
  auto invalid = [&rule](const char* message) { return fail(errc::invalid_argument, message, rule.id.substr(0, 255)); };
  if (rule.id.size() > max_name || rule.prefix.size() > max_path)
    return invalid("A lifecycle rule's id has at most 255 bytes, and its prefix at most 1024.");
  if (rule.expire_days == 0 && rule.expire_date.value == 0 && !rule.expire_markers && rule.noncurrent_days == 0
      && rule.newer_noncurrent == 0 && rule.abort_upload_days == 0)
    return invalid("A lifecycle rule needs an action.");
  if (rule.expire_days != 0 && rule.expire_date.value != 0)
    return invalid("A lifecycle rule has either `expireDays` or `expireDate`.");
  if (rule.expire_date.value < 0
      || std::max({rule.expire_days, rule.noncurrent_days, rule.abort_upload_days}) > max_rule_days)
    return invalid("A lifecycle rule counts at most 36500 days, and its date is after 1970.");
  return check_tags(rule.tags, max_entry_tags);
}

status check_lifecycle(const std::vector<lifecycle_rule>& rules) {
  if (rules.size() > max_lifecycle_rules)
    return fail(errc::invalid_argument, "There are too many lifecycle rules.", std::to_string(rules.size()),
                std::to_string(max_lifecycle_rules));
  std::set<std::string_view> ids;
  for (const auto& rule : rules) {
    WEIR_CHECK(check_lifecycle_rule(rule));
    if (!rule.id.empty() && !ids.insert(rule.id).second)
      return fail(errc::invalid_argument, "Two lifecycle rules have the same id.", rule.id);
  }
  return {};
}

status apply_versioning(const policy_change& change, collection_policy& policy, bool has_history) {
  const auto before = policy.keep;
  auto& keep = policy.keep;
  keep = {change.keep_last.value_or(keep.last),
          change.keep_hourly.value_or(keep.hourly),
          change.keep_daily.value_or(keep.daily),
          change.keep_weekly.value_or(keep.weekly),
          change.keep_monthly.value_or(keep.monthly),
          change.keep_yearly.value_or(keep.yearly),
          keep.within_s};
  if (change.keep_within)
    set_within(policy, change.keep_within->seconds);
  policy.object_lock = policy.object_lock || change.object_lock;
  const bool implied = change.object_lock || (keep != before && !keep.keeps_all());
  if (change.versions.value_or(implied))
    policy.versioning = versioning_state::on;
  else if (change.versions)
    policy.versioning = has_history || change.suspend ? versioning_state::suspended : versioning_state::off;
  if (policy.object_lock && policy.versioning != versioning_state::on)
    return fail(errc::precondition, "A collection with object lock must keep versions.");
  if (policy.versioning == versioning_state::off) {
    keep = {};
    set_within(policy, 0);
  }
  return {};
}

status apply_default_retention(const policy_change& change, const caller& who, collection_policy& policy) {
  const auto mode = change.default_lock.value_or(lock_mode::none);
  const int periods = (change.lock_days != 0 ? 1 : 0) + (change.lock_years != 0 ? 1 : 0);
  if (periods != (mode == lock_mode::none ? 0 : 1))
    return fail(errc::invalid_argument, "A default retention needs `lockMode`, and either `lockDays` or `lockYears`.");
  if (!change.default_lock)
    return {};
  const auto days = std::uint64_t{change.lock_years} * 365 + change.lock_days;
  if (days > max_rule_days)
    return fail(errc::invalid_argument, "A default retention lasts at most 100 years.");
  if (mode != lock_mode::none && !policy.object_lock)
    return fail(errc::precondition, "The collection has no object lock. Turn it on first.");
  if (mode < policy.default_lock || days < std::uint64_t{policy.lock_years} * 365 + policy.lock_days)
    WEIR_CHECK(check_may_weaken_locks(who));
  policy.default_lock = mode;
  policy.lock_days = change.lock_days;
  policy.lock_years = change.lock_years;
  return {};
}

status apply_placement(const policy_change& change, collection_policy& policy) {
  policy.copies = change.copies.value_or(policy.copies);
  auto list = [](const std::optional<std::vector<std::string>>& given, const std::vector<address>& old) {
    return given ? *given : split_provider_list(provider_list_text(old));
  };
  WEIR_TRY(policy.providers, parse_provider_filter(list(change.providers, policy.providers.only),
                                                   list(change.exclude_providers, policy.providers.excluded)));
  if (const auto named = policy.providers.only.size(); named != 0 && policy.copies > named)
    return fail(errc::invalid_argument, "Each copy needs its own provider. Name more providers, or lower `copies`.",
                std::to_string(policy.copies), std::to_string(named));
  return {};
}

} // namespace

result<transaction_builder> change_policy(const records::reader& state, const caller& who, const collection& target,
                                          const policy_change& change, bool is_new) {
  WEIR_TRY(const auto before, policy_of(state, target.id));
  WEIR_TRY(const auto record, get_collection(state, target.id));
  auto after = before;
  const bool has_history = before.versioning != versioning_state::off && !is_new;
  WEIR_CHECK(apply_versioning(change, after, has_history));
  WEIR_CHECK(apply_default_retention(change, who, after));
  WEIR_CHECK(apply_placement(change, after));
  if (change.default_lock)
    WEIR_CHECK(check_lock_limits(state, target.owner, after));
  if (after.copies != before.copies)
    WEIR_CHECK(accounts::check_placement(state, target.owner, after.copies));
  if (after.object_lock && !ffs::instance_of(target.owner).value.empty())
    return fail(errc::precondition, "The collections of an FFS instance cannot have object lock.");
  after.lifecycle = change.lifecycle.value_or(before.lifecycle);
  after.tags = change.tags.value_or(before.tags);
  after.expect_every = change.expect_every.value_or(before.expect_every);
  WEIR_CHECK(check_lifecycle(after.lifecycle));
  WEIR_CHECK(check_tags(after.tags, max_collection_tags));
  const auto encoded = records::encode(after);
  if (encoded.size() > max_policy_size)
    return fail(errc::too_large, "The collection's rules and tags are too large.", std::to_string(encoded.size()),
                std::to_string(max_policy_size) + " bytes");
  transaction_builder t;
  if (encoded == records::encode(before))
    return t;
  if (encoded == records::encode(collection_policy{target.id}))
    t.erase(before);
  else
    t.put(after);
  t.update(record, record.value); // so that concurrent changes of entries see the new policy
  return t;
}

status add_default_policy(const records::reader& state, const collection& made, transaction_builder& t) {
  WEIR_TRY(auto policy, policy_of(state, collection_policy::node_default));
  policy.collection = made.id;
  if (policy.versioning != versioning_state::off)
    t.put(policy);
  return {};
}

result<transaction_builder> set_default_policy(const records::reader& state, const version_options& given) {
  WEIR_TRY(const auto before, state.find<collection_policy>(collection_policy::node_default));
  collection_policy after{collection_policy::node_default,
                          given.on.value_or(true) ? versioning_state::on : versioning_state::off, given.keep};
  set_within(after, given.keep.within_s);
  transaction_builder t;
  if (!before || records::encode(before->value) != records::encode(after)) // a stored `off` outranks the default
    t.put(after).say(event_kind::archive_changed, "versions");
  return t;
}

status remove_policy(const records::reader& state, const collection_id& id, transaction_builder& t) {
  WEIR_TRY(const auto policy, state.find<collection_policy>(id));
  if (policy)
    t.erase(policy->value);
  WEIR_TRY(const auto totals, state.find<version_totals>(id));
  if (totals)
    t.erase(totals->value);
  return state.each<collection_document>([&t](const stored<collection_document>& found) { t.erase(found.value); },
                                         {records::encode_prefix(id), {}});
}

std::uint32_t copies_for(const collection_policy& policy) {
  return policy.copies != 0 ? policy.copies : default_copies_for(policy.providers);
}

result<transaction_builder> apply_copies(const records::reader& state, const collection_id& id,
                                         const std::string& after, const change_time& now, std::string& next) {
  constexpr std::size_t step = 500;
  WEIR_TRY(auto policy, policy_of(state, id));
  const auto cut = after.find('\0');
  version_query query{{{}, {}, after.substr(0, cut), step}};
  query.after_version = cut == std::string::npos ? std::string{} : after.substr(cut + 1);
  WEIR_TRY(const auto page, list_versions(state, id, query));
  next = page.next.empty() ? std::string{} : page.next + '\0' + page.next_version;
  records::transaction_batch batch{state};
  for (const auto& version : page.versions) {
    if (!version.entry.owns_content)
      continue;
    WEIR_TRY(auto owned, state.get<content>(version.entry.content));
    policy.providers.storage = owned.value.providers.storage; // the default depends on the kind of its copies
    WEIR_TRY(const auto limits, accounts::limits_of(state, owned.value.owner));
    WEIR_TRY(const auto locked, locked_copies(state, owned.value, now));
    const auto copies = std::max(limits.cap(copies_for(policy)), locked);
    WEIR_CHECK(batch.add(change_unless_locked(batch, {{}, version.entry.content, copies, {}}, {}, now, owned.value)));
  }
  return std::move(batch).take();
}

} // namespace weir::collections
