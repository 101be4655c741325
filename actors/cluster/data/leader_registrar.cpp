// Stops the replication of contents and pieces that no longer need it.
#include "actors/cluster/data/replica_registrar.hpp"
#include "actors/model/replicas/batches.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "actors/store/member_copies/release_check.hpp"
#include "actors/support/subscription.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/support/crash_point.hpp"

#include <deque>

namespace weir::cluster {

namespace {

/// False for a local piece, and for contents that are all local and not packed.
result<bool> may_end(const records::reader& state, const object_id& id) {
  if (kind_of(id) == object_kind::piece) {
    WEIR_TRY(const auto p, state.find<piece>(cid_of(name_of(id))));
    return p && !p->value.local;
  }
  WEIR_TRY(const auto ids, contents_of(state, id));
  for (const auto& name : ids) {
    WEIR_TRY(const auto c, state.find<content>(name));
    if (!c || !c->value.local || c->value.state >= content_state::packed)
      return true;
  }
  return false;
}

/// An object that cannot be read needs a pass too, which reports the error.
bool needs_ending_pass(const records::reader& state, const object_id& id) {
  const auto ends = may_end(state, id);
  return !ends || *ends;
}

/// It blocks.
result<std::set<object_id>> objects_that_may_end(const domain& d) {
  const auto state = d.look();
  std::set<object_id> found;
  const auto visit = [&](const stored<replicated_object>& o) {
    if (needs_ending_pass(*state, o.value.id))
      found.insert(o.value.id);
    return !*d.stopping;
  };
  for (const auto* prefix : {"content/", "piece/"})
    WEIR_CHECK(state->each<replicated_object>(visit, {prefix, {}}));
  return found;
}

class leader_registrar : public service {
public:
  leader_registrar()
      : service{{.events = followed(),
                 .parallel = 2 + verifier_keys.size(),
                 .retries = {},
                 .contents = content_events::per_set}} {}

private:
  static constexpr std::size_t max_step_objects = 256, max_step_contents = 2048;
  static constexpr std::chrono::seconds verification_retry{5}, verification_validity{10};
  /// All objects share one key, so that they share commits.
  static constexpr const char *scan_key = "scan", *objects_key = "objects";
  /// Each verifies one piece at a time.
  static constexpr std::array verifier_keys{"verifier 1", "verifier 2"};

  /// The contents that leave one object.
  struct departure {
    std::set<content_id> contents;
    const char* reason = "";
  };

  /// It follows the changes of single contents too, because one may leave its group before the group's event is read.
  static std::vector<event_kind> followed() {
    using enum event_kind;
    return {content_restored,   content_offloaded, content_removed, content_failed, content_packed,
            content_changed,    content_wanted,    content_problem, piece_built,    piece_restored,
            piece_offloaded,    piece_placed,      store_damaged,   replica_stored, replica_released,
            allocation_changed, member_changed,    member_failed,   member_removed};
  }

  status start(const records::reader& /* state */) override {
    when_caught_up(self(), env(), [this] {
      caught_up_ = true;
      mark(scan_key);
    });
    return {};
  }

  void on_event(const event& e) override {
    if (!caught_up_)
      return;
    const auto state = newest();
    const auto name = to_string(e.kind);
    const object_id object{e.subject};
    if (name.starts_with("member.")) { // the number of copies that can be reached has changed
      while (!waiting_.empty())
        resume(waiting_.begin()->first);
    } else if (name.starts_with("content.")) {
      if (!consider_contents(*state, e))
        mark(scan_key);
    } else if (e.kind == event_kind::allocation_changed) {
      const bool is_old_batch = is_batch(object) && fact_of(e, "reason") != "stored";
      if (kind_of(object) != object_kind::pin && !is_old_batch && needs_ending_pass(*state, object))
        add(object);
    } else if (!name.starts_with("replica.")) {
      consider_piece(*state, cid_of(e.subject));
    } else if (kind_of(object) == object_kind::piece) {
      consider_piece(*state, cid_of(name_of(object)));
    }
  }

