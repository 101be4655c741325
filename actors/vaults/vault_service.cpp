#include "actors/vaults/vault_service.hpp"

#include "actors/buckets/requests.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/vaults/vault_access.hpp"
#include "actors/support/chain_view.hpp"
#include "actors/support/subscription.hpp"
#include "actors/vaults/vault_creation.hpp"
#include "actors/vaults/vault_filler.hpp"

#include <algorithm>
#include <map>

namespace weir::vaults {

namespace {

/// No vault can have these names.
constexpr const char *buckets_item = "/buckets", *holders_item = "/holders";
/// A piece costs no fee in a vault, so an upload waits only this long for others to share it.
constexpr std::chrono::milliseconds max_open_bucket_time = std::chrono::minutes{10};

/// Sets `archive_settings::needs_vault`.
status record_holders(const records::reader& state, bool has_vault, bool has_network, transaction_builder& t) {
  WEIR_TRY(const auto found, state.find<archive_settings>(archive_settings::key));
  auto after = found ? found->value : archive_settings{};
  const bool is_needed = has_vault && (after.has_left_network || (!has_network && !is_node_read_only(state)));
  if (std::exchange(after.needs_vault, is_needed) == is_needed)
    return {};
  found ? t.update(*found, after) : t.create(after);
  t.say(event_kind::archive_changed, "holders", {},
        {records::fact("holders", std::string{is_needed ? "vaults" : "providers"})});
  return {};
}

/// The records of a vault's pieces that it no longer needs, and its parts before the newest base.
result<prunable_files> find_prunable_files(const domain& env, const vault& record) {
  prunable_files found;
  const auto state = env.look();
  WEIR_TRY(const auto all, state->list<piece>());
  for (const auto& p : all) {
    WEIR_TRY(const auto file, state->find<stored_piece>({p.value.cid, record.name}));
    if (file && p.value.state == piece_state::retired)
      found = {found.count + 1, found.size + file->value.size};
  }
  WEIR_TRY(const auto store, env.vaults->open(record));
  WEIR_TRY(const auto parts, list_parts(*store));
  for (const auto& part :
       std::ranges::subrange{parts.begin(), std::ranges::find_last(parts, true, &part_file::is_base).begin()})
    found = {found.count + 1, found.size + part.size};
  return found;
}

result<records::stored<vault>> get_vault(const records::reader& state, const std::string& name) {
  WEIR_TRY(auto found, state.find<vault>(name));
  if (!found)
    return fail(errc::not_found, "There is no vault with this name. `weir vault ls` lists them.", name);
  return *std::move(found);
}

/// Removes the records of some pieces, and with the last of them the vault's.
result<transaction_builder> remove_vault_records(const records::reader& state, const std::string& name, bool& is_done) {
  WEIR_TRY(const auto record, get_vault(state, name));
  transaction_builder t;
  std::size_t count = 0;
  WEIR_CHECK(state.each<stored_piece>([&](const records::stored<stored_piece>& row) {
    if (row.value.vault == name && ++count <= max_changed_pieces)
      t.erase(row.value);
    return count <= max_changed_pieces;
  }));
  is_done = count <= max_changed_pieces;
  if (is_done)
    t.remove(record).say(event_kind::vault_removed, name);
  return t;
}

/// An item is a vault's name, `buckets_item` or `holders_item`.
class vault_service final : public service {
public:
  vault_service(std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher, std::filesystem::path data)
      : service{{.events = {event_kind::bucket_complete, event_kind::bucket_problem, event_kind::piece_built,
                            event_kind::piece_restored, event_kind::collection_changed, event_kind::payments_resumed,
                            event_kind::bucket_created, event_kind::piece_retired, event_kind::vault_changed,
                            event_kind::archive_changed},
                 .parallel = max_vaults + 2,
                 .contents = content_events::per_set}},
        shelf_{std::move(shelf)}, fetcher_{std::move(fetcher)}, data_{std::move(data)} {
    serve(&vault_service::add);
    serve(&vault_service::remove);
    serve(&vault_service::sync);
    serve(&vault_service::check);
    serve(&vault_service::prune);
    serve(&vault_service::check_files);
    serve(&vault_service::on_failed_read);
  }

private:
  status start(const records::reader& state) override {
    mark(holders_item);
    return state.each<vault>([this](const records::stored<vault>& row) { begin_filling(row.value.name); });
  }

