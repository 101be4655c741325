#pragma once
// Committing a transaction so that every way in which a commit can fail is
// dealt with in one place. `build` looks at the newest state and makes the
// transaction; it is called again for every try, so that
//   conflict         → what somebody else changed is seen,
//   outcome_unknown  → it finds its own work done, and says that nothing is left,
//   not_leader, overloaded, disk_full, io, timeout → the same after a back-off.
// While the disk is full the work stays pending and `blocked` is told once, so
// that the actor can show the problem. Anything else is logged and goes to `done`.
// A transaction that breaks an invariant is refused with errc::internal, and `invariant.violated` is committed instead.
#include "actors/support/actor_health.hpp"
#include "actors/support/timer.hpp"
#include "messages/actors/records.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"

#include <functional>
#include <memory>
#include <optional>

namespace weir {

using records::stored;
using records::transaction_builder;
using snapshot = std::shared_ptr<const records::reader>;

/// An empty builder: nothing is left to do.
using build_transaction = std::function<result<transaction_builder>(const records::reader& newest)>;
using commit_done = std::function<void(const status&)>;

enum class commit_next : std::uint8_t { done, at_once, later };
/// What to do after this error.
commit_next after_commit_error(errc code);

struct commit_options {
  unsigned conflicts = 100;                       ///< tries in vain against other writers before giving up
  std::function<void(const error&)> blocked = {}; ///< the disk is full; called once
  bool patient = true;                            ///< false: a full disk goes to `done` (nothing was written)
};

/// A rule that a transaction would break.
struct invariant_violation {
  std::string rule;    ///< a short name
  std::string subject; ///< the key of the record
  std::string message;
};
/// Adds what it has read to the transaction's preconditions.
using invariant_check = std::function<result<std::optional<invariant_violation>>(const records::reader&, transaction&)>;
/// The transactions that this process has refused for breaking an invariant.
std::uint64_t refused_transactions();

/// What commits need; one in each state.
struct committer {
  record_store_actor store;
  std::shared_ptr<records::record_store> records;
  timer_actor timer;
  std::shared_ptr<const invariant_check> invariants{}; ///< null checks nothing
  std::shared_ptr<actor_health> health = std::make_shared<actor_health>();

  void commit(caf::scheduled_actor* self, build_transaction build, commit_done done, commit_options options = {}) const;
  /// For a commit whose outcome changes no later step. Passes the outcome to `report`, and then calls `then`.
  void commit_or_report(caf::scheduled_actor* self, std::string what, build_transaction build,
                        std::function<void()> then = {}) const;
  /// Like `actor_health::report`, except that a record that was removed meanwhile is no failure.
  void report(std::string_view what, const status& outcome) const;

private:
  struct pending;
  void attempt(caf::scheduled_actor* self, const std::shared_ptr<pending>& work) const;
  void refuse(caf::scheduled_actor* self, const std::shared_ptr<pending>& work, transaction t,
              const invariant_violation& broken) const;
  void give_up(const pending& work, const error& e) const;
  void failed(caf::scheduled_actor* self, const std::shared_ptr<pending>& work, const error& e) const;
};

} // namespace weir
