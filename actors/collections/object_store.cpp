#include "actors/collections/object_store.hpp"

#include "actors/accounts/limits.hpp"
#include "actors/collections/object_writer.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "storage/hash/digest.hpp"

#include <map>

namespace weir::collections {

namespace {

constexpr accounts::place_limits writer_places{.shared = 128, .per_owner = 64};
/// For small objects that are not committed yet.
constexpr accounts::place_limits small_object_places{.shared = 4096, .per_owner = 4096};

struct object_store_state {
  explicit object_store_state(object_store_actor::pointer self) : self{self} {}

  struct small_object {
    put_small_object request;
    caf::typed_response_promise<collection_entry> answer;
    content_id id;
    weir::cid cid;
  };

  caf::result<collection_entry> put(const put_small_object& request) {
    if (request.data->size() > max_chunk)
      return to_caf(fail(errc::too_large, "The object is too large for one message.", {}, std::to_string(max_chunk)));
    const auto& owner = request.object.owner;
    if (const auto place =
            accounts::check_place(owner, uncommitted.count(owner), uncommitted.size(), small_object_places,
                                  "Too many objects are waiting to be written. Try again later.");
        !place)
      return to_caf(place.error());
    uncommitted.insert(owner);
    auto answer = self->make_response_promise<collection_entry>();
    waiting.push_back({request, answer, content_id{services.d.world.uuid()},
                       cid::v1(codec::raw, hash_code::sha2_256, sha2_256(*request.data))});
    if (waiting.size() == 1)
      self->send(object_store_actor{self}, atom::flush_v); // after the objects that are in the mailbox
    return answer;
  }

  status write_blocks(const std::vector<small_object>& objects) const {
    auto& ledger = *services.ledger;
    const auto writer = ledger.blocks().writer();
    for (const auto& object : objects) {
      WEIR_CHECK(ledger.start_upload(object.id));
      WEIR_CHECK(ledger.hold(object.id, object.cid));
      WEIR_CHECK(writer->put(object.cid, *object.request.data));
    }
    WEIR_CHECK(writer->commit());
    return ledger.sync();
  }

  void flush() {
    const auto objects = std::exchange(waiting, {});
    const auto written = write_blocks(objects);
    for (const auto& object : objects) {
      auto finish = [this, answer = object.answer,
                     owner = object.request.object.owner](const result<collection_entry>& outcome) {
        uncommitted.erase(uncommitted.find(owner));
        deliver(answer, outcome);
      };
      if (!written) {
        services.release(object.id);
        finish(written.error());
        continue;
      }
      const auto size = object.request.data->size();
      services.commit(self, object.id, {object.cid, size, size, 1, 1}, object.request.object, finish);
    }
  }

  result<opened_object> open(const owner_id& owner) {
    const auto of_owner = std::ranges::count_if(writers, [&](const auto& writer) { return writer.second == owner; });
    WEIR_CHECK(accounts::check_place(owner, static_cast<std::size_t>(of_owner), writers.size(), writer_places,
                                     "Too many large objects are being written at once. Try again later."));
    auto writer = spawn_object_writer(self->system(), services, owner);
    self->monitor(writer);
    writers.emplace(writer, owner);
    return opened_object{std::move(writer)};
  }

  static constexpr const char* name = "object_store";
  object_store_actor::pointer self;
  object_services services;
  std::vector<small_object> waiting;
  std::multiset<owner_id> uncommitted; ///< the owner of each small object
  std::map<object_writer_actor, owner_id> writers;
};

object_store_actor::behavior_type object_store(self_of<object_store_actor, object_store_state> self,
                                               const object_services& services) {
  prepare(self);
  self->state.services = services;
  self->set_down_handler([self](const caf::down_msg& down) {
    std::erase_if(self->state.writers, [&](const auto& writer) { return writer.first.address() == down.source; });
  });
  self->set_exit_handler([self](const caf::exit_msg& exit) {
    for (const auto& writer : self->state.writers)
      self->send_exit(writer.first, exit.reason);
    self->quit(exit.reason);
  });
  return {
      [self](const put_small_object& request) { return self->state.put(request); },
      [self](const open_object& request) { return reply(self->state.open(request.owner)); },
      [self](atom::flush) { self->state.flush(); },
  };
}

} // namespace

} // namespace weir::collections

namespace weir {

object_store_actor spawn_object_store(caf::actor_system& system, const domain& d,
                                      const std::shared_ptr<block_ledger>& ledger,
                                      const std::shared_ptr<collections::multipart_store>& multiparts) {
  const collections::object_services services{d, ledger, multiparts};
  if (d.detach)
    return system.spawn<caf::detached>(collections::object_store, services);
  return system.spawn(collections::object_store, services);
}

} // namespace weir
