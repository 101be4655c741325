#include "actors/datasets/dataset_rules.hpp"

#include "actors/datasets/piece_list_requests.hpp"
#include "actors/datasets/source_monitor.hpp"
#include "actors/datasets/source_rules.hpp"
#include "actors/datasets/sources.hpp"
#include "actors/model/datasets/collected_changes.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/pieces/options.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/model/warm/dataset_storage.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "storage/datasets/remote_source.hpp"
#include "storage/import/saved_patterns.hpp"
#include "storage/pieces/piece_tree.hpp"

namespace weir::datasets {

namespace {

/// Returns the choice to store. `off` is kept, so that a replication need not repeat it.
result<encryption_choice> decide_dataset_encryption(const records::reader& state, const archive_context* archive,
                                                    const dataset& wanted, encryption_choice choice) {
  if (wanted.is_public && choice == encryption_choice::on)
    return fail(errc::invalid_argument, "A public data set cannot be encrypted. Leave out `public` or `encryption`.");
  WEIR_TRY(const bool encrypts, resolves_to_encryption(state, archive, choice));
  if (wanted.is_public || !encrypts)
    return choice;
  if (const auto room = encrypted::max_plain_size(wanted.deal_size); wanted.max_size > room)
    return fail(errc::invalid_argument, "`minSize` and `maxSize` must leave room in `dealSize` for the encryption.",
                std::to_string(wanted.max_size), std::to_string(room));
  return encryption_choice::on;
}

status check_dataset_seed(const std::shared_ptr<archive_context>& archive) {
  if (!archive)
    return fail(errc::precondition, "Encryption needs the node's seed, and there is none.");
  return to_status(current_keys(*archive));
}

task<dataset> commit_dataset_state(const request_context& c, const std::string& name, dataset_state to,
                                   bool skip_unreadable) {
  WEIR_TRY(const auto set, visible_dataset(c.who, *c.newest(), name));
  return c.commit<dataset>([id = set.id, to, skip_unreadable](const records::reader& newest, dataset& after) {
    return change_state(newest, id, to, skip_unreadable, after);
  });
}

task<dataset> change_dataset(const request_context& c, const change_dataset_request& q) {
  return commit_dataset_state(c, q.id, q.state == "active" ? dataset_state::active : dataset_state::paused,
                              q.skip_unreadable);
}

task<nothing> remove_dataset(const request_context& c, const remove_dataset_request& q) {
  return commit_dataset_state(c, q.id, dataset_state::removed, false).map([](const dataset&) { return nothing{}; });
}

/// Adds the changed record to `t`.
status change_options(const records::reader& state, const std::string& id,
                      const std::function<void(dataset_options&)>& change, transaction_builder& t) {
  WEIR_TRY(const auto before, options_of(state, id));
  auto after = before;
  change(after);
  if (records::encode(after) != records::encode(before))
    t.put(after);
  return {};
}

task<nothing> flush_dataset(const request_context& c, const flush_dataset_request& q) {
  WEIR_TRY(const auto set, visible_dataset(c.who, *c.newest(), q.id));
  return c.commit(
      [id = set.id, time = c.now()](const records::reader& newest) { return flush_changes(newest, id, time); });
}

} // namespace

dataset_rules::dataset_rules(service_options options, std::shared_ptr<const dataset_backends> backends)
    : service{std::move(options)}, backends_{std::move(backends)} {
  serve(&dataset_rules::create);
  serve(&change_dataset);
  serve(&remove_dataset);
  serve(&flush_dataset);
  serve_piece_list_requests(*this);
  serve(&dataset_rules::rescan);
  serve(&dataset_rules::move_source);
  serve(&dataset_rules::prune);
  serve(&dataset_rules::is_source_missing);
  serve(&dataset_rules::repair);
}

task<std::string> dataset_rules::check_source(const std::string& path) const {
  return run_blocking(pool_lane::file, [d = env(), backends = backends_, path]() -> result<std::string> {
    auto own = allowed_dataset_source(*backends, path);
    if (own || !d.cluster || own.error().code == errc::invalid_argument)
      return own;
    WEIR_TRY(auto found, find_source_on_members(d, path, false));
    if (found)
      return *std::move(found);
    return own;
  });
}

task<dataset> dataset_rules::create(const request_context& c, const new_dataset_request& q) {
  WEIR_CO_CHECK(require_enabled(backends_->preparation, "deal_preparation_service"));
  auto wanted = q.wanted;
  wanted.id = env().world.uuid();
  wanted.created = now();
  if (wanted.owner.value.empty())
    wanted.owner = c.who.owner;
  auto options = q.options;
  options.dataset = wanted.id;
  options.preserve_mode = q.preserve_mode.value_or(true);
  WEIR_CO_TRY(const auto storage, resolve_storage(*newest(), env().archive.get(), wanted.owner, options.storage));
  WEIR_CO_TRY(const auto sizes, deal_sizes_for(*newest(), storage));
  wanted.deal_size = choose_deal_size(sizes, wanted, options.piece_size);
  WEIR_CO_CHECK(complete_request(wanted));
  WEIR_CO_CHECK(check_options(wanted, options));
  WEIR_CO_TRY(options.encryption,
              decide_dataset_encryption(*newest(), env().archive.get(), wanted, options.encryption));
  const auto check_seed = [archive = env().archive] { return check_dataset_seed(archive); };
  if (options.is_encrypted())
    WEIR_AWAIT_CHECK(run_blocking(pool_lane::file, check_seed));
  WEIR_AWAIT(wanted.path, check_source(wanted.path));
  WEIR_CO_TRY(options.exclude, excludes_to_save(options.exclude, q.wanted.path, wanted.path));
  const auto build = [&wanted, &options, &q](const records::reader& state) {
    auto t = create_dataset(state, wanted);
    if (t && !t->empty() && q.no_store)
      t->put(dataset_publication{wanted.id, true, {}, {}, {}, {}});
    if (t && !t->empty() && !options.is_default())
      t->put(options);
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build));
  co_return wanted;
}

