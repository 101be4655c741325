#include "actors/store/content/local_copy_service.hpp"

#include "actors/model/checks/requests.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/piece_records.hpp"
#include "actors/model/gate/early_release.hpp"
#include "actors/model/gate/unshown_words.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/store/content/local_copy_changes.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/types.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

namespace local_copies {

constexpr std::size_t parallel_pieces = 4;
constexpr std::chrono::seconds time_for_new_pieces{30};

/// The contents that one retrieval check or one download serves.
struct unit {
  cid piece;                   ///< empty for a single content with rules of its own
  std::vector<content_id> ids; ///< sorted; those that have been handled are removed
};

struct plan {
  std::map<std::string, unit> units;
  local_copy_outcome outcome; ///< of the contents that are in no unit
};

/// The one piece that has the set under the piece's common deals. Empty if there is none.
result<cid> common_piece(const records::reader& state, const content_set& set) {
  WEIR_TRY(const auto places, places_of(state, set.sample.id));
  const bool is_plain = places.parts.size() == 1 && places.parts[0].parts == 1 && !places.old && !set.sample.terms.own
                        && !set.sample.unverified;
  return is_plain ? places.parts[0].piece : cid{};
}

void count_failure(const records::reader& state, std::span<const content_id> ids, const error& why,
                   local_copy_outcome& outcome) {
  outcome.failed += ids.size();
  for (const auto& id : ids.first(std::min(ids.size(), local_copy_outcome::max_errors - outcome.errors.size()))) {
    const auto c = state.get<content>(id);
    outcome.errors.push_back(fail(why.code, why.message, c ? c->value.name : id.value));
  }
}

status count_change(const records::reader& state, const set_share& share, local_copy_outcome& outcome) {
  WEIR_TRY(const auto size, size_of(state, share));
  WEIR_TRY(const auto places, places_of(state, share.set.sample.id));
  outcome.changed += share.ids.size();
  outcome.bytes += size;
  for (const auto& at : places.parts)
    outcome.pieces[at.piece] += size / places.parts.size();
  return {};
}

/// A lock on a version also protects the copies of its content.
void refuse_locked(const records::reader& state, const clock_reading& now, set_share& share,
                   local_copy_outcome& outcome) {
  std::erase_if(share.ids, [&](const content_id& id) {
    const auto unlocked = collections::check_no_locks(state, id, now);
    if (!unlocked)
      count_failure(
          state, {&id, 1},
          fail(unlocked.error().code, "The offload cannot skip the retrieval check. " + unlocked.error().message),
          outcome);
    return !unlocked;
  });
}

status check_change(const records::reader& state, const change_local_copies& request, const content_set& set,
                    epoch head, first_check check) {
  if (request.restores)
    return {};
  WEIR_CHECK(request.early ? check_early_release(state, set.sample, head, check) : check_offloadable(state, set));
  return check_words_for_offload(state, set.sample.id);
}

result<plan> make_plan(const records::reader& state, const caller& who, change_local_copies request, epoch head) {
  std::ranges::sort(request.ids);
  request.ids.erase(std::unique(request.ids.begin(), request.ids.end()), request.ids.end());
  plan made;
  const auto add = [&](set_share share) -> result<bool> {
    const auto& c = share.set.sample;
    if (!who.sees(c.owner) || c.state == content_state::removed)
      return true;
    if (c.local == request.restores) {
      made.outcome.unchanged += share.ids.size();
    } else if (const auto allowed = check_change(state, request, share.set, head, first_check::pending); !allowed) {
      count_failure(state, share.ids, allowed.error(), made.outcome);
    } else if (request.dry_run) {
      WEIR_CHECK(count_change(state, share, made.outcome));
    } else {
      WEIR_TRY(const auto piece_id, common_piece(state, share.set));
      const auto name = piece_id.empty() ? std::string{} : piece_id.text();
      for (auto& id : share.ids) {
        auto& work = made.units[name.empty() ? id.value : name];
        if (work.ids.empty())
          work.piece = piece_id;
        work.ids.push_back(std::move(id));
      }
    }
    return true;
  };
  WEIR_CHECK(each_share(state, request.ids, add));
  for (auto& [key, work] : made.units)
    std::ranges::sort(work.ids);
  if (!request.after.empty()) // the first request has counted these
    made.outcome = {};
  return made;
}

/// What one transaction of a unit does.
struct step {
  local_copy_outcome outcome;
  std::vector<content_id> handled;
};

/// The sets are looked up again, because they can split and merge during the check or the download.
result<transaction_builder> build_step(const records::reader& state, const change_local_copies& request,
                                       const unit& work, const clock_reading& now, epoch head, step& made) {
  made = {};
  transaction_builder t;
  std::size_t rows = 0;
  const auto add = [&](set_share share) -> result<bool> {
    const auto& c = share.set.sample;
    made.handled.insert(made.handled.end(), share.ids.begin(), share.ids.end());
    WEIR_TRY(const auto piece_id, common_piece(state, share.set));
    if (c.local == request.restores || c.state == content_state::removed) {
      made.outcome.unchanged += share.ids.size();
    } else if (const auto allowed = check_change(state, request, share.set, head, first_check::required); !allowed) {
      count_failure(state, share.ids, allowed.error(), made.outcome);
    } else if (piece_id != work.piece) {
      count_failure(state, share.ids, fail(errc::conflict, "The content has moved to another piece. Try again."),
                    made.outcome);
    } else {
      if (request.force)
        refuse_locked(state, now, share, made.outcome);
      WEIR_CHECK(request.restores ? restore_share(state, share, t) : offload_share(state, share, request.force, t));
      WEIR_CHECK(count_change(state, share, made.outcome));
      rows += share.is_whole() ? 1 : share.ids.size();
    }
    return rows < max_rewritten_contents && made.outcome.changed < records::max_contents_per_transaction;
  };
  WEIR_CHECK(each_share(state, work.ids, add));
  if (request.restores && !t.empty())
    WEIR_CHECK(record_local_piece(state, work.piece, t));
  WEIR_CHECK(records::group_contents(state, t));
  return t;
}

class local_copy_service final : public service {
public:
  local_copy_service(std::shared_ptr<piece_shelf> shelf, bool can_fetch, service_parts parts)
      : shelf_{std::move(shelf)}, can_fetch_{can_fetch}, parts_{std::move(parts)} {
    serve(&local_copy_service::change);
  }

private:
  task<local_copy_outcome> change(const request_context& c, const change_local_copies& request) {
    if (request.ids.size() > change_local_copies::max_ids)
      co_return fail(errc::too_large, "The request names too many contents.", {},
                     std::to_string(change_local_copies::max_ids));
    WEIR_AWAIT(auto planned, c.run_blocking(pool_lane::read, [state = newest(), who = c.who, head = env().clock->now(),
                                                              copy = change_local_copies{request}]() mutable {
      return make_plan(*state, who, std::move(copy), head);
    }));
    const auto deadline = self()->clock().now() + time_for_new_pieces;
    auto next = planned.units.upper_bound(request.after);
    while (next != planned.units.end() && planned.outcome.next.empty()) {
      std::vector<task<nothing>> running;
      for (; next != planned.units.end() && running.size() < parallel_pieces; ++next)
        running.push_back(change_unit(c.who, request, next->second, planned.outcome));
      for (auto& each : running)
        WEIR_AWAIT_CHECK(std::move(each));
      if (next != planned.units.end() && self()->clock().now() >= deadline)
        planned.outcome.next = std::prev(next)->first;
    }
    co_return std::move(planned.outcome);
  }

