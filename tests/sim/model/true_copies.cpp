#include "tests/sim/model/true_copies.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/support/committer.hpp"
#include "actors/support/release_permit.hpp"
#include "storage/records/store.hpp"
#include "tests/sim/model/deadlines.hpp"
#include "tests/sim/system/trace.hpp"
#include "tests/sim/world/node_process.hpp"

#include <fstream>

namespace weir::sim {

namespace fs = std::filesystem;

namespace {

constexpr char filler = '\xff';
constexpr const char *piece_suffix = ".piece", *encrypted_piece_suffix = ".plain";
/// Between a release and the audit that sees it, the node may still be busy.
constexpr duration audit_delay = std::chrono::minutes{15};
/// No rule of the gate needs more copies than this to stand in for one.
constexpr int enough_copies = 2;

template <class T>
T must_read(result<T> outcome) {
  if (!outcome)
    fail_run("the records can be read", to_string(outcome.error()));
  return *std::move(outcome);
}

bool begins_with_filler(const fs::path& file) {
  std::string start(16, '\0');
  std::ifstream{file, std::ios::binary}.read(start.data(), std::ssize(start));
  return start == std::string(start.size(), filler);
}

void trace_event(const event& happened) {
  auto line = std::string{to_string(happened.kind)} + " " + happened.subject;
  for (const auto& [name, value] : happened.fields)
    line.append(" ").append(name).append("=").append(value);
  trace(trace_level::events, line);
}

} // namespace

bool true_copies::follow_journal() {
  const auto store = the_process().records.lock();
  if (!store || !the_process().is_ready)
    return false;
  const auto edit_places = [this](const std::string& content) -> placements& {
    return changed_places_.try_emplace(content, now_.places[content]), now_.places[content];
  };
  if (followed_records_.lock() != store) {
    followed_records_ = store;
    const auto state = store->snapshot();
    for (auto& [content, places] : now_.places)
      edit_places(content).clear();
    for (const auto& row : must_read(state->list<placement>()))
      edit_places(row.value.content.value)[row.value.part] = row.value.piece.text();
    followed_revision_ = state->at().value;
    return true;
  }
  bool has_changes = false;
  while (followed_revision_ < store->head().value)
    for (const auto& entry : must_read(store->read_log(revision{followed_revision_}))) {
      followed_revision_ = entry->rev.value;
      std::ranges::for_each(entry->events, trace_event);
      for (const auto& change : entry->mutations) {
        has_changes = has_changes || change.table == table_id::pieces || change.table == table_id::placements;
        if (change.table == table_id::deals && change.value) {
          if (const auto changed = must_read(records::decode<deal>(*change.value)); is_final(changed.state))
            deal_ended_at_[changed.piece.text()] = now();
        } else if (change.table == table_id::placements) {
          const auto [content, part] = *records::decode_key<records::placement_key>(change.key);
          auto& places = edit_places(content.value);
          places.erase(part);
          if (change.value)
            places[part] = must_read(records::decode<placement>(*change.value)).piece.text();
        }
      }
    }
  return has_changes;
}

void true_copies::find_holders(layout& before) {
  for (auto& copy : network_.copies()) {
    if (!copy.has_ended)
      now_.holders[std::move(copy.piece)][copy.provider] = copy.is_ending;
    else if (const auto was = before.holders.find(copy.piece);
             was != before.holders.end() && was->second.contains(copy.provider))
      was->second[copy.provider] = true; // a set in debt can end without a notice
  }
  if (disks_ != nullptr)
    for (const auto& name : vault_names)
      for (const auto& [piece, file] : disks_->piece_files(name))
        now_.holders[piece][name] = false;
  for (const auto& entry : fs::directory_iterator{node_.data_folder() / "pieces"})
    if (const auto& file = entry.path(); file.extension() == piece_suffix || file.extension() == encrypted_piece_suffix)
      now_.holders[file.stem()][local_disk] = false;
}

void true_copies::audit() {
  const bool has_changes = follow_journal();
  if (refused_transactions() != 0)
    fail_run("no transaction breaks an invariant", "The log names it.");
  if (!the_process().is_ready || (!has_changes && audited_head_ == network_.head_time() && !are_releases_excused_))
    return;
  audited_head_ = network_.head_time();
  layout before{std::exchange(now_.holders, {}), std::exchange(changed_places_, {})};
  find_holders(before);
  // A repair and the release that it allows can fall between two audits.
  std::erase_if(destroyed_at_, [this](const auto& row) {
    const auto file = file_of(row.first.first, row.first.second);
    return fs::exists(file) && !begins_with_filler(file);
  });
  std::set<std::string> thinned;
  for (const auto& [piece, holders] : before.holders)
    if (const auto left = now_.holders.find(piece); left == now_.holders.end() || left->second != holders)
      thinned.insert(piece);
  // An early offload needs a passed check, but the design sets no limit to its age.
  const auto early_permits = permits_issued(release_reason::early);
  const bool is_early = std::exchange(early_permits_, early_permits) != early_permits;
  std::erase_if(now_.places, [](const auto& row) { return row.second.empty(); });
  if (!thinned.empty())
    for (const auto& [content, places] : now_.places)
      if (std::ranges::any_of(places, [&](const auto& place) { return thinned.contains(place.second); }))
        before.places.try_emplace(content, places);
  if (!std::exchange(are_releases_excused_, false))
    for (const auto& [content, places] : before.places)
      check_content(content, before, is_early ? -never : now() - deadline::confirmation - audit_delay);
  std::erase_if(destroyed_at_, [this](const auto& row) {
    const auto& [piece, holder] = row.first;
    return holder == local_disk && !fs::exists(file_of(piece, holder));
  });
}

void true_copies::check_content(const std::string& id, const layout& before, duration confirmed_since) {
  if (!now_.places.contains(id)) // it was removed, or waits for packing; the rules on names and verdicts judge that
    return;
  const auto is_kept = [this](const std::string& piece, const std::string& holder) {
    return now_.holders.contains(piece) && now_.holders.at(piece).contains(holder);
  };
  const auto has_not_lapsed = [&](const std::string& piece, const std::string& holder) {
    return is_kept(piece, holder) || !before.holders.at(piece).at(holder);
  };
  for (const auto& [part, piece] : before.places.at(id)) // a warm copy leaves the chain some time after the decision
    if (const auto ended = deal_ended_at_.find(piece); ended != deal_ended_at_.end() && before.holders.contains(piece))
      for (const auto& [holder, is_ending] : before.holders.at(piece))
        if (holder != local_disk && !is_kept(piece, holder))
          confirmed_since = std::min(confirmed_since, ended->second - deadline::confirmation - audit_delay);
  const copy_filter is_sound = [&](const auto& piece, const auto& holder) { return was_sound(piece, holder, now()); };
  const copy_filter is_confirmable = [&](const auto& piece, const auto& holder) {
    return was_sound(piece, holder, confirmed_since);
  };
  const int before_release = count_copies(before, id, [&](const auto& piece, const auto& holder) {
    return has_not_lapsed(piece, holder) && is_confirmable(piece, holder);
  });
  const int confirmable = count_copies(now_, id, is_confirmable);
  const bool has_just_lapsed = confirmable == 0 && count_copies(before, id, is_sound) > 0;
  const int enough = disks_ != nullptr ? 1 : enough_copies;
  if (confirmable >= std::min(before_release, enough) && !has_just_lapsed)
    return;
  const auto wanted = must_read(the_process().records.lock()->snapshot()->find<content>(content_id{id}));
  if (!wanted || wanted->value.state == content_state::removed)
    return;
  const auto story = "The content " + id + " (" + wanted->value.name + ") wants " + std::to_string(wanted->value.copies)
                     + " copies. It had " + describe(before, id) + ", and now has " + describe(now_, id) + ".";
  if (confirmable < std::min({before_release, enough, static_cast<int>(wanted->value.copies)}))
    fail_run(confirmable == 0 ? "no last readable copy is given up" : "a copy is given up only for confirmed ones",
             story);
  if (has_just_lapsed && !may_lapse(wanted->value.owner.value))
    fail_run("no last readable copy is left to end", story);
}

bool true_copies::was_sound(const std::string& piece, const std::string& holder, duration since) const {
  const auto destroyed = destroyed_at_.find({piece, holder});
  const auto down = outages_.find(holder);
  return (destroyed == destroyed_at_.end() || destroyed->second > since)
         && (down == outages_.end() || down->second > since);
}

int true_copies::count_copies(const layout& where, const std::string& content, const copy_filter& counts) {
  const auto places = where.places.find(content);
  if (places == where.places.end())
    return 0;
  std::optional<int> of_weakest_part;
  int in_old_piece = 0;
  for (const auto& [part, piece] : places->second) {
    int count = 0;
    if (const auto holders = where.holders.find(piece); holders != where.holders.end())
      for (const auto& [holder, is_ending] : holders->second)
        count += counts(piece, holder) ? 1 : 0;
    if (part == old_part)
      in_old_piece = count;
    else
      of_weakest_part = of_weakest_part ? std::min(*of_weakest_part, count) : count;
  }
  return of_weakest_part ? std::max(*of_weakest_part, in_old_piece) : in_old_piece;
}

std::string true_copies::describe(const layout& where, const std::string& content) const {
  if (!where.places.contains(content))
    return "no piece";
  std::string text;
  for (const auto& [part, piece] : where.places.at(content)) {
    text += (text.empty() ? "" : " and ") + std::string{part == old_part ? "the old piece " : ""} + piece + " at [";
    if (where.holders.contains(piece))
      for (const auto& [holder, is_ending] : where.holders.at(piece))
        text += " " + holder + (was_sound(piece, holder, now()) ? "" : " (unreadable)");
    text += " ]";
  }
  return text;
}

fs::path true_copies::file_of(const std::string& piece, const std::string& holder) const {
  if (holder != local_disk)
    return disks_ != nullptr ? disks_->piece_files(holder)[piece] : network_.file_of(piece, holder);
  auto file = node_.data_folder() / "pieces" / (piece + piece_suffix);
  return fs::exists(file) ? file : file.replace_extension(encrypted_piece_suffix);
}

void true_copies::destroy(const std::string& piece, const std::string& holder) {
  const auto file = file_of(piece, holder);
  if (!fs::exists(file))
    return;
  trace(trace_level::story, "FAULT: the copy of " + piece + " at " + holder + " is overwritten");
  const std::string garbage(fs::file_size(file), filler);
  fs::permissions(file, fs::perms::owner_write, fs::perm_options::add);
  std::fstream{file, std::ios::binary | std::ios::in | std::ios::out} << garbage;
  destroyed_at_.try_emplace({piece, holder}, now());
  harms_[piece] = {now(), harms_[piece].count + 1};
}

void true_copies::begin_outage(const std::string& provider) {
  outages_.try_emplace(provider, now());
  for (const auto& [piece, holders] : now_.holders)
    if (holders.contains(provider))
      harms_[piece] = {now(), harms_[piece].count + 1};
}

content_truth true_copies::truth_of(const std::string& content) const {
  content_truth truth{.is_packed = now_.places.contains(content)};
  truth.sound_remote = count_copies(now_, content, [this](const auto& piece, const auto& holder) {
    return holder != local_disk && was_sound(piece, holder, now());
  });
  truth.is_readable =
      count_copies(now_, content,
                   [this](const auto& piece, const auto& holder) { return was_sound(piece, holder, now()); })
      > 0;
  for (const auto& piece : pieces_of(content))
    if (const auto hit = harms_.find(piece); hit != harms_.end()) {
      truth.last_harm = std::max(truth.last_harm, hit->second.last);
      truth.harms = std::max(truth.harms, hit->second.count);
    }
  return truth;
}

std::vector<std::string> true_copies::pieces_of(const std::string& content) const {
  std::vector<std::string> pieces;
  if (now_.places.contains(content))
    for (const auto& [part, piece] : now_.places.at(content))
      pieces.push_back(piece);
  return pieces;
}

std::vector<std::string> true_copies::holders_of(const std::string& piece) const {
  std::vector<std::string> holders;
  if (now_.holders.contains(piece))
    for (const auto& [holder, is_ending] : now_.holders.at(piece))
      holders.push_back(holder);
  return holders;
}

std::set<std::string> true_copies::holders_without_sound_copy() const {
  std::set<std::string> found, sound;
  for (const auto& [piece, holders] : now_.holders)
    for (const auto& [holder, is_ending] : holders)
      (was_sound(piece, holder, now()) ? sound : found).insert(holder);
  std::erase_if(found, [&sound](const std::string& holder) { return sound.contains(holder); });
  return found;
}

std::vector<std::string> true_copies::packed_contents() const {
  std::vector<std::string> contents;
  contents.reserve(now_.places.size());
  for (const auto& [content, places] : now_.places)
    contents.push_back(content);
  return contents;
}

bool true_copies::has_lapsed(const std::string& owner, const std::vector<std::string>& pieces) {
  std::set<std::string> on_chain;
  for (const auto& copy : network_.copies())
    if (!copy.has_ended)
      on_chain.insert(copy.piece);
  return disks_ == nullptr && may_lapse(owner)
         && std::ranges::any_of(pieces, [&](const std::string& piece) { return !on_chain.contains(piece); });
}

bool true_copies::has_piece_without_provider() const {
  return std::ranges::any_of(now_.places, [this](const auto& row) {
    const auto truth = truth_of(row.first);
    return truth.harms > 0 && truth.sound_remote == 0;
  });
}

} // namespace weir::sim
