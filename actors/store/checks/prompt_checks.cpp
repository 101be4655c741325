#include "actors/store/checks/prompt_checks.hpp"

#include "actors/model/checks/failed_ranges.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/support/subscription.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir {

namespace {

/// Once a provider has passed, a request waits this long for the others.
constexpr std::chrono::seconds slow_provider_timeout{10};
/// Between two checks of one piece that reads have started.
constexpr std::chrono::seconds read_check_gap{2};
constexpr std::size_t max_pieces_with_failed_reads = 1024;
constexpr std::size_t max_waiting_checks = 1000, max_running_checks = 8;

} // namespace

void prompt_checks::on_read(const event& e) {
  const auto piece_id = cid_of(fact_of(e, "piece"));
  const bool has_failed = e.kind == event_kind::retrieval_failed;
  if (has_failed)
    keep_failed_range(piece_id, e);
  const auto contradicts = [&](const deal& x) {
    return grade(x).has(doubt::failed_check) != has_failed && filecoin::to_text(x.provider) == e.subject;
  };
  if (const auto deals = active_deals_of(*owner_.newest(), piece_id);
      deals && std::ranges::none_of(*deals, contradicts))
    return;
  after_read_.mark(piece_id);
  if (const auto next = after_read_.take())
    owner_.run_detached("checks after reads", check_after_reads(next));
}

void prompt_checks::keep_failed_range(const cid& piece_id, const event& e) {
  const auto range = failed_range_in(*owner_.newest(), piece_id, e.fields);
  if (!range)
    return;
  if (failed_ranges_.size() == max_pieces_with_failed_reads)
    failed_ranges_.erase(failed_ranges_.begin());
  failed_ranges_[piece_id] = *range;
}

void prompt_checks::add_failed_range(const cid& piece_id, std::vector<checked_range>& probes) const {
  if (const auto failed = failed_ranges_.find(piece_id); failed != failed_ranges_.end())
    probes.insert(probes.begin(), failed->second);
}

/// Continues with the queue.
task<nothing> prompt_checks::check_after_reads(std::optional<cid> piece_id) {
  for (; piece_id; piece_id = after_read_.take()) {
    const auto deals = active_deals_of(*owner_.newest(), *piece_id);
    if (deals) {
      WEIR_AWAIT_RESULT(std::ignore, run_(*piece_id, *deals, {})); // the round records and reports its outcome
    } else {
      owner_.mark(piece_id->text()); // its scheduled visit reads them again, and fails if it cannot
    }
    WEIR_AWAIT_CHECK(owner_.delay(read_check_gap));
    after_read_.done(*piece_id);
  }
  co_return nothing{};
}

task<nothing> prompt_checks::request(const check_piece_copies& q) {
  if (requests_.size() >= max_waiting_checks)
    return fail(errc::overloaded, "Too many retrieval checks are waiting. Try again.", {},
                std::to_string(max_waiting_checks));
  auto answer = requests_.emplace_back(waiting_request{q, {}}).answer.get_task();
  if (running_requests_ < max_running_checks)
    owner_.run_detached("requested checks", serve_requests());
  return answer;
}

task<nothing> prompt_checks::serve_requests() {
  ++running_requests_;
  while (!requests_.empty()) {
    const auto next = std::move(requests_.front());
    requests_.pop_front();
    WEIR_AWAIT_RESULT(const auto outcome, check_requested(next.request));
    next.answer(outcome);
  }
  --running_requests_;
  co_return nothing{};
}

/// Ends with the round, or `slow_provider_timeout` after the first provider has passed.
task<nothing> prompt_checks::check_requested(const check_piece_copies& q) {
  const task_promise<nothing> decided;
  const auto on_pass = [this, decided](const check_results&) { owner_.delay(slow_provider_timeout).then(decided); };
  WEIR_TRY(auto deals, deals_of_piece(*owner_.newest(), q.piece));
  std::erase_if(deals,
                [&q](const deal& x) { return q.with_unproven ? !can_be_checked(x) : x.state != deal_state::active; });
  run_(q.piece, deals_for(q.own, deals), on_pass).then(decided);
  return decided.get_task();
}

} // namespace weir
