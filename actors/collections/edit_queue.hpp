#pragma once
// Commits the changes of the collections service. Changes that arrive while a commit is under way share the next
// transaction, so concurrent writers to one collection do not conflict on its record.
#include "actors/support/service/service.hpp"

#include <deque>
#include <set>

namespace weir::collections {

class edit_queue {
public:
  explicit edit_queue(const service& owner) : service_{owner} {}

  /// Edits are built in the order of their arrival, and the error of one does not affect the others. Each requires its
  /// caller's credential and is charged to the owners that it changes. errc::overloaded.
  /// `creates` is the content that the edit stores, and outlives the task. The new contents of one transaction are
  /// grouped into batches and replicated together.
  task<nothing> add(const caller& who, build_transaction build, const content* creates = nullptr);

private:
  struct pending_edit {
    caller who;
    build_transaction build;
    const content* creates = nullptr;
    task_promise<nothing> done{};
    status built{};
  };

  void schedule_flush();
  result<transaction_builder> build_one(const records::reader& state, const pending_edit& edit);
  result<transaction_builder> build_group(const records::reader& newest);
  void finish(const result<nothing>& committed);

  const service& service_;
  std::deque<pending_edit> waiting_; ///< a flush is due or under way unless this is empty
  std::size_t taken_ = 0;            ///< how many of them are being committed
  std::set<std::string> required_;   ///< the credentials that the transaction being built already requires
};

} // namespace weir::collections
