// queue: the jobs of the job queue.
#include "node/cli/jobs/queue.hpp"

#include "node/cli/support/api_command.hpp"

namespace weir::cli {

namespace {

std::string job_state_cell(const json::value& job) {
  return job["running"].boolean() ? "running" : job["paused"].boolean() ? "paused" : "idle";
}

std::string job_due_cell(const json::value& job) {
  const auto due = job["due"].i64() == 0 ? std::string{} : fill("{due:time}", job);
  return due + (job["on"].text.empty() ? "" : (due.empty() ? "on " : " or on ") + job["on"].text);
}

std::string last_run_cell(const json::value& job) {
  return job.has("lastRun") ? fill("{state}: {message}", job["lastRun"]) : "";
}

result<int> save_job(context& c, const api_request& request) {
  WEIR_TRY(const auto job, request.send(c));
  c.print(job, fill("{name}  {kind} job saved", job));
  if (job["kind"].text == "folder" && !job["noWatch"].boolean())
    c.note("The job also runs on every change of the folder, and stores each changed file whole. Pass --no-watch for "
           "scheduled runs only, or use `weir backup`.");
  return 0;
}

} // namespace

std::vector<command> queue_commands() {
  return {
      api_command("queue ls", "queue.list", "",
                  as_table({{"NAME", "{name}"},
                            {"OWNER", "{owner}"},
                            {"KIND", "{kind}"},
                            {"STATE", job_state_cell},
                            {"NEXT RUN", job_due_cell},
                            {"LAST RUN", last_run_cell}})),
      api_command("queue set NAME", "queue.set", "site --kind pin --source example.org --every 1h", save_job,
                  {{"every", "DURATION", "the time from the end of one run to the next"},
                   {"at", "HH:MM", "run daily at this time, such as 21:00 or 9pm, in the node's time zone"},
                   {"exclude", "PATTERN", "for folder, leave out the paths that match", true},
                   {"older-than", "DURATION", "offload only contents of at least this age", false, {}, "olderThan"}}),
      api_command("queue show NAME", "queue.get", "backup"),
      api_command("queue run NAME", "queue.run", "gc",
                  as_line("{name}  queued", "Follow it with `weir queue log {name}`.")),
      api_command("queue log NAME", "queue.runs", "backup",
                  as_table({{"RUN", "{number}"},
                            {"STARTED", "{started:time}"},
                            {"TRIGGER", "{trigger}"},
                            {"STATE", "{state}"},
                            {"MESSAGE", "{message}"}})),
      api_command("queue pause NAME", "queue.pause", "site", as_line("{name}  paused")),
      api_command("queue resume NAME", "queue.resume", "site", as_line("{name}  resumed")),
      api_command("queue cancel NAME", "queue.cancel", "site", as_line("{name}  cancelled")),
      api_command("queue rm NAME", "queue.remove", "site", as_removal("job", "name"), {dry_run_option}),
  };
}

} // namespace weir::cli