  /// Packing concerns the whole batch. Any other change of one content must not cost a pass over it.
  status consider_contents(const records::reader& state, const event& e) {
    if (records::group_of_key(e.subject).value.empty()) {
      const content_id id{e.subject};
      WEIR_TRY(const auto object, find_object_of_content(state, id));
      if (is_replicated(state, object))
        add(e.kind == event_kind::content_packed ? object : content_object(id));
      return {};
    }
    // A packed content that still has an object is waiting for its piece, or is about to be examined.
    const bool are_all_known = e.kind != event_kind::content_packed && !updating_;
    WEIR_TRY(const auto set, records::find_set(state, e.subject));
    if (!set) {
      mark(scan_key); // its members are in other groups by now
    } else if (are_all_known && !set->group_piece.empty()) {
      resume(set->group_piece);
    } else {
      WEIR_TRY(const auto ids, records::member_ids(state, *set));
      for (const auto& id : ids) {
        WEIR_TRY(const auto object, find_object_of_content(state, id));
        if (is_batch(object) || is_replicated(state, object))
          add(object);
      }
    }
    return {};
  }

  void consider_piece(const records::reader& state, const cid& id) {
    if (id.empty())
      return;
    const bool is_gone = needs_ending_pass(state, piece_object(id));
    if (is_gone)
      add(piece_object(id));
    const auto resumes = is_gone ? result<bool>{true} : has_enough_copies(*env().cluster, state, id);
    if (!resumes || *resumes) // the work that waits reads the copies again
      resume(id);
  }

  void add(const object_id& id) {
    if (pending_.insert(id).second)
      mark(objects_key);
  }

  void resume(const cid& piece_id) {
    if (auto waited = waiting_.extract(piece_id)) {
      pending_.merge(waited.mapped());
      mark(objects_key);
    }
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == scan_key)
      return scan();
    return key == objects_key ? update_objects() : verify_piece(key);
  }

  task<nothing> scan() {
    WEIR_AWAIT(auto found, run_blocking(pool_lane::read, std::bind_front(objects_that_may_end, env())));
    pending_.merge(found);
    mark(objects_key);
    co_return nothing{};
  }

  std::vector<object_id> take_step() {
    const auto state = newest();
    std::vector<object_id> step;
    for (std::uint64_t count = 0; !pending_.empty() && step.size() < max_step_objects && count < max_step_contents;) {
      step.push_back(std::move(pending_.extract(pending_.begin()).value()));
      const auto object = state->find<replicated_object>(step.back());
      if (!object) // the commit reads it again, and fails
        break;
      count += *object ? count_of((*object)->value) : 1;
    }
    return step;
  }

  task<nothing> update_objects() {
    const auto step = take_step();
    bool changes = false;
    const auto build = [this, &step, &changes](const records::reader& state) {
      auto t = end_replication(state, step);
      changes = t && !t->empty();
      return t;
    };
    updating_ = true;
    WEIR_AWAIT_RESULT(const auto committed, commit(build));
    updating_ = false;
    if (!committed) {
      pending_.insert(step.begin(), step.end());
      co_return committed.error();
    }
    if (changes)
      crash_point("cluster.unregistered");
    if (!pending_.empty())
      mark(objects_key);
    co_return nothing{};
  }

  result<transaction_builder> end_replication(const records::reader& state, const std::vector<object_id>& step) {
    transaction_builder t;
    block_needs needs{*env().cluster, state};
    std::map<object_id, departure> departures;
    for (const auto& id : step)
      WEIR_CHECK(kind_of(id) == object_kind::piece ? end_piece(state, id, t)
                                                   : find_departures(state, needs, id, departures, t));
    for (const auto& [id, leaving] : departures)
      WEIR_CHECK(is_batch(id) ? remove_from_batch(state, id, leaving.contents, leaving.reason, t)
                              : stop_replicating(state, id, leaving.reason, t));
    return t;
  }

  static status end_piece(const records::reader& state, const object_id& id, transaction_builder& t) {
    WEIR_TRY(const auto p, state.find<piece>(cid_of(name_of(id))));
    if (!p || p->value.local)
      return {};
    t.must_be_unchanged(*p);
    return stop_replicating(state, id, "the piece has no local copy", t);
  }

