#include "actors/vaults/fill_plan.hpp"

#include "messages/types/units.hpp"

#include <algorithm>
#include <utility>

namespace weir::vaults {

namespace {

using namespace std::chrono_literals;

/// Without a network, a piece is safe and can be offloaded only once a part names it.
constexpr std::chrono::milliseconds max_unnamed_time = 1min;
constexpr std::chrono::milliseconds max_part_wait = 1h;
/// A prune waits this long for the next step of a repacking.
constexpr std::chrono::milliseconds max_prune_wait = 10min;
/// The scrub reads a folder whole in this many days.
constexpr std::uint64_t scrub_days = 60;
/// S3 charges for reads, so the scrub reads a range of this many pieces.
constexpr std::size_t max_sampled_pieces = 16;

class fill_planner {
public:
  fill_planner(const vault_survey& found, const fill_schedule& schedule, unix_ms now)
      : found_{found}, v_{found.record}, s_{schedule}, now_{now} {}

  fill_step plan() const {
    if (!s_.suspects.empty())
      return check_of(step_kind::check_suspects,
                      [this](const stored_piece& file) { return s_.suspects.contains(file.piece); });
    if (auto step = found_.read_only.any() ? std::nullopt : plan_writes())
      return *std::move(step);
    if (auto pieces = without(found_.to_carry, [this](const cid& id) { return s_.uncarried.contains(id); });
        !pieces.empty())
      return {.kind = step_kind::carry, .carried = std::move(pieces)};
    if (s_.retries_unread && !s_.unread.empty())
      return sample_of(step_kind::resample,
                       [this](const stored_piece& file) { return s_.unread.contains(file.piece); });
    if (v_.syncs.is_open() && !sync_waits())
      return {step_kind::end_sync};
    if (v_.prunes.is_open() && !prune_waits())
      return {step_kind::end_prune};
    if (v_.checks.is_open())
      return check_of(step_kind::check,
                      [this](const stored_piece& file) { return file.check_number < v_.checks.requested; });
    if (is_scrub_due(v_, now_))
      return plan_scrub();
    const bool awaits_part = !found_.read_only.any() && (has_unnamed() || lacks_wanted());
    return {awaits_part || v_.syncs.is_open() || v_.prunes.is_open() ? step_kind::wait : step_kind::rest};
  }

private:
  template <class Item, class Predicate>
  static std::vector<Item> without(std::vector<Item> items, Predicate is_left_out) {
    std::erase_if(items, is_left_out);
    return items;
  }

  /// Freeing comes first, and waits for nothing.
  std::optional<fill_step> plan_writes() const {
    if (auto files = without(found_.expired, [this](const auto& file) { return s_.undeleted.contains(file.path); });
        !files.empty())
      return fill_step{.kind = step_kind::free, .expired = std::move(files)};
    const bool can_write_part = !s_.is_part_deferred;
    if (can_write_part && found_.is_needed && has_unnamed() && has_passed(s_.unnamed_since, now_, max_unnamed_time))
      return fill_step{.kind = step_kind::write_part, .is_forced = true};
    const auto too_large = pieces_without_room(found_);
    const auto is_left = [&](const piece& p) { return s_.uncopied.contains(p.cid) || too_large.contains(p.cid); };
    if (auto pieces = without(found_.missing, is_left); !pieces.empty())
      return fill_step{.kind = step_kind::fill, .pieces = std::move(pieces)};
    if (can_write_part && needs_part() && !part_waits())
      return fill_step{.kind = step_kind::write_part, .is_forced = is_part_overdue()};
    if (can_write_part && v_.prunes.is_open() && s_.pruned < v_.prunes.requested && !prune_waits())
      return fill_step{.kind = step_kind::write_part, .is_base = true}; // the parts before it can then go
    return std::nullopt;
  }

  bool has_unnamed() const {
    return s_.unnamed_since.value != 0 && std::ranges::any_of(found_.files, [](const surveyed_file& each) {
             return !each.record.is_named && !each.is_retired;
           });
  }

  bool lacks_wanted() const { return !found_.catalog.is_recorded || found_.catalog.through < s_.wanted; }

  bool needs_part() const {
    const bool is_pruning = v_.prunes.is_open();
    const bool has_retired = !v_.keeps_all && (found_.knows_time || is_pruning)
                             && std::ranges::any_of(found_.files, &surveyed_file::is_newly_retired);
    if (!found_.catalog.is_recorded || has_unnamed() || (is_pruning && has_retired))
      return true;
    if (has_passed(s_.part_tried, now_, part_interval) || (v_.syncs.is_open() && s_.synced < v_.syncs.requested))
      return lacks_wanted() || has_retired || found_.catalog.has_changes;
    const auto recent = std::ranges::count_if(s_.parts, [this](unix_ms at) { return !has_passed(at, now_, 1h); });
    return lacks_wanted() && std::cmp_less(recent, max_parts_in_hour);
  }

  bool is_part_overdue() const {
    return s_.waiting_since.value != 0 && has_passed(s_.waiting_since, now_, max_part_wait);
  }

  /// A part in the middle of a run's pieces would bring back nothing new.
  bool part_waits() const { return v_.syncs.is_open() ? sync_waits() : found_.packing_since && !is_part_overdue(); }