task<dataset> dataset_rules::rescan(const request_context& c, const rescan_dataset_request& q) {
  WEIR_CO_TRY(auto set, visible_dataset(c.who, *newest(), q.id));
  WEIR_CO_CHECK(require_enabled(backends_->preparation, "deal_preparation_service"));
  if (set.path.empty())
    co_return fail(errc::precondition,
                   "The data set was rebuilt from its index and has no source. Name one with `weir prep move`.",
                   set.name);
  if (q.allow_empty && !q.drops_vanished)
    co_return fail(errc::invalid_argument, "`allowEmpty` needs `delete`.");
  WEIR_AWAIT_CHECK(check_source(set.path));
  WEIR_CO_TRY(const auto exclude, excludes_to_save(q.exclude.value_or(std::vector<std::string>{}), set.path, set.path));
  const auto apply_settings = [&q, &exclude](dataset_options& o) {
    o.exclude = q.exclude ? exclude : o.exclude;
    o.deletes_excluded = q.deletes_excluded.value_or(o.deletes_excluded);
    o.ignores_ctime = q.ignores_ctime.value_or(o.ignores_ctime);
  };
  WEIR_AWAIT_CHECK(c.commit([this, &q, &set, &apply_settings, id = set.id,
                             scan = set.scan + 1](const records::reader& state) -> result<transaction_builder> {
    const auto release = [&](const generation& g) -> result<std::optional<release_permit>> {
      if (!q.forget_lost)
        return std::optional<release_permit>{};
      // In a cluster, another member's file may be intact.
      const auto file = local_piece_path(std::filesystem::path{backends_->data_folder} / "pieces", g.piece);
      WEIR_TRY(const bool clustered, cluster::is_clustered(state));
      const bool is_damaged = !clustered && known_car_state(file) == false;
      WEIR_TRY(const auto decision, release_gate(env(), state).lost_car(id, g.piece, true, is_damaged));
      return decision.permit;
    };
    const rescan_request request{id, scan, release, true, q.drops_vanished, q.allow_empty, q.max_wait};
    WEIR_TRY(auto t, begin_rescan(state, request, current_epoch(), now(), set));
    if (!t.empty())
      WEIR_CHECK(change_options(state, id, apply_settings, t));
    return t;
  }));
  co_return set;
}

task<dataset> dataset_rules::move_source(const request_context& c, const move_dataset_request& q) {
  WEIR_CO_TRY(auto set, visible_dataset(c.who, *newest(), q.id));
  WEIR_AWAIT(const auto path, check_source(q.path));
  const source_missing_request source{path};
  WEIR_AWAIT(const bool is_empty, is_source_missing(c, source));
  if (is_empty)
    co_return fail(errc::precondition, "The folder is empty. Move the files first, or check that its disk is mounted.",
                   path);
  const auto build = [&set, &path, id = set.id](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto before, find_dataset(state, id));
    set = before.value;
    if (std::exchange(set.path, path) == path)
      return t;
    if (set.state == dataset_state::active)
      return fail(errc::precondition, "The preparation is still running. Wait for it, or pause it first.", set.name);
    const auto move_excludes = [&](dataset_options& o) {
      for (auto& pattern : o.exclude)
        pattern = moved_pattern(pattern, before.value.path, path);
    };
    WEIR_CHECK(change_options(state, id, move_excludes, t));
    update_dataset(before, set, event_kind::dataset_changed, t);
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build));
  co_return set;
}

/// An empty folder counts, because that is what a mount point without its disk looks like. A member cannot tell for a
/// source that only other members may read.
task<bool> dataset_rules::is_source_missing(const request_context& c, const source_missing_request& q) {
  if (is_remote_source(q.path))
    return false;
  return c.run_blocking(pool_lane::file, [backends = backends_, path = q.path, d = env()]() -> result<bool> {
    if (const auto allowed = allowed_source(*backends, path);
        !allowed && allowed.error().code == errc::forbidden && d.cluster)
      return false;
    std::error_code code;
    const bool is_missing = !std::filesystem::is_directory(path, code) || std::filesystem::is_empty(path, code);
    if (!is_missing || !d.cluster)
      return is_missing;
    WEIR_TRY(const auto elsewhere, find_source_on_members(d, path, true));
    return !elsewhere;
  });
}

task<nothing> dataset_rules::remove_owned(const owner_id& owner) {
  WEIR_AWAIT(const auto all, run_blocking(pool_lane::read, [state = newest()] { return state->list<dataset>(); }));
  for (const auto& set : all) {
    const auto remove = [&set](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto found, state.find<dataset>(set.value.id));
      dataset removed;
      return found ? change_state(state, set.value.id, dataset_state::removed, false, removed) : transaction_builder{};
    };
    if (set.value.owner == owner)
      WEIR_AWAIT_CHECK(commit(remove));
  }
  co_return nothing{};
}

} // namespace weir::datasets
