#include "actors/ffs/ffs_settings/settings_service.hpp"

#include "actors/ffs/ffs_settings/requests.hpp"
#include "actors/ffs/instances/deleter.hpp"
#include "actors/ffs/instances/instance_removal.hpp"
#include "actors/filecoin/wallet/outbox.hpp"
#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/makers.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/model/ffs/push_rules.hpp"
#include "actors/model/ffs/webhook_rules.hpp"
#include "actors/model/policy/policy.hpp"
#include "actors/model/wallet/requests.hpp"
#include "actors/model/warm/ffs_configs.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::ffs {

namespace {

static_assert(delete_instance::timeout > deletion_time);

task<instance_address> commit_default_address(const request_context& c, const wallet_address& chosen) {
  return c.commit<instance_address>(
      [id = c.instance, chosen](const records::reader& newest, instance_address& shown) -> result<transaction_builder> {
        WEIR_TRY(const auto before, newest.get<instance>(id));
        shown = {chosen, true};
        transaction_builder t;
        if (auto after = before.value; std::exchange(after.wallet, chosen.addr) != chosen.addr)
          t.update(before, after)
              .say(event_kind::instance_changed, id.value, owner_of(id),
                   {records::fact("wallet", filecoin::to_text(chosen.addr))});
        return t;
      });
}

task<instance_address> choose_default_address(const request_context& c, const set_instance_address& q) {
  WEIR_TRY(const auto chosen, find_address(*c.newest(), c.instance, q.addr));
  return commit_default_address(c, chosen);
}

task<webhook> commit_new_webhook(const request_context& c, const add_instance_webhook& q) {
  WEIR_CHECK(webhook_kinds(q.events));
  const webhook made{.instance = c.instance,
                     .id = c.env().world.uuid(),
                     .url = q.url,
                     .secret = q.secret,
                     .events = q.events,
                     .created = c.now(),
                     .told = c.newest()->at()};
  return c.commit<webhook>([made](const records::reader& newest, webhook& shown) {
    shown = made;
    return create_webhook(newest, made);
  });
}

task<webhook> commit_webhook_change(const request_context& c, const change_instance_webhook& q) {
  if (q.change.events)
    WEIR_CHECK(webhook_kinds(*q.change.events));
  return c.commit<webhook>([of = c.instance, q](const records::reader& newest, webhook& changed) {
    return change_webhook(newest, of, q.id, q.change, changed);
  });
}

task<nothing> commit_webhook_removal(const request_context& c, const remove_instance_webhook& q) {
  return c.commit([of = c.instance, q](const records::reader& newest) { return remove_webhook(newest, of, q.id); });
}

class settings_service : public service {
public:
  settings_service(settings_parts parts, ffs_options options) : parts_{std::move(parts)}, options_{std::move(options)} {
    serve(&settings_service::add_instance);
    serve(&settings_service::change);
    serve(&settings_service::remove);
    serve(&settings_service::configure_node);
    serve(&settings_service::configure_instance);
    serve(&settings_service::add_address);
    serve(choose_default_address);
    serve(commit_new_webhook);
    serve(commit_webhook_change);
    serve(commit_webhook_removal);
  }

private:
  status assign_scheduler(instance& changed, const std::string& name) const {
    std::string names;
    for (const auto& s : options_.schedulers) {
      if (s.name == name) {
        wire(changed, name);
        return {};
      }
      names += (names.empty() ? "" : ", ") + s.name;
    }
    return fail(errc::not_found, "There is no scheduler of this name.", name, names);
  }

  /// The address is created first, so that no instance is left without one. No key is derived for a name that is
  /// taken, because restoring a seed stops after a run of unused addresses.
  task<created_instance> add_instance(const request_context& c, const create_instance& q) {
    instance made{.id = instance_id{env().world.uuid()}, .created = now()};
    made.name = q.name.empty() ? made.id.value : q.name;
    WEIR_CO_TRY(made.defaults, node_default(*newest()));
    WEIR_CO_CHECK(check_name(made.name));
    if (!q.scheduler.empty())
      WEIR_CO_CHECK(assign_scheduler(made, q.scheduler));
    made.moved_from.clear();
    std::optional<chain_message> funds;
    if (!options_.share_address) {
      WEIR_CO_CHECK(check_rename(*newest(), made));
      WEIR_AWAIT(const auto own, ask(create_address{made.id, "initial"}));
      crash_point("instance.addressed");
      made.wallet = own.addr;
      const auto spending = cluster::member_spending(*newest(), env().archive.get());
      if (const auto amount = spending ? spending->first_funds : options_.first_funds; !amount.zero())
        funds = order_first_funds(made.id, made.wallet, amount, current_epoch());
    }
    WEIR_CO_TRY(const auto expires, expiry_of_new_credential(c.who, *newest(), {}));
    auto first = new_instance_token(made.id, {"first", scope::all, expires}, made.created);
    WEIR_CO_TRY(const auto by, credentials::maker_of(c.who, *newest()));
    by.mark(first.record);
    WEIR_AWAIT_CHECK(c.commit([made, first, funds](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(auto t, create(state, made, first.record));
      if (t.empty())
        return t;
      if (funds)
        t.create(*funds);
      WEIR_CHECK(warm::add_instance_budget(state, made.id, t));
      return t;
    }));
    co_return created_instance{instance_view::of(made), first.text, expires};
  }

