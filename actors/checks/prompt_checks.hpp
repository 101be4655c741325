#pragma once
// The retrieval checks that do not wait for the schedule: those that a read starts, and those that a caller requests.
// Part of the copy checker, on its thread. Survives a restart: nothing.
#include "actors/checks/copy_health.hpp"
#include "actors/checks/probe.hpp"
#include "actors/support/work_queue.hpp"

#include <caf/typed_response_promise.hpp>

#include <deque>

namespace weir {

/// One check of these deals of a piece.
struct prompt_round {
  cid piece;
  std::vector<deal> deals;
  std::function<void(const status&)> done; ///< after the results are recorded; a success if any provider passed
  std::function<void(const check_results&)> on_pass{};
};

class prompt_checks {
public:
  using response = caf::typed_response_promise<nothing>;

  prompt_checks(caf::scheduled_actor* self, domain d, std::function<void(const prompt_round&)> run)
      : self_{self}, domain_{std::move(d)}, run_{std::move(run)} {}

  /// Takes `retrieval.failed` or `retrieval.done`, and checks the piece if that contradicts the provider's last check.
  void on_read(const event& e);
  /// See `start` of copy_checker_actor.
  void request(const cid& piece_id, const content_id& own, response answer);
  /// Random blocks would miss the damage of a provider that has lost a part of the piece, so each check begins with the
  /// block of the last failed read.
  void add_failed_range(const cid& piece_id, std::vector<probe>& probes) const;

private:
  struct waiting_request {
    cid piece;
    content_id own;
    response answer;
    bool is_answered = false;
  };

  void keep_failed_range(const cid& piece_id, const event& e);
  void run_after_reads();
  void run_requests();

  caf::scheduled_actor* self_;
  domain domain_;
  std::function<void(const prompt_round&)> run_;
  work_queue<cid> after_read_{8};
  std::map<cid, probe> failed_ranges_;
  std::deque<waiting_request> requests_;
  std::size_t running_requests_ = 0;
};

} // namespace weir
