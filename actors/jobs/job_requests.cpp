#include "actors/jobs/job_requests.hpp"

#include "actors/collections/collection_jobs.hpp"
#include "actors/collections/entries.hpp"
#include "actors/collections/folder_sync/target_name.hpp"
#include "actors/collections/policy_requests.hpp"
#include "actors/jobs/cluster_jobs.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/queue/job_kinds.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/support/or_if_absent.hpp"
#include "storage/records/groups/transaction_batch.hpp"

namespace weir::queue {

namespace job_rules {

task<job_view> commit_and_show(const request_context& c, const job_request& q, build_transaction build) {
  return c.commit(std::move(build), {.patient = false}).map([&c, &q](nothing) {
    return visible_job(c.who, *c.newest(), q);
  });
}

/// In a cluster, a job is no longer protected when the member that declared it is gone or unknown.
status check_not_configured(const request_context& c, const std::string& origin, const std::string& member,
                            const queue_job& job) {
  if (origin == "config" && (!c.env().cluster || c.newest()->get<cluster::member>(member)))
    return fail(errc::precondition, "The job is declared in the configuration. Change it there.", job.name);
  return {};
}

/// A folder job that is changed through another member stays where it is.
result<std::string> folder_member(const request_context& c, const records::reader& r, const put_job_request& q,
                                  const queue_job& known) {
  WEIR_TRY(const auto members, r.list<cluster::member>());
  const bool stays = q.member.empty() && known.settings.source == q.settings.source;
  const auto wanted = stays ? fixed_member_of(known) : q.member;
  for (const auto& m : members)
    if (m.value.id == wanted || (m.value.name == wanted && !wanted.empty()))
      return m.value.id;
  if (!q.member.empty())
    return no_such("member", q.member);
  return c.env().cluster->self;
}

/// A request for a new job must not end a backup that happens to have its name.
status check_is_same_backup(const queue_job& known, const job_settings& wanted) {
  const auto& s = known.settings;
  if (!s.is_backup() || (wanted.kind == s.kind && (wanted.source == s.source || wanted.target == s.target)))
    return {};
  return fail(errc::already_exists,
              "A job of this name backs up " + s.source + " to the collection " + s.target
                  + ". Choose another name, or end that backup with `weir queue rm " + known.name + "`.",
              known.name);
}

task<job_view> put(const request_context& c, const put_job_request& q) {
  const auto owner = std::get<0>(q.key(c.who));
  queue_job wanted{owner, q.name, "api", q.settings, c.who.admin && owner == node_owner};
  if (wanted.settings.kind.empty())
    wanted.settings.kind = q.name;
  const bool has_member = c.env().cluster && find_job_kind(wanted.settings.kind).placement == job_placement::one_member;
  if (!q.member.empty() && !has_member)
    return fail(errc::invalid_argument, "Only a folder job in a cluster has the setting `member`.");
  auto build = [&c, &q, wanted, has_member,
                now = c.now()](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto known, or_if_absent(find_job(newest, {wanted.owner, wanted.name}), {}));
    if (known.by_operator && !wanted.by_operator)
      return fail(errc::forbidden, "Only the operator may change this job.");
    WEIR_CHECK(check_not_configured(c, plain_origin(known), member_of(known), known));
    WEIR_CHECK(check_is_same_backup(known, wanted.settings));
    WEIR_CHECK(check_folder_target(newest, wanted));
    if (wanted.settings.kind == "rescan" && wanted.by_operator && !wanted.settings.source.empty())
      WEIR_CHECK(datasets::find_dataset(newest, wanted.settings.source));
    auto placed = wanted;
    if (has_member) {
      WEIR_TRY(const auto member, folder_member(c, newest, q, known));
      placed.origin += "@" + member;
    }
    return put_job(newest, placed, now);
  };
  return commit_and_show(c, q, build);
}

task<job_view> run(const request_context& c, const run_job_request& q) {
  WEIR_TRY(const auto job, visible_job(c.who, *c.newest(), q));
  if (job.paused)
    return fail(errc::precondition, "The job is paused. Resume it first.", job.name);
  return commit_and_show(
      c, q, [&c, &q](const records::reader& newest) { return request_run(newest, q.key(c.who), "request", c.now()); });
}

template <class Request, bool Paused>
task<job_view> pause(const request_context& c, const Request& q) {
  WEIR_CHECK(visible_job(c.who, *c.newest(), q));
  return commit_and_show(
      c, q, [key = q.key(c.who)](const records::reader& newest) { return set_paused(newest, key, Paused); });
}

task<job_view> cancel(const request_context& c, const cancel_job_request& q) {
  WEIR_TRY(const auto job, visible_job(c.who, *c.newest(), q));
  if (!job.running)
    return fail(errc::precondition, "The job is not running.", job.name);
  return commit_and_show(c, q, [&c, &q, number = job.runs](const records::reader& newest) {
    return finish_run(newest, q.key(c.who), number, "cancelled", "The run was cancelled.", c.now());
  });
}

task<nothing> remove(const request_context& c, const remove_job_request& q) {
  WEIR_TRY(const auto job, visible_job(c.who, *c.newest(), q));
  WEIR_CHECK(check_not_configured(c, job.origin, job.member, job));
  if (job.origin == "built-in")
    return fail(errc::precondition, "A built-in job cannot be removed. Pause it, or set it without a schedule.",
                job.name);
  const auto build = [&c, job](const records::reader& newest) -> result<transaction_builder> {
    records::transaction_batch batch{newest};
    WEIR_CHECK(collections::remove_job_with_stretches(batch, job, clock_reading{c.env()}));
    return std::move(batch).take();
  };
  return c.commit(build, {.patient = false});
}

void describe_folder_settings(schema::builder& f, job_settings& s) {
  f("exclude", s.exclude, "For folder and rescan, the patterns of paths to leave out, as for `weir sync`.");
  f("delete", s.deletes, "For folder and rescan, delete the entries that the source no longer has.");
  f("deleteExcluded", s.delete_excluded, "For folder and rescan, let `delete` also delete what is excluded.");
  f("allowEmpty", s.allow_empty, "For folder and rescan, let `delete` mirror a folder that has no files left.");
  f("excludeCaches", s.exclude_caches, "For folder, leave out folders that are named .cache or have a CACHEDIR.TAG.");
  f("oneFileSystem", s.one_file_system, "For folder, leave out the other file systems that are mounted below it.");
  f("noWatch", s.no_watch, "For folder, start no run when its files change.");
  f("ignoreCtime", s.ignore_ctime, "For folder, trust size and modification time, where change times are not stable.");
  f("expectEvery", s.expect_every, "For folder and rescan, how long the source may be absent, or `never` or `auto`.");
  f("maxWait", s.max_wait, "For rescan, how long small changes are collected. The default is 14d; 0 buys at once.")
      .in(schema::unit::seconds);
}

} // namespace job_rules

