#include "actors/cluster/data/replica_registrar.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/cluster/copies/member_reads.hpp"
#include "actors/cluster/copies/piece_copies.hpp"
#include "actors/cluster/copies/release_check.hpp"
#include "actors/cluster/objects/data_replicas.hpp"
#include "actors/datasets/records/dataset_contents.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"

#include <deque>

namespace weir::cluster {

namespace {

constexpr std::size_t registrations_per_commit = 256, max_piece_verifications = 2;
constexpr std::chrono::seconds piece_verification_retry{5}, piece_verification_validity{10};

struct registrar_state {
  explicit registrar_state(registrar_actor::pointer self) : self{self} {}

  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {content_stored, content_restored, content_requeued, content_offloaded, content_removed, content_failed,
            content_packed, piece_built,      piece_restored,   piece_offloaded,   piece_placed,    store_damaged,
            replica_stored, replica_released, member_changed,   member_failed,     member_removed};
  }

  void start() {
    const auto state = d.look();
    follow_log(self, d, state->at(), kinds());
    scan(*state);
  }

  void scan(const records::reader& state) {
    status read;
    if (role == registrar_role::leader) {
      for (const auto* prefix : {"content/", "piece/"})
        if (read)
          read = state.each<replicated_object>([&](const stored<replicated_object>& o) { consider(state, o.value.id); },
                                               {prefix, {}});
    } else {
      read = state.each<piece>([&](const stored<piece>& p) { on_piece(state, p.value.cid); });
      if (read)
        read = state.each<content>([&](const stored<content>& c) { consider(state, content_object(c.value.id)); });
    }
    if (!read)
      spdlog::error("replication: cannot read the records: {}", to_string(read.error()));
    commit_pending();
  }

  void on_event(const event& e) {
    const auto state = d.look();
    const auto name = to_string(e.kind);
    if (name.starts_with("member.")) { // the number of copies that can be reached has changed
      if (role == registrar_role::leader)
        scan(*state);
    } else if (name.starts_with("content.")) {
      consider(*state, content_object(content_id{e.subject}));
    } else if (name.starts_with("replica.")) {
      on_replica(*state, object_id{e.subject});
    } else if (const auto id = cid_of(e.subject); !id.empty()) {
      on_piece(*state, id);
      if (e.kind == event_kind::store_damaged)
        consider_contents_of(*state, id);
    }
    commit_pending();
  }

  void on_replica(const records::reader& state, const object_id& id) {
    if (kind_of(id) == object_kind::pin)
      return;
    consider(state, id);
    if (kind_of(id) == object_kind::piece && role == registrar_role::leader)
      consider_contents_of(state, cid_of(name_of(id)));
  }

  void on_piece(const records::reader& state, const cid& id) {
    consider(state, piece_object(id));
    if (role == registrar_role::member && needs_index(state, id) && unindexed.insert(id).second
        && unindexed.size() == 1)
      copy_index(id);
  }

  void consider_contents_of(const records::reader& state, const cid& piece_id) {
    if (const auto keys = state.keys<records::piece_contents>(piece_id))
      for (const auto& key : *keys)
        consider(state, content_object(std::get<1>(key)));
  }

  /// Queues the object if its records need a change.
  void consider(const records::reader& state, const object_id& id) {
    transaction_builder t;
    if (!reconcile(state, id, t) || !t.empty())
      pending.insert(id);
  }

  status reconcile(const records::reader& state, const object_id& id, transaction_builder& t) {
    if (is_replicated(state, id) != (role == registrar_role::leader))
      return {};
    return kind_of(id) == object_kind::piece ? reconcile_piece(state, id, t) : reconcile_content(state, id, t);
  }

  status reconcile_piece(const records::reader& state, const object_id& id, transaction_builder& t) const {
    WEIR_TRY(const auto p, state.find<piece>(cid_of(name_of(id))));
    if (!p)
      return {};
    t.must_be_unchanged(*p);
    if (role == registrar_role::leader)
      return p->value.local ? status{} : stop_replicating(state, id, "the piece has no local copy", t);
    if (!p->value.local || !shelf->has_whole(p->value) || !shelf->known_good(p->value.cid).value_or(true))
      return {};
    return replicate_piece(*d.cluster, state, p->value, t);
  }

  status reconcile_content(const records::reader& state, const object_id& id, transaction_builder& t) {
    const content_id name{name_of(id)};
    if (role == registrar_role::member && !shelf->ledger().holds_anything(name))
      return {};
    WEIR_TRY(const auto c, state.get<content>(name));
    WEIR_TRY(const bool needed, needs_block_replicas(*d.cluster, state, c.value));
    if (role == registrar_role::member) {
      if (needed)
        return replicate_content(d, state, c.value, t);
      if (c.value.local) // the evictor releases the others
        WEIR_CHECK(shelf->ledger().release(name));
      return {};
    }
    WEIR_TRY(const bool releasable,
             !needed && c.value.local ? are_pieces_verified(state, name) : result<bool>{!needed});
    if (!releasable)
      return {};
    t.must_be_unchanged(c);
    return stop_replicating(state, id, c.value.local ? "its pieces are replicated" : "offloaded or removed", t);
  }

