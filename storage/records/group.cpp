// Preconditions and before-images, one transaction after the other.
#include "storage/records/group_impl.hpp"
#include "storage/records/transaction_codec.hpp"
#include "storage/records/usage.hpp"
#include "storage/records/usage_recount.hpp"

#include <algorithm>
#include <utility>

namespace weir::records {

namespace {

status check_sizes(const transaction& t) {
  if (t.mutations.size() > max_transaction_mutations)
    return fail(errc::too_large, "The transaction has too many mutations.", std::to_string(t.mutations.size()),
                std::to_string(max_transaction_mutations));
  std::size_t bytes = 0;
  for (auto& m : t.mutations) {
    if (table_name(m.table).empty() || m.key.empty() || m.key.size() > max_key_size)
      return fail(errc::invalid_argument, "A mutation has an invalid table or key.", describe(m.table, m.key),
                  std::to_string(max_key_size));
    bytes += m.key.size() + (m.value ? m.value->size() : 0);
  }
  if (bytes > max_transaction_bytes)
    return fail(errc::too_large, "The transaction is too large.", std::to_string(bytes),
                std::to_string(max_transaction_bytes));
  return {};
}

} // namespace

/// All reads come first, so that a transaction that fails leaves nothing in the batch.
result<committed_ptr> transaction_group::impl::apply(transaction t, unix_ms now) {
  if (closed)
    return *closed;
  WEIR_CHECK(check_sizes(t));
  for (auto& p : t.preconditions)
    WEIR_CHECK(check(p));
  WEIR_CHECK(find_all(t.mutations));
  revision rev{++upto};
  account(t.mutations, rev);
  auto made = std::make_shared<committed>(committed{rev, now, std::move(t.mutations), std::move(t.events)});
  changes->write(made, touched);
  auto begun = begin_entry(entries);
  layout::append_committed(entries, *made);
  seal_entry(entries, begun, rev, revision{base + 1});
  return committed_ptr{std::move(made)};
}

status transaction_group::impl::repeat(const journal_entry& e) {
  auto c = layout::decode_committed(e.what);
  if (!c)
    return layout::damaged("journal/" + std::to_string(e.rev.value));
  WEIR_CHECK(find_all(c->mutations));
  upto = e.rev.value;
  account(c->mutations, e.rev);
  auto made = std::make_shared<committed>(*std::move(c));
  changes->write(made, touched);
  done.emplace_back(committed_ptr{std::move(made)});
  return {};
}

// A damaged account does not refuse the transaction, which the other members of a cluster apply.
void transaction_group::impl::account(const std::vector<mutation>& mutations, revision rev) {
  struct group_reader final : reader {
    explicit group_reader(impl& source) : group{source} {}
    revision at() const override { return revision{group.upto}; }
    result<std::optional<raw_record>> find_raw(table_id table, std::string_view key) const override {
      WEIR_TRY(const auto* record, group.find(table, key));
      const auto& now = record->second;
      return now.at ? std::optional{raw_record{std::string{now.value}, *now.at}} : std::nullopt;
    }
    status scan_raw(table_id, const scan_range&, const raw_visitor&) const override {
      return fail(errc::internal, "A transaction group cannot be scanned.");
    }
    impl& group;
  };
  auto write_rows = [&]() -> status {
    WEIR_TRY(const auto derived, derive_usage(group_reader{*this}, mutations));
    for (const auto& row : derived.rows) {
      WEIR_TRY(auto* record, find(row.table, row.key));
      target->keys.insert(record->first);
      changes->write_derived(*record, row.value, rev);
    }
    return {};
  };
  if (!write_rows())
    engine::put_number(changes->batch, usage_stale_mark, 1);
}

status transaction_group::impl::find_all(const std::vector<mutation>& mutations) {
  touched.clear();
  for (auto& m : mutations) {
    WEIR_TRY(auto* record, find(m.table, m.key, m.fresh));
    target->keys.insert(record->first);
    touched.push_back(record);
  }
  return {};
}

result<transaction_group::impl::known*> transaction_group::impl::find(table_id table, std::string_view key,
                                                                      bool fresh) {
  layout::record_key_into(place, table, key);
  if (fresh) // what the group knows of it already stays
    return &changes->learn(place, {.fresh = true});
  if (auto* here = changes->find(place))
    return here;
  if (const auto* there = before ? before->impl_->changes->find(place) : nullptr)
    return &changes->learn(place, {there->second.at, there->second.value});
  WEIR_TRY(auto raw, newest->find_at(place));
  return &changes->learn(place, raw ? group_changes::entry{raw->rev, raw->value} : group_changes::entry{});
}

status transaction_group::impl::check(const precondition& p) {
  WEIR_TRY(auto* found_at, find(p.table, p.key));
  auto* record = &found_at->second;
  bool holds = p.must == precondition::rule::absent ? !record->at : record->at.has_value();
  if (holds && p.must == precondition::rule::unchanged)
    holds = *record->at == p.at;
  if (holds)
    return {};
  auto found = record->at ? "at revision " + std::to_string(record->at->value) : "absent";
  return fail(errc::conflict, "A precondition of the transaction failed: the record is " + found + ".",
              describe(p.table, p.key));
}

transaction_group::transaction_group(std::unique_ptr<impl> parts) : impl_{std::move(parts)} {}
transaction_group::~transaction_group() = default;

void transaction_group::add(transaction t, unix_ms now) {
  const bool replicated = take_replicated_mark(t);
  if (!replicated && t.mutations.empty() && t.events.empty()) {
    impl_->done.emplace_back(
        fail(errc::invalid_argument, "A transaction must contain at least one mutation or event."));
    return;
  }
  if (replicated) // the time must not go back within the group
    if (const auto last = std::find_if(impl_->done.rbegin(), impl_->done.rend(), [](auto& d) { return d.ok(); });
        last != impl_->done.rend())
      now = std::max(now, (**last)->time);
  const auto& answer = impl_->done.emplace_back(impl_->apply(std::move(t), now));
  if (replicated && !answer && !is_deterministic(answer.error()))
    impl_->closed = answer.error();
}

std::size_t transaction_group::size() const {
  return impl_->done.size();
}

} // namespace weir::records
