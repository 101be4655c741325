#include "actors/ffs/hot/tenant_encryption.hpp"
#include "actors/ffs/instances/powergate_state.hpp"
#include "actors/model/ffs/disowned.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/model/ffs/push_rules.hpp"
#include "actors/model/warm/ffs_configs.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/types/datacap.hpp"

namespace weir::ffs {

namespace {

/// Of those that there are: "default, fast".
std::string scheduler_names(const schedulers& known) {
  std::string names;
  for (auto& [name, w] : known)
    names += (names.empty() ? "" : ", ") + name;
  return names;
}

template <class Answer, class Message>
caf::result<Answer> pass_on(powergate_state& from, Message m) {
  auto to = from.wired();
  if (!to)
    return to_caf(to.error());
  return from.self->delegate(to->scheduler, std::move(m));
}

} // namespace

/// The instance as it is. Pushes come in groups, as what they waited for was committed: one reading does for each.
result<std::shared_ptr<const instance>> powergate_state::own() {
  auto head = d.records().head(); // before it is read
  if (!read_ || read_at_ != head) {
    WEIR_TRY(auto i, find(*d.look(), of));
    read_ = std::make_shared<const instance>(std::move(i));
    read_at_ = head;
  }
  return read_;
}

/// That the instance is wired to now.
result<wiring> powergate_state::wired() {
  WEIR_TRY(auto i, own());
  return wiring_of(*i);
}

result<wiring> powergate_state::wiring_of(const instance& i) const {
  auto found = parts.known.find(i.scheduler);
  if (found == parts.known.end())
    return fail(
        errc::precondition,
        "The instance's scheduler is no longer configured. The operator can move the instance to another scheduler.",
        i.scheduler, scheduler_names(parts.known));
  return found->second;
}

/// That has the job: it may have begun before the instance was moved.
result<scheduler_actor> powergate_state::scheduler_of(const job_id& id) {
  WEIR_TRY(auto now, wired());
  WEIR_TRY(auto j, d.look()->find<job>({of, id}));
  auto began = j ? parts.known.find(j->value.scheduler) : parts.known.end();
  return began == parts.known.end() ? now.scheduler : began->second.scheduler;
}

result<powergate_state::order> powergate_state::order_of(const push_config& m) {
  WEIR_TRY(auto i, own());
  enqueue wish{of, m.cid, wanted_config(m.config, i->defaults), job_cause::push, {}, m.override_config, m.no_exec};
  bool names_payer = !wish.config.cold.wallet.empty(); // only that needs the records
  WEIR_CHECK(names_payer ? check_push(*d.look(), of, wish.config, parts.limits) : check(wish.config, parts.limits));
  WEIR_CHECK(check_push_encryption(*d.look(), d.archive.get(), of, m.cid, wish.config));
  WEIR_TRY(auto to, wiring_of(*i));
  WEIR_CHECK(check_warm_config(*d.look(), d.archive.get(), wish.config.cold, to.max_price));
  return order{std::move(wish), std::move(to)};
}

caf::result<push_answer> powergate_state::push(const push_config& m) {
  auto made = order_of(m);
  if (!made)
    return to_caf(made.error());
  if (!m.imports.empty())
    return push_with_imports(m, std::move(made->wish));
  if (const auto& cold = made->wish.config.cold; cold.enabled && cold.verified_deal && parts.chain)
    return push_verified(*std::move(made));
  return self->delegate(made->to.scheduler, std::move(made->wish));
}

/// Refuses where DataCap has ended. If the chain does not answer, the job finds that out instead.
powergate_state::push_promise powergate_state::push_verified(order made) {
  constexpr std::chrono::seconds info_timeout{10};
  auto answer = self->make_response_promise<push_answer>();
  auto pass = [answer, made = std::move(made)]() mutable { answer.delegate(made.to.scheduler, std::move(made.wish)); };
  self->request(parts.chain, info_timeout, chain::get_info{})
      .then(
          [answer, pass](const chain_info& info) mutable {
            if (info.network_version < version_without_datacap)
              return pass();
            answer.deliver(to_caf(no_datacap()));
          },
          [pass](const caf::error&) mutable { pass(); });
  return answer;
}

result<enqueue> powergate_state::wish_of(const replace_cid& m) const {
  if (m.from == m.to)
    return fail(errc::invalid_argument, "The old and the new CID are the same.", m.to.text());
  WEIR_TRY(auto from, d.look()->find<cid_entry>({of, m.from}));
  if (!from || is_disowned(from->value))
    return fail(errc::not_found, "The instance has no storage config for the CID to be replaced.", m.from.text());
  WEIR_CHECK(check_push_encryption(*d.look(), d.archive.get(), of, m.to, from->value.config));
  return enqueue{of, m.to, from->value.config, job_cause::replace, m.from, true, false};
}

caf::result<push_answer> powergate_state::replace(const replace_cid& m) {
  auto wish = wish_of(m);
  if (!wish)
    return to_caf(wish.error());
  return pass_on<push_answer>(*this, *std::move(wish));
}

caf::result<nothing> powergate_state::remove(const remove_cid& m) {
  return pass_on<nothing>(*this, remove_cid{of, m.cid});
}

caf::result<job> powergate_state::cancel(const cancel_job& m) {
  auto to = scheduler_of(m.job);
  if (!to)
    return to_caf(to.error());
  return self->delegate(*to, cancel_job{of, m.job});
}

namespace {

powergate_actor::behavior_type powergate(self_of<powergate_actor, powergate_state> self, domain d, instance_id of,
                                         gate_parts parts) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.of = std::move(of);
  state.parts = std::move(parts);
  return {
      [self](const push_config& m) { return self->state.push(m); },
      [self](const replace_cid& m) { return self->state.replace(m); },
      [self](const remove_cid& m) { return self->state.remove(m); },
      [self](const cancel_job& m) { return self->state.cancel(m); },
      [self](const stage_cid& m) { return self->state.stage(m); },
      [self](const bring_hot& m) { return self->state.bring(m.cid); },
  };
}

} // namespace

powergate_actor spawn_powergate(caf::actor_system& system, domain d, instance_id of, gate_parts parts) {
  return system.spawn(powergate, std::move(d), std::move(of), std::move(parts));
}

} // namespace weir::ffs