  /// The release check for the blocks of a packed content. Queues the pieces that have not passed it.
  result<bool> are_pieces_verified(const records::reader& state, const content_id& id) {
    WEIR_TRY(const auto places, places_of(state, id));
    bool all = true;
    for (const auto& part : places.parts) {
      if (verified.contains(part.piece))
        continue;
      all = false;
      if (unverified.insert(part.piece).second) {
        to_verify.push_back(part.piece);
        run_after(self, d.commits.timer, {}, [this] { verify_next(); });
      }
    }
    return all;
  }

  void verify_next() {
    if (to_verify.empty() || verifying == max_piece_verifications)
      return;
    ++verifying;
    const auto id = to_verify.front();
    to_verify.pop_front();
    const auto state = d.look();
    std::vector<member_id> holders;
    for (const auto& m : holders_of(*d.cluster, *state, piece_object(id)).value_or({}))
      holders.push_back(m.id);
    const auto object = state->get<replicated_object>(piece_object(id)).value_or({}).value;
    verify_copies(self, *d.cluster, object, holders).then([this, id](const result<nothing>& outcome) {
      --verifying;
      if (outcome) {
        verified.insert(id);
        expire_verification(id);
      }
      run_after(self, d.commits.timer, {}, [this] { verify_next(); });
      run_after(self, d.commits.timer, outcome ? std::chrono::seconds{0} : piece_verification_retry, [this, id] {
        unverified.erase(id);
        consider_contents_of(*d.look(), id);
        commit_pending();
      });
    });
  }

  /// A result stays valid while other pieces are being verified, because a content may span them.
  void expire_verification(const cid& id) {
    run_after(self, d.commits.timer, piece_verification_validity,
              [this, id] { verifying > 0 || committing ? expire_verification(id) : void(verified.erase(id)); });
  }

  void commit_pending() {
    if (pending.empty() || std::exchange(committing, true))
      return;
    std::vector<object_id> batch;
    while (!pending.empty() && batch.size() < registrations_per_commit)
      batch.push_back(std::move(pending.extract(pending.begin()).value()));
    auto build = [this, batch](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      for (const auto& id : batch)
        WEIR_CHECK(reconcile(newest, id, t));
      return t;
    };
    d.commits.commit(self, build, [this, batch](const status& s) {
      if (s) {
        commit_retry.reset();
        return next_commit();
      }
      spdlog::warn("replication: cannot update the replicated objects, will retry: {}", to_string(s.error()));
      pending.insert(batch.begin(), batch.end());
      run_after(self, d.commits.timer, commit_retry.next(), [this] { next_commit(); });
    });
  }

  void next_commit() {
    committing = false;
    commit_pending();
  }

  bool needs_index(const records::reader& state, const cid& id) const {
    const auto p = state.find<piece>(id);
    return p && *p && !block_index{d.commits.records}.contains(id) && !datasets::is_unindexed_piece(state, id);
  }

  /// One piece at a time, in turns, so that one that fails does not hold up the others.
  void copy_index(const cid& id) {
    auto next = [this, id](bool finished) {
      if (finished)
        unindexed.erase(id);
      if (const auto after = unindexed.upper_bound(id); !unindexed.empty())
        copy_index(after == unindexed.end() ? *unindexed.begin() : *after);
    };
    copy_index_from_members(self, d, id, [this, next](const status& s) {
      const bool finished = s || s.error().code == errc::not_found;
      if (finished)
        index_retry.reset();
      run_after(self, d.commits.timer, finished ? std::chrono::milliseconds{0} : index_retry.next(),
                [next, finished] { next(finished); });
    });
  }

  static constexpr const char* name = "replica_registrar";
  registrar_actor::pointer self;
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  registrar_role role = registrar_role::member;
  std::set<object_id> pending;
  bool committing = false;
  std::set<cid> unindexed;            ///< one of them is being copied
  std::set<cid> verified, unverified; ///< pieces that have just passed the release check, and those that wait for it
  std::deque<cid> to_verify;
  std::size_t verifying = 0;
  backoff commit_retry, index_retry;
};

registrar_actor::behavior_type replica_registrar(self_of<registrar_actor, registrar_state> self, const domain& d,
                                                 const std::shared_ptr<piece_shelf>& shelf, registrar_role role) {
  prepare(self);
  self->state.d = d;
  self->state.shelf = shelf;
  self->state.role = role;
  when_caught_up(self, d, [self] { self->state.start(); });
  return {log_handler(self, d, registrar_state::kinds(), [self](const event& e) { self->state.on_event(e); })};
}

} // namespace

registrar_actor spawn_replica_registrar(caf::actor_system& system, const domain& d,
                                        const std::shared_ptr<piece_shelf>& shelf, registrar_role role) {
  if (!d.detach)
    return system.spawn(replica_registrar, d, shelf, role);
  return system.spawn<caf::detached>(replica_registrar, d, shelf, role);
}

} // namespace weir::cluster
