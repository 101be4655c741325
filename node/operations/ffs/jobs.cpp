// The jobs of an FFS instance and the logs of its CIDs.
#include "node/operations/ffs/jobs.hpp"

#include "node/operations/core/instance_actors.hpp"
#include "node/operations/core/known_cid.hpp"

namespace weir::api {

void job_selector::describe(schema::builder& f) {
  f("job", listed.jobs, "Only the jobs with these ids.").at_most(max_filter_values);
  f("cid", listed.cids, "Only jobs of these CIDs.").at_most(max_filter_values);
  f("state", state, "Only jobs in this state. `final` is failed, cancelled or done.")
      .one_of("all queued in_progress final failed cancelled done");
  f("states", listed.states).rpc_only().at_most(max_filter_values);
}

ffs::job_filter job_selector::filter() const {
  using enum ffs::job_state;
  ffs::job_filter made{listed.jobs, ffs::by_all_names(listed.cids), listed.states};
  if (const auto one = state_from_name<ffs::job_state>(state))
    made.states = {*one};
  else if (state == "final")
    made.states = {failed, cancelled, done};
  return made;
}

void log_selector::describe(schema::builder& f) {
  cid_request::describe(f);
  f("job", job, "Only the lines of this job.");
}

result<std::string> log_selector::prefix(const context& c) const {
  WEIR_TRY(const auto known, ffs::known_as(*c.newest(), c.instance, cid));
  return records::encode_prefix(c.instance, known);
}

namespace ffs_job_ops {

struct list_request : page_request {
  job_selector jobs;
  bool ascending = false;
  void describe(schema::builder& f) {
    jobs.describe(f);
    f("ascending", ascending, "List the oldest first.");
    page_request::describe(f, false);
  }
};

/// The ids that can match, oldest first. A few CIDs are looked up in their index.
result<std::vector<ffs::job_id>> candidates(const records::reader& r, const instance_id& of, const ffs::job_filter& f) {
  constexpr std::size_t max_indexed_cids = 16;
  std::vector<ffs::job_id> ids;
  if (f.cids.empty() || f.cids.size() > max_indexed_cids) {
    WEIR_CHECK(r.scan_raw(table_id::ffs_jobs, {records::encode_prefix(of), {}},
                          [&](std::string_view key, std::string_view, revision) {
                            if (auto decoded = records::decode_key<records::ffs_job_key>(key))
                              ids.push_back(std::get<1>(*decoded));
                            return true;
                          }));
    return ids;
  }
  for (const auto& id : f.cids) {
    WEIR_TRY(const auto keys, r.keys<records::ffs_cid_jobs>(of, id));
    for (const auto& key : keys)
      ids.push_back(std::get<2>(key));
  }
  std::ranges::sort(ids);
  return ids;
}

result<page<ffs::job>> list(const context& c, const list_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  const auto filter = q.jobs.filter();
  WEIR_TRY(auto ids, candidates(*r, c.instance, filter));
  if (!q.after.empty())
    std::erase_if(ids, [&](const ffs::job_id& id) { return q.ascending ? id.value <= q.after : id.value >= q.after; });
  if (!q.ascending)
    std::ranges::reverse(ids);
  page<ffs::job> found{{}, {}, r->at()};
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (found.items.size() == q.limit || i == max_examined) {
      found.next = ids[i - 1].value;
      break;
    }
    WEIR_TRY(auto job, r->find<ffs::job>({c.instance, ids[i]}));
    if (job && filter.wants(job->value))
      found.items.push_back(std::move(job->value));
  }
  return found;
}

struct job_request {
  ffs::job_id id;
  void describe(schema::builder& f) { f("job", id, "Job id."); }
};

result<ffs::job> get(const context& c, const job_request& q) {
  WEIR_TRY(auto found, c.newest()->find<ffs::job>({c.instance, q.id}));
  if (!found)
    return no_such("job", q.id.value);
  return std::move(found->value);
}

task<ffs::job> cancel(const context& c, const job_request& q) {
  return c.node->instances->ask(c, ffs::cancel_job{c.instance, q.id});
}

struct log_request : page_request {
  log_selector log;
  void describe(schema::builder& f) {
    log.describe(f);
    page_request::describe(f, false);
  }
};

result<page<ffs::log_line>> read_log(const context& c, const log_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  WEIR_TRY(const auto prefix, q.log.prefix(c));
  const auto after = from_hex(q.after);
  if (!after)
    return invalid_cursor(q.after);
  page<ffs::log_line> found;
  auto take = [&](ffs::log_line& line) {
    if (q.log.matches(line))
      found.items.push_back(std::move(line));
    return status{};
  };
  auto cursor = [](const ffs::log_line& line) {
    return to_hex(as_bytes(records::encode_key(records::table_of<ffs::log_line>::key(line))));
  };
  WEIR_CHECK(scan_page<ffs::log_line>(*r, {prefix, std::string{as_text(*after)}}, q.limit, found, take, cursor));
  return found;
}

operations table() {
  return {
      define<list>("ffs.jobs.list", "GET /ffs/instances/{instance}/jobs", allow::tenant_reader,
                   "List jobs, newest first."),
      define<get>("ffs.jobs.get", "GET /ffs/instances/{instance}/jobs/{job}", allow::tenant_reader,
                  "Show a job with its config, state and error."),
      define<cancel>("ffs.jobs.cancel", "POST /ffs/instances/{instance}/jobs/{job}/cancel", allow::tenant_writer,
                     "Cancel a queued or running job.",
                     {.description = "A job that has begun to release data cannot be cancelled."})
          .owned_by(placement_of::ffs),
      define<read_log>("ffs.log", "GET /ffs/instances/{instance}/cids/{cid}/log", allow::tenant_reader,
                       "Show the log of a CID."),
  };
}

} // namespace ffs_job_ops

} // namespace weir::api
