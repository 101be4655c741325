#include "actors/store/content/upload_actor.hpp"

#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/content/changes.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

struct upload_state {
  explicit upload_state(upload_actor::pointer self) : self{self} {}

  result<imported_file> close(const close_file& f) {
    if (!f.abandon)
      return session->close(f.file);
    WEIR_CHECK(session->abandon(f.file));
    return imported_file{};
  }

  result<referred_file> refer(const refer_file& f) {
    return f.more == 0 ? session->refer(f.path, f.file) : session->refer_more(f.more);
  }

  /// An upload that the quota or a full disk has refused gives its blocks and its reservation back at once, and answers
  /// every later request with that error.
  template <class Step>
  auto admitted(const Step& step) -> decltype(step()) {
    if (!refusal)
      return refusal.error();
    auto outcome = step();
    refusal = session->admitted();
    if (refusal)
      return outcome;
    release_blocks();
    session = std::make_unique<upload_session>(*ledger, order.id, *room); // discards uncommitted blocks
    return refusal.error();
  }

  void release_blocks() {
    room->release();
    if (auto dropped = session->drop(); !dropped)
      spdlog::warn("upload {}: cannot release its blocks; they are kept until the next start: {}", order.id.value,
                   to_string(dropped.error()));
  }

  /// Whoever asks again while it is under way gets the same answer.
  caf::typed_response_promise<content> commit() {
    auto promise = self->make_response_promise<content>();
    asking.push_back(promise);
    if (committing)
      return promise;
    auto dag = admitted([this] { return session->finish(); });
    if (!dag) {
      fail_commit(dag.error());
      return promise;
    }
    committing = true;
    crash_point("content.before_commit");
    auto record = make_content(order.id, order.what, *dag, d.clock->now(), d.world.wall());
    auto build = [this, record](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(auto t, create(newest, d.records(), record));
      if (!t.empty())
        WEIR_CHECK(cluster::replicate_content(d, newest, record, t));
      return t;
    };
    commit_options options;
    options.patient = false;                   // the sender is told at once, and may send again
    options.blocked = [this](const error& e) { // the cluster has lost its majority; the commit stays pending
      for (auto& waiting : std::exchange(asking, {}))
        waiting.deliver(to_caf(e));
    };
    d.commits.commit(
        self, build,
        [this, record](const status& s) {
          if (!s) {
            fail_commit(s.error());
            return;
          }
          crash_point("content.after_commit");
          if (auto finished = ledger->finish_upload(order.id); !finished)
            spdlog::warn("upload {}: cleanup after the commit failed: {}", order.id.value, to_string(finished.error()));
          cluster::await_acknowledgement(self, d, record.id, [this, record](const status& copied) {
            for (auto& promise : asking)
              copied ? promise.deliver(record) : promise.deliver(to_caf(copied.error()));
            self->quit();
          });
        },
        options);
    return promise;
  }

  void fail_commit(const error& e) {
    committing = false;
    if (e.code != errc::precondition)
      room->release();
    for (auto& promise : std::exchange(asking, {}))
      promise.deliver(to_caf(e));
    if (e.code == errc::precondition)
      return; // a file is still open: the sender can close it
    if (cluster::may_commit_later(d, e))
      return self->quit(); // the next start releases the blocks if there is no record
    release_blocks();
    self->quit();
  }

  /// Once its record is on the way nobody else may drop it.
  status abort() {
    if (committing)
      return fail(errc::precondition, "The upload is being committed and cannot be aborted.", order.id.value);
    room->release();
    auto s = session->drop();
    self->quit();
    return s;
  }

  static constexpr const char* name = "upload";
  upload_actor::pointer self;
  domain d;
  std::shared_ptr<block_ledger> ledger;
  upload_order order;
  std::optional<accounts::reservation> room;
  std::unique_ptr<upload_session> session;
  status refusal;
  std::vector<caf::typed_response_promise<content>> asking; ///< for the content
  bool committing = false;
};

upload_actor::behavior_type upload(self_of<upload_actor, upload_state> self, domain d,
                                   std::shared_ptr<block_ledger> ledger, upload_order order) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.ledger = std::move(ledger);
  state.order = std::move(order);
  upload_limits limits{state.order.limits.open_files, state.order.limits.max_size, state.order.limits.max_name,
                       state.order.limits.pack_after, state.order.limits.referred_at_once};
  auto cancel = [address = self->address(), id = upload_id{state.order.id.value}] {
    // cast: the weak pointer is to this actor
    if (const auto worker = caf::actor_cast<upload_actor>(address))
      caf::anon_send(worker, atom::abort_v, id);
  };
  state.room.emplace(state.d.commits.records, state.order.what.owner, state.order.id, cancel);
  state.session = std::make_unique<upload_session>(*state.ledger, state.order.id, *state.room, limits);
  auto run = [self](const auto& step) { return reply(self->state.admitted(step)); };
  return {
      [run, self](const open_file& f) { return run([&] { return self->state.session->open(f.path, f.car, f.root); }); },
      [run, self](const write_file& w) { return run([&] { return self->state.session->write(w.file, w.data); }); },
      [run, self](const close_file& f) { return run([&] { return self->state.close(f); }); },
      [run, self](const refer_file& f) { return run([&] { return self->state.refer(f); }); },
      [run, self](const add_symlink& s) {
        return run([&] { return self->state.session->add_symlink(s.path, s.target); });
      },
      [self](const add_folder& f) { return reply(self->state.session->add_folder(f.path)); },
      [run, self](const add_batch& b) { return run([&] { return self->state.session->add(b); }); },
      [self](atom::commit, const upload_id&) { return self->state.commit(); },
      [self](atom::abort, const upload_id&) { return reply(self->state.abort()); },
  };
}

} // namespace

upload_actor spawn_upload(caf::actor_system& system, const domain& d, std::shared_ptr<block_ledger> ledger,
                          upload_order order) {
  if (d.detach)
    return system.spawn<caf::detached>(upload, d, std::move(ledger), std::move(order));
  return system.spawn(upload, d, std::move(ledger), std::move(order));
}

} // namespace weir