  task<instance_view> change(const request_context& c, const change_instance& q) {
    auto build = [this, q](const records::reader& state, instance& changed) -> result<transaction_builder> {
      WEIR_TRY(changed, find(state, q.id));
      WEIR_TRY(const auto before, state.get<instance>(q.id));
      if (q.scheduler)
        WEIR_CHECK(assign_scheduler(changed, *q.scheduler));
      if (q.limits) {
        WEIR_TRY(changed.limits, q.limits(changed.limits));
      }
      if (changed.limits.spend.negative())
        return fail(errc::invalid_argument, "`spend` must not be negative. 0 means no limit.",
                    changed.limits.spend.fil());
      changed.name = q.name.value_or(changed.name);
      if (changed.name != before.value.name)
        WEIR_CHECK(check_rename(state, changed));
      transaction_builder t;
      t.update(before, changed);
      t.say(event_kind::instance_changed, q.id.value, owner_of(q.id), {records::fact("name", changed.name)});
      return t;
    };
    return c.commit<instance>(build).map(instance_view::of);
  }

  /// Closes the instance, and then erases its data. The manager retries what fails in the second step.
  task<nothing> remove(const request_context& c, const delete_instance& q) {
    WEIR_CO_TRY(const auto found, newest()->find<instance>(q.id));
    if (!found)
      co_return no_such("instance", q.id.value);
    WEIR_AWAIT_CHECK(c.commit([id = q.id, at = current_epoch(), time = now()](const records::reader& state) {
      return close_instance(state, id, at, time);
    }));
    crash_point("instance.closed");
    WEIR_AWAIT_RESULT(const auto erased, erase(q.id));
    if (erased)
      co_return nothing{};
    auto failure = erased.error();
    failure.message = "The instance is deleted, but some of its data remains. The node keeps trying to remove it. "
                      + cause_of(failure).message;
    co_return failure;
  }

  task<nothing> erase(const instance_id& id) const {
    if (parts_.manager)
      return ask(deletion_time, parts_.manager, drop_instance{id});
    return ask(deletion_time, spawn_deleter(self()->system(), env(), parts_.eraser, {}, id), atom::start_v);
  }

  status check_default(const records::reader& state, const cid_config& config) const {
    WEIR_CHECK(check(config, options_.limits));
    return check_warm_config(state, env().archive.get(), config.cold);
  }

  task<cid_config> configure_node(const request_context& c, const change_node_config& q) {
    return c.commit<cid_config>(
        [this, q](const records::reader& state, cid_config& changed) -> result<transaction_builder> {
          WEIR_TRY(const auto before, node_default(state));
          WEIR_TRY(changed, q.patch(before));
          WEIR_CHECK(check_default(state, changed));
          transaction_builder t;
          if (changed != before)
            t.put(node_defaults{changed}).say(event_kind::instance_changed, "default");
          return t;
        });
  }

  task<cid_config> configure_instance(const request_context& c, const change_instance_config& q) {
    return c.commit<cid_config>(
        [this, q, id = c.instance](const records::reader& state, cid_config& changed) -> result<transaction_builder> {
          WEIR_TRY(const auto before, state.get<instance>(id));
          WEIR_TRY(changed, q.patch(before.value.defaults));
          WEIR_CHECK(check_default(state, changed));
          transaction_builder t;
          if (auto after = before.value; std::exchange(after.defaults, changed) != changed)
            t.update(before, after).say(event_kind::instance_changed, id.value, owner_of(id));
          return t;
        });
  }

  task<instance_address> add_address(const request_context& c, const add_instance_address& q) {
    WEIR_CO_TRY(const auto of, find(*newest(), c.instance));
    if (q.name.size() > max_name)
      co_return fail(errc::invalid_argument, "`name` must have at most 100 bytes.", q.name, "100 bytes");
    WEIR_AWAIT(const auto made, ask(create_address{c.instance, q.name}));
    if (!q.preferred && !of.wallet.empty())
      co_return instance_address{made};
    crash_point("instance.before_default");
    WEIR_AWAIT_RESULT(auto chosen, commit_default_address(c, made));
    co_return chosen;
  }

  settings_parts parts_;
  ffs_options options_;
};

} // namespace

result<wallet_address> find_address(const records::reader& state, const instance_id& of,
                                    const schema::typed_address& addr) {
  WEIR_TRY(auto held, state.find<wallet_address>(addr.value));
  if (!held || held->value.instance != of)
    return fail(errc::not_found, "The instance has no such address.", addr.text);
  return std::move(held->value);
}

std::shared_ptr<service> make_settings_service(settings_parts parts, ffs_options options) {
  return std::make_shared<settings_service>(std::move(parts), std::move(options));
}

} // namespace weir::ffs
