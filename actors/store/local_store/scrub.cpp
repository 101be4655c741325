#include "actors/store/local_store/scrub.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/store/holdings/pieces/scrub_schedule.hpp"
#include "actors/store/local_store/block_release.hpp"

namespace weir::local_store {

namespace {

/// By file name, which is the cursor. The loose blocks have no path.
result<std::map<std::string, std::filesystem::path>> list_files(const domain& /* d */, piece_shelf& shelf) {
  std::map<std::string, std::filesystem::path> files{{"(loose blocks)", {}}};
  for (const auto& pack : shelf.blocks().packs())
    files.emplace(pack.file.filename().string(), pack.file);
  for (const auto& id : shelf.files()) // the CARs of data sets are not packs
    files.emplace(shelf.path_of(id).filename().string(), shelf.path_of(id));
  return files;
}

/// Reads every block of one pack, or the loose blocks, and repairs what another local copy can repair.
result<store_check> check_blocks(const domain& d, piece_shelf& shelf, const std::filesystem::path& file,
                                 const read_observer& on_read) {
  return shelf.blocks().check_all(
      {.repair = true,
       .go_on = while_running(d),
       .is_needed = [&shelf](bytes_view multihash) { return shelf.ledger().held(multihash).value_or(true); },
       .includes = [&file](const std::filesystem::path& other) { return other.filename() == file.filename(); },
       .on_read = on_read});
}

} // namespace

task<std::string> scrub::run(std::string cursor, std::uint64_t bytes_per_second) {
  WEIR_AWAIT(const auto files, parts_.run(&list_files));
  std::uint64_t checked = 0, damaged = 0;
  for (auto file = files.upper_bound(cursor); file != files.end(); ++file) {
    WEIR_AWAIT_RESULT(const auto is_intact, check_file(file->second, bytes_per_second));
    WEIR_CO_CHECK(check_running(parts_.env()));
    ++checked;
    damaged += is_intact.value_or(false) ? 0 : 1;
    if (!is_intact)
      parts_.env().health().log_error("scrub of " + file->first, is_intact.error());
    save_scrub_cursor(parts_.env(), file->first);
  }
  auto summary = "Verified " + std::to_string(checked) + " packs and piece files.";
  if (damaged == 0)
    co_return summary;
  co_return fail(errc::corrupt, summary + " " + std::to_string(damaged) + " had damage.");
}

task<bool> scrub::check_file(std::filesystem::path file, std::uint64_t bytes_per_second) {
  const auto id = piece_named(file);
  const auto on_read = paced_reads(stop_.get_token(), bytes_per_second);
  auto read = [id, file, on_read](const domain& d, piece_shelf& shelf) -> result<bool> {
    if (!id) {
      WEIR_TRY(const auto found, check_blocks(d, shelf, file, on_read));
      return found.damaged.empty() && found.unreadable.empty();
    }
    WEIR_TRY(const auto p, d.look()->find<piece>(*id));
    if (!p || !p->value.local || !shelf.has_whole(p->value)) // the evictor records a loss
      return true;
    return is_undamaged_piece(d, shelf, p->value, on_read);
  };
  WEIR_AWAIT(const bool is_intact, parts_.run(std::move(read)));
  if (id && !is_intact)
    WEIR_AWAIT_CHECK(repair_piece(*id));
  co_return is_intact;
}

namespace {

result<bool> is_supplied_car(const records::reader& state, const cid& id) {
  WEIR_TRY(const bool is_unindexed, datasets::is_unindexed_piece(state, id));
  return is_unindexed ? true : datasets::has_car_source(state, id);
}

} // namespace

task<nothing> scrub::repair_piece(cid id) {
  if (!repairing_.insert(id).second)
    co_return nothing{};
  parts_.shelf->note_damage(id, parts_.owner.current_epoch()); // it explains the downloads that fail meanwhile
  WEIR_AWAIT_RESULT(const auto found, parts_.run([id](const domain& d, piece_shelf& shelf) -> result<store_check> {
    WEIR_TRY(const auto p, d.look()->get<piece>(id));
    return shelf.has_whole(p.value) ? check_blocks(d, shelf, shelf.path_of(id), {}) : store_check{};
  }));
  if (found)
    for (const auto& block : found->damaged)
      blocks_.report(block);
  WEIR_AWAIT_CHECK(blocks_.await_idle());
  parts_.shelf->note_good(id, std::nullopt);
  WEIR_AWAIT_RESULT(auto restored, pieces_.restore(id));
  const auto can_generate = restored ? false : is_supplied_car(*parts_.newest(), id);
  if (!can_generate) {
    restored = can_generate.error();
  } else if (*can_generate) {
    WEIR_AWAIT_RESULT(const auto supplied, parts_.owner.ask(own_timeout, parts_.car_supplier, supply_car{id, true}));
    if (supplied) {
      WEIR_AWAIT_RESULT(restored, pieces_.restore(id));
    }
  }
  repairing_.erase(id);
  co_return restored;
}

} // namespace weir::local_store
