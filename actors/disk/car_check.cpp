#include "actors/disk/car_check.hpp"

#include "actors/datasets/car_regeneration.hpp"
#include "actors/datasets/list_exchange.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "actors/store/holdings/pieces/plain_packs.hpp"
#include "actors/support/request.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir::datasets {

namespace checking {

namespace fs = std::filesystem;

/// The pieces of a content that a data set or a replication manages; none for any other content.
result<std::vector<cid>> managed_pieces(const records::reader& state, const content_id& id) {
  std::vector<cid> pieces;
  WEIR_TRY(const auto mark, managed_content(state, id));
  if (!mark)
    return pieces;
  WEIR_TRY(const auto places, places_of(state, id));
  for (const auto& place : places.parts)
    pieces.push_back(place.piece);
  return pieces;
}

/// Removes the entries about the piece's file, and lists the piece as repaired.
void note_repaired(store_report& report, const cid& piece_id) {
  std::erase_if(report.blocks.unreadable, [&](const fs::path& file) { return piece_named(file) == piece_id; });
  std::erase_if(report.missing, [&](const auto& item) { return item.id == piece_id; });
  report.blocks.damaged.push_back(piece_id);
  report.blocks.mended.push_back(piece_id);
}

struct car_checker {
  fs::path pieces, lists;
  const records::record_store& records;
  const store_check_options& options;
  store_report& report;
  const domain* member;
  const piece_keys& keys;

  status check() const { return options.go_on ? options.go_on() : status{}; }

  result<bool> regenerate(const generation& g, const piece& p) const {
    WEIR_TRY(const auto set, records.snapshot()->find<dataset>(g.dataset));
    if (!set || is_remote_source(set->value.path))
      return false;
    generation_options source{set->value.path, lists / g.dataset, false, [this](std::uint64_t) { return check(); }};
    source.moved = find_moved_files(source.lists, set->value.path_list, g.manifest);
    const auto made = regenerate_from_source(g.manifest, std::move(source), p, local_piece_path(pieces, p), keys);
    WEIR_CHECK(check());
    return made.ok();
  }

  /// A member has only some of the local pieces. One that is stopped does not know which.
  result<bool> should_be_here(const records::reader& state, const cid& piece_id) const {
    if (member == nullptr) {
      WEIR_TRY(const bool clustered, cluster::is_clustered(state));
      return !clustered;
    }
    WEIR_TRY(const auto holders, cluster::holders_of(*member->cluster, state, cluster::piece_object(piece_id)));
    return holders.empty() || std::ranges::count(holders, member->cluster->self, &cluster::member::id) != 0;
  }

  void check_list(const std::string& dataset_id, const cid& id) {
    const auto list = list_reader::open(lists / dataset_id, id);
    if (list || list.error().code == errc::not_found)
      return;
    if (options.repair && member != nullptr && replace_list(*member, lists, dataset_id, id)) {
      report.blocks.damaged.push_back(id);
      report.blocks.mended.push_back(id);
    } else {
      report.blocks.unreadable.push_back(list_path(lists / dataset_id, id));
    }
  }

  /// `g` is null for the CAR of an index and for a CAR file.
  status check_car(const cid& piece_id, const content& owner, const generation* g) {
    WEIR_TRY(const auto p, records.snapshot()->get<piece>(piece_id));
    const auto file = local_piece_path(pieces, p.value);
    auto intact = verify_car(
        file, p.value, [this] { return check(); }, keys);
    if (!intact && p.value.encrypted && intact.error().code == errc::precondition)
      intact = has_intact_blocks(file, p.value, options.go_on);
    if (intact ? *intact : intact.error().code != errc::not_found)
      return intact ? status{} : intact.error();
    // The piece may have been offloaded meanwhile.
    const auto state = records.snapshot();
    WEIR_TRY(const auto now, state->get<piece>(piece_id));
    WEIR_TRY(const bool is_expected, intact ? result<bool>{true} : should_be_here(*state, piece_id));
    if (!now.value.local || !is_expected)
      return {};
    WEIR_TRY(const bool repaired, options.repair&& g != nullptr ? regenerate(*g, p.value) : result<bool>{false});
    if (repaired)
      note_repaired(report, piece_id);
    else if (!intact)
      report.missing.push_back({piece_id, owner.id, owner.name});
    else if (std::ranges::none_of(report.blocks.unreadable, [&](auto& f) { return piece_named(f) == piece_id; }))
      report.blocks.unreadable.push_back(file);
    return {};
  }