  status find_departures(const records::reader& state, block_needs& needs, const object_id& id,
                         std::map<object_id, departure>& departures, transaction_builder& t) {
    WEIR_TRY(const auto ids, contents_of(state, id));
    WEIR_TRY(const auto object, is_batch(id) || is_replicated(state, id) ? id : find_object_of_content(state, ids[0]));
    if (!is_replicated(state, object))
      return {};
    for (const auto& name : ids) {
      WEIR_TRY(const auto c, state.find<content>(name));
      const bool is_local = c && c->value.local && c->value.state != content_state::removed;
      WEIR_TRY(const bool leaves, is_local ? have_pieces_taken_over(state, needs, name, object) : true);
      if (!leaves)
        continue;
      if (c)
        t.must_be_unchanged(*c);
      auto& leaving = departures[object];
      leaving.contents.insert(name);
      leaving.reason = is_local ? "its pieces are replicated" : "offloaded or removed";
    }
    return {};
  }

  /// The release check for the blocks of a content. Its object waits for each piece that lacks copies, or else for each
  /// that must be verified.
  result<bool> have_pieces_taken_over(const records::reader& state, block_needs& needs, const content_id& id,
                                      const object_id& object) {
    WEIR_TRY(auto pieces, complete_pieces_of(state, id));
    WEIR_TRY(const auto lacking, needs.first_without_copies(pieces));
    if (lacking)
      waiting_[*lacking].insert(object);
    if (lacking || pieces.empty())
      return false;
    std::erase_if(pieces, [this](const cid& p) { return verified_.contains(p); });
    for (const auto& p : pieces) {
      waiting_[p].insert(object);
      if (unverified_.insert(p).second) {
        to_verify_.push_back(p);
        for (const auto* key : verifier_keys)
          mark(key);
      }
    }
    return pieces.empty();
  }

  /// A failed check is no error of the service, because it is normal while a member is down.
  task<nothing> verify_piece(const std::string& key) {
    if (to_verify_.empty())
      co_return nothing{};
    const auto id = to_verify_.front();
    to_verify_.pop_front();
    mark(key);
    ++verifying_;
    WEIR_AWAIT_RESULT(const auto passed, verify_holders(id));
    --verifying_;
    if (passed) {
      verified_.insert(id);
      expire_verification(id);
    }
    run_after(self(), env().commits.timer, passed ? std::chrono::seconds{0} : verification_retry, [this, id] {
      unverified_.erase(id);
      resume(id);
    });
    co_return nothing{};
  }

  task<nothing> verify_holders(const cid& id) const {
    const auto state = newest();
    std::vector<member_id> holders;
    WEIR_TRY(const auto members, holders_of(*env().cluster, *state, piece_object(id)));
    holders.reserve(members.size());
    for (const auto& m : members)
      holders.push_back(m.id);
    WEIR_TRY(const auto found, state->find<replicated_object>(piece_object(id)));
    const auto object = found ? found->value : replicated_object{};
    return verify_copies(self(), *env().cluster, object, holders);
  }

  /// A result stays valid while other pieces are being verified, because a content may span them.
  void expire_verification(const cid& id) {
    run_after(self(), env().commits.timer, verification_validity, [this, id] {
      verifying_ > 0 || updating_ || !pending_.empty() ? expire_verification(id) : void(verified_.erase(id));
    });
  }

  bool caught_up_ = false, updating_ = false;
  std::set<object_id> pending_;                ///< "content/ID" stands for that content alone, even if it is in a batch
  std::map<cid, std::set<object_id>> waiting_; ///< the objects whose contents wait for each piece
  std::set<cid> verified_, unverified_; ///< pieces that have just passed the release check, and those that wait for it
  std::deque<cid> to_verify_;
  std::size_t verifying_ = 0;
};

} // namespace

std::shared_ptr<service> make_leader_registrar() {
  return std::make_shared<leader_registrar>();
}

} // namespace weir::cluster
