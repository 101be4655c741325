#include "actors/ffs/hot/hot_store.hpp"

#include "actors/ffs/hot/tenant_access.hpp"
#include "actors/ffs/patience.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/actors/chain.hpp"
#include "storage/ipld/links.hpp"

#include <caf/typed_response_promise.hpp>

namespace weir::ffs {

namespace {

using checker_actor = caf::typed_actor<caf::replies_to<atom::start, cid>::with<nothing>>;

/// Reads every block, which verifies it; on a thread of its own.
checker_actor::behavior_type checker(checker_actor::pointer self, std::shared_ptr<block_ledger> ledger,
                                     std::shared_ptr<std::atomic<bool>> stopping) {
  return {[self, ledger, stopping](atom::start, const cid& root) -> caf::result<nothing> {
    self->quit();
    return reply(for_each_block(root, ledger->blocks(), [&](const cid&, bytes_view) -> status {
      return stopping->load() ? status{fail(errc::shutting_down, "The node is stopping.")} : status{};
    }));
  }};
}

/// Checks that the instance may have every block; on a thread of its own.
checker_actor::behavior_type access_checker(checker_actor::pointer self, const domain& d,
                                            const std::shared_ptr<block_ledger>& ledger, const instance_id& tenant) {
  return {[self, d, ledger, tenant](atom::start, const cid& root) -> caf::result<nothing> {
    self->quit();
    return reply(check_tenant_dag(d.commits.records, ledger->blocks(), tenant, root, [&d]() -> status {
      return d.stopping->load() ? status{fail(errc::shutting_down, "The node is stopping.")} : status{};
    }));
  }};
}

error not_here() {
  return fail(errc::unsupported,
              "This hot layer is the node's own block store, which does not support this operation.");
}

struct hot_store_state {
  explicit hot_store_state(hot_layer_actor::pointer self) : self{self} {}

  using answer_promise = caf::typed_response_promise<hot_info>;

  static hot_info info_of(const pin& p) { return {true, p.bytes, "store", unix_ms{p.created}}; }

  answer_promise pin_it(const instance_id& of, const cid& id) {
    auto answer = self->make_response_promise<hot_info>();
    add(of, id, answer, [answer](const caf::error& e) mutable { answer.deliver(e); });
    return answer;
  }

  template <class Refused>
  void add(const instance_id& of, const cid& id, answer_promise answer, Refused refused) {
    if (is_open_to_tenant(d.commits.records, of, id).value_or(false))
      return add_checked(of, id, answer, refused);
    auto helper = d.detach ? self->spawn<caf::detached>(access_checker, d, ledger, of)
                           : self->spawn(access_checker, d, ledger, of);
    self->request(helper, walk_time, atom::start_v, id)
        .then([this, of, id, answer, refused](nothing) { add_checked(of, id, answer, refused); }, refused);
  }

  /// Its instance may have been deleted while it was pinned: nobody would look for that pin any more.
  template <class Refused>
  void add_checked(const instance_id& of, const cid& id, answer_promise answer, Refused refused) {
    auto added = [this, of, id, answer, refused](const pin& p) mutable {
      auto lives = find(*d.look(), of);
      if (lives) {
        answer.deliver(info_of(p));
        return;
      }
      if (lives.error().code == errc::not_found)
        self->request(keeper, walk_time, remove_pin{owner_of(of), id}).then([](nothing) {}, [](const caf::error&) {});
      refused(to_caf(lives.error()));
    };
    self->request(keeper, walk_time, add_pin{owner_of(of), id, true, {}}).then(added, refused);
  }

  caf::typed_response_promise<nothing> remove(const hot_remove& which) {
    auto answer = self->make_response_promise<nothing>();
    self->request(keeper, walk_time, remove_pin{owner_of(which.instance), which.cid})
        .then([answer](nothing) mutable { answer.deliver(nothing{}); },
              [answer](const caf::error& e) mutable {
                from_caf(e).code == errc::not_found ? answer.deliver(nothing{}) : answer.deliver(e);
              });
    return answer;
  }

  /// A damaged or lost block is no error here: it is the answer. What has all
  /// its blocks is pinned again if only the pin was lost.
  answer_promise check(const hot_check& which) {
    auto answer = self->make_response_promise<hot_info>();
    auto helper =
        d.detach ? self->spawn<caf::detached>(checker, ledger, d.stopping) : self->spawn(checker, ledger, d.stopping);
    auto lost = [answer](const caf::error& e) mutable {
      auto code = from_caf(e).code;
      bool gone = code == errc::not_found || code == errc::corrupt;
      gone ? answer.deliver(hot_info{false, 0, "store", {}}) : answer.deliver(e);
    };
    self->request(helper, walk_time, atom::start_v, which.cid)
        .then([this, answer, lost, which](nothing) { add(which.instance, which.cid, answer, lost); }, lost);
    return answer;
  }

  static constexpr const char* name = "hot_store";
  hot_layer_actor::pointer self;
  domain d;
  std::shared_ptr<block_ledger> ledger;
  keeper_actor keeper;
};

hot_layer_actor::behavior_type hot_store(self_of<hot_layer_actor, hot_store_state> self, domain d,
                                         std::shared_ptr<block_ledger> ledger, keeper_actor keeper) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.ledger = std::move(ledger);
  state.keeper = std::move(keeper);
  return {
      [self](const hot_add& what) { return self->state.pin_it(what.instance, what.cid); },
      [self](const hot_pin& what) { return self->state.pin_it(what.instance, what.cid); },
      [self](const hot_check& which) { return self->state.check(which); },
      [self](const hot_remove& which) { return self->state.remove(which); },
      [](const hot_get&) -> caf::result<hot_reading> { return to_caf(not_here()); },
      [](const hot_next&) -> caf::result<hot_part> { return to_caf(not_here()); },
      [](const hot_close&) {},
  };
}

} // namespace

hot_layer_actor spawn_hot_store(caf::actor_system& system, domain d, std::shared_ptr<block_ledger> ledger,
                                keeper_actor keeper) {
  return system.spawn(hot_store, std::move(d), std::move(ledger), std::move(keeper));
}

} // namespace weir::ffs
