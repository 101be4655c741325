#include "actors/cluster/members/removal_check.hpp"

#include "actors/model/replicas/allocation.hpp"
#include "actors/model/replicas/batches.hpp"
#include "actors/store/member_copies/release_check.hpp"

namespace weir::cluster {

namespace removal_checking {

constexpr std::size_t max_verified = 10'000;
constexpr std::chrono::seconds verification_timeout{30};

struct other_copies {
  replicated_object object;
  std::vector<member_id> holders;
};

struct removal_plan {
  std::vector<other_copies> objects; ///< at most `max_verified`
  std::uint64_t only_copies = 0;
  bool is_up = false, complete = true;
};

error refusal(const std::string& why, const member_id& leaving) {
  return fail(errc::precondition, why + " Run `weir cluster drain --wait` first, or pass --force to risk losing data.",
              leaving);
}

status add_object(const cluster_context& cluster, const records::reader& state, const replica& own,
                  removal_plan& plan) {
  WEIR_TRY(auto wanted, state.find<replicated_object>(own.object));
  if (!wanted)
    return {};
  WEIR_TRY(const auto holders, holders_of(cluster, state, own.object));
  other_copies others{std::move(wanted->value), {}};
  auto is_allocated = [&](const auto& id) { return std::ranges::count(others.object.allocations, id) > 0; };
  // A holder that is not allocated may be about to release its copy because the leaving member has one.
  for (const auto& m : holders)
    if (m.id != own.member && is_responsive(cluster, m.id)
        && (is_allocated(m.id) || !is_allocated(own.member) || !plan.is_up))
      others.holders.push_back(m.id);
  if (others.holders.empty())
    plan.only_copies += count_of(others.object);
  else if (plan.objects.size() < max_verified)
    plan.objects.push_back(std::move(others));
  else
    plan.complete = false;
  return {};
}

/// Reads the whole table of replicas.
result<removal_plan> plan_removal(const cluster_context& cluster, const records::reader& state,
                                  const member_id& leaving) {
  removal_plan plan;
  plan.is_up = is_responsive(cluster, leaving);
  status added;
  WEIR_CHECK(state.each<replica>([&](const stored<replica>& copy) {
    if (copy.value.member == leaving && copy.value.state == replica_state::held)
      added = add_object(cluster, state, copy.value, plan);
    return added.ok();
  }));
  if (!added)
    return added.error();
  return plan;
}

result<nothing> outcome_without_verification(bool is_up, const member_id& leaving) {
  if (is_up)
    return refusal("The member has too much data to verify the other copies now.", leaving);
  return nothing{};
}

/// Asks the holders of one object after another, until one of them has verified it.
task<nothing> verify_plan(const service& owner, removal_plan plan, member_id leaving, std::shared_ptr<bool> expired) {
  for (const auto& others : plan.objects) {
    result<nothing> outcome = fail(errc::not_found);
    for (auto holder = others.holders.begin(); !outcome && holder != others.holders.end(); ++holder) {
      if (*expired)
        co_return outcome_without_verification(plan.is_up, leaving);
      const std::vector one{*holder};
      WEIR_AWAIT_RESULT(outcome, verify_copies(owner.self(), *owner.env().cluster, others.object, one));
      if (!owner.newest()->get<replicated_object>(others.object.id))
        outcome = nothing{};
    }
    if (!outcome)
      co_return refusal("The member may have the only copy of " + others.object.root.text()
                            + ", because no other member could verify its own. " + outcome.error().message,
                        leaving);
  }
  co_return plan.complete ? nothing{} : outcome_without_verification(plan.is_up, leaving);
}

task<nothing> verify_in_time(const service& owner, removal_plan plan, const member_id& leaving) {
  const task_promise<nothing> done;
  const auto expired = std::make_shared<bool>(false);
  owner.delay(verification_timeout).then([done, expired, is_up = plan.is_up, leaving](const result<nothing>&) {
    *expired = true;
    done(outcome_without_verification(is_up, leaving));
  });
  verify_plan(owner, std::move(plan), leaving, expired).then(done);
  return done.get_task();
}

} // namespace removal_checking

result<std::uint64_t> copies_left_to_drain(const cluster_context& cluster, const records::reader& state,
                                           const member_id& id) {
  WEIR_TRY(const auto members, read_roster(cluster, state));
  const auto* drained = find_candidate(members, id);
  const bool is_down = drained != nullptr && drained->member.draining && !drained->responsive;
  std::uint64_t left = 0, only_copies = 0;
  const auto count_unless_replaced = [&](const replica& own) -> status {
    WEIR_TRY(const auto object, state.find<replicated_object>(own.object));
    if (!object || own.state != replica_state::held)
      return {};
    WEIR_TRY(const auto replicas, replicas_of(state, own.object));
    WEIR_TRY(const auto holders, holders_of(cluster, state, own.object));
    left += copies_that_replace(id, object->value, members, replicas).empty() ? 1 : 0;
    only_copies += drained->failed && holders.empty() ? count_of(object->value) : 0;
    return {};
  };
  status counted;
  WEIR_CHECK(state.each<replica>([&](const stored<replica>& copy) {
    if (copy.value.member == id && is_down)
      counted = count_unless_replaced(copy.value);
    else if (copy.value.member == id)
      ++left;
    return counted.ok();
  }));
  if (!counted)
    return counted.error();
  if (only_copies > 0)
    return fail(errc::precondition,
                "The member is down and has the only copy of " + std::to_string(only_copies)
                    + " pins, contents or pieces. Start it, and the drain continues. If it is gone for good, run "
                      "`weir cluster remove --force`.",
                drained->member.name);
  return left;
}

task<nothing> check_removal(const request_context& c, member_id leaving) {
  using namespace removal_checking;
  const auto cluster = c.env().cluster;
  WEIR_AWAIT(const auto state, c.ask(verification_timeout, cluster->consensus, get_state{}));
  auto read = [cluster, state, leaving] { return plan_removal(*cluster, *state.snapshot, leaving); };
  WEIR_AWAIT(auto plan, c.run_blocking(pool_lane::read, read));
  if (plan.only_copies > 0)
    co_return refusal("The member has the only copy of " + std::to_string(plan.only_copies)
                          + " pins, contents or pieces, apart from members that are down.",
                      leaving);
  WEIR_AWAIT_CHECK(verify_in_time(c.owner(), std::move(plan), leaving));
  co_return nothing{};
}

} // namespace weir::cluster
