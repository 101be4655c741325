#include "actors/store/content/content.hpp"

#include "actors/model/accounts/limits.hpp"
#include "actors/model/checks/requests.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/gate/unshown_words.hpp"
#include "actors/model/pieces/borrowed.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/store/content/changes.hpp"
#include "actors/store/content/locked_copies.hpp"
#include "actors/store/content/upload_actor.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/directory.hpp"
#include "actors/support/timer.hpp"
#include "messages/support/log.hpp"
#include "messages/types/ffs.hpp"

#include <algorithm>

namespace weir {

namespace {

using changed_content = caf::typed_response_promise<content>;

constexpr std::chrono::minutes drop_time{15};

/// A lock on a version in a collection also protects the copies of its content.
status check_copies_unlocked(const records::reader& state, const content_id& id, const clock_reading& now,
                             const char* refusal) {
  const auto unlocked = collections::check_no_locks(state, id, now);
  if (unlocked || unlocked.error().code != errc::forbidden)
    return unlocked;
  return fail(errc::forbidden, std::string{refusal} + " " + unlocked.error().message, unlocked.error().value);
}

struct content_actor_state {
  explicit content_actor_state(content_actor::pointer self) : self{self} {}

  status check_room(const owner_id& owner) const {
    auto most = owner == owner_id{"local"} ? options.uploads : std::min(options.uploads, options.uploads_of_one);
    auto theirs = static_cast<std::size_t>(
        std::ranges::count_if(uploads, [&](auto& each) { return each.second.owner == owner; }));
    return accounts::check_place(owner, theirs, uploads.size(), {options.uploads, most},
                                 "Too many uploads are open. Commit or abort some, or try again later.");
  }

  result<upload_id> open(const open_upload& wanted) {
    WEIR_CHECK(check_room(wanted.owner));
    WEIR_CHECK(check_name(wanted.name, options.max_name));
    if (wanted.copies == 0 || wanted.copies > options.max_copies)
      return fail(errc::invalid_argument,
                  "The number of copies must be between 1 and " + std::to_string(options.max_copies) + ".",
                  std::to_string(wanted.copies), std::to_string(options.max_copies));
    WEIR_CHECK(check_bucket(wanted));
    content_id id{d.world.uuid()};
    WEIR_CHECK(ledger->start_upload(id));
    auto worker = spawn_upload(self->system(), d, ledger, {id, wanted, options});
    self->monitor(worker);
    uploads.emplace(id.value, open_one{worker, wanted.owner, looks});
    d.health().set_queued(uploads.size());
    look_later();
    return upload_id{id.value};
  }

  /// Half of `options.idle` apart, so an upload ends after once to one and a half times that.
  void look_later() {
    if (!uploads.empty() && !std::exchange(looking, true))
      run_after(self, d.commits.timer, options.idle / 2, [this] { look(); });
  }
  /// Whoever opened them may be gone: their places and blocks are for others.
  void look() {
    looking = false;
    ++looks;
    for (auto& [id, one] : uploads)
      if (looks - one.used > 2)
        self->request(one.worker, drop_time, atom::abort_v, upload_id{id})
            .then([id = id](nothing) { spdlog::info("upload {} was aborted: it was idle for too long", id); },
                  [](const caf::error&) {}); // it is being committed
    look_later();
  }

  status check_bucket(const open_upload& wanted) const {
    if (wanted.bucket_name.empty())
      return {};
    bool open = false;
    WEIR_CHECK(d.look()->each<bucket>([&](const stored<bucket>& b) {
      open = b.value.name == wanted.bucket_name && b.value.owner == wanted.owner && b.value.ready == bucket_ready::open;
      return !open;
    }));
    if (!open)
      return fail(errc::not_found, "There is no open bucket with this name. Create one with `weir bucket create`.",
                  wanted.bucket_name);
    return {};
  }

  template <class T, class Message>
  caf::result<T> pass_on(const upload_id& id, const Message& m) {
    auto found = uploads.find(id.value);
    if (found == uploads.end())
      return to_caf(fail(errc::not_found, "There is no such upload.", id.value));
    found->second.used = looks;
    return self->delegate(found->second.worker, m);
  }
  template <class T, class Atom>
  caf::result<T> pass_on(const upload_id& id, Atom verb, const upload_id& same) {
    auto found = uploads.find(id.value);
    if (found == uploads.end())
      return to_caf(fail(errc::not_found, "There is no such upload.", id.value));
    found->second.used = looks;
    return self->delegate(found->second.worker, verb, same);
  }

  /// An upload actor that died without its commit leaves blocks that nobody needs.
  void ended(const caf::down_msg& down) {
    for (auto i = uploads.begin(); i != uploads.end(); ++i)
      if (i->second.worker.address() == down.source) {
        content_id id{i->first};
        uploads.erase(i);
        d.health().set_queued(uploads.size());
        auto record = d.look()->find<content>(id);
        if (down.reason && record && !*record && !ledger->release(id))
          spdlog::warn("upload {}: cannot release its blocks; they are kept until the next start", id.value);
        return;
      }
  }

  template <class Build>
  changed_content commit(Build build) {
    auto promise = self->make_response_promise<content>();
    commit(std::move(build), promise);
    return promise;
  }
  template <class Build>
  void commit(Build build, changed_content promise) {
    auto out = std::make_shared<content>();
    d.commits.commit(
        self, [build, out](const records::reader& newest) { return build(newest, *out); },
        [promise, out](const status& s) mutable { s ? promise.deliver(*out) : promise.deliver(to_caf(s.error())); },
        {.patient = false});
  }

