#pragma once
// Joins several transactions into one. It is also a reader of the records as those transactions leave them, so each is
// built on the ones before it, by the same function that would build it alone. For one thread at a time.
#include "storage/records/reader.hpp"
#include "storage/records/transaction_builder.hpp"

#include <map>

namespace weir::records {

class transaction_batch : public reader {
public:
  /// `base` outlives the batch.
  explicit transaction_batch(const reader& base) : base_{base} {}

  void add(transaction_builder next);
  /// Adds the transaction, or returns the error of building it.
  status add(result<transaction_builder> next);
  std::size_t mutations() const { return joined_.mutations.size(); }
  transaction_builder take() && { return transaction_builder{std::move(joined_)}; }

  revision at() const override { return base_.at(); }
  result<std::optional<raw_record>> find_raw(table_id table, std::string_view key) const override;
  status scan_raw(table_id table, const scan_range& range, const raw_visitor& visit) const override;

private:
  using place = std::pair<table_id, std::string>;
  revision next_revision() const { return revision{base_.at().value + 1}; }
  void join(mutation change);
  status adapt_to_groups(transaction& next);
  status note_departure(const content_id& id);
  void account(const reader& before, const std::vector<mutation>& mutations) const;

  const reader& base_;
  transaction joined_;
  std::map<place, std::size_t> written_; ///< the index of each key's mutation
  bool has_set_events_ = false;
  /// The rows of usage.hpp that the batch has changed. They are derived only once one of them has been read.
  mutable std::optional<std::map<std::string, std::optional<std::string>, std::less<>>> usage_;
  mutable status usage_derived_;
};

} // namespace weir::records
