// The job queue: its jobs, their runs, and what an offload job would choose.
#include "actors/jobs/job_requests.hpp"
#include "actors/model/gate/offload_policy.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api::queue_ops {

using queue::job_request;
using queue::job_view;
using queue::run_view;

result<job_view> with_progress(const context& c, result<job_view> job) {
  if (job && job->running)
    if (const auto found = c.node->actors.job_progress->find(job->owner, job->name))
      job->progress = queue::progress_view{*found};
  return job;
}

result<job_view> get(const context& c, const job_request& q) {
  return with_progress(c, queue::visible_job(c.who, *c.newest(), q));
}

result<page<job_view>> list(const context& c, const no_request&) {
  const auto r = c.newest();
  WEIR_TRY(auto jobs, queue::list_jobs(*r, c.who.admin ? std::nullopt : std::optional{c.who.owner}));
  page<job_view> found{{}, {}, r->at()};
  for (auto& job : jobs)
    if (c.who.admin || !job.by_operator) {
      WEIR_TRY(found.items.emplace_back(), with_progress(c, job_view::of(*r, std::move(job))));
    }
  return found;
}

result<page<run_view>> runs(const context& c, const job_request& q) {
  WEIR_CHECK(get(c, q));
  const auto r = c.newest();
  WEIR_TRY(const auto history, queue::runs_of(*r, q.key(c.who)));
  page<run_view> found{{}, {}, r->at()};
  for (const auto& each : history)
    found.items.push_back({each});
  return found;
}

struct candidates_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

task<page<content>> candidates(const context& c, const candidates_request& q) {
  return c.run_blocking(pool_lane::read, [c, q]() -> result<page<content>> {
    const auto r = c.newest();
    const queue::offload_policy policy{c.who.admin ? std::set<owner_id>{} : std::set{c.who.owner}};
    WEIR_TRY(auto found, queue::offload_candidates(*r, policy, q.limit, content_id{q.after}));
    const auto next = found.size() < q.limit ? "" : std::ranges::max_element(found, {}, &content::id)->id.value;
    return page<content>{std::move(found), next, r->at()};
  });
}

operations table() {
  constexpr access manager{access::role::account, ffs::scope::store};
  return {
      define<list>("queue.list", "GET /queue/jobs", allow::account_reader, "List your jobs. The operator sees all."),
      define<queue::put_job_request>("queue.set", "PUT /queue/jobs/{name}", manager,
                                     "Create a job, or replace its settings.",
                                     {.description = "Users can have the kinds offload and pin."}),
      define<get>("queue.get", "GET /queue/jobs/{name}", allow::account_reader, "Show a job and its last run."),
      define<queue::remove_job_request>("queue.remove", "DELETE /queue/jobs/{name}", manager,
                                        "Remove a job and its history. What it has stored stays."),
      define<queue::run_job_request>("queue.run", "POST /queue/jobs/{name}/run", manager, "Run a job now.",
                                     {.status = 202}),
      define<queue::pause_job_request>("queue.pause", "POST /queue/jobs/{name}/pause", manager,
                                       "Start no further runs of a job."),
      define<queue::resume_job_request>("queue.resume", "POST /queue/jobs/{name}/resume", manager,
                                        "Resume a paused job."),
      define<queue::cancel_job_request>("queue.cancel", "POST /queue/jobs/{name}/cancel", manager,
                                        "Cancel the current run of a job."),
      define<runs>("queue.runs", "GET /queue/jobs/{name}/runs", allow::account_reader,
                   "List the last 100 runs of a job, newest first."),
      define<candidates>("queue.candidates", "GET /offload-candidates", allow::account_reader,
                         "List the local contents whose deals are all active."),
  };
}

} // namespace weir::api::queue_ops