  /// Never fails, so that the caller outlives all units that it has begun.
  task<nothing> change_unit(const caller& who, const change_local_copies& request, unit& work,
                            local_copy_outcome& outcome) {
    WEIR_AWAIT_RESULT(const auto done,
                      request.restores ? restore(who, request, work, outcome) : offload(who, request, work, outcome));
    if (!done)
      count_failure(*newest(), work.ids, done.error(), outcome);
    co_return nothing{};
  }

  task<nothing> offload(const caller& who, const change_local_copies& request, unit& work,
                        local_copy_outcome& outcome) {
    if (!request.force) {
      WEIR_AWAIT_CHECK(check_copies(work.ids.front(), request.early));
      WEIR_CO_TRY(const auto checked, newest()->get<content>(work.ids.front()));
      WEIR_CO_TRY(const auto piece_id, common_piece(*newest(), {.sample = checked.value}));
      if (piece_id != work.piece) // the check may have been that of another piece
        co_return fail(errc::conflict, "The piece is being repacked. Try again.");
    }
    WEIR_AWAIT_CHECK(commit_unit(who, request, work, outcome));
    co_return nothing{};
  }

  /// For an early offload it only has the results recorded, and the gate's rule judges them at the commit.
  task<nothing> check_copies(content_id id, bool is_early) {
    if (!is_early) {
      WEIR_AWAIT_CHECK(ask(check_content_copies{id}));
      co_return nothing{};
    }
    WEIR_CO_TRY(const auto places, places_of(*newest(), id));
    for (const auto& at : places.parts) {
      const check_piece_copies check{at.piece, {}, true};
      WEIR_AWAIT_CHECK(ask(check));
    }
    co_return nothing{};
  }

