#include "storage/records/transaction_batch.hpp"

#include "storage/records/usage.hpp"

namespace weir::records {

void transaction_batch::add(transaction_builder next) {
  auto made = next.take();
  if (usage_)
    account(*this, made.mutations);
  // A precondition on a key that the batch has written was read from the batch, and so it holds.
  for (auto& condition : made.preconditions)
    if (!written_.contains({condition.table, condition.key}))
      joined_.preconditions.push_back(std::move(condition));
  for (auto& change : made.mutations) {
    const auto [known, is_new] = written_.try_emplace({change.table, change.key}, joined_.mutations.size());
    if (is_new)
      joined_.mutations.push_back(std::move(change));
    else
      joined_.mutations[known->second].value = std::move(change.value);
  }
  std::ranges::move(made.events, std::back_inserter(joined_.events));
}

status transaction_batch::add(result<transaction_builder> next) {
  if (!next)
    return next.error();
  add(*std::move(next));
  return {};
}

void transaction_batch::account(const reader& before, const std::vector<mutation>& mutations) const {
  auto derived = derive_usage(before, mutations);
  if (!derived) {
    usage_derived_ = derived.error();
    return;
  }
  for (auto& row : derived->rows)
    usage_->insert_or_assign(std::move(row.key), std::move(row.value));
}

result<std::optional<raw_record>> transaction_batch::find_raw(table_id table, std::string_view key) const {
  if (table == table_id::usage) {
    if (!usage_) {
      usage_.emplace();
      account(base_, joined_.mutations);
    }
    WEIR_CHECK(usage_derived_);
    if (const auto row = usage_->find(key); row != usage_->end())
      return row->second ? std::optional{raw_record{*row->second, next_revision()}} : std::nullopt;
  }
  const auto found = written_.find({table, std::string{key}});
  if (found == written_.end())
    return base_.find_raw(table, key);
  const auto& value = joined_.mutations[found->second].value;
  return value ? std::optional{raw_record{*value, next_revision()}} : std::nullopt;
}

status transaction_batch::scan_raw(table_id table, const scan_range& range, const raw_visitor& visit) const {
  auto own = range.after < range.prefix ? written_.lower_bound({table, range.prefix})
                                        : written_.upper_bound({table, range.after});
  auto has_own = [&] {
    return own != written_.end() && own->first.first == table && own->first.second.starts_with(range.prefix);
  };
  auto visit_own = [&] {
    const auto& change = joined_.mutations[(own++)->second];
    return !change.value || visit(change.key, *change.value, next_revision());
  };
  bool more = true;
  WEIR_CHECK(base_.scan_raw(table, range, [&](std::string_view key, std::string_view value, revision rev) {
    while (more && has_own() && own->first.second < key)
      more = visit_own();
    more = more && (has_own() && own->first.second == key ? visit_own() : visit(key, value, rev));
    return more;
  }));
  while (more && has_own())
    more = visit_own();
  return {};
}

} // namespace weir::records
