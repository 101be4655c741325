#include "node/operations/accounts/user_survey.hpp"

#include "actors/collections/entries.hpp"
#include "actors/collections/sync_runs.hpp"
#include "actors/model/budgets/ordered_pieces.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "messages/types/text.hpp"
#include "node/operations/core/evidence.hpp"
#include "node/operations/resolve/price_share.hpp"
#include "storage/records/content_order.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir::api {

namespace {

constexpr std::size_t max_recent_content_keys = 2000;

result<std::vector<collection_id>> collection_ids_of(const records::reader& state, const owner_id& owner) {
  std::vector<collection_id> ids;
  WEIR_CHECK(state.each<collection_name>([&ids](const stored<collection_name>& row) { ids.push_back(row.value.id); },
                                         {records::encode_prefix(owner), {}}));
  return ids;
}

} // namespace

user_survey::user_survey(const context& c, const records::reader& state)
    : c_{c}, state_{state}, judge_{state, evidence_for(c)} {}

result<user_with_usage> user_survey::read(const accounts::user& account) {
  WEIR_TRY(const auto used, accounts::usage_of(state_, *c_.node->commits.records, account.name));
  user_with_usage shown{accounts::user_view::of(account), used};
  WEIR_TRY(const auto counts, records::read_usage(state_, account.name));
  shown.settings_bytes = counts.settings - std::min(counts.settings, records::free_settings_bytes);
  WEIR_CHECK(add_budgets(shown));
  WEIR_CHECK(add_collections(shown));
  WEIR_CHECK(add_contents(shown));
  WEIR_CHECK(add_recent_write(shown));
  if (!fees_) {
    WEIR_TRY(fees_, warm::recent_fees_by_owner(state_, c_.current_epoch()));
  }
  shown.fees = (*fees_)[account.name];
  return shown;
}

status user_survey::add_collections(user_with_usage& shown) const {
  WEIR_TRY(const auto ids, collection_ids_of(state_, shown.record.name));
  shown.collections = ids.size();
  for (const auto& id : ids) {
    WEIR_TRY(const auto old, collections::totals_of(state_, id));
    shown.old_versions += old.versions;
    shown.old_versions_size += old.size;
    WEIR_TRY(const auto runs, collections::last_runs_of(state_, id));
    if (runs.complete)
      shown.last_write = std::max(shown.last_write, runs.complete->ended);
  }
  return {};
}

status user_survey::add_contents(user_with_usage& shown) {
  price_share prices{state_};
  shown.safety = judge_.empty_group();
  const auto add = [&](const records::content_set& set) -> result<bool> {
    shown.last_write = std::max(shown.last_write, set.sample.created);
    if (set.sample.state == content_state::removed)
      return true;
    WEIR_TRY(const auto part, judge_(set.sample));
    shown.safety.add(part);
    WEIR_CHECK(prices.add(set.sample, set.count, set.dag_size));
    return true;
  };
  WEIR_CHECK(records::each_set_of_owner(state_, shown.record.name, add));
  name_summary share;
  WEIR_CHECK(prices.write_to(share));
  shown.cost = share.cost.value_or(token_amount{});
  shown.rent = share.rent.value_or(token_amount{});
  return {};
}

/// The sample of a group need not be its newest member. The keys of the node's newest contents correct that.
status user_survey::add_recent_write(user_with_usage& shown) {
  if (!recent_contents_) {
    std::map<owner_id, content_id> newest;
    std::size_t count = 0;
    const auto visit = [&](std::string_view key, std::string_view, revision) {
      if (const auto parts = records::decode_key<records::content_order::key_type>(key))
        newest.try_emplace(std::get<2>(*parts), std::get<3>(*parts));
      return ++count < max_recent_content_keys;
    };
    const std::string order{"created"};
    WEIR_CHECK(state_.scan_raw(records::content_order::id, {records::encode_prefix(order), {}}, visit));
    recent_contents_ = std::move(newest);
  }
  const auto id = recent_contents_->find(shown.record.name);
  if (id == recent_contents_->end())
    return {};
  WEIR_TRY(const auto newest, state_.find<content>(id->second));
  if (newest)
    shown.last_write = std::max(shown.last_write, newest->value.created);
  return {};
}

/// What new data gets by default or in one of the user's collections, and what the stored data has.
result<user_survey::storage_kinds> user_survey::storage_in_use(const accounts::user& account) const {
  storage_kinds kinds;
  const auto add = [&kinds](bool is_warm) { (is_warm ? kinds.warm : kinds.market) = true; };
  WEIR_TRY(const bool is_warm, warm::resolves_to_warm(state_, c_.node->actors.archive.get(), account.limits.storage));
  add(is_warm);
  WEIR_TRY(const auto ids, collection_ids_of(state_, account.name));
  for (const auto& id : ids) {
    WEIR_TRY(const auto found, state_.get<collection>(id));
    if (found.value.storage != storage_choice::inherit)
      add(found.value.storage == storage_choice::warm);
  }
  WEIR_CHECK(records::each_set_of_owner(state_, account.name, [&add](const records::content_set& set) -> result<bool> {
    if (set.sample.state != content_state::stored && set.sample.state != content_state::removed)
      add(warm::is_warm(set.sample));
    return true;
  }));
  return kinds;
}

result<token_amount> user_survey::rent_used_by(const owner_id& owner) {
  if (!rent_used_) {
    WEIR_TRY(const auto account, state_.find<warm::account_record>(warm::account_record::key));
    const auto prices = account ? warm::prices_of(account->value) : warm::price_list{};
    WEIR_TRY(auto usage, warm::read_budget_usage(state_, prices, c_.current_epoch(), true));
    rent_used_ = std::move(usage.used);
    fees_per_copy_ = warm::owner_fees_per_copy(prices);
  }
  return (*rent_used_)[owner];
}

status user_survey::add_budgets(accounts::user_view& view) {
  const auto& name = view.record.name;
  WEIR_TRY(view.budget, user_budget_view(state_, name, c_.current_epoch()));
  WEIR_TRY(const auto rent, state_.find<warm::rent_budget>(name));
  if (rent) {
    WEIR_TRY(const auto used, rent_used_by(name));
    view.warm_budget = budget_view::of(rent->value.limit, warm::fee_window, used);
  }
  if (!view.budget && !view.warm_budget)
    return {};
  WEIR_TRY(const auto kinds, storage_in_use(view.record));
  const auto command = [&name](const char* amount) {
    return "`weir user set " + name.value + " --budget " + amount + "/30d`.";
  };
  std::vector<std::string> warnings;
  if (kinds.warm && !view.warm_budget)
    warnings.push_back("A budget in FIL leaves nothing for warm storage, so the user's new data gets no warm copies. "
                       "The operator can add one in USDFC, as in "
                       + command("5USDFC"));
  if (kinds.warm && view.warm_budget && view.warm_budget->remaining <= fees_per_copy_)
    warnings.push_back("The budget in USDFC leaves nothing for warm storage, so the user's new data gets no warm "
                       "copies. The operator can raise it with "
                       + command("AMOUNT"));
  if (kinds.market && !view.budget)
    warnings.push_back("A budget in USDFC does not limit the user's market deals. The operator can add one in FIL, "
                       "as in "
                       + command("2FIL"));
  if (kinds.market && view.budget && view.budget->remaining.zero())
    warnings.push_back("The budget in FIL leaves nothing for market deals, so the user's new data gets none. The "
                       "operator can raise it with "
                       + command("AMOUNT"));
  view.budget_warning = join_with(warnings, " ");
  return {};
}

} // namespace weir::api
