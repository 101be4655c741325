#pragma once
// The logic of a running job (internal to actors/ffs; see job_actor.hpp).
#include "actors/ffs/jobs/cold_rules.hpp"
#include "actors/ffs/jobs/job_actor.hpp"
#include "actors/ffs/patience.hpp"
#include "actors/support/self.hpp"
#include "messages/support/retry.hpp"

namespace weir::ffs {

/// Deals end by their start epochs; this only keeps a request from waiting for ever.
inline constexpr std::chrono::minutes deals_time{90 * 24 * 60};

struct job_state_of {
  explicit job_state_of(job_actor::pointer self) : self{self} {}

  using next = std::function<void()>;

  job_moment at() const { return {d.clock->now(), d.world.wall(), parts.options.repair_every}; }
  void fail(const error& e) { end(job_state::failed, cause_of(e)); }

  // job_actor.cpp: the flow
  void commit(build_transaction build, commit_done done);
  void note(job_note what, next then);
  void start();
  void enter_hot();
  void cold();
  void store_cold();
  bool is_restarting(const error& e) const;
  void cold_refused(const error& e);
  void cold_done(const cold_answer& answer);
  bool is_over() const;
  cold_store cold_wish() const;
  void check_before_release();
  void release_refused(const error& why, bool local);
  void release();
  void drop_pins();
  void drop_local();
  void drop_staged();
  void end(job_state how, err_cause why);
  // job_hot.cpp: the hot layer, and what brings blocks back
  void hot();
  void check_hot();
  void keep_hot();
  void mend_hot();
  void hot_refused(const error& e);
  void hot_failed(const error& e);
  void hot_done(const hot_info& info);
  void too_much(const error& e);
  void keep_it(const hot_info& info);
  void unfreeze();
  void pin_again(const token_amount& paid);
  void put_retrieval(bool pending, const err_cause& why, const token_amount& paid, next then);
  bool here() const;
  void bring_home(const std::string& from, next then, std::function<void(const error&)> otherwise);

  /// A little longer than the layer's own time: it knows better what it waited for.
  template <class Message, class Then, class Else>
  void ask_hot(Message m, Then then, Else otherwise) {
    auto time = what.config.hot.add_timeout;
    auto most = time == 0 ? caf::duration{walk_time} : caf::duration{std::chrono::seconds{time} + hot_grace};
    self->request(parts.layers.own(), most, std::move(m)).then(then, otherwise);
  }

  static constexpr std::chrono::seconds hot_grace{10};
  static constexpr const char* name = "job";
  job_actor::pointer self;
  domain d;
  job_parts parts;
  job what;
  job_end how;
  std::string elsewhere;                                    ///< another layer that keeps it hot until this job is done
  err_cause hot_problem;                                    ///< it goes on to its deals, and fails then
  bool keeps_local = false;                                 ///< the retrieval check failed
  bool mending = false;                                     ///< the layer was asked once more for what it had lost
  bool doubted = false;                                     ///< it was asked whether it still has what the entry says
  std::optional<caf::actor_clock::time_point> silent_since; ///< the hot layer does not answer
  static constexpr retry_policy retries{std::chrono::milliseconds{200}, std::chrono::seconds{10}};
  unsigned failures = 0;
};

} // namespace weir::ffs
