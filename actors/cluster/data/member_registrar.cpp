// Registers the contents and pieces that this member has and that no object replicates, and releases the blocks of
// contents that no longer need an object.
#include "actors/cluster/data/block_copies.hpp"
#include "actors/cluster/data/replica_registrar.hpp"
#include "actors/model/replicas/batches.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/holdings/pieces/moves.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "actors/store/member_copies/piece_copies.hpp"
#include "actors/support/subscription.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::cluster {

namespace {

/// What this member has without an object. Any thread may use it.
struct unregistered_copies {
  /// The evictor releases the blocks of a content that is not local. A holder without a record is a pin or an upload.
  result<bool> has_local_content(const records::reader& state, const content_id& id) const {
    WEIR_TRY(const bool has_object, is_content_replicated(state, id));
    if (has_object || !shelf->ledger().holds_anything(id))
      return false;
    WEIR_TRY(const auto c, state.find<content>(id));
    return c && c->value.local;
  }

  bool has_piece(const records::reader& state, const piece& p) const {
    return p.local && !is_replicated(state, piece_object(p.cid)) && shelf->has_whole(p)
           && shelf->known_good(p.cid).value_or(true);
  }

  /// Reads the holders of the ledger, and so nothing of the contents that their pieces have taken over. It blocks.
  result<std::set<object_id>> scan() const {
    const auto state = d.look();
    std::set<object_id> found;
    WEIR_CHECK(state->each<piece>([&](const stored<piece>& p) {
      if (has_piece(*state, p.value))
        found.insert(piece_object(p.value.cid));
      return !*d.stopping;
    }));
    for (content_id holder; !*d.stopping;) {
      WEIR_TRY(holder, shelf->ledger().next_holder(holder));
      if (holder.value.empty())
        break;
      WEIR_TRY(const bool is_unregistered, has_local_content(*state, holder));
      if (is_unregistered)
        found.insert(content_object(holder));
    }
    return found;
  }

  /// It blocks.
  status release(const std::vector<object_id>& objects) const {
    const auto lock = shelf->lock_moves();
    const auto moves = shelf->moves();
    const auto state = d.look();
    std::vector<content_id> ids;
    for (const auto& id : objects) {
      if (kind_of(id) != object_kind::content)
        continue;
      WEIR_TRY(const auto moving, count_moves(moves, *state, content_id{name_of(id)}));
      if (moving == 0)
        ids.emplace_back(name_of(id));
    }
    return release_member_blocks(d, shelf->ledger(), ids);
  }

  status register_piece(const records::reader& state, const cid& id, transaction_builder& t) const {
    WEIR_TRY(const auto p, state.find<piece>(id));
    if (!p || !has_piece(state, p->value))
      return {};
    t.must_be_unchanged(*p);
    return replicate_piece(*d.cluster, state, p->value, t);
  }

  result<transaction_builder> register_all(const records::reader& state, const std::vector<object_id>& objects) const {
    transaction_builder t;
    block_needs needs{*d.cluster, state};
    std::vector<content> contents;
    for (const auto& object : objects) {
      const content_id id{name_of(object)};
      if (kind_of(object) == object_kind::piece) {
        WEIR_CHECK(register_piece(state, cid_of(id.value), t));
      } else if (shelf->ledger().holds_anything(id)) {
        WEIR_TRY(auto c, state.find<content>(id));
        WEIR_TRY(const bool is_needed, c ? needs(c->value) : false);
        if (c && is_needed)
          contents.push_back(std::move(c->value));
      }
    }
    WEIR_CHECK(replicate_contents(d, state, contents, t));
    return t;
  }

  domain d;
  std::shared_ptr<piece_shelf> shelf;
};

class member_registrar : public service {
public:
  explicit member_registrar(std::shared_ptr<piece_shelf> shelf)
      : service{{.events = followed(), .parallel = 2, .retries = {}, .contents = content_events::per_set}},
        copies_{{}, std::move(shelf)} {}

private:
  static constexpr std::size_t max_step = 256;
  /// All objects share one key, so that they share commits and a release never overlaps a registration.
  static constexpr const char *scan_key = "scan", *objects_key = "objects";

  static std::vector<event_kind> followed() {
    using enum event_kind;
    return {content_stored,   content_restored,   content_requeued,  content_failed, content_packed,
            piece_built,      piece_restored,     piece_placed,      store_damaged,  replica_stored,
            replica_released, allocation_changed, allocation_removed};
  }