  void begin_filling(const std::string& name) {
    const auto link = provider_link::through(self()->system(), fetcher_, env().stopping);
    fillers_[name] =
        std::make_shared<vault_filler>(*this, name, std::make_shared<vault_session>(env(), shelf_, link, data_));
    mark(name);
  }

  /// The folder's record of a network decides, so that a start without `--chain` changes nothing.
  bool has_network() const {
    std::error_code unknown;
    return env().has_chain() || std::filesystem::exists(data_ / "network", unknown) || unknown;
  }

  /// Without providers a piece costs no fee, and nothing else would close the buckets after a run.
  bool closes_buckets() const {
    const auto is_needed = needs_vault(*newest());
    return is_needed && *is_needed;
  }

  void on_event(const event& e) override {
    using enum event_kind;
    if (e.kind == archive_changed || e.kind == payments_resumed)
      mark(holders_item);
    const bool is_run_end =
        e.kind == collection_changed && !fact_of(e, "run").empty() && fact_of(e, "state") != "unfinished";
    if (fillers_.empty() || (e.kind == collection_changed && !is_run_end))
      return;
    if (e.kind == bucket_created) {
      if (closes_buckets())
        mark_at(buckets_item, unix_ms{now().value + max_open_bucket_time.count()});
    } else if (e.kind == vault_changed) {
      for (const auto& [name, filler] : fillers_)
        if (name != e.subject && fact_of(e, "attached") == "true") // it may have what the others lack
          filler->retry();
    } else if (is_run_end && closes_buckets()) {
      has_run_ended_ = true;
      mark(buckets_item);
    } else if (e.kind == bucket_complete && may_overflow_) {
      mark(buckets_item);
    } else if (e.kind != archive_changed || !fact_of(e, "holders").empty()) {
      wake_all(is_run_end || e.kind == bucket_complete);
    }
  }

  void wake_all(bool wants_part) {
    for (const auto& [name, filler] : fillers_)
      filler->wake(wants_part);
  }

