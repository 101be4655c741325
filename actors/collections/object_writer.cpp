#include "actors/collections/object_writer.hpp"

#include "actors/collections/entries.hpp"
#include "actors/collections/object_folders.hpp"
#include "actors/collections/requests.hpp"
#include "actors/model/contents/entry_chunker.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/holdings/room_requests.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "actors/store/member_copies/dag_copy.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/request.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/directory.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::collections {

namespace {

/// A shorter hold counts as this long, which limits their number.
constexpr std::chrono::milliseconds min_hold{100};

struct object_writer_state {
  explicit object_writer_state(object_writer_actor::pointer self) : self{self} {}
  object_writer_state(const object_writer_state&) = delete;
  object_writer_state& operator=(const object_writer_state&) = delete;
  ~object_writer_state() {
    if (completing) // the store outlives a writer that is stopped
      services.multiparts->unlock(*completing);
  }

  /// Holds the chunk, and all later messages, while room is being made for it.
  void write_when_room(const chunk& data, caf::typed_response_promise<nothing> answer, bool may_hold = true) {
    const auto room = usable && data ? session->take_room(data->size()) : status{};
    if (room || !is_disk_wait(room.error()) || !may_hold || hold_left <= std::chrono::milliseconds{}) {
      const auto written = write(data);
      written ? answer.deliver(nothing{}) : answer.deliver(to_caf(written.error()));
      return;
    }
    const auto retry = [this, data, answer, begun = self->clock().now()](bool has_room) {
      hold_left -= std::max(min_hold, std::chrono::ceil<std::chrono::milliseconds>(self->clock().now() - begun));
      write_when_room(data, answer, has_room);
    };
    // Twice the chunk, because the room for packing this upload grows with it.
    self->request(services.d.directory->handle_of(check_upload_room::service), 2 * max_upload_hold,
                  service_request{{}, check_upload_room{2 * data->size(), hold_left}})
        .await([retry](const service_response&) { retry(true); }, [retry](const caf::error&) { retry(false); });
  }

  status write(const chunk& data) {
    if (usable)
      usable = session->write(file, data);
    if (!usable && session)
      release(); // before the sender is told, so that its next upload has the room
    return usable;
  }

  result<uploaded> finish_import() {
    if (!usable)
      return usable.error();
    WEIR_TRY([[maybe_unused]] const auto closed, session->close(file));
    return session->finish();
  }

  caf::typed_response_promise<collection_entry> commit(new_object object) {
    if (!chunker.empty())
      object.entry.headers.push_back({std::string{chunker_header}, chunker});
    auto answer = self->make_response_promise<collection_entry>();
    auto done = [this, answer](const result<collection_entry>& outcome) {
      room->release();
      const auto completes = std::exchange(completing, {});
      const bool ends_upload = completes && (outcome || services.multiparts->is_orphaned(*completes));
      if (completes && !ends_upload)
        services.multiparts->unlock(*completes);
      if (const auto discarded = ends_upload ? services.multiparts->discard(*completes) : status{}; !discarded)
        spdlog::warn("cannot discard a completed multipart upload: {}", to_string(discarded.error()));
      deliver(answer, outcome);
      self->quit();
    };
    committing = true;
    if (const auto dag = finish_import()) {
      services.commit(self, {services.finish(id, *dag, object)}).then([this, done](result<object_outcomes> committed) {
        services.await_replicas(self, *std::move(committed), [done](object_outcomes all) { done(all.entries.at(0)); });
      });
    } else {
      services.release(id);
      done(dag.error());
    }
    return answer;
  }

  result<multipart_part> store_part(const finish_part& request) {
    WEIR_TRY(const auto dag, finish_import());
    auto part = request.part;
    part.holder = id;
    part.cid = dag.cid;
    part.size = dag.size;
    part.modified = services.d.world.wall();
    WEIR_CHECK(services.multiparts->add_part(request.upload, part, *room));
    return part;
  }

  status append_parts(const complete_multipart& request) {
    for (const auto& part : request.parts) {
      if (services.d.stopping->load())
        return fail(errc::shutting_down, "The node is stopping.");
      WEIR_TRY(const auto current, parts_of(services.d.records(), request.upload.id, part.number - 1, 1));
      if (current.empty() || current[0].cid != part.cid)
        return fail(errc::conflict, "A part was replaced while the upload was being completed.",
                    std::to_string(part.number));
      WEIR_CHECK(session->append(file, part.cid, part.size));
    }
    return {};
  }

  caf::result<collection_entry> complete(const complete_multipart& request) {
    if (const auto locked = services.multiparts->lock(request.upload, id); !locked) {
      abort();
      return to_caf(locked.error());
    }
    completing = request.upload;
    if (usable)
      usable = append_parts(request);
    return commit(request.object);
  }

  status discard(const multipart_upload& upload) const {
    WEIR_CHECK(services.multiparts->lock(upload));
    return services.multiparts->discard(upload);
  }

  /// Holds the contents that are on other members, until this writer ends.
  status copy_entries(const records::reader& state, const collection_id& collection) const {
    cluster::temporary_blocks blocks{services.d, *services.ledger};
    status copied;
    auto visit = [&](const stored<collection_entry>& entry) {
      const auto target = state.get<content>(entry.value.content);
      return !target || (copied = blocks.borrow(target->value)).ok();
    };
    WEIR_CHECK(state.each<collection_entry>(visit, {records::encode_prefix(collection), {}}));
    return copied ? blocks.give_to(id) : copied;
  }

