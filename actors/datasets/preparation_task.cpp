#include "actors/datasets/preparation_task.hpp"

#include "actors/datasets/car_files.hpp"
#include "actors/datasets/car_regeneration.hpp"
#include "actors/datasets/list_exchange.hpp"
#include "actors/datasets/preparation_leases.hpp"
#include "actors/datasets/pruning.hpp"
#include "actors/datasets/source_cars.hpp"
#include "actors/datasets/source_monitor.hpp"
#include "actors/datasets/source_rules.hpp"
#include "actors/datasets/stored_parts.hpp"
#include "actors/model/datasets/collected_changes.hpp"
#include "actors/model/datasets/dataset_cleanup.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "actors/support/or_if_absent.hpp"
#include "storage/datasets/rescan/source_comparison.hpp"
#include "storage/encrypted/outer_layout.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>
#include <set>

namespace weir::datasets {

namespace preparation {

namespace fs = std::filesystem;

/// One step of a scan ends at either of these.
constexpr std::size_t chunks_per_step = 32, entries_per_step = 20'000;
/// Curio takes no smaller piece.
constexpr std::uint64_t smallest_useful_piece = 1 << 20;

/// The record, if the task's scan is still the current one.
result<std::optional<stored<dataset>>> current_record(const records::reader& state, const dataset& at_start) {
  WEIR_TRY(auto found, state.find<dataset>(at_start.id));
  if (found && (found->value.scan != at_start.scan || found->value.state == dataset_state::removed))
    found.reset();
  return found;
}

/// Returns the record to update after a step has succeeded. An active data set has a problem only while it is stalled.
dataset after_progress(dataset set) {
  if (set.state == dataset_state::active)
    set.problem = {};
  return set;
}

void add_skipped(const skip_report& report, dataset& set, transaction_builder& t) {
  for (std::size_t i = 0; i < report.named.size() && set.skipped + i < max_named_skips; ++i)
    t.put(skipped_path{set.id, static_cast<std::uint32_t>(set.skipped + i), report.named[i].path,
                       report.named[i].reason});
  set.skipped += report.count;
}

content new_content(const dataset& set, const cid& named_by, const std::string& name, const domain& d) {
  content made;
  made.id = content_id_for(set.id, named_by);
  made.owner = set.owner;
  made.name = set.name + "/" + name;
  made.created_at = d.clock->now();
  made.created = d.world.wall();
  return made;
}

class task_runner {
public:
  task_runner(preparation_task& task, const task_environment& env, dataset_options options)
      : task_{task}, set_{task.set}, options_{std::move(options)}, env_{env}, lists_{env.folder / task.set.id} {}

  result<build_transaction> compare();
  result<build_transaction> scan();
  result<build_transaction> generate();
  result<build_transaction> index();
  result<build_transaction> remove();

private:
  /// Reports that the worker is alive, and whether it may continue.
  status check() {
    if (task_.cancelled || *env_.d.stopping)
      return fail(errc::cancelled);
    if (++checks_ % 64 == 1)
      task_.updated = env_.d.world.wall().value;
    return {};
  }
  std::uint64_t min_piece() const {
    return std::max(std::min(set_.deal_size, smallest_useful_piece), options_.piece_size);
  }
  result<std::shared_ptr<remote_source>> open_source();
  result<bool> has_damaged_index();
  /// Whether the CAR has no copy, and its source has failed.
  bool is_beyond_repair(const cid& piece_id) const;
  /// Whether a rescan job can leave the index as it is. A new one would name the pieces that were padded since.
  result<bool> keeps_index(bool is_damaged) const;
  status open_scanner();
  void remove_other_lists(const std::vector<catalog_car>& cars) const;

