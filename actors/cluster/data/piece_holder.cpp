#include "actors/cluster/data/data_replicas.hpp"
#include "actors/cluster/data/holders.hpp"
#include "actors/deals/deal_records.hpp"
#include "actors/deals/maker/needs.hpp"
#include "actors/pieces/examiner.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "storage/commp/kernel.hpp"

namespace weir::cluster {

namespace {

constexpr std::chrono::minutes piece_fetch_timeout{48 * 60};

using piece_verifier_actor = caf::typed_actor<caf::replies_to<check_replica>::with<nothing>>;

status verify_piece_file(piece_shelf& shelf, const piece& p, const read_observer& on_read) {
  const auto step = std::min<std::uint64_t>(8 * commp::chunk_size, p.unpadded_size()); // what `is_piece` reads at once
  WEIR_TRY(const bool intact, is_piece(shelf.path_of(p.cid), p, [&] { return on_read(step); }));
  if (intact)
    return {};
  shelf.note_good(p.cid, std::nullopt); // the restorer then examines the file, and reports and repairs the damage
  return fail(errc::corrupt, "The piece file is damaged on this member.", p.cid.text());
}

/// Serves one request on a thread of its own.
piece_verifier_actor::behavior_type piece_verifier(piece_verifier_actor::pointer self,
                                                   const std::shared_ptr<piece_shelf>& shelf, const piece& p) {
  return {[self, shelf, p](const check_replica& request) {
    self->quit();
    return reply(verify_piece_file(*shelf, p, request.on_read));
  }};
}

struct piece_holder_state {
  explicit piece_holder_state(replica_holder_actor::pointer self) : self{self} {}

  /// The restorer asks the members first, and then the providers.
  caf::typed_response_promise<replica_size> fetch(const fetch_replica& request) {
    auto answer = self->make_response_promise<replica_size>();
    auto progress = std::make_shared<decltype(request.progress)>(request.progress);
    report_progress(progress);
    self->request(restorer, piece_fetch_timeout, atom::start_v, request.object.root)
        .then([answer, progress, size = request.object.size](nothing) mutable { answer.deliver(replica_size{size}); },
              [answer](const caf::error& e) mutable { answer.deliver(e); });
    return answer;
  }

  /// The restorer has timeouts of its own, so its fetch counts as making progress for as long as it runs.
  void report_progress(const std::weak_ptr<decltype(fetch_replica::progress)>& running) {
    if (const auto progress = running.lock(); progress && *progress) {
      ++**progress;
      run_after(self, d.commits.timer, std::chrono::seconds{1}, [this, running] { report_progress(running); });
    }
  }

  caf::result<nothing> check(const check_replica& request) const {
    const auto& id = request.object.root;
    const auto p = d.look()->find<piece>(id);
    if (!p)
      return to_caf(p.error());
    if (!*p || !shelf->has_whole((*p)->value) || !shelf->known_good(id).value_or(true))
      return to_caf(fail(errc::not_found, "The piece file is missing or damaged on this member.", id.text()));
    if (!request.on_read)
      return nothing{};
    return self->delegate(self->spawn<caf::detached>(piece_verifier, shelf, (*p)->value), request);
  }

  status release(const object_id& object) const {
    const auto state = d.look();
    if (!is_replicated(*state, object)) // the evictor decides, because this may be the last copy
      return {};
    WEIR_TRY(const auto id, cid::parse(name_of(object)));
    WEIR_TRY(const auto deals, deals_of_piece(*state, id));
    WEIR_CHECK(shelf->take_down(id, [&deals] { return std::ranges::none_of(deals, awaits_bytes); }));
    if (shelf->has_file(id))
      return fail(errc::precondition, "The piece file is in use, or a provider may be downloading it.", id.text());
    return {};
  }

  static constexpr const char* name = "piece_holder";
  replica_holder_actor::pointer self;
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  restorer_actor restorer;
};

replica_holder_actor::behavior_type piece_holder(self_of<replica_holder_actor, piece_holder_state> self,
                                                 const domain& d, const std::shared_ptr<piece_shelf>& shelf,
                                                 const restorer_actor& restorer) {
  prepare(self);
  self->state.d = d;
  self->state.shelf = shelf;
  self->state.restorer = restorer;
  return {
      [self](const fetch_replica& request) { return self->state.fetch(request); },
      [self](const release_replica& request) { return reply(self->state.release(request.id)); },
      [self](const check_replica& request) { return self->state.check(request); },
  };
}

} // namespace

replica_holder_actor spawn_piece_holder(caf::actor_system& system, const domain& d,
                                        const std::shared_ptr<piece_shelf>& shelf, const restorer_actor& restorer) {
  if (!d.detach)
    return system.spawn(piece_holder, d, shelf, restorer);
  return system.spawn<caf::detached>(piece_holder, d, shelf, restorer);
}

} // namespace weir::cluster
