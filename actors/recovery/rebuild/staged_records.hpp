#pragma once
// Writes records in bounded batches, and reads them as the uncommitted changes leave them.
#include "actors/recovery/rebuild/batch_writer.hpp"
#include "storage/records/groups/transaction_batch.hpp"

namespace weir::recovery {

class staged_records {
public:
  /// Nothing else may write through `writer` until the last `commit`.
  explicit staged_records(batch_writer& writer) : writer_{writer}, base_{writer.state()} { batch_.emplace(*base_); }

  /// Valid until the next commit.
  const records::reader& state() const { return *batch_; }

  template <class R>
  result<std::optional<R>> find(const typename records::table_of<R>::key_type& key) const {
    WEIR_TRY(auto found, state().template find<R>(key));
    return found ? std::optional{std::move(found->value)} : std::nullopt;
  }

  /// Adds the record, or replaces the one that has its key.
  template <class R>
  status put(const R& record) {
    WEIR_TRY(const auto before, find<R>(records::table_of<R>::key(record)));
    add(std::move(records::transaction_builder{}.put(record, before ? &*before : nullptr)));
    return {};
  }

  template <class R>
  void erase(const R& record) {
    add(std::move(records::transaction_builder{}.erase(record)));
  }

  status commit() {
    auto committed = writer_.commit(std::move(*batch_).take().take());
    base_ = writer_.state();
    batch_.emplace(*base_);
    size_ = 0;
    return committed;
  }
  status commit_if_full() { return size_ < full_batch_bytes ? status{} : commit(); }

  void add(records::transaction_builder changes) {
    for (const auto& m : changes.look().mutations)
      size_ += batched_size(m);
    batch_->add(std::move(changes));
  }

private:
  batch_writer& writer_;
  std::shared_ptr<const records::reader> base_;
  std::optional<records::transaction_batch> batch_;
  std::size_t size_ = 0;
};

} // namespace weir::recovery
