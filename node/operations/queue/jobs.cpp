// The job queue: its jobs, their runs, and what an offload job would choose.
#include "actors/cluster/replication/pins.hpp"
#include "actors/queue/cluster_jobs.hpp"
#include "actors/queue/job_records.hpp"
#include "actors/queue/offload_policy.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api::queue_ops {

using queue::job_key;
using queue::queue_job;

struct run_view : queue::queue_run {
  void describe(schema::builder& f) {
    f.named("QueueRun");
    f("number", number);
    f("trigger", trigger, "Why it ran: schedule, request, retry, folder, or the name of an event.");
    f("state", state).one_of("running done failed cancelled");
    f("started", started);
    f("finished", finished);
    f("message", message, "What the run did, or why it failed.");
  }
};

struct job_view : queue_job {
  std::optional<run_view> last;
  std::string runs_on{}, member{};

  static result<job_view> of(const records::reader& r, queue_job job) {
    WEIR_TRY(const auto runs, queue::runs_of(r, {job.owner, job.name}, 1));
    job_view view{std::move(job), runs.empty() ? std::nullopt : std::optional{run_view{runs.front()}}};
    WEIR_TRY(const bool clustered, cluster::is_clustered(r));
    if (clustered) {
      view.member = queue::member_of(view);
      view.runs_on = queue::runs_on_every_member(view)      ? "all"
                     : queue::fixed_member_of(view).empty() ? "leader"
                                                            : "member";
    }
    view.origin = queue::plain_origin(view);
    return view;
  }
  void describe(schema::builder& f) {
    f.named("QueueJob");
    f("name", name);
    f("owner", owner);
    f("origin", origin).one_of("built-in config api");
    queue::job_settings::fields(settings, f);
    f("paused", paused);
    f("running", running);
    f("due", due, "When the next run starts; 0 if none is planned.");
    f("lastRun", last);
    f("runsOn", runs_on, "In a cluster: the members that run the job.").one_of("all leader member").omit_empty();
    f("member", member, "The id of the member whose configuration or folder it is.").omit_empty();
  }
};

struct job_request {
  std::string name;
  owner_id owner;
  void describe(schema::builder& f) {
    f("name", name, "The name of the job.");
    f("owner", owner, "The job belongs to this owner. Operator only.").in_query();
  }
  /// All admins share the node's jobs.
  job_key key(const caller& who) const {
    return {!who.admin ? who.owner : owner.value.empty() ? queue::node_owner : owner, name};
  }
};

result<job_view> get(const context& c, const job_request& q) {
  const auto r = c.newest();
  WEIR_TRY(auto job, queue::find_job(*r, q.key(c.who)));
  if (job.by_operator && !c.who.admin)
    return no_such("job", q.name);
  return job_view::of(*r, std::move(job));
}

result<page<job_view>> list(const context& c, const no_request&) {
  const auto r = c.newest();
  WEIR_TRY(auto jobs, queue::list_jobs(*r, c.who.admin ? std::nullopt : std::optional{c.who.owner}));
  page<job_view> found{{}, {}, r->at()};
  for (auto& job : jobs)
    if (c.who.admin || !job.by_operator) {
      WEIR_TRY(found.items.emplace_back(), job_view::of(*r, std::move(job)));
    }
  return found;
}

status commit_and_show(const context& c, const job_request& q, const build_transaction& build,
                       const reply<job_view>& done) {
  return c.commit(done.from<nothing>([c, q](nothing) { return get(c, q); }),
                  [build](const records::reader& newest, nothing&) { return build(newest); }, {.patient = false});
}

/// In a cluster, a job is no longer protected when the member that declared it is gone or unknown.
status check_not_configured(const context& c, const std::string& origin, const std::string& member,
                            const queue_job& job) {
  if (origin == "config" && (!c.node->cluster || c.newest()->get<cluster::member>(member)))
    return fail(errc::precondition, "The job is declared in the configuration. Change it there.", job.name);
  return {};
}

struct put_request : job_request {
  queue::job_settings settings;
  std::string member;
  void describe(schema::builder& f) {
    job_request::describe(f);
    f("kind", settings.kind, "What the job does. The default is its name.")
        .one_of("gc check backup offload pin folder");
    f("every", settings.every, "The time from the end of one run to the next.").in(schema::unit::seconds);
    f("on", settings.on, "Run after each event of this name, such as piece.placed.");
    f("retries", settings.retries, "How often a failed run is repeated. The default is 3.").range(0, 10);
    f("source", settings.source, "For pin, an IPNS name or a DNSLink domain. For folder, a folder of the node.");
    f("target", settings.target, "For backup, a folder of the node. For folder, the name of a collection.");
    f("keep", settings.keep, "The backups (default 7) or pinned versions (default 1) to keep.").range(0, 1000);
    f("olderThan", settings.older_than, "Offload only contents of at least this age.").in(schema::unit::seconds);
    f("minSize", settings.min_size, "Offload only contents of at least this size.").in(schema::unit::bytes);
    f("repair", settings.repair, "For check, repair damaged blocks from other copies.");
    f("member", member,
      "For folder in a cluster, the member that has the folder. The default is the one that is asked.");
  }
};