status check_folder_target(const records::reader& state, const queue_job& job) {
  const auto has_collection = [&](const std::string& name) -> result<bool> {
    WEIR_TRY(const auto found, collections::find_by_name(state, job.owner, name));
    return found.has_value();
  };
  WEIR_TRY(const bool creates_none, job.settings.kind == "folder" ? has_collection(job.settings.target) : true);
  return creates_none ? status{} : folder_sync::check_new_target(job.settings.target, has_collection);
}

void serve_job_requests(service& jobs) {
  jobs.serve(&job_rules::put);
  jobs.serve(&job_rules::run);
  jobs.serve(&job_rules::pause<pause_job_request, true>);
  jobs.serve(&job_rules::pause<resume_job_request, false>);
  jobs.serve(&job_rules::cancel);
  jobs.serve(&job_rules::remove);
}

result<job_view> visible_job(const caller& who, const records::reader& state, const job_request& q) {
  WEIR_TRY(auto job, find_job(state, q.key(who)));
  if (job.by_operator && !who.admin)
    return no_such("job", q.name);
  return job_view::of(state, std::move(job));
}

result<job_view> job_view::of(const records::reader& r, queue_job job) {
  WEIR_TRY(const auto runs, runs_of(r, {job.owner, job.name}, 1));
  job_view view{std::move(job), runs.empty() ? std::nullopt : std::optional{run_view{runs.front()}}};
  WEIR_TRY(const bool clustered, cluster::is_clustered(r));
  if (clustered) {
    view.member = member_of(view);
    view.runs_on = runs_on_every_member(view) ? "all" : fixed_member_of(view).empty() ? "leader" : "member";
  }
  view.origin = plain_origin(view);
  return view;
}

void job_view::describe(schema::builder& f) {
  f.named("QueueJob");
  f("name", name);
  f("owner", owner);
  f("origin", origin).one_of("built-in config api");
  job_settings::fields(settings, f);
  f("at", settings.at, "The time of the daily run, in the node's time zone; empty if there is none.");
  job_rules::describe_folder_settings(f, settings);
  f("paused", paused);
  f("running", running);
  f("due", due, "When the next run starts; 0 if none is planned.");
  f("lastRun", last);
  f("progress", progress, "Of a folder job that is running on the member that answers.");
  f("runsOn", runs_on, "In a cluster: the members that run the job.").one_of("all leader member").omit_empty();
  f("member", member, "The id of the member whose configuration or folder it is.").omit_empty();
}

void put_job_request::describe(schema::builder& f) {
  job_request::describe(f);
  f("kind", settings.kind, "What the job does. The default is its name.")
      .one_of("gc check backup offload pin folder rescan");
  f("every", settings.every, "The time from the end of one run to the next.").in(schema::unit::seconds);
  f("at", settings.at, "Run daily at this time, as HH:MM or with am or pm, in the node's time zone.");
  f("on", settings.on, "Run after each event of this name, such as piece.placed.");
  f("retries", settings.retries, "How often a failed run is repeated. The default is 3.").range(0, 10);
  f("source", settings.source,
    "For pin, an IPNS name or a DNSLink domain. For folder, a folder of the node. For rescan, a data set.");
  f("target", settings.target, "For backup, a folder of the node. For folder, the name of a collection.");
  f("keep", settings.keep, "The backups (default 7) or pinned versions (default 1) to keep.").range(0, 1000);
  f("olderThan", settings.older_than, "Offload only contents of at least this age.").in(schema::unit::seconds);
  f("minSize", settings.min_size, "Offload only contents of at least this size.").in(schema::unit::bytes);
  f("repair", settings.repair, "For check, repair damaged blocks from other copies.");
  f("member", member, "For folder in a cluster, the member that has the folder. The default is the one that is asked.");
  job_rules::describe_folder_settings(f, settings);
}

} // namespace weir::queue
