#include "actors/store/local_store/block_repairer.hpp"

#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/local_store/block_release.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "actors/store/piece_reader/provider_sources.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir::local_store {

namespace {

constexpr const char* repair_work = "a damaged block cannot be repaired";

} // namespace

void block_repairer::report(const cid& block, chunk intact) {
  const auto key = cid::v1(codec::raw, block.multihash());
  if (blocks_.size() >= max_blocks && !blocks_.contains(key))
    return;
  if (intact && supplied_.size() < max_supplied)
    supplied_[key] = std::move(intact);
  if (std::exchange(blocks_.try_emplace(key, damaged_block{block}).first->second.is_queued, true))
    return;
  to_inspect_.push_back(key);
  start_queues();
}

/// There are two queues, so that a slow provider does not delay the inspections and the local repairs.
void block_repairer::start_queues() {
  if (!to_inspect_.empty() && !std::exchange(is_inspecting_, true))
    parts_.owner.run_detached(repair_work, inspect_queued());
  if (!to_fetch_.empty() && !std::exchange(is_fetching_, true))
    parts_.owner.run_detached(repair_work, fetch_queued());
  if (!is_inspecting_ && !is_fetching_)
    for (const auto& waiter : std::exchange(idle_waiters_, {}))
      waiter(nothing{});
}

task<nothing> block_repairer::await_idle() {
  return is_inspecting_ || is_fetching_ ? idle_waiters_.emplace_back().get_task() : task<nothing>{nothing{}};
}

task<nothing> block_repairer::inspect_queued() {
  for (; !to_inspect_.empty(); to_inspect_.pop_front()) {
    const auto block = to_inspect_.front();
    WEIR_CO_CHECK(check_running(parts_.env()));
    WEIR_AWAIT_RESULT(const auto outcome, inspect(block));
    if (!outcome)
      finish(block, outcome.error());
  }
  is_inspecting_ = false;
  start_queues();
  co_return nothing{};
}

/// After a success the block is finished, or waits in the other queue.
task<nothing> block_repairer::inspect(cid block) {
  const auto name = blocks_.at(block).name;
  WEIR_AWAIT(auto copies,
             parts_.run([name](const domain& d, piece_shelf& shelf) { return inspect_block(d, shelf, name); }));
  if (copies.is_damaged && !std::exchange(blocks_.at(block).is_announced, true)) {
    if (copies.source.empty())
      spdlog::error("block {} is damaged or missing", name.text());
    else
      spdlog::error("file {} has changed or is damaged: block {} is no longer served from it", copies.source,
                    name.text());
    WEIR_AWAIT(auto damaged, parts_.run([name, source = copies.source](const domain& d, piece_shelf& shelf) {
      return damage_event(d, shelf, name, source);
    }));
    parts_.announce(std::move(damaged));
  }
  auto intact = std::exchange(copies.intact, std::nullopt);
  const bool is_wanted =
      copies.is_referenced || std::ranges::any_of(copies.to_rewrite, [](const block_review::place& at) {
        return piece_named(at.file).has_value();
      });
  blocks_.at(block).copies = std::move(copies);
  if (!blocks_.at(block).is_announced || (!intact && !is_wanted)) {
    finish(block, {});
  } else if (intact) {
    WEIR_AWAIT_CHECK(rewrite(block, *std::move(intact)));
  } else {
    to_fetch_.push_back(block);
    start_queues();
  }
  co_return nothing{};
}

task<nothing> block_repairer::fetch_queued() {
  for (; !to_fetch_.empty(); to_fetch_.pop_front()) {
    const auto block = to_fetch_.front();
    WEIR_CO_CHECK(check_running(parts_.env()));
    auto reader = std::make_shared<piece_reader>(pieces_.traffic());
    WEIR_AWAIT_RESULT(auto intact, fetch(block, reader));
    result<nothing> outcome = nothing{};
    if (intact) {
      WEIR_AWAIT_RESULT(outcome, rewrite(block, *std::move(intact)));
    } else {
      outcome = intact.error();
      blocks_.at(block).awaits_piece = restore_pieces(blocks_.at(block).copies.to_rewrite, false);
      parts_.owner.run_detached(repair_work, record_as_missing(blocks_.at(block).name));
    }
    if (!outcome)
      finish(block, outcome.error());
  }
  is_fetching_ = false;
  start_queues();
  co_return nothing{};
}