/// A folder job that is changed through another member stays where it is.
result<std::string> folder_member(const context& c, const records::reader& r, const put_request& q,
                                  const queue_job& known) {
  WEIR_TRY(const auto members, r.list<cluster::member>());
  const bool stays = q.member.empty() && known.settings.source == q.settings.source;
  const auto wanted = stays ? queue::fixed_member_of(known) : q.member;
  for (const auto& m : members)
    if (m.value.id == wanted || (m.value.name == wanted && !wanted.empty()))
      return m.value.id;
  if (!q.member.empty())
    return no_such("member", q.member);
  return c.node->cluster->self;
}

status put(const context& c, const put_request& q, const reply<job_view>& done) {
  const auto owner = std::get<0>(q.key(c.who));
  queue_job wanted{owner, q.name, "api", q.settings, c.who.admin && owner == queue::node_owner};
  if (wanted.settings.kind.empty())
    wanted.settings.kind = q.name;
  const bool has_member = c.node->cluster && wanted.settings.kind == "folder";
  if (!q.member.empty() && !has_member)
    return fail(errc::invalid_argument, "Only a folder job in a cluster has the setting `member`.");
  auto build = [c, q, wanted, has_member,
                now = c.node->clock()](const records::reader& newest) -> result<transaction_builder> {
    const auto known = queue::find_job(newest, {wanted.owner, wanted.name}).value_or({});
    if (known.by_operator && !wanted.by_operator)
      return fail(errc::forbidden, "Only the operator may change this job.");
    WEIR_CHECK(check_not_configured(c, queue::plain_origin(known), queue::member_of(known), known));
    auto placed = wanted;
    if (has_member) {
      WEIR_TRY(const auto member, folder_member(c, newest, q, known));
      placed.origin += "@" + member;
    }
    return queue::put_job(newest, placed, now);
  };
  return commit_and_show(c, q, build, done);
}

status run(const context& c, const job_request& q, const reply<job_view>& done) {
  WEIR_TRY(const auto job, get(c, q));
  if (job.paused)
    return fail(errc::precondition, "The job is paused. Resume it first.", job.name);
  auto build = [key = q.key(c.who), now = c.node->clock()](const records::reader& newest) {
    return queue::request_run(newest, key, "request", now);
  };
  return commit_and_show(c, q, build, done);
}

template <bool Paused>
status pause(const context& c, const job_request& q, const reply<job_view>& done) {
  WEIR_CHECK(get(c, q));
  return commit_and_show(
      c, q, [key = q.key(c.who)](const records::reader& newest) { return queue::set_paused(newest, key, Paused); },
      done);
}

status cancel(const context& c, const job_request& q, const reply<job_view>& done) {
  WEIR_TRY(const auto job, get(c, q));
  if (!job.running)
    return fail(errc::precondition, "The job is not running.", job.name);
  auto build = [key = q.key(c.who), number = job.runs, now = c.node->clock()](const records::reader& newest) {
    return queue::finish_run(newest, key, number, "cancelled", "The run was cancelled.", now);
  };
  return commit_and_show(c, q, build, done);
}

status remove(const context& c, const job_request& q, const reply<nothing>& done) {
  WEIR_TRY(const auto job, get(c, q));
  WEIR_CHECK(check_not_configured(c, job.origin, job.member, job));
  if (job.origin == "built-in")
    return fail(errc::precondition, "A built-in job cannot be removed. Pause it, or set it without a schedule.",
                job.name);
  return c.commit(
      done, [key = q.key(c.who)](const records::reader& newest, nothing&) { return queue::remove_job(newest, key); },
      {.patient = false});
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

status candidates(const context& c, const candidates_request& q, const reply<page<content>>& done) {
  return c.in_background(done, false, [c, q]() -> result<page<content>> {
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
      define<put>("queue.set", "PUT /queue/jobs/{name}", manager, "Create a job, or replace its settings.",
                  {.description = "Users can have the kinds offload and pin."}),
      define<get>("queue.get", "GET /queue/jobs/{name}", allow::account_reader, "Show a job and its last run."),
      define<remove>("queue.remove", "DELETE /queue/jobs/{name}", manager,
                     "Remove a job and its history. What it has stored stays."),
      define<run>("queue.run", "POST /queue/jobs/{name}/run", manager, "Run a job now.", {.status = 202}),
      define<pause<true>>("queue.pause", "POST /queue/jobs/{name}/pause", manager, "Start no further runs of a job."),
      define<pause<false>>("queue.resume", "POST /queue/jobs/{name}/resume", manager, "Resume a paused job."),
      define<cancel>("queue.cancel", "POST /queue/jobs/{name}/cancel", manager, "Cancel the current run of a job."),
      define<runs>("queue.runs", "GET /queue/jobs/{name}/runs", allow::account_reader,
                   "List the last 100 runs of a job, newest first."),
      define<candidates>("queue.candidates", "GET /offload-candidates", allow::account_reader,
                         "List the local contents whose deals are all active."),
  };
}

} // namespace weir::api::queue_ops
