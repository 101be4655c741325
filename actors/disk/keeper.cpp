#include "actors/disk/keeper.hpp"

#include "actors/disk/pin_claims.hpp"
#include "actors/disk/store_report.hpp"
#include "actors/ipfs/readable_blocks.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "actors/model/replicas/components.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/quota.hpp"
#include "actors/store/holdings/shared_pin_set.hpp"
#include "actors/store/member_copies/dag_copy.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/request.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/record_change.hpp"
#include "messages/actors/ipfs.hpp"
#include "messages/support/log.hpp"
#include "messages/types/accounts.hpp"
#include "storage/records/leveldb/damage_note.hpp"

#include <algorithm>
#include <set>

namespace weir {

namespace {

using worker_actor = caf::typed_actor<caf::replies_to<collect_garbage>::with<garbage>,
                                      caf::replies_to<check_store>::with<store_report_ptr>,
                                      caf::replies_to<atom::status>::with<store_stat_ptr>>;

std::function<status()> until_stopped(const domain& d) {
  return [stopping = d.stopping]() -> status {
    return stopping->load() ? status{fail(errc::cancelled, "The node is stopping.")} : status{};
  };
}

/// Providers may have what no copy here can mend.
void bring_missing(const store_report& found, const domain& d) {
  auto pins = pin_holders(d.records());
  std::set<content_id> incomplete;
  if (pins)
    incomplete.insert(pins->begin(), pins->end());
  for (auto& block : found.missing)
    incomplete.insert(block.content);
  for (auto& id : incomplete)
    d.directory->notify(restore_local_content{{{}, id}});
  for (auto& file : found.blocks.unreadable)
    if (auto piece = piece_named(file))
      d.directory->notify(report_damaged_piece{*piece});
}

/// One piece of long work, on a thread of its own; ends when it is done.
worker_actor::behavior_type worker(worker_actor::pointer self, domain d, std::shared_ptr<block_ledger> ledger) {
  auto done = [self](auto answer) {
    self->quit();
    return reply(std::move(answer));
  };
  return {
      [done, d, ledger](const collect_garbage& request) {
        return done(request.dry_run ? ledger->count_garbage(*d.look(), until_stopped(d))
                                    : ledger->collect(*d.look(), until_stopped(d)));
      },
      [done, d, ledger](const check_store& wanted) {
        auto found = check_whole_store(ledger->blocks(), d.records(), {wanted.repair, until_stopped(d)},
                                       d.cluster ? &d : nullptr, piece_keys_of(d));
        const auto* keys = d.archive ? d.archive->keys.get() : nullptr;
        const bool was_damaged = !records::check_no_known_damage(d.records());
        if (const auto finished = found ? finish_store_check(d.records(), keys, *found) : status{}; !finished)
          found = finished.error();
        if (was_damaged && records::check_no_known_damage(d.records()))
          d.directory->publish({notification::kind::check_passed});
        if (found && wanted.repair)
          bring_missing(*found, d);
        return done(found ? result<store_report_ptr>{std::make_shared<store_report>(*std::move(found))}
                          : result<store_report_ptr>{found.error()});
      },
      [done, ledger](atom::status) {
        auto found = ledger->blocks().stat();
        return done(found ? result<store_stat_ptr>{std::make_shared<store_stat>(*found)}
                          : result<store_stat_ptr>{found.error()});
      },
  };
}

struct keeper_state {
  explicit keeper_state(keeper_actor::pointer self) : self{self} {}

  worker_actor helper() const {
    return d.detach ? self->spawn<caf::detached>(worker, d, ledger) : self->spawn(worker, d, ledger);
  }

  caf::result<pin> add(const add_pin& wanted) {
    return within_quota(wanted, [this, wanted]() -> result<pin> {
      cluster::temporary_blocks from_members{d, *ledger};
      WEIR_CHECK(from_members.borrow(wanted.cid, {}));
      return pins->add(wanted, d.world.wall().value, until_stopped(d));
    });
  }