  /// Providers must first show that they return the data, unless the offload is forced or would change nothing.
  caf::result<content> checked_offload(const offload_content& wanted) {
    auto build = [wanted](const records::reader& newest, content& out) { return offload(newest, wanted, out); };
    content current;
    auto planned = build(*d.look(), current);
    if (!planned)
      return to_caf(planned.error());
    if (planned->empty())
      return current;
    if (const auto allowed = check_words_for_offload(*d.look(), wanted.id); !allowed)
      return to_caf(allowed.error());
    if (wanted.force) {
      const auto unlocked =
          check_copies_unlocked(*d.look(), wanted.id, clock_reading{d}, "The offload cannot skip the retrieval check.");
      if (!unlocked)
        return to_caf(unlocked.error());
      return commit(build);
    }
    auto promise = self->make_response_promise<content>();
    d.directory->ask(self, check_content_copies::service, {}, check_content_copies{wanted.id})
        .then([this, build, promise](const result<nothing>& confirmed) mutable {
          if (confirmed)
            commit(build, promise);
          else
            promise.deliver(to_caf(confirmed.error()));
        });
    return promise;
  }

  caf::result<content> restore(const restore_content& wanted) {
    const auto has_sources = can_fetch ? result<bool>{true} : vaults::has_vaults(*d.look());
    if (!has_sources)
      return to_caf(has_sources.error());
    if (!*has_sources)
      return to_caf(fail(errc::no_network, "No chain is configured. Start the node with --devnet or --chain URL."));
    (void)note_borrowed(d.records(), wanted.id, false); // it is wanted here
    auto promise = self->make_response_promise<content>();
    d.directory->ask(self, restore_local_content::service, {}, restore_local_content{wanted})
        .then([promise](const result<content>& restored) mutable {
          restored ? promise.deliver(*restored) : promise.deliver(to_caf(restored.error()));
        });
    return promise;
  }

  static constexpr const char* name = "content";
  content_actor::pointer self;
  domain d;
  std::shared_ptr<block_ledger> ledger;
  bool can_fetch = false;
  content_options options;
  struct open_one {
    upload_actor worker;
    owner_id owner;
    std::uint64_t used; ///< the look before it was sent something
  };
  std::map<std::string, open_one> uploads;
  std::uint64_t looks = 0;
  bool looking = false; ///< a look is due
};

content_actor::behavior_type content_behavior(self_of<content_actor, content_actor_state> self, domain d,
                                              std::shared_ptr<block_ledger> ledger, bool can_fetch,
                                              content_options options) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.ledger = std::move(ledger);
  state.can_fetch = can_fetch;
  state.options = options;
  self->set_down_handler([self](const caf::down_msg& down) { self->state.ended(down); });
  // Uploads end with their parent.
  self->set_exit_handler([self](const caf::exit_msg& e) {
    for (auto& [id, one] : self->state.uploads)
      self->send_exit(one.worker, e.reason);
    self->quit(e.reason);
  });
  return {
      [self](const open_upload& m) { return reply(self->state.open(m)); },
      [self](const open_file& m) { return self->state.pass_on<file_ticket>(m.upload, m); },
      [self](const write_file& m) { return self->state.pass_on<nothing>(m.upload, m); },
      [self](const close_file& m) { return self->state.pass_on<imported_file>(m.upload, m); },
      [self](const refer_file& m) { return self->state.pass_on<referred_file>(m.upload, m); },
      [self](const add_symlink& m) { return self->state.pass_on<nothing>(m.upload, m); },
      [self](const add_folder& m) { return self->state.pass_on<nothing>(m.upload, m); },
      [self](const add_batch& m) { return self->state.pass_on<nothing>(m.upload, m); },
      [self](atom::commit verb, const upload_id& id) { return self->state.pass_on<content>(id, verb, id); },
      [self](atom::abort verb, const upload_id& id) { return self->state.pass_on<nothing>(id, verb, id); },
      [self](const change_content& m) {
        return self->state.commit([m, limits = self->state.options, time = clock_reading{self->state.d}](
                                      auto& s, auto& out) { return change_unless_locked(s, m, limits, time, out); });
      },
      [self](const offload_content& m) { return self->state.checked_offload(m); },
      [self](const restore_content& m) { return self->state.restore(m); },
      [self](const remove_content& m) {
        auto now = self->state.d.clock->now();
        const clock_reading time{self->state.d};
        return self->state.commit([m, now, time](auto& s, auto& out) { return remove(s, m, now, time, out); });
      },
  };
}

} // namespace

content_actor spawn_content(caf::actor_system& system, domain d, std::shared_ptr<block_ledger> ledger, bool can_fetch,
                            content_options options) {
  // This runs before the actors that are spawned later can begin an upload, which would look like an abandoned one. In
  // a cluster that is behind, the records of the uploads may still arrive, and a later start removes the rest.
  if (!d.cluster || d.cluster->caught_up)
    if (auto dropped = ledger->drop_leftovers(*d.look()); !dropped)
      d.health().report("cannot remove the blocks of abandoned uploads", dropped.error());
  return system.spawn(content_behavior, std::move(d), std::move(ledger), can_fetch, options);
}

} // namespace weir