  task<nothing> update_holders() {
    const auto build = [this](const records::reader& state) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const bool has_vault, has_vaults(state));
      WEIR_CHECK(record_holders(state, has_vault, has_network(), t));
      return t;
    };
    WEIR_AWAIT_CHECK(commit(build));
    if (closes_buckets() && env().world.chain)
      env().world.chain->forget();
    if (closes_buckets())
      mark(buckets_item);
    co_return nothing{};
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == holders_item) {
      WEIR_AWAIT_CHECK(update_holders());
    } else if (key == buckets_item && current_epoch() == no_epoch) {
      mark_at(key, epoch{0});
    } else if (key == buckets_item) {
      const bool wants_part = std::exchange(has_run_ended_, false) || may_overflow_;
      WEIR_AWAIT_RESULT(const auto closed, close_buckets());
      wake_all(wants_part);
      co_return closed;
    } else if (const auto found = fillers_.find(key); found != fillers_.end()) {
      const auto filler = found->second; // it may be removed during the pass
      WEIR_AWAIT_CHECK(filler->run());
    }
    co_return nothing{};
  }

  /// A bucket with a schedule keeps it.
  task<nothing> close_buckets() {
    WEIR_AWAIT_CHECK(ask(await_assignments{}));
    std::vector<bucket> open;
    may_overflow_ = false;
    WEIR_CO_CHECK(newest()->each<bucket>([&](const records::stored<bucket>& row) {
      may_overflow_ = may_overflow_ || (row.value.state == bucket_state::init && row.value.ready == bucket_ready::size);
      if (row.value.ready == bucket_ready::open && row.value.count != 0 && row.value.every == 0)
        open.push_back(row.value);
    }));
    for (const auto& b : open) {
      const close_bucket_request request{{b.owner, b.id, {}, false}};
      WEIR_AWAIT_RESULT(const auto closed, ask(request));
      if (!closed && closed.error().code != errc::precondition) // it was closed or emptied meanwhile
        co_return closed.error();
    }
    co_return nothing{};
  }

  task<vault_view> add(const request_context& c, const add_vault_request& q) {
    const auto create = [d = env(), data = data_, q] { return create_vault(d, data, q); };
    WEIR_AWAIT(auto created, c.run_blocking(pool_lane::transfer, create));
    auto after = created.record;
    const auto build = [&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto known, state.find<vault>(q.name));
      if (known.has_value() != created.is_known)
        return fail(errc::already_exists, "A vault has this name already.", q.name);
      transaction_builder t;
      if (known) { // it keeps its settings and what is known of its files
        after = known->value;
        std::tie(after.place, after.id, after.shares_disk) =
            std::tie(created.record.place, created.record.id, created.record.shares_disk);
        after.endpoint = created.record.endpoint;
        after.reads_versions = created.record.reads_versions;
        after.allows_plain = created.record.allows_plain;
        after.device = after.inode = 0;
        after.failed = now();
      }
      (known ? t.update(*known, after) : t.create(after))
          .say(event_kind::vault_changed, q.name, {}, {records::fact("holders", std::string{"vaults"})});
      WEIR_TRY(const auto history, state.find<catalog_state>(catalog_state::key));
      if (!history) // the node has no network, or no catalog with providers
        t.create(catalog_state{1, env().world.uuid()});
      WEIR_CHECK(record_holders(state, true, has_network(), t));
      return t;
    };
    if (const auto ended = fillers_.extract(q.name))
      ended.mapped()->cancel();
    WEIR_AWAIT_RESULT(const auto committed, c.commit(build));
    if (newest()->get<vault>(q.name))
      begin_filling(q.name);
    WEIR_CO_CHECK(committed);
    mark(holders_item);
    WEIR_AWAIT(auto view, view_of(c, after));
    view.warnings = std::move(created.warnings);
    view.protection = std::move(created.protection);
    co_return view;
  }

  static task<vault_view> view_of(const request_context& c, const vault& record) {
    return c.run_blocking(pool_lane::read, [state = c.newest(), record] { return vault_view::of(*state, record); });
  }

  task<nothing> remove(const request_context& c, const remove_vault_request& q) {
    const auto decide = [d = env(), q]() -> status {
      const auto state = d.look();
      WEIR_CHECK(get_vault(*state, q.name));
      return to_status(release_gate(d, *state).vault(q.name, q.is_forced));
    };
    WEIR_AWAIT_CHECK(c.run_blocking(pool_lane::read, decide));
    bool is_done = false;
    const auto build = [&](const records::reader& state) { return remove_vault_records(state, q.name, is_done); };
    if (const auto ended = fillers_.extract(q.name))
      ended.mapped()->cancel();
    result<nothing> removed = nothing{};
    while (removed && !is_done) {
      WEIR_AWAIT_RESULT(removed, c.commit(build));
    }
    if (newest()->get<vault>(q.name) && !fillers_.contains(q.name))
      begin_filling(q.name);
    mark(holders_item);
    co_return removed;
  }

  task<vault_view> request_work(const request_context& c, std::string name, std::function<void(vault&)> change) {
    vault after;
    const auto build = [&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto before, get_vault(state, name));
      after = before.value;
      change(after);
      transaction_builder t;
      t.update(before, after).say(event_kind::vault_changed, name);
      return t;
    };
    WEIR_AWAIT_CHECK(c.commit(build));
    if (!fillers_.contains(name)) // the outcome of its addition was unknown
      begin_filling(name);
    fillers_.at(name)->start_over();
    WEIR_AWAIT(auto view, view_of(c, after));
    co_return view;
  }

  task<vault_view> sync(const request_context& c, const sync_vault_request& q) {
    WEIR_CO_CHECK(get_vault(*newest(), q.name));
    if (current_epoch() != no_epoch && !is_node_read_only(*newest())) // else what is packed is still copied
      WEIR_AWAIT_CHECK(close_buckets());
    const auto count = [at = current_epoch(), takes_over = q.takes_over](vault& v) {
      ++v.syncs.requested;
      v.sync_at = at;
      if (takes_over && !v.foreign_part.empty())
        v.accepted_part = v.foreign_part;
    };
    WEIR_AWAIT(auto view, request_work(c, q.name, count));
    co_return view;
  }

  task<vault_view> check(const request_context& c, const check_vault_request& q) {
    return request_work(c, q.name, [](vault& v) {
      ++v.checks.requested;
      v.damaged = 0;
    });
  }

  task<prunable_files> prune(const request_context& c, const prune_vault_request& q) {
    WEIR_CO_TRY(const auto found, get_vault(*newest(), q.name));
    const auto& v = found.value;
    if (v.keeps_all)
      co_return fail(errc::precondition, "The vault was added with --keep-all, so nothing is deleted in it.", q.name);
    if (is_node_paused(*newest()))
      co_return fail(errc::precondition, awaits_resume);
    if (!v.is_attached || v.is_read_only)
      co_return fail(errc::precondition, "The vault cannot be pruned now. " + v.problem.message, q.name);
    WEIR_AWAIT(const auto files,
               c.run_blocking(pool_lane::transfer, [d = env(), v] { return find_prunable_files(d, v); }));
    if (q.is_dry_run)
      co_return files;
    if (closes_buckets()) // for the contents that are being repacked
      WEIR_AWAIT_CHECK(close_buckets());
    WEIR_AWAIT_CHECK(request_work(c, q.name, [](vault& after) { ++after.prunes.requested; }));
    co_return files;
  }

  task<nothing> check_files(const request_context& /* c */, const check_vault_files& q) {
    WEIR_CO_TRY(const auto files, files_of_piece(*newest(), q.piece));
    const auto began = now();
    std::vector<task<nothing>> checks;
    for (const auto& file : files)
      if (const auto found = fillers_.find(file.vault); found != fillers_.end())
        checks.push_back(found->second->check(q.piece));
    for (auto& each : checks) {
      WEIR_AWAIT_CHECK(std::move(each));
    }
    const auto state = newest();
    WEIR_CO_TRY(const auto after, files_of_piece(*state, q.piece));
    std::string why;
    for (const auto& file : after) {
      WEIR_CO_TRY(const auto holder, get_vault(*state, file.vault));
      const bool was_read = file.checked >= began && holder.value.is_attached;
      if (was_read && !file.is_damaged)
        co_return nothing{};
      why += (why.empty() ? "Vault " : " Vault ") + file.vault + ": "
             + (file.is_damaged ? "Its file is damaged." : holder.value.problem.message);
    }
    co_return fail(errc::unreachable, why.empty() ? "No vault has the piece." : why, q.piece.text());
  }

  task<nothing> on_failed_read(const request_context& /* c */, const report_failed_read& q) {
    const auto found = fillers_.find(q.vault);
    return found == fillers_.end() ? task<nothing>{nothing{}} : found->second->check(q.piece);
  }

  std::shared_ptr<piece_shelf> shelf_;
  fetcher_actor fetcher_;
  std::filesystem::path data_;
  std::map<std::string, std::shared_ptr<vault_filler>> fillers_;
  bool has_run_ended_ = false; ///< since the buckets were last closed
  bool may_overflow_ = false;  ///< a full bucket was being packed then, which can leave contents to its successor
};

} // namespace

std::shared_ptr<service> make_vault_service(std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher,
                                            std::filesystem::path data) {
  return std::make_shared<vault_service>(std::move(shelf), std::move(fetcher), std::move(data));
}

} // namespace weir::vaults