  task<nothing> restore(const caller& who, const change_local_copies& request, unit& work,
                        local_copy_outcome& outcome) {
    WEIR_CO_TRY(const bool has_sources, can_fetch_ ? result<bool>{true} : vaults::has_vaults(*newest()));
    if (!has_sources)
      co_return fail(errc::no_network, "No chain is configured. Start the node with --devnet or --chain URL.");
    if (work.piece.empty()) {
      WEIR_AWAIT(const auto restored, ask(restore_local_content{{{}, work.ids.front()}}));
      outcome.add({.changed = 1, .bytes = restored.size});
      co_return nothing{};
    }
    // The claim keeps the evictor from the file until a record needs it.
    WEIR_AWAIT(const auto claim, run_blocking(pool_lane::transfer, [shelf = shelf_, id = work.piece] {
                 return result<std::shared_ptr<const void>>{shelf->claim(id)};
               }));
    WEIR_AWAIT_CHECK(ask(restore_piece{work.piece}));
    crash_point("restore.before_commit");
    WEIR_AWAIT_CHECK(commit_unit(who, request, work, outcome));
    co_return nothing{};
  }

  task<nothing> commit_unit(const caller& who, const change_local_copies& request, unit& work,
                            local_copy_outcome& outcome) {
    step last;
    const auto build = [&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(auto t, build_step(state, request, work, clock_reading{env()}, env().clock->now(), last));
      if (!t.empty() && !who.token_hash.empty())
        WEIR_CHECK(parts_.require_credential(who, state, now(), t));
      return t;
    };
    do {
      WEIR_AWAIT_CHECK(commit(build, {.patient = false}));
      outcome.add(last.outcome);
      std::ranges::sort(last.handled);
      std::erase_if(work.ids, [&last](const content_id& id) { return std::ranges::binary_search(last.handled, id); });
    } while (!work.ids.empty() && !last.handled.empty());
    co_return nothing{};
  }

  std::shared_ptr<piece_shelf> shelf_;
  bool can_fetch_;
  service_parts parts_;
};

} // namespace local_copies

void local_copy_outcome::add(const local_copy_outcome& other) {
  changed += other.changed;
  bytes += other.bytes;
  unchanged += other.unchanged;
  failed += other.failed;
  for (const auto& each : other.errors)
    if (errors.size() < max_errors)
      errors.push_back(each);
  for (const auto& [id, size] : other.pieces)
    pieces[id] += size;
  next = other.next;
}

std::shared_ptr<service> make_local_copy_service(std::shared_ptr<piece_shelf> shelf, bool can_fetch,
                                                 service_parts parts) {
  return std::make_shared<local_copies::local_copy_service>(std::move(shelf), can_fetch, std::move(parts));
}

} // namespace weir
