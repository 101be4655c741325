#include "actors/checks/prompt_checks.hpp"

#include "actors/deals/records/plan.hpp"
#include "actors/support/subscription.hpp"
#include "messages/types/units.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir {

namespace {

/// Once a provider has passed, a request waits this long for the others.
constexpr std::chrono::seconds slow_provider_timeout{10};
/// Between two checks of one piece that reads have started.
constexpr std::chrono::seconds read_check_gap{2};
constexpr std::size_t max_failed_ranges = 1024;
constexpr std::size_t max_waiting_checks = 1000, max_running_checks = 8;

} // namespace

void prompt_checks::on_read(const event& e) {
  const auto piece_id = cid_of(fact_of(e, "piece"));
  const bool has_failed = e.kind == event_kind::retrieval_failed;
  if (has_failed)
    keep_failed_range(piece_id, e);
  const auto contradicts = [&](const deal& x) {
    return x.check_problem.any() != has_failed && filecoin::to_text(x.provider) == e.subject;
  };
  if (std::ranges::none_of(active_deals_of(*domain_.look(), piece_id).value_or({}), contradicts))
    return;
  after_read_.mark(piece_id);
  run_after_reads();
}

void prompt_checks::keep_failed_range(const cid& piece_id, const event& e) {
  const auto block = cid::parse(fact_of(e, "block")).value_or({}); // a data set is read by ranges of frames
  const auto offset = parse_number(fact_of(e, "offset"));
  const auto length = parse_number(fact_of(e, "length"));
  if (!offset || !length)
    return;
  if (failed_ranges_.size() == max_failed_ranges)
    failed_ranges_.erase(failed_ranges_.begin());
  failed_ranges_[piece_id] = {*offset, static_cast<std::uint32_t>(*length), block};
}

void prompt_checks::add_failed_range(const cid& piece_id, std::vector<probe>& probes) const {
  if (const auto failed = failed_ranges_.find(piece_id); failed != failed_ranges_.end())
    probes.insert(probes.begin(), failed->second);
}

void prompt_checks::run_after_reads() {
  while (const auto next = after_read_.take()) {
    const auto release = [this, piece_id = *next] {
      after_read_.done(piece_id);
      run_after_reads();
    };
    const auto done = [this, release](const status&) {
      run_after(self_, domain_.commits.timer, read_check_gap, release);
    };
    run_({*next, active_deals_of(*domain_.look(), *next).value_or({}), done});
  }
}

void prompt_checks::request(const cid& piece_id, const content_id& own, response answer) {
  if (requests_.size() >= max_waiting_checks) {
    answer.deliver(to_caf(fail(errc::overloaded, "Too many retrieval checks are waiting. Try again.", {},
                               std::to_string(max_waiting_checks))));
    return;
  }
  requests_.push_back({piece_id, own, std::move(answer)});
  run_requests();
}

void prompt_checks::run_requests() {
  while (running_requests_ < max_running_checks && !requests_.empty()) {
    const auto next = std::make_shared<waiting_request>(std::move(requests_.front()));
    requests_.pop_front();
    ++running_requests_;
    const auto finish = [this, next](const status& outcome) {
      if (std::exchange(next->is_answered, true))
        return;
      outcome ? next->answer.deliver(nothing{}) : next->answer.deliver(to_caf(outcome.error()));
      --running_requests_;
      run_after(self_, domain_.commits.timer, {}, [this] { run_requests(); });
    };
    const auto on_pass = [this, finish](const check_results&) {
      run_after(self_, domain_.commits.timer, slow_provider_timeout, [finish] { finish(status{}); });
    };
    const auto deals = active_deals_of(*domain_.look(), next->piece).value_or({});
    run_({next->piece, deals_for(next->own, deals), finish, on_pass});
  }
}

} // namespace weir
