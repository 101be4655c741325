#include "actors/cluster/data/replica_registrar.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/cluster/copies/piece_copies.hpp"
#include "actors/cluster/copies/release_check.hpp"
#include "actors/cluster/objects/data_replicas.hpp"
#include "actors/content/release_gate.hpp"
#include "actors/support/subscription.hpp"
#include "storage/support/crash_point.hpp"

#include <deque>
#include <set>

namespace weir::cluster {

namespace {

/// What the records of an object must say. Any thread may use it.
struct registration_rules {
  /// Gets a local content whose pieces have enough copies, and returns whether its blocks may stop being replicated.
  using handover = std::function<result<bool>(const content_id&)>;

  status apply(const records::reader& state, const object_id& id, transaction_builder& t, const handover& on) const {
    if (is_replicated(state, id) != is_leader)
      return {};
    return kind_of(id) == object_kind::piece ? apply_to_piece(state, id, t) : apply_to_content(state, id, t, on);
  }

  status apply_to_piece(const records::reader& state, const object_id& id, transaction_builder& t) const {
    WEIR_TRY(const auto p, state.find<piece>(cid_of(name_of(id))));
    if (!p)
      return {};
    t.must_be_unchanged(*p);
    if (is_leader)
      return p->value.local ? status{} : stop_replicating(state, id, "the piece has no local copy", t);
    if (!p->value.local || !shelf->has_whole(p->value) || !shelf->known_good(p->value.cid).value_or(true))
      return {};
    return replicate_piece(*d.cluster, state, p->value, t);
  }

  status apply_to_content(const records::reader& state, const object_id& id, transaction_builder& t,
                          const handover& on) const {
    const content_id name{name_of(id)};
    if (!is_leader && !shelf->ledger().holds_anything(name))
      return {};
    WEIR_TRY(const auto c, state.get<content>(name));
    WEIR_TRY(const bool needed, needs_block_replicas(*d.cluster, state, c.value));
    if (needed)
      return is_leader ? status{} : replicate_content(d, state, c.value, t);
    // The evictor releases the blocks of a content that is not local.
    WEIR_TRY(const bool releasable, c.value.local ? on(name) : result<bool>{true});
    if (!is_leader || !releasable)
      return {};
    t.must_be_unchanged(c);
    return stop_replicating(state, id, c.value.local ? "its pieces are replicated" : "offloaded or removed", t);
  }

  /// It changes nothing. An error counts as work, so that a pass reports it.
  bool needs_work(const records::reader& state, const object_id& id) const {
    transaction_builder t;
    bool handed_over = false;
    return !apply(state, id, t, [&](const content_id&) { return handed_over = true; }) || !t.empty() || handed_over;
  }

  /// Returns the objects that need work. It blocks.
  result<std::set<object_id>> scan() const {
    const auto state = d.look();
    std::set<object_id> found;
    const auto visit = [&](const object_id& id) {
      if (needs_work(*state, id))
        found.insert(id);
      return !*d.stopping;
    };
    if (is_leader) {
      for (const auto* prefix : {"content/", "piece/"})
        WEIR_CHECK(state->each<replicated_object>([&](const stored<replicated_object>& o) { return visit(o.value.id); },
                                                  {prefix, {}}));
    } else {
      WEIR_CHECK(state->each<piece>([&](const stored<piece>& p) { return visit(piece_object(p.value.cid)); }));
      WEIR_CHECK(state->each<content>([&](const stored<content>& c) { return visit(content_object(c.value.id)); }));
    }
    return found;
  }

  /// Releases this member's blocks of the contents that pieces have taken over. It blocks.
  status release_blocks(const std::vector<object_id>& batch) const {
    const auto release = [this](const content_id& name) -> result<bool> {
      WEIR_TRY(const auto decision, release_gate(d, *d.look()).member_blocks(name));
      if (!decision.permit)
        return false;
      WEIR_CHECK(shelf->ledger().release_copy(*decision.permit, name));
      crash_point("cluster.blocks_released");
      return true;
    };
    status outcome;
    for (const auto& id : batch)
      if (transaction_builder unused; !*d.stopping)
        if (auto applied = apply(*d.look(), id, unused, release); !applied)
          outcome = std::move(applied);
    return outcome;
  }

  domain d;
  std::shared_ptr<piece_shelf> shelf;
  bool is_leader = false;
};

class replica_registrar : public service {
public:
  replica_registrar(std::shared_ptr<piece_shelf> shelf, bool is_leader)
      : service{{.events = followed(), .parallel = 2 + verifier_keys.size(), .retries = {}}}, rules_{{},
                                                                                                     std::move(shelf),
                                                                                                     is_leader} {}

private:
  static constexpr std::size_t max_batch = 256;
  static constexpr std::chrono::seconds verification_retry{5}, verification_validity{10};
  /// All objects share one key, so that they share commits and a release never overlaps a registration.
  static constexpr const char *scan_key = "scan", *objects_key = "objects";
  /// Each verifies one piece at a time.
  static constexpr std::array verifier_keys{"verifier 1", "verifier 2"};

