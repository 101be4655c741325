#include "actors/support/committer.hpp"

#include "actors/support/request.hpp"
#include "messages/support/log.hpp"
#include "messages/support/retry.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir {

namespace {

constinit std::atomic<std::uint64_t> refusal_count{0};

} // namespace

std::uint64_t refused_transactions() {
  return refusal_count;
}

commit_next after_commit_error(errc code) {
  switch (code) {
  case errc::conflict:
    return commit_next::at_once;
  case errc::not_leader:
  case errc::no_quorum:
  case errc::outcome_unknown:
  case errc::timeout:
  case errc::overloaded:
  case errc::disk_full:
  case errc::io:
    return commit_next::later;
  default:
    return commit_next::done;
  }
}

struct committer::pending {
  build_transaction build;
  commit_done done;
  commit_options options;
  unsigned failures = 0, conflicts = 0;
  bool told = false;
  bool perhaps_written = false; ///< by a try before this one, whatever the next ones say
};

void committer::commit(caf::scheduled_actor* self, build_transaction build, commit_done done,
                       commit_options options) const {
  attempt(self, std::make_shared<pending>(pending{std::move(build), std::move(done), std::move(options)}));
}

void committer::commit_or_report(caf::scheduled_actor* self, std::string what, build_transaction build,
                                 std::function<void()> then) const {
  commit(self, std::move(build), [this, what = std::move(what), then = std::move(then)](const status& outcome) {
    report(what, outcome);
    if (then)
      then();
  });
}

void committer::report(std::string_view what, const status& outcome) const {
  if (outcome || outcome.error().code != errc::not_found)
    health->report(what, outcome);
}

void committer::give_up(const pending& work, const error& e) const {
  if (e.code != errc::conflict || work.options.conflicts > 1) // a caller that allows one try expects conflicts
    health->log_error("a commit failed", e);
  work.done(e);
}

void committer::attempt(caf::scheduled_actor* self, const std::shared_ptr<pending>& work) const {
  const auto state = records->snapshot();
  auto built = work->build(*state);
  if (!built) {
    const auto& e = built.error();
    if (e.code == errc::io || e.code == errc::corrupt || e.code == errc::internal)
      return give_up(*work, e);
    spdlog::debug("{}: a rule refused a commit: {}", health->name(), to_string(e.code)); // usually a caller's mistake
    return work->done(e);
  }
  if (built->empty())
    return work->done({});
  auto t = std::move(*built).take();
  if (const auto settled = records::settle_groups(*state, t); !settled)
    return give_up(*work, settled.error());
  const auto broken = invariants ? (*invariants)(*state, t) : std::optional<invariant_violation>{};
  if (!broken)
    return give_up(*work, broken.error());
  if (*broken)
    return refuse(self, work, std::move(t), **broken);
  auto again = [this, self, work](const caf::error& e) { failed(self, work, from_caf(e)); };
  constexpr auto time = caf::infinite; // infinite: the store itself answers in time, see record_store.hpp
  request_by(
      self, store, time, [work](const committed_ptr&) { work->done({}); }, again, atom::commit_v, std::move(t));
}

/// The alert keeps the transaction's preconditions. So a violation that rests on a stale read is a conflict, and the
/// transaction is built again.
void committer::refuse(caf::scheduled_actor* self, const std::shared_ptr<pending>& work, transaction t,
                       const invariant_violation& broken) const {
  t.mutations.clear();
  t.events = {{event_kind::invariant_violated,
               broken.subject,
               {},
               {records::fact("rule", broken.rule), records::fact("message", broken.message)}}};
  auto refused = [work, broken](const committed_ptr&) {
    ++refusal_count;
    spdlog::error("invariant violated ({}) for {}: {}", broken.rule, broken.subject, broken.message);
    work->done(fail(errc::internal, broken.message + " Nothing was changed. Please report this as a bug in Weir.",
                    broken.subject));
  };
  auto again = [this, self, work](const caf::error& e) { failed(self, work, from_caf(e)); };
  constexpr auto time = caf::infinite; // infinite: the store itself answers in time, see record_store.hpp
  request_by(self, store, time, refused, again, atom::commit_v, std::move(t));
}

void committer::failed(caf::scheduled_actor* self, const std::shared_ptr<pending>& work, const error& e) const {
  auto next = after_commit_error(e.code);
  if (e.code == errc::conflict && ++work->conflicts >= work->options.conflicts)
    next = commit_next::done;
  work->perhaps_written |= e.code == errc::outcome_unknown;
  const bool disk_refuses = e.code == errc::disk_full || e.code == errc::io;
  // A write that may still be applied is not given up: the caller would release what its record needs.
  if ((disk_refuses || e.code == errc::no_quorum) && !work->options.patient && !work->perhaps_written)
    next = commit_next::done;
  if (e.code == errc::no_quorum && work->perhaps_written && work->options.blocked && !std::exchange(work->told, true))
    work->options.blocked(fail(errc::outcome_unknown, "This member lost the majority of the cluster during the write, "
                                                      "which is completed when the majority is back."));
  if (e.code == errc::io && work->perhaps_written && work->options.blocked && !std::exchange(work->told, true))
    work->options.blocked(fail(errc::outcome_unknown, "The disk failed during the write, which is completed when the "
                                                      "disk accepts writes again. "
                                                          + e.message));
  if (next == commit_next::done)
    return give_up(*work, e);
  if (next == commit_next::at_once) {
    attempt(self, work);
    return;
  }
  if (disk_refuses && work->options.blocked && !std::exchange(work->told, true))
    work->options.blocked(e);
  spdlog::debug("retrying a commit: {}", to_string(e));
  run_after(self, timer, retry_policy{}.delay_after(++work->failures), [this, self, work] { attempt(self, work); });
}

} // namespace weir
