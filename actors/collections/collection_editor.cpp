#include "actors/collections/collection_editor.hpp"

#include "actors/accounts/usage.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "storage/records/transaction_batch.hpp"

#include <deque>

namespace weir::collection_editing {

constexpr std::size_t max_waiting = 16'384;
/// A transaction takes no further edit once it has this many mutations.
constexpr std::size_t max_batch_mutations = 1024;

struct editor_state {
  explicit editor_state(collection_editor_actor::pointer self) : self{self} {}

  struct pending_edit {
    build_transaction build;
    caf::typed_response_promise<nothing> answer;
    status built{};
  };

  caf::result<nothing> add(const edit_collections& edit) {
    if (waiting.size() >= max_waiting)
      return to_caf(fail(errc::overloaded, "Too many changes to collections are waiting. Try again later.", {},
                         std::to_string(max_waiting)));
    auto answer = self->make_response_promise<nothing>();
    waiting.push_back({edit.build, answer});
    if (waiting.size() == 1)
      self->send(collection_editor_actor{self}, atom::flush_v); // after the edits that are in the mailbox
    return answer;
  }

  /// Every edit passes here, so each is checked against its owner's limits after the edits before it.
  result<transaction_builder> charged(const records::reader& state, const build_transaction& edit) const {
    WEIR_TRY(auto t, edit(state));
    WEIR_CHECK(accounts::charge(state, *commits.records, t));
    return t;
  }

  /// The first try decides which edits belong to the transaction.
  result<transaction_builder> build(const records::reader& newest) {
    records::transaction_batch batch{newest};
    const bool first_try = taken == 0;
    for (std::size_t i = 0; first_try ? i < waiting.size() && batch.mutations() < max_batch_mutations : i < taken;
         ++i) {
      waiting[i].built = batch.add(charged(batch, waiting[i].build));
      taken = std::max(taken, i + 1);
    }
    return std::move(batch).take();
  }

  /// An edit's own error also waits for the commit, because it may follow from the edits before it.
  void finish(const status& committed) {
    for (; taken > 0; --taken, waiting.pop_front()) {
      auto& edit = waiting.front();
      if (const auto& outcome = committed ? edit.built : committed)
        edit.answer.deliver(nothing{});
      else
        edit.answer.deliver(to_caf(outcome.error()));
    }
    if (!waiting.empty())
      self->send(collection_editor_actor{self}, atom::flush_v);
  }

  void flush() {
    commits.commit(
        self, [this](const records::reader& newest) { return build(newest); },
        [this](const status& committed) { finish(committed); }, {.patient = false});
  }

  static constexpr const char* name = "collection_editor";
  collection_editor_actor::pointer self;
  committer commits;
  std::deque<pending_edit> waiting; ///< a flush is due or under way unless this is empty
  std::size_t taken = 0;            ///< how many of them are being committed
};

collection_editor_actor::behavior_type behavior(self_of<collection_editor_actor, editor_state> self,
                                                const committer& commits) {
  prepare(self);
  self->state.commits = commits;
  return {
      [self](const edit_collections& edit) { return self->state.add(edit); },
      [self](atom::flush) { self->state.flush(); },
  };
}

} // namespace weir::collection_editing

namespace weir {

collection_editor_actor spawn_collection_editor(caf::actor_system& system, const domain& d) {
  return system.spawn(collection_editing::behavior, d.commits);
}

} // namespace weir