  static std::vector<event_kind> followed() {
    using enum event_kind;
    return {content_stored, content_restored, content_requeued, content_offloaded, content_removed, content_failed,
            content_packed, piece_built,      piece_restored,   piece_offloaded,   piece_placed,    store_damaged,
            replica_stored, replica_released, member_changed,   member_failed,     member_removed};
  }

  status start(const records::reader& /* state */) override {
    rules_.d = env();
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
    if (name.starts_with("member.")) { // the number of copies that can be reached has changed
      if (rules_.is_leader)
        mark(scan_key);
    } else if (name.starts_with("content.")) {
      consider(*state, content_object(content_id{e.subject}));
    } else if (name.starts_with("replica.")) {
      const object_id id{e.subject};
      if (kind_of(id) != object_kind::pin)
        consider(*state, id);
      if (kind_of(id) == object_kind::piece && rules_.is_leader)
        consider_contents_of(*state, cid_of(name_of(id)));
    } else if (const auto id = cid_of(e.subject); !id.empty()) {
      consider(*state, piece_object(id));
      if (e.kind == event_kind::store_damaged)
        consider_contents_of(*state, id);
    }
  }

  void consider_contents_of(const records::reader& state, const cid& piece_id) {
    if (const auto keys = state.keys<records::piece_contents>(piece_id))
      for (const auto& key : *keys)
        consider(state, content_object(std::get<1>(key)));
  }

  void consider(const records::reader& state, const object_id& id) {
    if (rules_.needs_work(state, id) && pending_.insert(id).second)
      mark(objects_key);
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == scan_key)
      return scan();
    return key == objects_key ? update_objects() : verify_piece(key);
  }

  task<nothing> scan() {
    WEIR_AWAIT(auto found, run_blocking(pool_lane::read, std::bind_front(&registration_rules::scan, rules_)));
    pending_.merge(found);
    mark(objects_key);
    co_return nothing{};
  }

  task<nothing> update_objects() {
    std::vector<object_id> batch;
    while (!pending_.empty() && batch.size() < max_batch)
      batch.push_back(std::move(pending_.extract(pending_.begin()).value()));
    updating_ = true;
    WEIR_AWAIT_RESULT(auto updated, update(batch));
    updating_ = false;
    if (!updated)
      pending_.insert(batch.begin(), batch.end());
    else if (!pending_.empty())
      mark(objects_key);
    co_return updated;
  }

  task<nothing> update(const std::vector<object_id>& batch) {
    if (!rules_.is_leader && !batch.empty())
      WEIR_AWAIT_CHECK(
          run_blocking(pool_lane::file, std::bind_front(&registration_rules::release_blocks, rules_, batch)));
    bool changes = false;
    const auto build = [this, &batch, &changes](const records::reader& state) -> result<transaction_builder> {
      const auto check = [&](const content_id& id) {
        return rules_.is_leader ? are_pieces_verified(state, id) : false;
      };
      transaction_builder t;
      for (const auto& id : batch)
        WEIR_CHECK(rules_.apply(state, id, t, check));
      changes = !t.empty();
      return t;
    };
    WEIR_AWAIT_CHECK(commit(build));
    if (changes)
      rules_.is_leader ? crash_point("cluster.unregistered") : crash_point("cluster.registered");
    co_return nothing{};
  }

  /// The release check for the blocks of a packed content. Queues the pieces that have not passed it.
  result<bool> are_pieces_verified(const records::reader& state, const content_id& id) {
    WEIR_TRY(const auto places, places_of(state, id));
    bool all = true;
    for (const auto& part : places.parts) {
      if (verified_.contains(part.piece))
        continue;
      all = false;
      if (unverified_.insert(part.piece).second) {
        to_verify_.push_back(part.piece);
        for (const auto* key : verifier_keys)
          mark(key);
      }
    }
    return all;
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
      consider_contents_of(*newest(), id);
    });
    co_return nothing{};
  }

  task<nothing> verify_holders(const cid& id) const {
    const auto state = newest();
    std::vector<member_id> holders;
    for (const auto& m : holders_of(*env().cluster, *state, piece_object(id)).value_or({}))
      holders.push_back(m.id);
    const auto object = state->get<replicated_object>(piece_object(id)).value_or({}).value;
    return verify_copies(self(), *env().cluster, object, holders);
  }

  /// A result stays valid while other pieces are being verified, because a content may span them.
  void expire_verification(const cid& id) {
    run_after(self(), env().commits.timer, verification_validity, [this, id] {
      verifying_ > 0 || updating_ || !pending_.empty() ? expire_verification(id) : void(verified_.erase(id));
    });
  }

  registration_rules rules_;
  bool caught_up_ = false, updating_ = false;
  std::set<object_id> pending_;
  std::set<cid> verified_, unverified_; ///< pieces that have just passed the release check, and those that wait for it
  std::deque<cid> to_verify_;
  std::size_t verifying_ = 0;
};

} // namespace

std::shared_ptr<service> make_replica_registrar(std::shared_ptr<piece_shelf> shelf, registrar_role role) {
  return std::make_shared<replica_registrar>(std::move(shelf), role == registrar_role::leader);
}

} // namespace weir::cluster