  result<collection_tree> tree_of(const collection_id& collection) {
    if (!usable)
      return usable.error();
    const auto state = services.d.look();
    if (services.d.cluster)
      WEIR_CHECK(copy_entries(*state, collection));
    WEIR_TRY(auto root, write_tree(*state, collection, *services.ledger, id, *room));
    return collection_tree{std::move(root)};
  }

  void abort() {
    if (committing)
      return;
    release();
    self->quit();
  }

  void release() {
    session.reset();
    room->release();
    services.release(id);
  }

  static constexpr const char* name = "object_writer";
  object_writer_actor::pointer self;
  object_services services;
  content_id id;
  std::optional<accounts::reservation> room;
  std::optional<upload_session> session;
  std::string chunker;
  std::uint32_t file = 0;                     ///< the only one of the session
  status usable;                              ///< the first error, which every later request gets
  std::optional<multipart_upload> completing; ///< the locked upload that the object is made of
  std::chrono::milliseconds hold_left = max_upload_hold;
  bool committing = false;
};

object_writer_actor::behavior_type object_writer(self_of<object_writer_actor, object_writer_state> self,
                                                 const object_services& services, const open_object& opened) {
  prepare(self);
  auto& state = self->state;
  state.services = services;
  state.id = content_id{services.d.world.uuid()};
  state.usable = services.ledger->start_upload(state.id);
  state.room.emplace(services.d.commits.records, opened.owner, state.id, [address = self->address()] {
    // cast: the weak pointer is to this actor
    if (const auto writer = caf::actor_cast<object_writer_actor>(address))
      caf::anon_send(writer, atom::abort_v);
  });
  state.session.emplace(*services.ledger, state.id, *state.room);
  state.chunker = opened.chunker;
  state.session->use_chunker(opened.chunker);
  state.file = state.session->open({})->file; // a new session always accepts its root file
  return {
      [self](const chunk& data) {
        auto answer = self->make_response_promise<nothing>();
        self->state.write_when_room(data, answer);
        return answer;
      },
      [self](const finish_object& request) { return self->state.commit(request.object); },
      [self](const finish_part& request) {
        auto part = self->state.store_part(request);
        part ? self->quit() : self->state.abort();
        return reply(std::move(part));
      },
      [self](const complete_multipart& request) { return self->state.complete(request); },
      [self](const abort_multipart& request) {
        self->state.abort();
        return reply(self->state.discard(request.upload));
      },
      [self](const write_collection_tree& request) { return reply(self->state.tree_of(request.id)); },
      [self](atom::abort) { self->state.abort(); },
  };
}

} // namespace

finished_object object_services::finish(const content_id& id, const uploaded& dag, new_object object) const {
  open_upload settings{object.owner, object.entry.path};
  std::ranges::replace_if(
      settings.name, [](unsigned char c) { return c < 0x20 || c == 0x7f; }, ' ');
  return {make_content(id, settings, dag, d.clock->now(), d.world.wall()), std::move(object)};
}

task<object_outcomes> object_services::commit(caf::scheduled_actor* self, std::vector<finished_object> objects) const {
  crash_point("object.before_commit");
  std::vector<content_id> ids, committed;
  ids.reserve(objects.size());
  for (const auto& finished : objects)
    ids.push_back(finished.made.id);
  WEIR_AWAIT_RESULT(auto answer,
                    d.directory->ask(self, service_ids::collections, {}, commit_objects_request{std::move(objects)}));
  if (!answer) // The contents may still be committed. The next start settles that.
    co_return object_outcomes{std::vector<result<collection_entry>>(ids.size(), answer.error())};
  crash_point("object.after_commit");
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (answer->entries[i])
      committed.push_back(std::move(ids[i]));
    else if (!cluster::may_commit_later(d, answer->entries[i].error()))
      release(ids[i]);
  }
  if (const auto finished = ledger->finish_uploads(committed); !finished)
    spdlog::warn("cleanup after the commit of {} objects failed: {}", committed.size(), to_string(finished.error()));
  co_return answer;
}

void object_services::await_replicas(caf::scheduled_actor* self, object_outcomes outcomes,
                                     const std::function<void(object_outcomes)>& done) const {
  std::vector<content_id> ids;
  for (const auto& entry : outcomes.entries)
    if (d.cluster && entry)
      ids.push_back(entry->content);
  if (ids.empty())
    return done(std::move(outcomes));
  auto finish = [all = std::make_shared<object_outcomes>(std::move(outcomes)),
                 done](const std::vector<status>& copied) {
    std::size_t next = 0;
    for (auto& entry : all->entries)
      if (const auto outcome = entry ? copied.at(next++) : status{}; !outcome)
        entry = outcome.error();
    done(std::move(*all));
  };
  cluster::await_acknowledgements(self, d, std::move(ids), finish);
}

void object_services::release(const content_id& id) const {
  if (const auto record = d.look()->find<content>(id); !record || *record)
    return;
  if (!ledger->release(id) || !ledger->finish_upload(id))
    spdlog::warn("object {}: cannot release its blocks; they are kept until the next start", id.value);
}

object_writer_actor spawn_object_writer(caf::actor_system& system, const object_services& services,
                                        const open_object& request) {
  if (services.d.detach)
    return system.spawn<caf::detached>(object_writer, services, request);
  return system.spawn(object_writer, services, request);
}

} // namespace weir::collections