task<bytes> block_repairer::fetch(cid block, std::shared_ptr<piece_reader>& reader) {
  const auto& d = parts_.env();
  if (const auto supplied = supplied_.extract(block))
    co_return bytes{*supplied.mapped()};
  if (d.cluster) {
    const task_promise<bytes> answer;
    cluster::read_block_from_members(parts_.owner.self(), d, block, {},
                                     [answer](const result<bytes>& data, const std::string&) { answer(data); });
    WEIR_AWAIT_RESULT(auto from_member, answer.get_task());
    if (from_member)
      co_return from_member;
  }
  if (!reader)
    co_return fail(errc::unreachable, "A missing block could not be retrieved from any provider.", block.text());
  WEIR_CO_TRY(auto places, block_index{d.commits.records}.find(block));
  WEIR_AWAIT_RESULT(const auto data, reader->read_block(block, std::move(places)));
  if (data)
    co_return bytes{**data};
  if (data.error().code == errc::unreachable)
    reader.reset();
  co_return fail(errc::unreachable, data.error().message, block.text());
}

/// Finishes the block after a success.
task<nothing> block_repairer::rewrite(cid block, bytes intact) {
  const auto name = blocks_.at(block).name;
  WEIR_AWAIT(
      const auto still_damaged,
      parts_.run([name, intact = std::move(intact), places = blocks_.at(block).copies.to_rewrite](
                     const domain& d, piece_shelf& shelf) { return rewrite_block(d, shelf, name, intact, places); }));
  parts_.announce(event{event_kind::store_repaired, name.text(), {}, {}});
  restore_pieces(still_damaged, true);
  finish(block, {});
  co_return nothing{};
}

/// If the block was rescued and no provider or vault has the piece, its contents are readable, and it waits until it
/// needs deals.
bool block_repairer::restore_pieces(const std::vector<block_review::place>& damaged, bool is_rescued) {
  const auto state = parts_.newest();
  bool has_begun = false;
  for (const auto& place : damaged) {
    const auto id = piece_named(place.file);
    if (!id || (is_rescued && pieces_.traffic().sources(*id).empty()))
      continue;
    // After a failed read the restore reads the record again, and fails.
    if (const auto p = state->find<piece>(*id); p && *p && !(*p)->value.local)
      continue;
    if (parts_.shelf->known_good(*id) == true)
      parts_.shelf->note_good(*id, std::nullopt);
    ++open_restores_;
    pieces_.restore(*id).then([this, piece_id = *id](const result<nothing>& restored) {
      --open_restores_;
      report_if_done();
      if (restored)
        on_blocks_changed();
      else if (!blocks_.empty())
        parts_.owner.report_outcome(repair_work, restored.error());
      else
        parts_.env().health().log_error("piece " + piece_id.text() + " cannot be repaired", restored.error());
    });
    has_begun = true;
  }
  return has_begun;
}

/// Ends an earlier failure. A rescued block is not enough while the store still reads its piece's damaged file.
void block_repairer::report_if_done() {
  if (blocks_.empty() && open_restores_ == 0)
    parts_.owner.report_outcome(repair_work, status{});
}

void block_repairer::finish(const cid& block, const status& outcome) {
  supplied_.erase(block);
  if (outcome) {
    blocks_.erase(block);
    on_blocks_changed();
    report_if_done();
    return;
  }
  auto& failed = blocks_.at(block);
  failed.is_queued = false;
  if (!std::exchange(failed.awaits_piece, false))
    parts_.owner.report_outcome(repair_work, outcome);
  schedule_retry();
}

