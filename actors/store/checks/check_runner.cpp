#include "actors/store/checks/check_runner.hpp"

#include "actors/model/checks/failed_ranges.hpp"
#include "actors/model/checks/holder_failures.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/outages.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/store/checks/probe.hpp"
#include "messages/support/download_meter.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::chrono::seconds probe_timeout{120};
constexpr std::chrono::minutes sector_timeout{5};
constexpr std::chrono::seconds witness_timeout{30};
constexpr std::size_t max_witnesses = 3;

/// A node that has lost the chain and reached no provider has learned nothing about them.
check_round without_outage(check_round round) {
  const auto has_answered = [](const auto& entry) {
    const auto& outcome = entry.second.retrieval;
    return outcome && outcome->code != errc::unreachable && outcome->code != errc::timeout;
  };
  if (std::ranges::none_of(round.results, has_answered))
    for (auto& [uuid, found] : round.results)
      found.retrieval.reset();
  return round;
}

/// Returns the error if it is this node's and will not pass by itself.
result<nothing> note_failed_probe(finished_round& r, const deal_uuid& id, const checked_range& range,
                                  const result<chunk>& data) {
  if (data || !is_local_failure(data.error().code)) {
    r.results[id].failed = range;
    r.results[id].retrieval =
        data ? problem{errc::corrupt, "The bytes that the provider returned do not match their CID."}
             : as_check_problem(data.error());
    return nothing{};
  }
  r.local_failure = data.error().message;
  if (data.error().code == errc::precondition || data.error().code == errc::internal)
    return data.error();
  return nothing{};
}

} // namespace

check_runner::check_runner(service& owner, check_parts parts)
    : owner_{owner}, parts_{std::move(parts)}, offsets_{owner.self(), owner.env(), parts_.fetcher} {}

task<finished_round> check_runner::run(round_plan plan) {
  const auto& env = owner_.env();
  running_round r;
  r.piece = plan.piece;
  r.now = owner_.current_epoch();
  r.probes = std::move(plan.ranges);
  r.on_pass = std::move(plan.on_pass);
  const auto began = owner_.now();
  std::vector<task<nothing>> checks;
  for (const auto& x : plan.sealed)
    if (!x.is_warm()) // the warm service reads its proofs
      checks.push_back(query_sector(r, x));
  if (!plan.fetched.empty())
    r.outcome = prepare(r);
  if (r.outcome)
    for (const auto& x : plan.fetched)
      checks.push_back(probe_provider(r, x));
  for (auto& check : checks) {
    WEIR_AWAIT_RESULT(const auto checked, std::move(check));
    if (!checked)
      r.outcome = checked.error();
  }
  WEIR_AWAIT_RESULT(const auto witnessed, find_witness(r, plan.fetched));
  r.others_answered = witnessed.value_or(false);
  if (*env.stopping)
    co_return fail(errc::shutting_down, "The node is stopping.");

  r.was_offline = was_offline_since(env.world, began);
  const auto evidence = r.was_offline ? without_outage(r) : check_round{r};
  const auto build = [&](const records::reader& state) { return record_checks(state, evidence, parts_.options); };
  WEIR_AWAIT_RESULT(const auto recorded, owner_.commit(build, {.patient = false}));
  if (recorded)
    crash_point("check.recorded");
  else
    r.outcome = recorded.error();
  const auto has_passed = [](const auto& entry) { return entry.second.retrieval && !entry.second.retrieval->any(); };
  if (recorded && std::ranges::any_of(r.results, has_passed))
    env.directory->publish({notification::kind::check_passed, r.piece});
  co_return finished_round{r};
}

status check_runner::prepare(running_round& r) const {
  const auto state = owner_.newest();
  WEIR_TRY(const auto deals, deals_of_piece(*state, r.piece));
  WEIR_TRY(r.failures_before, failures_of_holders(*state, deals));
  WEIR_TRY(const auto drawn, choose_probes(owner_.env(), r.piece, parts_.options.blocks));
  r.probes.insert(r.probes.end(), drawn.begin(), drawn.end());
  WEIR_TRY(const auto p, state->get<piece>(r.piece));
  r.is_encrypted = p.value.encrypted;
  r.is_compressed = p.value.is_compressed();
  return {};
}