  bool sync_waits() const {
    return !found_.read_only.any() && found_.packing_since && *found_.packing_since <= v_.sync_at;
  }

  bool prune_waits() const {
    return !found_.read_only.any() && found_.is_repacking && !has_passed(s_.progressed, now_, max_prune_wait)
           && !problem_of(found_, s_).any();
  }

  /// Takes the files that were read longest ago first.
  template <class Predicate>
  fill_step check_of(step_kind kind, Predicate is_due) const {
    auto files =
        without(found_.files, [&](const auto& each) { return each.record.is_damaged || !is_due(each.record); });
    std::ranges::stable_sort(files, {}, [](const surveyed_file& each) { return each.record.checked; });
    return {kind, std::move(files)};
  }

  /// A sample leaves no trace in the records, so the day says whose turn it is.
  template <class Predicate>
  fill_step sample_of(step_kind kind, Predicate is_due) const {
    auto step = check_of(kind, is_due);
    if (auto& files = step.files; files.size() > max_sampled_pieces) {
      const auto first = static_cast<std::size_t>(now_.value / scrub_interval.count()) * max_sampled_pieces;
      std::ranges::rotate(files, files.begin() + static_cast<std::ptrdiff_t>(first % files.size()));
      files.resize(max_sampled_pieces);
    }
    step.reads_ranges = true;
    return step;
  }

  fill_step plan_scrub() const {
    const auto any = [](const stored_piece&) { return true; };
    if (!v_.is_folder())
      return sample_of(step_kind::scrub, any);
    auto step = check_of(step_kind::scrub, any);
    const auto share = found_.totals.bytes / scrub_days;
    std::size_t count = 0;
    for (std::uint64_t size = 0; count < step.files.size() && size <= share; ++count)
      size += step.files[count].record.size;
    step.files.resize(count);
    return step;
  }

  const vault_survey& found_;
  const vault& v_;
  const fill_schedule& s_;
  unix_ms now_;
};

} // namespace

bool has_passed(unix_ms since, unix_ms now, std::chrono::milliseconds time) {
  return std::abs(now.value - since.value) >= time.count();
}

bool is_scrub_due(const vault& record, unix_ms now) {
  return has_passed(record.checked.value != 0 ? record.checked : record.added, now, scrub_interval);
}

fill_step next_step(const vault_survey& found, const fill_schedule& schedule, unix_ms now) {
  return fill_planner{found, schedule, now}.plan();
}

std::set<cid> pieces_without_room(const vault_survey& found) {
  constexpr std::uint64_t min_catalog_room = 256 << 10, max_repacking_room = 4ULL << 30;
  const bool keeps_repacking_room = found.is_needed && !found.record.prunes.is_open();
  auto taken = std::max(min_catalog_room, 3 * found.catalog.size)
               + (keeps_repacking_room ? std::min(found.place.capacity / 50, max_repacking_room) : 0);
  std::set<cid> left;
  for (const auto& p : found.missing) {
    if (const auto size = file_for(p).size; taken + size <= found.place.free)
      taken += size;
    else
      left.insert(p.cid);
  }
  return left;
}

problem problem_of(const vault_survey& found, const fill_schedule& schedule) {
  if (found.read_only.any())
    return found.read_only;
  const auto too_large = pieces_without_room(found);
  std::uint64_t lacking_room = 0, failed = 0;
  const piece* first = nullptr;
  for (const auto& p : found.missing) {
    lacking_room += too_large.contains(p.cid) ? file_for(p).size : 0;
    if (schedule.uncopied.contains(p.cid) && failed++ == 0)
      first = &p;
  }
  if (lacking_room != 0)
    return {errc::disk_full, "Its disk is full: it lacks room for " + size_text(lacking_room) + ". `weir vault prune "
                                 + found.record.name + "` frees what is no longer needed."};
  if (first != nullptr && std::ranges::contains(found.elsewhere, first->cid, &piece::cid)) {
    std::uint64_t size = 0;
    for (const auto& p : found.elsewhere)
      size += file_for(p).size;
    return {errc::unreachable,
            "It lacks " + size_text(size)
                + " that only other vaults have. The node carries that over as the disks take turns, "
                  "as far as it has room. Attaching both ends it at once."};
  }
  if (first != nullptr) {
    const auto& why = schedule.uncopied.at(first->cid);
    return {why.code, "It lacks an intact file of piece " + first->cid.text()
                          + (failed > 1 ? " and of " + std::to_string(failed - 1) + " more" : "") + ". " + why.message};
  }
  if (const auto& why = schedule.unwritten_part; why.any())
    return {why.code, "Its catalog cannot be written. " + why.message};
  if (!found.refusal.empty())
    return {errc::protocol, found.refusal};
  if (!schedule.unread.empty())
    return {errc::protocol, "The bucket refuses to return piece " + schedule.unread.begin()->first.text()
                                + (schedule.unread.size() > 1 ? " and others. " : ". ")
                                + schedule.unread.begin()->second};
  for (const auto& [path, why] : schedule.undeleted)
    if (why.code != errc::forbidden) // the guide advises a key that may not delete
      return {why.code, "It cannot delete " + path + ". " + why.message};
  return {};
}

} // namespace weir::vaults
