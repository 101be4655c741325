// The kind pin: keeps what an IPNS name or a DNSLink points to as a content.
#include "actors/ipfs/fetches.hpp"
#include "actors/ipfs/pins/requests.hpp"
#include "actors/jobs/job_run.hpp"
#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/checks/requests.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/gate/version_release.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/store/content/changes.hpp"
#include "storage/records/groups/transaction_batch.hpp"

namespace weir::queue {

namespace {

/// Removes the oldest versions beyond `keep`, and forgets those that were never fetched or that the owner removed.
result<transaction_builder> prune_versions(const records::reader& state, const job_run& run, std::set<cid>& to_check) {
  records::transaction_batch batch{state};
  WEIR_TRY(const auto before, state.get<queue_job>({run.job.owner, run.job.name}));
  auto job = before.value;
  std::erase_if(job.versions, [&](const content_id& id) {
    const auto found = state.get<content>(id);
    return !found || found->value.state == content_state::removed;
  });
  const clock_reading when{run.d};
  const release_gate gate{run.d, state};
  const std::size_t keep = std::max(job.settings.keep, 1U);
  std::string held_because;
  for (; job.versions.size() > keep; job.versions.erase(job.versions.begin())) {
    if (!collections::check_no_locks(batch, job.versions.front(), when))
      break; // a later run removes it, when its lock in a collection has ended
    const collection_entry oldest{{}, job.name, job.versions.front()};
    WEIR_TRY(const auto decision, gate.expire_version({oldest, std::span{job.versions}.last(keep)}, when));
    held_because = decision.release.held_because;
    to_check = decision.release.to_check;
    if (!decision.release.permit)
      break; // a later run removes it, when a newer version is as safe
    content removed;
    WEIR_CHECK(batch.add(weir::remove(batch, {job.owner, oldest.content}, when.now, when, removed)));
  }
  gate.list_held_versions(job.owner.value + "/" + job.name, std::move(held_because));
  transaction_builder t;
  if (job.versions != before.value.versions)
    t.update(before, job);
  batch.add(std::move(t));
  return std::move(batch).take();
}

/// By the next run the checks that the gate asks for would be too old, so this one waits for them, once.
status finish_pinning(job_run& run, const std::string& message, bool may_check = true) {
  const auto checks = std::make_shared<confirm_pieces>();
  const auto next = [&run, message, checks, may_check] {
    if (may_check && !checks->pieces.empty())
      run.d.directory->ask(run.self, confirm_pieces::service, {}, *checks)
          .then([&run, message](const result<nothing>&) { run.check(finish_pinning(run, message, false)); });
    else
      run.finish(message);
    return status{};
  };
  run.commit([&run, checks](const records::reader& newest) { return prune_versions(newest, run, checks->pieces); },
             next);
  return {};
}

status await_fetch(job_run& run, const std::string& id, const cid& root) {
  auto ended = [&run, root](const result<ipfs::fetch_view>& fetch) {
    if (fetch && fetch->state == fetch_state::done)
      run.check(finish_pinning(run, "Pinned " + root.text()));
    else
      run.finish(fail(errc::unreachable, fetch ? fetch->problem.message : fetch.error().message, root.text()));
  };
  run.d.directory->ask(run.self, service_ids::pins, {}, ipfs::await_fetch_request{{id, run.job.owner}}).then(ended);
  return {};
}

status pin_resolved(job_run& run, const std::string& path) {
  constexpr std::size_t start = std::string_view{"/ipfs/"}.size();
  WEIR_TRY(const auto root, cid::parse(path.substr(start, path.find('/', start) - start)));
  const auto state = run.d.look();
  const auto last = run.job.versions.empty() ? content_id{} : run.job.versions.back();
  if (const auto kept = state->get<content>(last);
      kept && kept->value.cid == root && kept->value.state != content_state::removed)
    return finish_pinning(run, "Unchanged: " + root.text());
  const auto earlier = state->get<dag_fetch>({run.job.owner, last.value});
  const bool unfinished = earlier && !earlier->value.is_finished(); // of a run that was interrupted or cancelled
  if (unfinished && earlier->value.cid == root)
    return await_fetch(run, last.value, root);
  dag_fetch fetch{run.d.world.uuid(), run.job.owner, root, run.job.name};
  fetch.by_operator = run.job.by_operator;
  fetch.as_content = true;
  WEIR_TRY(const auto limits, accounts::limits_of(*state, fetch.owner));
  WEIR_TRY(const bool is_warm, warm::resolves_to_warm(*state, run.d.archive.get(), limits.storage));
  if (is_warm)
    warm::make_warm(fetch.providers, fetch.copies);
  fetch.created = run.d.world.wall();
  auto build = [fetch, last, name = run.job.name](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto before, newest.get<queue_job>({fetch.owner, name}));
    auto job = before.value;
    if (std::ranges::count(job.versions, content_id{fetch.id}) > 0)
      return t;
    if (const auto outdated = newest.get<dag_fetch>({fetch.owner, last.value});
        outdated && outdated->value.state != fetch_state::done) {
      remove_fetch(*outdated, t);
      std::erase(job.versions, last);
    }
    job.versions.emplace_back(fetch.id);
    WEIR_CHECK(add_fetch(newest, fetch, t.update(before, job)));
    return t;
  };
  run.commit(build, [&run, id = fetch.id, root] { return await_fetch(run, id, root); });
  return {};
}

} // namespace

status run_pin(job_run& run) {
  auto pin = [&run](const result<routing::resolved_path>& resolved) {
    return resolved ? pin_resolved(run, resolved->path) : resolved.error();
  };
  return run.ask<routing::resolved_path>(run.services.router, pin,
                                         routing::resolve_path{run.job.settings.source, true, false});
}

} // namespace weir::queue