task<nothing> block_repairer::complete(content_id holder) {
  WEIR_AWAIT(const auto missing,
             parts_.run([holder](const domain&, piece_shelf& shelf) { return shelf.ledger().lacking(holder); }));
  if (missing.empty())
    co_return nothing{};
  spdlog::warn("{}: {} blocks are missing locally; fetching them", holder_text(holder), missing.size());
  // By the pieces that have a block, so that an unreadable piece does not stop the reads from the others.
  std::map<std::set<cid>, std::shared_ptr<piece_reader>> readers;
  result<nothing> outcome = nothing{};
  for (const auto& block : missing) {
    WEIR_CO_CHECK(check_running(parts_.env()));
    WEIR_AWAIT(const auto found,
               parts_.run([block](const domain&, piece_shelf& shelf) { return shelf.blocks().review(block); }));
    if (found.is_served)
      continue;
    WEIR_CO_TRY(const auto places, block_index{parts_.env().commits.records}.find(block));
    std::set<cid> pieces;
    for (const auto& place : places)
      pieces.insert(place.piece);
    auto& reader = readers.try_emplace(pieces, std::make_shared<piece_reader>(pieces_.traffic())).first->second;
    WEIR_AWAIT_RESULT(auto intact, fetch(block, reader));
    if (intact) {
      WEIR_AWAIT_CHECK(parts_.run([block, data = *std::move(intact)](const domain&, piece_shelf& shelf) -> status {
        WEIR_TRY(const bool is_referenced, shelf.ledger().held(block.multihash()));
        return is_referenced ? shelf.blocks().put(block, data) : status{};
      }));
    } else if (outcome) {
      outcome = intact.error();
      if (!parts_.env().cluster) { // another member may be about to send it
        WEIR_AWAIT_CHECK(record_as_missing(block));
      }
    }
  }
  on_blocks_changed();
  if (!incomplete_.empty())
    schedule_retry();
  co_return outcome;
}

/// The block may have returned by the time that a failing disk takes the commit.
task<nothing> block_repairer::record_as_missing(const cid& block) {
  return incomplete_.add_holders_of(block).map([this](nothing) {
    on_blocks_changed();
    schedule_retry();
    return nothing{};
  });
}

void block_repairer::on_blocks_changed() {
  if (!blocks_.empty() || !incomplete_.empty())
    parts_.owner.mark(changes_key);
}

void block_repairer::schedule_retry() {
  parts_.owner.mark_at(retry_key, unix_ms{parts_.owner.now().value + std::chrono::milliseconds{retry_delay_}.count()});
}

bool block_repairer::takes(const std::string& key) {
  return key == load_key || key == changes_key || key == retry_key || key == members_key;
}

/// No pass waits for a provider, because the service's other passes free space.
task<nothing> block_repairer::reconcile(const std::string& key) {
  if (key == members_key)
    return incomplete_.add_without_holder();
  if (key == changes_key)
    return recheck_changed();
  if (key == load_key)
    return incomplete_.load().map([this](nothing) {
      on_blocks_changed();
      if (!incomplete_.empty())
        schedule_retry();
      return nothing{};
    });
  retry_all();
  return nothing{};
}

/// Reads no copy, so it can follow every change.
task<nothing> block_repairer::recheck_changed() {
  std::map<cid, bool> was_listed;
  for (const auto& [block, state] : blocks_)
    if (!state.is_queued && state.rechecks < max_rechecks)
      was_listed.emplace(block, state.copies.is_listed);
  auto find = [was_listed = std::move(was_listed)](const domain& d, piece_shelf& shelf) -> result<std::vector<cid>> {
    std::vector<cid> changed;
    for (const auto& entry : was_listed) {
      WEIR_TRY(const bool is_wanted, is_block_wanted(d, shelf, entry.first));
      if (!is_wanted || (!entry.second && shelf.blocks().has(entry.first)))
        changed.push_back(entry.first);
    }
    return changed;
  };
  WEIR_AWAIT(const auto changed, parts_.run(std::move(find)));
  for (const auto& block : changed) {
    if (const auto known = blocks_.find(block); known != blocks_.end())
      ++known->second.rechecks;
    report(block);
  }
  WEIR_AWAIT_CHECK(incomplete_.clear_complete());
  if (blocks_.empty() && incomplete_.empty())
    retry_delay_ = first_retry;
  co_return nothing{};
}

void block_repairer::retry_all() {
  retry_delay_ = std::min(2 * retry_delay_, max_retry);
  std::vector<cid> failed;
  failed.reserve(blocks_.size());
  for (auto& [block, state] : blocks_) {
    state.rechecks = 0;
    failed.push_back(block);
  }
  for (const auto& block : failed)
    report(block);
  if (!std::exchange(is_completing_, true))
    complete_all(incomplete_.ids()).then([this](const result<nothing>&) { is_completing_ = false; });
}

/// A content that stays incomplete keeps its problem, so the errors add nothing.
task<nothing> block_repairer::complete_all(std::vector<content_id> ids) {
  for (const auto& id : ids) {
    WEIR_CO_CHECK(check_running(parts_.env()));
    WEIR_AWAIT_RESULT(std::ignore, complete(id));
  }
  on_blocks_changed();
  co_return nothing{};
}

} // namespace weir::local_store