  /// A direct pin is checked as a whole DAG too, because it lets its owner read below its root.
  caf::result<pin> add(const add_user_pin& m) {
    cluster::temporary_blocks from_members{d, *ledger};
    if (from_members.borrow(m.request.cid, m.user).value_or(false)) // the user's own content
      return add(m.request);
    readable_blocks readable{d.commits.records, ledger->blocks(), m.user, false};
    if (auto allowed = readable.check_dag(m.request.cid, until_stopped(d)); !allowed)
      return to_caf(allowed.error());
    return add(m.request);
  }

  caf::result<pin> add(const add_fetched_pin& m) {
    const auto& r = m.request;
    const pin made{r.owner, r.cid, r.recursive, r.name, d.world.wall().value, m.blocks, m.bytes};
    return within_quota(r, [this, made, holder = m.holder] { return pins->take_over(made, holder); });
  }

  /// The pin stops being public first, so that a crash cannot leave a public root without its pin.
  caf::result<nothing> remove(const remove_pin& wanted) {
    if (d.cluster)
      return remove_everywhere(wanted);
    auto withdraw = [wanted](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto roots, find_public_roots(newest, wanted.cid));
      for (const auto& root : roots)
        if (root.value.owner == wanted.owner && root.value.content.value.empty())
          remove_public_root(root, t);
      return t;
    };
    auto answer = self->make_response_promise<nothing>();
    auto unpin = [this, wanted, answer](const status& withdrawn) mutable {
      const auto removed = withdrawn ? pins->remove(wanted) : withdrawn;
      if (removed)
        release_pin_claim(self, d, wanted, [answer]() mutable { answer.deliver(nothing{}); });
      else
        answer.deliver(to_caf(removed.error()));
    };
    d.commits.commit(self, withdraw, unpin, {.patient = false});
    return answer;
  }

  /// Every member's tracker then releases its copy.
  caf::result<nothing> remove_everywhere(const remove_pin& wanted) {
    const auto id = cluster::pin_object(wanted.owner, wanted.cid);
    auto existed = std::make_shared<bool>(false);
    auto build = [id, existed](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_CHECK(cluster::remove_pin_object(newest, id, "it was unpinned", t));
      *existed = *existed || !t.empty();
      return t;
    };
    auto answer = self->make_response_promise<nothing>();
    auto done = [wanted, existed, answer](status s) mutable {
      if (s && !*existed)
        s = fail(errc::not_found, "There is no such pin.", wanted.cid.text());
      s ? answer.deliver(nothing{}) : answer.deliver(to_caf(s.error()));
    };
    d.commits.commit(self, build, done, {.patient = false});
    return answer;
  }

  /// Makes the pin, commits it for the whole cluster, and answers when enough members have its blocks.
  void add_everywhere(const add_pin& wanted, const std::function<result<pin>()>& make,
                      caf::typed_response_promise<pin> answer, int retries) {
    const auto id = cluster::pin_object(wanted.owner, wanted.cid);
    const auto state = d.look();
    // The tracker changes this member's replica record at each step of deleting an earlier copy.
    auto retry = [this, id, wanted, make, answer, retries, seen = state->at()](const error& e) mutable {
      if (e.code != errc::overloaded || retries == 0) {
        answer.deliver(to_caf(e));
        return;
      }
      await_record_change(self, d, records::table_of<cluster::replica>::id,
                          records::encode_key(std::tuple{id, d.cluster->self}), seen, std::chrono::seconds{1})
          .then([this, wanted, make, answer, retries](const result<nothing>&) {
            add_everywhere(wanted, make, answer, retries - 1);
          });
    };
    const auto busy = fail(errc::overloaded, "This member is deleting an earlier pin of the CID. Try again.");
    if (state->get<cluster::replica>({id, d.cluster->self}) && !state->get<cluster::replicated_object>(id))
      return retry(busy);
    const auto before = find_local_pin(d.records(), wanted.owner, wanted.cid);
    const auto made = before ? make() : result<pin>{before.error()};
    if (!made)
      return retry(made.error());
    auto build = [this, made = *made, busy](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto kept, find_local_pin(d.records(), made.owner, made.cid));
      if (!kept)
        return busy;
      if (const auto of = tenant_of(made.owner); !of.value.empty())
        WEIR_CHECK(quotas::take_bytes(newest, d.records(), of, made.cid, made.bytes, t));
      else if (newest.get<accounts::user>(made.owner))
        WEIR_CHECK(quotas::take_bytes(newest, d.records(), made.owner, made.cid, made.bytes, t));
      WEIR_CHECK(cluster::replicate_local_pin(*d.cluster, newest, made, "it was pinned", t));
      return t;
    };
    auto done = [this, id, answer, retry, made = *made, before = *before](const status& s) mutable {
      if (!s && (!before || (!before->recursive && made.recursive)))
        (void)pins->undo(made, before); // the next start would adopt the pin
      if (!s)
        return retry(s.error());
      constexpr std::chrono::minutes timeout{10};
      request_by(
          self, d.cluster->replication->waiter, 2 * timeout, [answer, made](nothing) mutable { answer.deliver(made); },
          [answer](const caf::error& e) mutable { answer.deliver(e); },
          cluster::await_copies{id, static_cast<std::uint32_t>(d.cluster->settings.ack_replicas), timeout});
    };
    d.commits.commit(self, build, done, {.patient = false});
  }

