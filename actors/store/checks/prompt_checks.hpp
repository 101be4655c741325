#pragma once
// The retrieval checks that do not wait for the schedule: those that a read starts, and those that a caller requests.
// Part of the copy checker, on its thread. Survives a restart: nothing.
#include "actors/model/checks/requests.hpp"
#include "actors/store/checks/check_runner.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/work_queue.hpp"

#include <deque>

namespace weir {

class prompt_checks {
public:
  /// Checks these deals of a piece and records the results. It succeeds if any provider has passed.
  using round_function = std::function<task<nothing>(cid, std::vector<deal>, pass_listener)>;

  prompt_checks(service& owner, round_function run) : owner_{owner}, run_{std::move(run)} {}

  /// Takes `retrieval.failed` or `retrieval.done`, and checks the piece if that contradicts the provider's last check.
  void on_read(const event& e);
  task<nothing> request(const check_piece_copies& q);
  /// Adds the range of the piece's last failed read, which its other providers are asked for too. The deal of the
  /// provider that failed stores it.
  void add_failed_range(const cid& piece_id, std::vector<checked_range>& probes) const;

private:
  struct waiting_request {
    check_piece_copies request;
    task_promise<nothing> answer;
  };

  void keep_failed_range(const cid& piece_id, const event& e);
  task<nothing> check_after_reads(std::optional<cid> piece_id);
  task<nothing> serve_requests();
  task<nothing> check_requested(const check_piece_copies& q);

  service& owner_;
  round_function run_;
  work_queue<cid> after_read_{8};
  std::map<cid, checked_range> failed_ranges_;
  std::deque<waiting_request> requests_;
  std::size_t running_requests_ = 0;
};

} // namespace weir