  status run() {
    const auto state = records.snapshot();
    WEIR_TRY(const auto generations, state->list<generation>());
    std::map<content_id, const generation*> by_content;
    for (const auto& [g, written] : generations) {
      WEIR_CHECK(check());
      if (!g.done())
        continue;
      by_content[g.content] = &g;
      check_list(g.dataset, g.manifest);
    }
    WEIR_TRY(const auto sets, state->list<dataset>());
    for (const auto& [set, written] : sets)
      if (!set.path_list.empty())
        check_list(set.id, set.path_list);
    WEIR_TRY(const auto marks, state->list<dataset_content>());
    std::set<cid> seen;
    for (const auto& [mark, written] : marks) {
      WEIR_TRY(const auto c, state->find<content>(mark.content));
      if (!c || c->value.state == content_state::removed)
        continue;
      WEIR_TRY(const auto managed, managed_pieces(*state, mark.content));
      for (const auto& piece_id : managed)
        if (seen.insert(piece_id).second)
          WEIR_CHECK(check_car(piece_id, c->value, by_content[mark.content]));
    }
    return {};
  }
};

class car_repair : public std::enable_shared_from_this<car_repair> {
public:
  car_repair(caf::scheduled_actor* self, car_repairers repairers, store_report report,
             std::function<void(const store_report&)> done)
      : self_{self}, repairers_{std::move(repairers)}, report_{std::move(report)}, done_{std::move(done)} {}

  void start(const records::reader& state) {
    if (const auto found = find_damaged_cars(state); !found) // the others stay in the report as damaged
      spdlog::warn("cannot find all CARs to repair: {}", to_string(found.error()));
    next();
  }

private:
  status find_damaged_cars(const records::reader& state) {
    for (const auto& file : report_.blocks.unreadable)
      if (const auto id = piece_named(file)) {
        WEIR_TRY(const auto cars, cars_named(state, *id));
        if (!cars.empty())
          waiting_.insert(*id);
      }
    for (const auto& item : report_.missing)
      if (!pieces_of_.contains(item.content)) {
        WEIR_TRY(auto pieces, managed_pieces(state, item.content));
        waiting_.insert(pieces.begin(), pieces.end());
        pieces_of_[item.content] = std::move(pieces);
      }
    return {};
  }

  void next() {
    if (waiting_.empty())
      return finish();
    const auto id = waiting_.extract(waiting_.begin()).value();
    repairers_.services->ask(self_, restore_piece::service, {}, restore_piece{id})
        .then([self = shared_from_this(), id](const result<nothing>& restored) {
          restored ? self->repaired(id) : self->ask_supplier(id);
        });
  }

  void ask_supplier(const cid& id) {
    if (!repairers_.supplier)
      return next();
    request_by(
        self_, repairers_.supplier, supply_timeout,
        [self = shared_from_this(), id](const supplied_car&) {
          self->repairers_.services->notify(restore_piece{id}); // the owner of the copies announces the repair
          self->repaired(id);
        },
        [self = shared_from_this(), id](const caf::error& e) {
          spdlog::warn("piece {}: its CAR could not be repaired: {}", id.text(), to_string(from_caf(e)));
          self->next();
        },
        supply_car{id, true});
  }

  void repaired(const cid& id) {
    note_repaired(report_, id);
    repaired_.insert(id);
    next();
  }

  /// The blocks that an index lacked are back with its pieces. The report names damaged blocks by raw CIDs.
  void finish() {
    std::erase_if(report_.missing, [this](const store_report::missing_block& item) {
      const auto& pieces = pieces_of_[item.content];
      if (pieces.empty() || !std::ranges::all_of(pieces, [this](const cid& id) { return repaired_.contains(id); }))
        return false;
      const auto raw = cid::v1(codec::raw, item.id.multihash());
      if (std::ranges::count(report_.blocks.damaged, raw) > std::ranges::count(report_.blocks.mended, raw))
        report_.blocks.mended.push_back(raw);
      return true;
    });
    done_(report_);
  }

  caf::scheduled_actor* self_;
  car_repairers repairers_;
  store_report report_;
  std::function<void(const store_report&)> done_;
  std::set<cid> waiting_, repaired_;
  std::map<content_id, std::vector<cid>> pieces_of_;
};

} // namespace checking

status check_cars(const std::filesystem::path& data_folder, const records::record_store& records,
                  const store_check_options& options, store_report& report, const domain* member,
                  const piece_keys& keys) {
  return checking::car_checker{data_folder / "pieces", data_folder / "datasets", records, options, report, member, keys}
      .run();
}

void repair_cars(caf::scheduled_actor* self, const car_repairers& repairers, const records::reader& state,
                 store_report report, std::function<void(const store_report&)> done) {
  std::make_shared<checking::car_repair>(self, repairers, std::move(report), std::move(done))->start(state);
}

} // namespace weir::datasets