  preparation_task& task_;
  const dataset& set_;
  dataset_options options_;
  const task_environment& env_;
  fs::path lists_;
  std::uint64_t checks_ = 0;
};

result<std::shared_ptr<remote_source>> task_runner::open_source() {
  WEIR_TRY(auto remote, open_remote_source(env_.backends.get(), set_.path));
  if (remote)
    remote->check_cancelled = [this] { return check(); };
  return remote;
}

status task_runner::open_scanner() {
  auto& open = *task_.scan;
  if (open.scanner && open.scan == set_.scan && open.next_generation == set_.next_generation)
    return {};
  open = {std::nullopt, set_.scan, set_.next_generation};
  WEIR_CHECK(make_folder(env_.folder, 0700));
  WEIR_CHECK(make_folder(lists_, 0700));
  WEIR_CHECK(env_.sources ? env_.sources->confirm(set_, {}) : status{});
  WEIR_TRY(open.remote, open_source());
  WEIR_TRY(auto source, scan_options_of(env_, set_, options_));
  source.remote = open.remote;
  WEIR_TRY(auto earlier, review_earlier_cars(env_, set_, source, [this] { return check(); }));
  WEIR_TRY(open.scanner,
           scanner::open(source, {set_.cursor_path, set_.cursor_offset, set_.cursor_ctime}, std::move(earlier)));
  return {};
}

result<build_transaction> task_runner::compare() {
  WEIR_CHECK(make_folder(env_.folder, 0700));
  WEIR_CHECK(make_folder(lists_, 0700));
  WEIR_CHECK(env_.sources ? env_.sources->confirm(set_, {}) : status{});
  WEIR_TRY(const auto remote, open_source());
  WEIR_TRY(const auto earlier, generated_cars(env_, set_.id, set_.scan));
  WEIR_TRY(auto source, scan_options_of(env_, set_, options_));
  source.remote = remote;
  const deletion_options deletion{set_.drops_vanished, set_.allow_empty, options_.deletes_excluded};
  auto compared = compare_source(source, earlier, deletion, [this] { return check(); });
  WEIR_CHECK(check_reads(env_.sources.get(), set_, compared));
  WEIR_TRY(auto found, std::move(compared));
  if (!found.path_list.empty())
    WEIR_CHECK(share_list(env_.d, env_.folder, set_.id, found.path_list));
  crash_point("dataset.compared");
  return build_transaction{
      [at_start = set_, found = std::move(found)](const records::reader& newest) -> result<transaction_builder> {
        transaction_builder t;
        WEIR_TRY(const auto before, current_record(newest, at_start));
        if (!before || !before->value.needs_comparison)
          return t;
        auto set = after_progress(before->value);
        set.needs_comparison = false;
        add_skipped(found.skipped, set, t);
        if (!found.path_list.empty()) {
          set.path_list = found.path_list;
          set.path_list_scan = set.scan;
          set.index_is_current = false;
        }
        update_dataset(*before, set, event_kind::dataset_progress, t);
        return t;
      }};
}

/// `is_small` says that the whole scan has one plan, which is worth collecting.
result<transaction_builder> record_plans(const domain& d, const records::reader& state, const dataset& at_start,
                                         const std::vector<planned_chunk>& chunks, bool is_small) {
  transaction_builder t;
  WEIR_TRY(const auto before, current_record(state, at_start));
  if (!before || before->value.scanned || before->value.next_generation != at_start.next_generation)
    return t;
  auto set = after_progress(before->value);
  for (const auto& chunk : chunks) {
    add_skipped(chunk.skipped, set, t);
    if (chunk.plan.empty())
      continue;
    generation planned;
    planned.dataset = set.id;
    planned.index = set.next_generation++;
    planned.scan = set.scan;
    planned.plan = chunk.plan;
    planned.files = chunk.files;
    planned.bytes = chunk.bytes;
    t.create(planned);
    set.index_is_current = false;
    if (is_small && set.wait.is_collecting(d.clock->now(), d.world.wall()))
      set.wait.cars.push_back(planned.index);
    ++set.generations;
    set.files += chunk.files;
    set.bytes += chunk.bytes;
  }
  const auto cursor = chunks.back().next.value_or(scan_cursor{});
  set.scanned = !chunks.back().next;
  set.cursor_path = cursor.path;
  set.cursor_offset = cursor.offset;
  set.cursor_ctime = cursor.ctime;
  update_dataset(*before, set, event_kind::dataset_progress, t);
  return t;
}

result<build_transaction> task_runner::scan() {
  WEIR_CHECK(open_scanner());
  auto& open = *task_.scan;
  if (open.remote) // the scanner outlives the step that opened it
    open.remote->check_cancelled = [this] { return check(); };
  std::vector<planned_chunk> chunks;
  for (std::uint64_t entries = 0; open.scanner && chunks.size() < chunks_per_step && entries < entries_per_step;) {
    auto chunk = open.scanner->next([this] { return check(); });
    if (!chunk || !chunk->next)
      open.scanner.reset();
    WEIR_CHECK(check_reads(env_.sources.get(), set_, chunk));
    if (!chunk && chunks.empty())
      return chunk.error();
    if (!chunk)
      break; // the next step meets the error again
    entries += chunk->entries + chunk->skipped.count;
    ++open.next_generation;
    chunks.push_back(*std::move(chunk));
  }
  for (const auto& chunk : chunks)
    if (!chunk.plan.empty())
      WEIR_CHECK(share_list(env_.d, env_.folder, set_.id, chunk.plan));
  const bool is_single = set_.wait.is_open() && set_.cursor_path.empty() && !chunks.front().next;
  WEIR_TRY(const bool is_small,
           is_single ? is_worth_collecting(*env_.d.look(), set_, chunks.front().bytes, min_piece(), env_.d.clock->now())
                     : false);
  crash_point("dataset.planned");
  return build_transaction{
      [d = env_.d, set = set_, chunks = std::move(chunks), is_small](const records::reader& newest) {
        return record_plans(d, newest, set, chunks, is_small);
      }};
}

/// A file that spans several CARs is reported by each of them, and counts once.
result<skip_report> without_known_skips(const records::reader& state, const std::string& id, skip_report report) {
  std::set<std::string> known;
  if (report.count > 0)
    WEIR_CHECK(state.each<skipped_path>([&known](const stored<skipped_path>& s) { known.insert(s.value.path); },
                                        {records::encode_prefix(id), {}}));
  report.count -= std::erase_if(report.named, [&known](const skipped_entry& e) { return known.contains(e.path); });
  return report;
}

/// Without `car`, every file of the plan was skipped, and the generation is erased.
result<transaction_builder> record_car(const records::reader& state, const dataset& at_start, const generation& done,
                                       const content& made, const std::optional<stored_car>& car,
                                       const skip_report& skipped) {
  transaction_builder t;
  WEIR_TRY(const auto before, current_record(state, at_start));
  WEIR_TRY(const auto planned, state.find<generation>({done.dataset, done.index}));
  if (!before || !planned || planned->value.done())
    return t;
  auto set = after_progress(before->value);
  set.files -= planned->value.files - done.files;
  set.bytes -= planned->value.bytes - done.bytes;
  set.bytes_generated += done.bytes;
  WEIR_TRY(const auto newly_skipped, without_known_skips(state, set.id, skipped));
  add_skipped(newly_skipped, set, t);
  if (car) {
    ++set.generated;
    t.update(*planned, done);
    WEIR_CHECK(add_content(state, made, {made.id, set.id, false}, {&*car, 1}, t));
  } else {
    --set.generations;
    std::erase(set.wait.cars, done.index);
    t.remove(*planned);
  }
  update_dataset(*before, set, event_kind::dataset_progress, t);
  return t;
}

result<build_transaction> task_runner::generate() {
  if (task_.planned.done()) {
    WEIR_TRY(const bool is_missing, is_car_missing(*env_.d.cluster, *env_.d.look(), *env_.shelf, task_.planned.piece));
    if (!is_missing) // only its lease was left
      return build_transaction{[](const records::reader&) { return transaction_builder{}; }};
  }
  WEIR_CHECK(fetch_list(env_.d, env_.folder, set_.id, task_.planned.plan));
  if (task_.planned.done() && options_.is_encrypted())
    return regenerate_recorded_car(env_, task_.planned.piece, [this] { return check(); });
  const auto progress = [this](std::uint64_t bytes) {
    task_.bytes = bytes;
    return check();
  };
  const auto file = unfinished_car_path(*env_.shelf);
  const auto expected = task_.planned.bytes + task_.planned.files * disk_account::frame_overhead;
  WEIR_TRY(const auto room, env_.shelf->ledger().disk().reserve(disk_use::import, expected, {file}));
  WEIR_TRY(const auto remote, open_source());
  generation_options source{set_.path, lists_, set_.skip_unreadable, progress, remote};
  source.read_stored = std::bind_front(read_stored_part, std::cref(env_), set_.id);
  if (!task_.planned.done()) { // otherwise it must become the CAR that is recorded
    const auto capacity =
        options_.is_encrypted() ? encrypted::max_plain_size(set_.deal_size) : unpadded_size_of(set_.deal_size);
    source.max_growth = capacity - std::min(capacity, set_.max_size);
    source.skips_changed = set_.scan > 1;
  }
  auto generated = generate_car(task_.planned.plan, file, source);
  if (const auto read = check_reads(env_.sources.get(), set_, generated); !read) {
    std::ignore = remove_file(file); // the next start removes it otherwise
    return read.error();
  }
  WEIR_TRY(auto output, std::move(generated));
  WEIR_TRY(auto discard, release_gate(env_.d, *env_.d.look()).generated_car(set_.id, output.is_empty));
  // Even with --no-store: the source may change while the CAR waits, or lacks some of its files already.
  if (!output.is_empty && (output.has_stored_parts || output.has_live_files || set_.wait.has_car(task_.planned.index)))
    discard.permit.reset();
  const bool keep = !discard.permit;
  const auto min_size = std::max(min_piece(), task_.planned.piece_size); // it may have been padded for its deals
  WEIR_TRY(auto car,
           store_generated_car(env_, options_, file, output, min_size, discard.permit, [this] { return check(); }));
  if (car.piece_size > set_.deal_size)
    return fail(errc::too_large, "A CAR exceeds the deal size. Prepare the data set with a smaller `maxSize`.");
  auto done = task_.planned;
  done.files -= std::min(done.files, output.skipped_files);
  done.bytes += static_cast<std::uint64_t>(output.growth) - output.skipped_bytes;
  auto made = new_content(set_, car.piece, std::to_string(done.index) + ".car", env_.d);
  made.cid = done.root = car.root;
  made.local = keep;
  made.size = done.bytes;
  made.files = done.files;
  made.dag_size = done.car_size = car.car_size;
  made.blocks = car.blocks;
  done.manifest = output.manifest;
  done.piece = car.piece;
  done.piece_size = car.piece_size;
  done.content = made.id;
  done.worker = task_.worker;
  done.problem = {};
  WEIR_CHECK(share_list(env_.d, env_.folder, set_.id, done.manifest));
  crash_point("dataset.generated");
  return with_replicas(env_.d, keep ? std::vector{car} : std::vector<stored_car>{},
                       [set = set_, done, made, car = output.is_empty ? std::nullopt : std::optional{car},
                        skipped = std::move(output.skipped)](const records::reader& newest) {
                         return record_car(newest, set, done, made, car, skipped);
                       });
}

/// Completes the scan with the index that `set` has. What waits goes on waiting only while that index does.
void record_completion(const domain& d, const stored<dataset>& before, dataset set, const written_index& totals,
                       transaction_builder& t) {
  if (!set.wait.index || set.wait.is_due(d.clock->now(), d.world.wall()))
    set.wait = {};
  set.index_is_current = true;
  set.files = totals.files;
  set.bytes = set.bytes_generated = totals.bytes;
  set.state = dataset_state::completed;
  update_dataset(before, set, event_kind::dataset_completed, t);
}

result<transaction_builder> record_same_index(const domain& d, const records::reader& state, const dataset& at_start,
                                              const written_index& totals) {
  transaction_builder t;
  WEIR_TRY(const auto before, current_record(state, at_start));
  if (before && before->value.state == dataset_state::active)
    record_completion(d, *before, after_progress(before->value), totals, t);
  return t;
}

/// Gives up the current index if its purchase waits, and lets the purchase of the new one wait unless it was bought
/// before.
status replace_waiting_index(const domain& d, const records::reader& state, dataset& set, const content& made,
                             transaction_builder& t) {
  if (set.wait.index) {
    WEIR_TRY(const auto decision, release_gate(d, state).replaced_changes(set.index_content));
    if (decision.permit)
      WEIR_CHECK(drop_content(*decision.permit, state, set.index_content, made.created_at, made.created, t));
  }
  WEIR_TRY(const auto known, state.find<content>(made.id));
  set.wait.index = set.wait.is_open() && (!known || known->value.terms.round.empty());
  return {};
}

result<transaction_builder> record_index(const domain& d, const records::reader& state, const dataset& at_start,
                                         const written_index& index, const content& made,
                                         const std::vector<stored_car>& cars, const std::set<cid>& unused_manifests,
                                         const unneeded_cars& pruned) {
  transaction_builder t;
  WEIR_TRY(const auto before, current_record(state, at_start));
  if (!before || before->value.state != dataset_state::active)
    return t;
  auto set = after_progress(before->value);
  // A CAR without a copy would wait for its deals for ever. It is given up once newer CARs have all its paths.
  const auto release = [&](const generation& g) -> result<std::optional<release_permit>> {
    if (!unused_manifests.contains(g.manifest) || g.scan == set.scan)
      return std::optional<release_permit>{};
    const release_gate gate{d, state};
    WEIR_TRY(const auto decision, set.wait.has_car(g.index) ? gate.replaced_changes(g.content)
                                                            : gate.lost_car(set.id, g.piece, false, false));
    return decision.permit;
  };
  WEIR_CHECK(forget_generations(state, set, release, made.created_at, made.created, t));
  WEIR_CHECK(add_content(state, made, {made.id, set.id, true}, cars, t));
  if (set.index_content != made.id) {
    t.put(dataset_content{made.id, set.id, true}); // also for an index that returns: the gate reads the mark's revision
    WEIR_CHECK(replace_waiting_index(d, state, set, made, t));
  }
  set.index = index.root;
  set.index_content = made.id;
  WEIR_CHECK(record_pruning(d, state, set, pruned, t));
  record_completion(d, *before, std::move(set), index, t);
  return t;
}

/// No other task of the data set runs during the index step, but a CAR may be generated again for a deal.
void task_runner::remove_other_lists(const std::vector<catalog_car>& cars) const {
  std::set<fs::path> needed;
  for (const auto& car : cars)
    needed.insert(list_path(lists_, car.manifest));
  std::error_code code;
  for (fs::directory_iterator it{lists_, code}, end; !code && it != end; it.increment(code))
    if (!needed.contains(it->path()) && !is_list_being_written(it->path()))
      (void)remove_file(it->path());
}

result<bool> task_runner::has_damaged_index() {
  const auto state = env_.d.look();
  WEIR_TRY(const auto cars, or_if_absent(index_replicas(*state, set_), {}));
  return std::ranges::any_of(cars, [&](const replica& car) {
    const auto p = state->get<piece>(car.place.piece);
    return !p
           || !verify_car_once(
                   env_.shelf->path_of(p->value.cid), p->value, [this] { return check(); }, piece_keys_of(env_.d))
                   .value_or(false);
  });
}

bool task_runner::is_beyond_repair(const cid& piece_id) const {
  const auto state = env_.d.look();
  return state->get<source_failure>(piece_id).ok()
         && release_gate(env_.d, *state).lost_car(set_.id, piece_id, false, false).value_or({}).permit.has_value();
}

result<bool> task_runner::keeps_index(bool is_damaged) const {
  const auto has_copy = [this](const replica& car) {
    return is_stored_elsewhere(env_, car.place.piece).value_or(false);
  };
  WEIR_TRY(const auto cars, or_if_absent(index_replicas(*env_.d.look(), set_), {}));
  return set_.index_is_current && set_.wait.is_collecting(env_.d.clock->now(), env_.d.world.wall())
         && (!is_damaged || std::ranges::all_of(cars, has_copy));
}

result<build_transaction> task_runner::index() {
  WEIR_TRY(auto generated, generated_cars(env_, set_.id, set_.scan + 1));
  for (auto& car : generated)
    car.lost = !car.is_path_list() && is_beyond_repair(car.piece);
  if (std::ranges::all_of(generated, &catalog_car::is_path_list))
    return fail(errc::precondition, "The source has nothing to store. Add files and run `weir prep rescan`.",
                set_.path);
  remove_other_lists(generated);
  remove_unused_outlines(*env_.d.look(), lists_, set_.id);
  const bool prunes = options_.prune_scan == set_.scan;
  WEIR_TRY(const auto pruned, prunes ? prune_cars(env_, set_, generated, [this] { return check(); }) : unneeded_cars{});
  WEIR_TRY(const bool replaces_damaged, has_damaged_index());
  WEIR_TRY(const bool keeps, prunes ? result<bool>{false} : keeps_index(replaces_damaged));
  if (keeps) {
    WEIR_TRY(const auto totals, measure_dataset_index(env_, set_, generated, [this] { return check(); }));
    return build_transaction{[d = env_.d, set = set_, totals](const records::reader& newest) {
      return record_same_index(d, newest, set, totals);
    }};
  }
  WEIR_TRY(auto encryptor, index_encryptor(env_, set_, [this] { return check(); }));
  car_series series{*env_.shelf, set_.max_size, min_piece(), std::move(encryptor)};
  series.reserve_as_it_grows();
  WEIR_TRY(const auto index, write_dataset_index(env_, set_, generated, series, [this] { return check(); }));
  std::set<cid> unused;
  for (std::size_t i = 0; i < generated.size(); ++i)
    if (!index.cars.contains(i))
      unused.insert(generated[i].manifest);
  WEIR_TRY(const auto cars, series.finish());
  for (const auto& car : cars)
    WEIR_CHECK(env_.shelf->put_up(car.piece, replaces_damaged)); // the index is readable as soon as it is committed
  auto made = new_content(set_, index.root, "index", env_.d);
  made.cid = index.root;
  made.size = made.dag_size = index.dag_size;
  made.blocks = index.blocks;
  crash_point("dataset.indexed");
  return with_replicas(env_.d, cars, [d = env_.d, set = set_, index, made, cars, unused, pruned](const auto& newest) {
    return record_index(d, newest, set, index, made, cars, unused, pruned);
  });
}

result<build_transaction> task_runner::remove() {
  WEIR_TRY(const auto decision, release_gate(env_.d, *env_.d.look()).removed_dataset(set_.id));
  if (!decision.permit)
    return fail(errc::cancelled);
  std::error_code code;
  fs::remove_all(lists_, code);
  if (code)
    return fail(errc::io, "The file lists could not be deleted: " + code.message() + ".", lists_.string());
  crash_point("dataset.removing");
  return build_transaction{[permit = *decision.permit, id = set_.id, now = env_.d.clock->now(),
                            time = env_.d.world.wall()](const records::reader& newest) {
    return remove_records(permit, newest, id, now, time);
  }};
}

} // namespace preparation

result<build_transaction> run_task(preparation_task& task, const task_environment& env) {
  WEIR_TRY(auto options, options_of(*env.d.look(), task.set.id));
  preparation::task_runner runner{task, env, std::move(options)};
  switch (task.step) {
  case preparation_step::scanning:
    return task.set.needs_comparison ? runner.compare() : runner.scan();
  case preparation_step::generating:
    return runner.generate();
  case preparation_step::indexing:
    return runner.index();
  default:
    return runner.remove();
  }
}

} // namespace weir::datasets