  /// A pin of an instance or a user counts for its quota; one that is too much goes again.
  caf::result<pin> within_quota(const add_pin& wanted, const std::function<result<pin>()>& make) {
    if (d.cluster) {
      auto answer = self->make_response_promise<pin>();
      add_everywhere(wanted, make, answer, 10);
      return answer;
    }
    auto before = find_pin(d.records(), wanted.owner, wanted.cid);
    auto made = before ? make() : result<pin>{before.error()};
    if (!made || !needs_claim(wanted.owner))
      return reply(std::move(made));
    auto answer = self->make_response_promise<pin>();
    auto build = [this, made = *made](const records::reader& newest) { return claim_pin(newest, d.records(), made); };
    d.commits.commit(self, build, [this, answer, made = *made, before = *before](const status& s) mutable {
      if (s) {
        answer.deliver(std::move(made));
        return;
      }
      if (auto undone = pins->undo(made, before); !undone)
        spdlog::warn("pin {}: cannot roll back the unfinished pin: {}", made.cid.text(), to_string(undone.error()));
      answer.deliver(to_caf(s.error()));
    });
    return answer;
  }

  static constexpr const char* name = "keeper";
  keeper_actor::pointer self;
  domain d;
  std::shared_ptr<block_ledger> ledger;
  shared_pin_set pins;
};

keeper_actor::behavior_type keeper(self_of<keeper_actor, keeper_state> self, domain d,
                                   std::shared_ptr<block_ledger> ledger, pin_copy copy) {
  prepare(self);
  auto& state = self->state;
  state.pins = d.cluster ? cluster::components_of(*d.cluster).pins
                         : shared_pin_set{pin_set{d.commits.records, ledger, std::move(copy)}};
  state.d = std::move(d);
  state.ledger = std::move(ledger);
  if (auto settled = state.pins->settle(); !settled)
    state.d.health().report("pins: cannot release the blocks of unfinished pins", settled.error());
  if (auto parted = state.pins->part(*state.d.look(), until_stopped(state.d)); !parted)
    state.d.health().report("pins: cannot separate the pins of FFS instances from those of their storage configs",
                            parted.error());
  reconcile_pin_claims(self, state.d);
  return {
      [self](const add_pin& wanted) { return self->state.add(wanted); },
      [self](const remove_pin& wanted) { return self->state.remove(wanted); },
      [self](const list_pins& wanted) { return reply(pins_in(self->state.d.records(), wanted)); },
      [self](const collect_garbage& wanted) { return self->delegate(self->state.helper(), wanted); },
      [self](const check_store& wanted) { return self->delegate(self->state.helper(), wanted); },
      [self](atom::status verb) { return self->delegate(self->state.helper(), verb); },
      [self](const add_user_pin& wanted) { return self->state.add(wanted); },
      [self](const add_fetched_pin& wanted) { return self->state.add(wanted); },
  };
}

} // namespace

keeper_actor spawn_keeper(caf::actor_system& system, domain d, std::shared_ptr<block_ledger> ledger, pin_copy pins) {
  if (d.detach)
    return system.spawn<caf::detached>(keeper, std::move(d), std::move(ledger), std::move(pins));
  return system.spawn(keeper, std::move(d), std::move(ledger), std::move(pins));
}

} // namespace weir
