#include "node/operations/cluster/removal_check.hpp"

#include "actors/cluster/replication/release_check.hpp"

namespace weir::api {

namespace removal_checking {

constexpr std::size_t max_verified = 10'000;
constexpr std::chrono::seconds verification_timeout{30};

struct other_copies {
  cluster::replicated_object object;
  std::vector<cluster::member_id> holders;
};

struct removal_plan {
  std::vector<other_copies> objects; ///< at most `max_verified`
  std::uint64_t only_copies = 0;
  bool is_up = false, complete = true;
};

error refusal(const std::string& why, const cluster::member_id& leaving) {
  return fail(errc::precondition, why + " Run `weir cluster drain --wait` first, or pass --force to risk losing data.",
              leaving);
}

status add_object(const cluster::cluster_context& cluster, const records::reader& state, const cluster::replica& own,
                  removal_plan& plan) {
  WEIR_TRY(auto wanted, state.find<cluster::replicated_object>(own.object));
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
    ++plan.only_copies;
  else if (plan.objects.size() < max_verified)
    plan.objects.push_back(std::move(others));
  else
    plan.complete = false;
  return {};
}

/// Reads the whole table of replicas.
result<removal_plan> plan_removal(const cluster::cluster_context& cluster, const records::reader& state,
                                  const cluster::member_id& leaving) {
  removal_plan plan;
  plan.is_up = is_responsive(cluster, leaving);
  status added;
  WEIR_CHECK(state.each<cluster::replica>([&](const stored<cluster::replica>& copy) {
    if (copy.value.member == leaving && copy.value.state == cluster::replica_state::held)
      added = add_object(cluster, state, copy.value, plan);
    return added.ok();
  }));
  if (!added)
    return added.error();
  return plan;
}

/// Asks the holders of one object after another, until one of them has verified it.
struct removal_verifier : std::enable_shared_from_this<removal_verifier> {
  removal_verifier(context c, cluster::member_id leaving, removal_plan plan, reply<nothing> done)
      : c{std::move(c)}, leaving{std::move(leaving)}, plan{std::move(plan)}, done{std::move(done)} {}

  void finish(const status& outcome) {
    plan.objects.clear();
    if (!std::exchange(finished, true))
      outcome ? done(nothing{}) : done(outcome.error());
  }

  void finish_unverified() {
    finish(plan.is_up ? status{refusal("The member has too much data to verify the other copies now.", leaving)}
                      : status{});
  }

  void next() {
    if (plan.objects.empty())
      return plan.complete ? finish({}) : finish_unverified();
    auto& others = plan.objects.back();
    const auto holder = others.holders.back();
    others.holders.pop_back();
    verify_copies(c.self, *c.node->cluster, others.object, {holder}, [me = shared_from_this()](const status& outcome) {
      run_after(me->c.self, me->c.node->commits.timer, {}, [me, outcome] { me->on_answer(outcome); });
    });
  }

  void on_answer(const status& outcome) {
    if (finished)
      return;
    const auto& others = plan.objects.back();
    if (outcome || (outcome.error().code == errc::unsupported && !plan.is_up)
        || !c.newest()->get<cluster::replicated_object>(others.object.id))
      plan.objects.pop_back();
    else if (others.holders.empty())
      return finish(refusal("The member may have the only copy of " + others.object.root.text()
                                + ", because no other member could verify its own. " + outcome.error().message,
                            leaving));
    next();
  }

  context c;
  cluster::member_id leaving;
  removal_plan plan;
  reply<nothing> done;
  bool finished = false;
};

} // namespace removal_checking

status check_removal(const context& c, const cluster::member_id& leaving, const reply<nothing>& done) {
  using namespace removal_checking;
  auto verify = [c, leaving, done](const removal_plan& plan) -> status {
    if (plan.only_copies > 0)
      return refusal("The member has the only copy of " + std::to_string(plan.only_copies)
                         + " pins, contents or pieces, apart from members that are down.",
                     leaving);
    const auto verifier = std::make_shared<removal_verifier>(c, leaving, plan, done);
    run_after(c.self, c.node->commits.timer, verification_timeout, [running = std::weak_ptr{verifier}] {
      if (const auto alive = running.lock())
        alive->finish_unverified();
    });
    verifier->next();
    return {};
  };
  return c.in_background(done.after<removal_plan>(verify), false,
                         [c, leaving] { return plan_removal(*c.node->cluster, *c.newest(), leaving); });
}

} // namespace weir::api
