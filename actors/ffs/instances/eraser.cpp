#include "actors/ffs/instances/eraser.hpp"

#include "actors/model/cluster/context.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/subscription.hpp"
#include "storage/records/content_order.hpp"

#include <caf/typed_response_promise.hpp>

#include <algorithm>
#include <utility>
#include <vector>

namespace weir::ffs {

namespace {

using eraser_impl = eraser_actor::extend<caf::reacts_to<atom::wake>, follows_log>;

/// In cluster::member_table: the revision up to which this member has erased the deleted instances.
constexpr const char* erased_until_key = "erased-until";

/// Of an index whose keys have the instance somewhere inside.
template <class Index, std::size_t Place, class Id>
bool names(std::string_view key, const Id& id) {
  auto parts = records::decode_key<typename Index::key_type>(key);
  return parts && std::get<Place>(*parts) == id;
}

struct eraser_state {
  explicit eraser_state(eraser_impl::pointer self) : self{self} {}

  using done_promise = caf::typed_response_promise<nothing>;
  struct order {
    instance_id id;
    done_promise answer;
  };

  done_promise erase(const std::string& id) {
    auto answer = self->make_response_promise<nothing>();
    enqueue({instance_id{id}, answer});
    return answer;
  }

  void enqueue(order next) {
    waiting.push_back(std::move(next));
    if (waiting.size() == 1 && orders.empty())
      self->send(eraser_impl{self}, atom::wake_v);
  }

  /// Each member of a cluster erases its own journal, also if it was down when the instance was deleted.
  void follow_deletions() {
    const auto saved = d.records().local_find(cluster::member_table, erased_until_key).value_or({});
    const revision from{std::strtoull(saved.value_or("0").c_str(), nullptr, 10)};
    const auto& store = d.records();
    follow_log(self, d, std::clamp(from, revision{store.oldest().value - 1}, store.head()),
               {event_kind::instance_deleted});
  }

  /// The whole journal is looked through once for all that wait, then the disk is cleaned: a part at a time, and a stop
  /// waits for no more than one.
  void slice() {
    if (orders.empty()) {
      orders = std::exchange(waiting, {});
      upto = d.records().head();
      at = {};
      forgotten = false;
    }
    auto done = forgotten ? d.records().compact() : forget();
    if (done || done.error().code != errc::timeout)
      end(done);
    if (!orders.empty() || !waiting.empty())
      self->send(eraser_impl{self}, atom::wake_v);
  }

  status forget() {
    auto named = [this](const auto& what) {
      return std::ranges::any_of(orders, [&](const order& o) { return speaks_of(what, o.id); });
    };
    // A new member rebuilds its records from this journal, so a cluster keeps the history of those that exist.
    status failed;
    auto mutation_goes = [&, newest = d.look()](const mutation& m) {
      if (!named(m))
        return false;
      if (!d.cluster)
        return true;
      const auto row = newest->find_raw(m.table, m.key);
      if (!row)
        failed = row.error();
      return row && !*row;
    };
    auto event_goes = [&](const event& e) {
      return named(e) && !(d.cluster && e.kind == event_kind::instance_deleted);
    };
    WEIR_TRY(at, d.records().erase_from_history(mutation_goes, event_goes, at));
    WEIR_CHECK(failed);
    forgotten = at >= upto;
    return fail(errc::timeout, "The instance's history has not been completely erased from disk yet.");
  }

  void end(const status& how) {
    for (auto& o : std::exchange(orders, {}))
      if (o.answer.pending())
        how ? o.answer.deliver(nothing{}) : o.answer.deliver(to_caf(how.error()));
    has_failed = has_failed || !how;
    if (has_failed || !waiting.empty() || followed.value == 0)
      return;
    const records::local_mutation row{cluster::member_table, erased_until_key, std::to_string(followed.value)};
    (void)d.records().local_write({&row, 1}, records::durability::lazy); // else the next start erases again
  }

  static constexpr const char* name = "eraser";
  eraser_impl::pointer self;
  domain d;
  std::vector<order> orders, waiting; ///< of this pass, and of the next one
  revision upto;                      ///< nothing is written of `orders` any more
  revision at;
  bool forgotten = false; ///< the journal says nothing of `orders`
  revision followed;      ///< in a cluster: the deletions up to here are erased or queued
  bool has_failed = false;
};

eraser_impl::behavior_type eraser(self_of<eraser_impl, eraser_state> self, domain d) {
  prepare(self);
  self->state.d = std::move(d);
  if (self->state.d.cluster)
    self->state.follow_deletions();
  auto take = log_handler(self, self->state.d, {event_kind::instance_deleted}, [self](const event& e) {
    self->state.enqueue({instance_id{e.subject}, {}});
  });
  return {
      [self, take](const log_batch& batch) {
        self->state.followed = batch.upto;
        take(batch);
      },
      [self](atom::remove, const std::string& id) { return self->state.erase(id); },
      [self](atom::wake) { self->state.slice(); },
  };
}

} // namespace

bool speaks_of(const mutation& m, const instance_id& id) {
  if (m.table == records::content_order::id)
    return names<records::content_order, 2>(m.key, owner_of(id));
  switch (m.table) {
  case table_id::contents: {
    auto c = m.value ? records::decode<content>(*m.value) : result<content>{content{}};
    return c && c->owner == owner_of(id);
  }
  case table_id::buckets: {
    auto b = m.value ? records::decode<bucket>(*m.value) : result<bucket>{bucket{}};
    return b && b->owner == owner_of(id);
  }
  case table_id::tokens: {
    auto t = m.value ? records::decode<access_token>(*m.value) : result<access_token>{access_token{}};
    return t && t->instance == id;
  }
  case table_id::public_roots: {
    auto key = records::decode_key<records::table_of<public_root>::key_type>(m.key);
    return key && user_of({{}, std::get<1>(*key), {}, true, {}}) == owner_of(id);
  }
  case table_id::fetches:
  case table_id::idempotency:
    return m.key.starts_with(records::encode_prefix(owner_of(id)));
  case table_id::ffs_open_jobs:
    return names<records::ffs_open_jobs, 2>(m.key, id);
  case table_id::ffs_due:
    return names<records::ffs_due, 2>(m.key, id);
  case table_id::ffs_instances:
    return m.key == records::encode_key(id);
  case table_id::ffs_cids:
  case table_id::ffs_jobs:
  case table_id::ffs_logs:
  case table_id::ffs_retrievals:
  case table_id::ffs_cid_jobs:
  case table_id::ffs_webhooks:
    return m.key.starts_with(records::encode_prefix(id));
  default:
    return false;
  }
}

bool speaks_of(const event& e, const instance_id& id) {
  return e.owner == owner_of(id) || e.subject == id.value;
}

eraser_actor spawn_eraser(caf::actor_system& system, domain d) {
  if (d.detach)
    return system.spawn<caf::detached>(eraser, std::move(d));
  return system.spawn(eraser, std::move(d));
}

} // namespace weir::ffs