task<nothing> check_runner::probe_provider(running_round& r, const deal& x) {
  WEIR_CO_TRY(const auto p, owner_.newest()->find<provider>(x.provider));
  if (!p)
    co_return nothing{};
  const auto probes = ranges_to_check(x, r.probes);
  const auto from = endpoint_for(p->value);
  for (const auto& next : probes) {
    fetch_range range{from, r.piece, next.offset, next.length};
    range.is_of_file = is_file_range(next, r.is_compressed);
    range.rereads_seek_table = true;
    WEIR_AWAIT_RESULT(const auto data, read_copy(owner_.self(), parts_.fetcher, range,
                                                 download_meter::of_process().allow_for_limit(probe_timeout)));
    if (!data || !*data || !verify_probe(next, r.is_encrypted, **data))
      co_return note_failed_probe(r, x.uuid, next, data);
    r.results[x.uuid].returned.push_back(next);
  }
  last_answered_[x.provider] = r.now;
  if (offsets_.is_needed(*owner_.newest(), r.piece))
    WEIR_AWAIT_CHECK(load_offsets(r.piece, from));
  r.results[x.uuid].retrieval = problem{};
  r.results[x.uuid].ended = owner_.current_epoch();
  if (r.on_pass)
    r.on_pass(r.results);
  co_return nothing{};
}

task<nothing> check_runner::load_offsets(const cid& piece_id, const provider_endpoint& from) {
  const task_promise<nothing> done;
  offsets_.load(piece_id, {from}, [done] { done(nothing{}); });
  return done.get_task();
}

/// If the chain node cannot tell, its last answer stands until the next visit.
task<nothing> check_runner::query_sector(running_round& r, const deal& x) {
  WEIR_AWAIT_RESULT(const auto health,
                    owner_.ask(sector_timeout, parts_.chain, chain::get_sector_health{x.provider, x.sector}));
  if (health)
    r.results[x.uuid].faulty = health->faulty;
  co_return nothing{};
}

/// Whether a provider without a copy of the piece has answered within the hour. If none has, and a round has only
/// repeated failures to go by, some providers of the same kind are queried.
task<bool> check_runner::find_witness(const check_round& round, const std::vector<deal>& fetched) {
  WEIR_CO_TRY(const auto deals, active_deals_of(*owner_.newest(), round.piece));
  std::set<address> holders;
  for (const auto& x : deals)
    holders.insert(x.provider);
  for (const auto& [id, at] : last_answered_)
    if (round.now - at < epochs_per_hour && !holders.contains(id))
      co_return true;
  const deal* failing = nullptr;
  for (const auto& x : fetched) {
    const auto found = round.results.find(x.uuid);
    if (found == round.results.end() || !found->second.retrieval)
      continue;
    if (!found->second.retrieval->any())
      co_return false; // that holder is the witness
    failing = grade(x).has(doubt::failed_check) ? &x : failing;
  }
  if (failing == nullptr)
    co_return false;
  WEIR_AWAIT(const auto witness, query_providers(failing->is_warm(), holders));
  if (!witness.empty())
    last_answered_[witness] = round.now;
  co_return !witness.empty();
}

/// Returns a provider that answers now, or an empty address.
task<address> check_runner::query_providers(bool is_warm, const std::set<address>& except) {
  if (is_warm) {
    const reconcile_key ping_all{warm::providers_item};
    WEIR_AWAIT_CHECK(owner_.env().directory->ask(owner_.self(), service_ids::warm_accounts, {}, ping_all));
  }
  std::vector<provider> candidates;
  WEIR_CO_CHECK(owner_.newest()->each<provider>([&](const stored<provider>& p) {
    if (p.value.reachable && p.value.is_warm() == is_warm && !except.contains(p.value.id))
      candidates.push_back(p.value);
    return candidates.size() < max_witnesses;
  }));
  for (const auto& p : candidates) {
    if (is_warm)
      co_return p.id;
    if (!parts_.carrier)
      break;
    const get_ask query{endpoint_for(p)};
    WEIR_AWAIT_RESULT(const auto answer, owner_.ask(witness_timeout, parts_.carrier, query));
    if (answer)
      co_return p.id;
  }
  co_return address{};
}

} // namespace weir
