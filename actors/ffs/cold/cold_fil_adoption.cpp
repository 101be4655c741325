// Blocks that are here without a content become one, so that deals can be made of it.
#include "actors/ffs/cold/cold_fil_state.hpp"
#include "actors/ffs/hot/tenant_access.hpp"
#include "actors/ffs/patience.hpp"
#include "actors/store/content/adopt.hpp"
#include "actors/store/content/changes.hpp"
#include "actors/store/content/upload.hpp"
#include "actors/support/types.hpp"
#include "messages/support/log.hpp"

namespace weir::ffs {

namespace {

using adopter_actor = caf::typed_actor<caf::replies_to<atom::start, content_id, cid>::with<content>,
                                       caf::replies_to<atom::abort, content_id>::with<nothing>>;

status let_go_of(block_ledger& ledger, const content_id& id) {
  WEIR_TRY([[maybe_unused]] auto dropped, ledger.release(id));
  return ledger.finish_upload(id);
}

/// Holds and verifies a whole DAG, or lets go of it: long, so on a thread of its own.
adopter_actor::behavior_type adopter(adopter_actor::pointer self, std::shared_ptr<block_ledger> ledger, const domain& d,
                                     const instance_id& tenant) {
  return {[self, ledger, d, tenant](atom::start, const content_id& id, const cid& root) -> caf::result<content> {
            self->quit();
            auto go_on = [&d]() -> status {
              return d.stopping->load() ? status{fail(errc::shutting_down, "The node is stopping.")} : status{};
            };
            if (auto allowed = check_tenant_dag(d.commits.records, ledger->blocks(), tenant, root, go_on); !allowed)
              return to_caf(allowed.error());
            return reply(adopt(*ledger, id, root, go_on));
          },
          [self, ledger](atom::abort, const content_id& id) -> caf::result<nothing> {
            self->quit();
            return reply(let_go_of(*ledger, id));
          }};
}

adopter_actor start_adopter(cold_fil_state& of, const instance_id& tenant = {}) {
  return of.d.detach ? of.self->spawn<caf::detached>(adopter, of.parts.ledger, of.d, tenant)
                     : of.self->spawn(adopter, of.parts.ledger, of.d, tenant);
}

} // namespace

/// Hot but never stored by a content, or staged long ago: what is here becomes one.
void cold_fil_state::adopt_blocks(waiter_ptr w) {
  content_id id{d.world.uuid()};
  self->request(start_adopter(*this, w->wish.instance), walk_time, atom::start_v, id, w->wish.cid)
      .then([this, w](content made) { commit_adopted(w, std::move(made)); },
            [this, w](const caf::error& e) { finish(w, from_caf(e)); });
}

void cold_fil_state::commit_adopted(waiter_ptr w, content made) {
  made = make_content(made.id, {owner_of(w->wish.instance), w->wish.cid.text()},
                      {made.cid, made.size, made.dag_size, made.blocks, made.files}, d.clock->now(), d.world.wall());
  auto build = [this, made](const records::reader& newest) { return weir::create(newest, d.records(), made); };
  d.commits.commit(self, build, [this, w, id = made.id](const status& s) {
    if (!s) {
      not_adopted(id, s.error());
      finish(w, s.error());
      return;
    }
    if (auto done = adopted(*parts.ledger, id); !done)
      spdlog::warn("content {}: cleanup after the commit failed: {}", id.value, to_string(done.error()));
    if (!w->over)
      with_content(w, id);
  });
}

/// Its record was refused. Of a node that stops nobody knows: the next start looks.
void cold_fil_state::not_adopted(const content_id& id, const error& why) {
  if (why.code == errc::shutting_down)
    return;
  self->request(start_adopter(*this), walk_time, atom::abort_v, id)
      .then([](nothing) {},
            [id](const caf::error& e) {
              spdlog::warn("content {}: cannot release its blocks; they are kept until the next start: {}", id.value,
                           to_string(from_caf(e)));
            });
}

} // namespace weir::ffs