  status start(const records::reader& /* state */) override {
    copies_.d = env();
    when_caught_up(self(), env(), [this] {
      caught_up_ = true;
      mark(scan_key);
    });
    return {};
  }

  void on_event(const event& e) override {
    if (!caught_up_)
      return;
    const auto name = to_string(e.kind);
    const object_id object{e.subject};
    if (name.starts_with("allocation.")) {
      for (const auto& id : contents_that_left(e))
        add(content_object(id));
    } else if (name.starts_with("content.")) {
      if (!consider_contents(*newest(), e))
        mark(scan_key);
    } else if (!name.starts_with("replica.")) {
      consider_piece(*newest(), cid_of(e.subject), e.kind == event_kind::store_damaged);
    } else if (kind_of(object) == object_kind::piece) {
      consider_piece(*newest(), cid_of(name_of(object)), false);
    } else if (kind_of(object) == object_kind::content && !is_batch(object)) {
      consider(*newest(), content_id{name_of(object)});
    }
  }

  status consider_contents(const records::reader& state, const event& e) {
    if (records::group_of_key(e.subject).value.empty()) {
      consider(state, content_id{e.subject});
      return {};
    }
    WEIR_TRY(const auto set, records::find_set(state, e.subject));
    // The transaction that stores a group registers all of its members, and packing gives no member new blocks.
    const bool adds_no_copy = e.kind == event_kind::content_stored || e.kind == event_kind::content_packed;
    if (!set && !adds_no_copy)
      mark(scan_key); // its members are in other groups by now
    WEIR_TRY(const bool has_object, set&& adds_no_copy ? is_content_replicated(state, set->sample.id) : false);
    if (!set || !set->sample.local || has_object)
      return {};
    WEIR_TRY(const auto ids, records::member_ids(state, *set));
    for (const auto& id : ids)
      consider(state, id);
    return {};
  }

  void consider_piece(const records::reader& state, const cid& id, bool with_contents) {
    if (id.empty())
      return;
    if (!is_replicated(state, piece_object(id)))
      add(piece_object(id));
    if (!with_contents)
      return;
    const auto keys = state.keys<records::piece_contents>(id);
    if (!keys)
      return mark(scan_key);
    for (const auto& key : *keys)
      consider(state, std::get<1>(key));
  }

  void consider(const records::reader& state, const content_id& id) {
    const auto is_unregistered = copies_.has_local_content(state, id);
    if (!is_unregistered)
      mark(scan_key); // the scan reads it again, and fails
    else if (*is_unregistered)
      add(content_object(id));
  }

  void add(const object_id& id) {
    if (pending_.insert(id).second)
      mark(objects_key);
  }

  task<nothing> reconcile(const std::string& key) override { return key == scan_key ? scan() : update_pending(); }

  task<nothing> scan() {
    WEIR_AWAIT(auto found, run_blocking(pool_lane::read, std::bind_front(&unregistered_copies::scan, copies_)));
    pending_.merge(found);
    mark(objects_key);
    co_return nothing{};
  }

  task<nothing> update_pending() {
    std::vector<object_id> step;
    while (!pending_.empty() && step.size() < max_step)
      step.push_back(std::move(pending_.extract(pending_.begin()).value()));
    if (step.empty())
      co_return nothing{};
    WEIR_AWAIT_RESULT(auto updated, update(step));
    if (!updated)
      pending_.insert(step.begin(), step.end());
    else if (!pending_.empty())
      mark(objects_key);
    co_return updated;
  }

  task<nothing> update(const std::vector<object_id>& step) {
    WEIR_AWAIT_CHECK(run_blocking(pool_lane::file, std::bind_front(&unregistered_copies::release, copies_, step)));
    bool changes = false;
    const auto build = [this, &step, &changes](const records::reader& state) {
      auto t = copies_.register_all(state, step);
      changes = t && !t->empty();
      return t;
    };
    WEIR_AWAIT_CHECK(commit(build));
    if (changes)
      crash_point("cluster.registered");
    co_return nothing{};
  }

  unregistered_copies copies_;
  bool caught_up_ = false;
  std::set<object_id> pending_; ///< of pieces and single contents
};

} // namespace

std::shared_ptr<service> make_replica_registrar(std::shared_ptr<piece_shelf> shelf, registrar_role role) {
  if (role == registrar_role::leader)
    return make_leader_registrar();
  return std::make_shared<member_registrar>(std::move(shelf));
}

} // namespace weir::cluster
