// FFS instances, their quotas, and the schedulers that they can use.
#include "actors/ffs/instances/instances.hpp"

#include "actors/credentials/credentials.hpp"
#include "actors/ffs/instances/deleter.hpp"
#include "actors/ffs/instances/push_rules.hpp"
#include "actors/support/quota.hpp"
#include "actors/wallet/outbox.hpp"
#include "messages/actors/wallets.hpp"
#include "node/config/schedulers.hpp"
#include "node/operations/schema/json.hpp"

namespace weir::api::ffs_instance_ops {

struct instance_view : ffs::instance {
  owner_id owner;

  static instance_view of(const ffs::instance& i) { return {i, ffs::owner_of(i.id)}; }
  void describe(schema::builder& f) {
    f.named("Instance");
    f("id", id);
    f("name", name);
    f("owner", owner, "The owner of its contents.");
    f("scheduler", scheduler);
    f("movedFrom", moved_from, "A scheduler that is still handing its CIDs over.");
    f("deleting", deleting);
    f("created", created);
    f("wallet", wallet, "Its default address.");
    f("limits", limits, "0 means no limit.");
  }
};

struct instance_with_jobs : instance_view {
  std::uint64_t open_jobs = 0;
  void describe(schema::builder& f) {
    instance_view::describe(f);
    f.named("InstanceWithJobs");
    f("openJobs", open_jobs);
  }
};

struct list_request : page_request {
  std::string search;
  void describe(schema::builder& f) {
    page_request::describe(f, false);
    f("q", search, "Only instances whose name contains this text or whose id starts with it.");
  }
};

template <class Item, class Take>
status scan_instances(const records::reader& r, const page_request& q, page<Item>& found, Take take) {
  return scan_page<ffs::instance>(r, range_after(q.after), q.limit, found, take, [](auto& i) { return i.id.value; });
}

result<page<instance_with_jobs>> list(const context& c, const list_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  std::map<instance_id, std::uint64_t> open;
  WEIR_TRY(const auto jobs,
           q.brief ? std::vector<records::ffs_open_jobs::key_type>{} : r->keys<records::ffs_open_jobs>());
  for (const auto& key : jobs)
    ++open[std::get<2>(key)];
  page<instance_with_jobs> found;
  WEIR_CHECK(scan_instances(*r, q, found, [&, search = lower(q.search)](const ffs::instance& i) {
    if (lower(i.name).find(search) != std::string::npos || i.id.value.starts_with(search))
      found.items.push_back({instance_view::of(i), open[i.id]});
    return status{};
  }));
  return found;
}

struct get_request {
  bool usage = false;
  void describe(schema::builder& f) { f("usage", usage, "Also count what the instance uses of its quota."); }
};

struct instance_with_usage : instance_view {
  std::optional<ffs::quota> usage;
  void describe(schema::builder& f) {
    instance_view::describe(f);
    f.named("InstanceWithUsage");
    f("usage", usage).omit_empty();
  }
};

ffs::quota quota_of(const quotas::use& used) {
  return {used.bytes, used.jobs, used.spend};
}

status get(const context& c, const get_request& q, const reply<instance_with_usage>& done) {
  WEIR_TRY(const auto found, ffs::find(*c.newest(), c.instance));
  if (!q.usage) {
    done(instance_with_usage{instance_view::of(found)});
    return {};
  }
  return c.in_background(done, false, [c, found]() -> result<instance_with_usage> {
    WEIR_TRY(auto used, quotas::used(*c.newest(), *c.node->commits.records, {found.id}));
    return instance_with_usage{instance_view::of(found), quota_of(used[found.id])};
  });
}

struct usage_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

struct usage_view : ffs::instance {
  ffs::quota usage;
  void describe(schema::builder& f) {
    f.named("Usage");
    f("id", id);
    f("name", name);
    f("limits", limits);
    f("usage", usage);
  }
};

status list_usage(const context& c, const usage_request& q, const reply<page<usage_view>>& done) {
  return c.in_background(done, false, [c, q]() -> result<page<usage_view>> {
    const auto r = c.newest();
    page<usage_view> found;
    std::set<instance_id> limited;
    WEIR_CHECK(scan_instances(*r, q, found, [&](const ffs::instance& i) {
      if (i.limits.bytes != 0 || i.limits.jobs != 0 || !i.limits.spend.zero()) {
        found.items.push_back({i});
        limited.insert(i.id);
      }
      return status{};
    }));
    WEIR_TRY(auto used, quotas::used(*r, *c.node->commits.records, limited));
    for (auto& item : found.items)
      item.usage = quota_of(used[item.id]);
    return found;
  });
}

std::vector<ffs::scheduler_options> configured_schedulers(const services& node) {
  return schedulers_of(node.options.schedulers, node.options.hot_layer);
}

result<page<ffs::scheduler_view>> list_schedulers(const context& c, const no_request&) {
  const auto r = c.newest();
  page<ffs::scheduler_view> found{{}, {}, r->at()};
  for (const auto& s : configured_schedulers(*c.node)) {
    WEIR_TRY(const auto open, r->keys<records::ffs_open_jobs>(s.name));
    const char* selector = !s.miners.empty() ? "fixed" : s.by_reputation ? "reputation" : "cheapest";
    found.items.push_back(
        {s.name, s.hot, selector, s.miners, s.parallel, s.repair_every, s.max_price, s.least_size, open.size()});
  }
  return found;
}

status assign_scheduler(const services& node, ffs::instance& changed, const std::string& name) {
  std::string names;
  for (const auto& s : configured_schedulers(node)) {
    if (s.name == name) {
      ffs::wire(changed, name);
      return {};
    }
    names += (names.empty() ? "" : ", ") + s.name;
  }
  return fail(errc::not_found, "There is no scheduler of this name.", name, names);
}

struct create_request {
  std::string name, scheduler;
  void describe(schema::builder& f) {
    f("name", name, "A unique name. The default is the instance's id.");
    f("scheduler", scheduler, "The name of a scheduler. The default is `default`.");
  }
};

struct created_instance : instance_view {
  std::string token;
  void describe(schema::builder& f) {
    instance_view::describe(f);
    f.named("MadeInstance");
    f("token", token);
  }
};

status store_new(const context& c, const ffs::instance& made, const reply<created_instance>& done) {
  WEIR_TRY(const auto expires, expiry_of_new_credential(c.who, *c.newest(), {}));
  const auto first = new_instance_token(made.id, {"first", ffs::scope::all, expires}, made.created);
  std::optional<chain_message> funds;
  if (!made.wallet.empty() && !c.node->options.ffs_first_funds.zero())
    funds = order_first_funds(made.id, made.wallet, c.node->options.ffs_first_funds, c.current_epoch());
  return c.commit(done.with<nothing>({instance_view::of(made), first.text}),
                  [made, token = first.record, funds](const records::reader& newest, nothing) {
                    auto t = ffs::create(newest, made, token);
                    if (t && !t->empty() && funds)
                      t->create(*funds);
                    return t;
                  });
}

/// The address is created first, so that no instance is left without one. No key is derived for a name that is taken,
/// because restoring a seed stops after a run of unused addresses.
status create(const context& c, const create_request& q, const reply<created_instance>& done) {
  ffs::instance made{.id = instance_id{make_uuid()}, .created = c.node->clock()};
  made.name = q.name.empty() ? made.id.value : q.name;
  WEIR_TRY(made.defaults, ffs::node_default(*c.newest()));
  WEIR_CHECK(ffs::check_name(made.name));
  if (!q.scheduler.empty())
    WEIR_CHECK(assign_scheduler(*c.node, made, q.scheduler));
  made.moved_from.clear();
  if (c.node->options.ffs_share_address)
    return store_new(c, made, done);
  WEIR_CHECK(ffs::check_rename(*c.newest(), made));
  auto with_address = [c, made, done](const wallet_address& own) {
    auto complete = made;
    complete.wallet = own.addr;
    return store_new(c, complete, done);
  };
  return c.ask(done.after<wallet_address>(with_address), ask_time,
               caf::actor_cast<tenant_wallet_actor>(c.node->actors.wallet), create_address{made.id, "initial"});
}

struct instance_request {
  instance_id id;
  void describe(schema::builder& f) { f("instance", id, "Instance id."); }
};

struct change_request : instance_request {
  std::optional<std::string> name, scheduler;
  schema::patch<ffs::quota> limits;
  void describe(schema::builder& f) {
    instance_request::describe(f);
    f("name", name, "The new name.");
    f("limits", limits, "Bytes kept, jobs waiting at a time, and attoFIL spent in all. 0 means no limit.");
    f("scheduler", scheduler, "Move the instance to this scheduler.");
  }
};

status change(const context& c, const change_request& q, const reply<instance_view>& done) {
  auto build = [node = c.node, q](const records::reader& newest,
                                  ffs::instance& changed) -> result<transaction_builder> {
    WEIR_TRY(changed, ffs::find(newest, q.id));
    WEIR_TRY(const auto before, newest.get<ffs::instance>(q.id));
    if (q.scheduler)
      WEIR_CHECK(assign_scheduler(*node, changed, *q.scheduler));
    WEIR_TRY(changed.limits, schema::patched(changed.limits, q.limits));
    if (changed.limits.spend.negative())
      return fail(errc::invalid_argument, "`spend` must not be negative. 0 means no limit.",
                  changed.limits.spend.fil());
    changed.name = q.name.value_or(changed.name);
    if (changed.name != before.value.name)
      WEIR_CHECK(ffs::check_rename(newest, changed));
    transaction_builder t;
    t.update(before, changed);
    t.say(event_kind::instance_changed, q.id.value, ffs::owner_of(q.id), {records::fact("name", changed.name)});
    return t;
  };
  return c.commit(done.from<ffs::instance>(instance_view::of), build);
}

/// Erases the data of a closed instance. What fails now is retried by the node itself.
status erase(const context& c, const instance_id& id, const reply<nothing>& done) {
  const reply<nothing> erased{[done](const error* failure, const void*) {
    if (failure == nullptr)
      return done(nothing{});
    done(fail(failure->code,
              "The instance is deleted, but some of its data remains. The node keeps trying to remove it. "
                  + ffs::cause_of(*failure).message,
              failure->value, failure->limit));
  }};
  const auto& actors = c.node->actors;
  if (actors.ffs)
    return c.ask(erased, ffs::deletion_time, actors.ffs, ffs::drop_instance{id});
  domain parts;
  parts.commits = c.node->commits;
  parts.clock = actors.clock;
  parts.world = c.node->world;
  return c.ask(erased, ffs::deletion_time,
               ffs::spawn_deleter(c.self->system(), std::move(parts), actors.eraser, {}, id), atom::start_v);
}

status remove(const context& c, const instance_request& q, const reply<nothing>& done) {
  WEIR_TRY(const auto found, c.newest()->find<ffs::instance>(q.id));
  if (!found)
    return no_such("instance", q.id.value);
  return c.commit(done.after<nothing>([c, id = q.id, done](nothing) { return erase(c, id, done); }),
                  [id = q.id, now = c.current_epoch(), time = c.node->clock()](const records::reader& newest, nothing) {
                    return ffs::close_instance(newest, id, now, time);
                  });
}

operations table() {
  return {
      define<list>("ffs.instances.list", "GET /ffs/instances", allow::admin,
                   "List FFS instances with their number of unfinished jobs."),
      define<create>("ffs.instances.create", "POST /ffs/instances", allow::admin, "Create an FFS instance.",
                     {.status = 201, .secret = true, .description = "Its first token is shown only once."})
          .owned_by(placement_of::ffs),
      define<get>("ffs.instances.get", "GET /ffs/instances/{instance}", allow::tenant_reader, "Show an instance.")
          .owned_by(placement_of::ffs),
      define<change>("ffs.instances.change", "PATCH /ffs/instances/{instance}", allow::admin,
                     "Change the name, quota or scheduler of an instance.",
                     {.description = "On a move, queued jobs and hot data go to the new scheduler. Running jobs finish "
                                     "on the old one."})
          .owned_by(placement_of::ffs),
      define<remove>("ffs.instances.remove", "DELETE /ffs/instances/{instance}", allow::admin,
                     "Delete an instance with its tokens and contents.")
          .owned_by(placement_of::ffs),
      define<list_usage>("ffs.usage", "GET /ffs/usage", allow::admin, "List the usage of instances that have a quota."),
      define<list_schedulers>("ffs.schedulers", "GET /ffs/schedulers", allow::admin,
                              "List the schedulers that instances can use."),
  };
}

} // namespace weir::api::ffs_instance_ops
