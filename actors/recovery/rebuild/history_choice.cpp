#include "actors/recovery/rebuild/history_choice.hpp"

#include "messages/types/times.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

std::string fork_warning(const catalog_history& other) {
  const auto deal = other.parts.empty() ? deal_id{} : other.parts.back().first_deal;
  return "Another history, written until " + time_text(std::int64_t{other.written.value / 1000})
         + " by another node or before a restore, has changes that were not applied. Its pieces are left alone. To "
           "recover that one, pass --history "
         + other.id + (deal == deal_id{} ? "" : ", or --deal " + std::to_string(deal.value) + " without --explorer")
         + ".";
}

} // namespace

std::vector<found_part> history_choice::readable_parts(remote_pieces& pieces) const {
  std::vector<found_part> parts;
  for (const auto* p : pieces.carriers())
    if (!excluded_.contains(p->part.lineage))
      parts.push_back({p->id, p->part, p->has_current_key, p->deals.front().id});
  return parts;
}

status history_choice::update(remote_pieces& pieces) {
  std::vector<found_list> lists;
  for (const auto& [id, p] : pieces.all())
    if (p.list && p.list->has_current_key && !excluded_.contains(p.list->lineage))
      lists.push_back({p.list->generation, p.list->lineage, p.list->at, p.list->time, p.list->added_at, p.list->added});
  for (auto* carrier : pieces.carriers()) {
    auto& p = *carrier;
    if (p.part.generation <= 1 || !p.has_current_key || forks_.contains(p.part.lineage))
      continue;
    if (const auto header = pieces.read_header(p))
      forks_[p.part.lineage] = header->forks;
    else if (header.error().code != errc::unreachable)
      return header.error();
  }
  auto parts = readable_parts(pieces);
  for (auto& p : parts)
    if (const auto known = forks_.find(p.part.lineage); known != forks_.end())
      p.forks = known->second;
  all_ = find_histories(parts, lists);
  std::erase_if(listed_, [this](const auto& h) { return std::ranges::count(all_, h.id, &catalog_history::id) > 0; });
  listed_.insert(listed_.begin(), all_.begin(), all_.end());
  // Until the wanted history is found, the records of another can lead to it.
  const auto wanted = std::ranges::find(all_, wanted_, &catalog_history::id);
  chosen_ = wanted != all_.end() ? *wanted : all_.empty() ? catalog_history{} : all_.front();
  return {};
}

void history_choice::exclude_chosen() {
  excluded_.insert(chosen_.start ? chosen_.start->part.lineage : chosen_.lineage);
  std::erase_if(listed_, [this](const catalog_history& h) { return excluded_.contains(h.lineage); });
}

std::vector<history_summary> history_choice::summaries() const {
  std::vector<history_summary> all;
  all.reserve(listed_.size());
  for (const auto& h : listed_)
    all.push_back(
        {h.id, h.generation, h.began, h.written, h.changed.time, h.id == chosen_.id, !chosen_.has_changes_of(h)});
  return all;
}

result<bool> history_choice::confirm() {
  if (!wanted_.empty() && wanted_ != chosen_.id)
    return fail(errc::not_found,
                "No readable history has this id. `weir recover --dry-run` without --history lists the histories.",
                wanted_);
  const auto offered = summaries();
  if (!wanted_.empty() || !options_.ask_history || std::ranges::none_of(offered, &history_summary::has_other_changes))
    return false;
  WEIR_TRY(wanted_, options_.ask_history(offered));
  return wanted_ != chosen_.id;
}

std::vector<found_part> history_choice::usable_parts(remote_pieces& pieces) const {
  std::set<cid> others;
  for (const auto& h : all_)
    for (const auto& p : h.parts)
      if (h.id != chosen_.id && !chosen_.includes(p.part.lineage, p.part.through, p.part.time))
        others.insert(p.piece);
  auto parts = readable_parts(pieces);
  std::erase_if(parts, [&others](const found_part& p) { return others.contains(p.piece); });
  return parts;
}

status history_choice::describe(const records::reader& state, report& found) const {
  found.histories = summaries();
  for (std::size_t i = 0; i < listed_.size(); ++i) {
    const auto& h = listed_[i];
    auto& has_other_changes = found.histories[i].has_other_changes;
    // An earlier recovery may have missed the last part of an ancestor. It then has no record of that part.
    if (found.missing_parts.empty() && !h.parts.empty() && h.generation < found.newest.generation
        && chosen_.includes(h.lineage, h.through) && is_piece_cid_v1(h.parts.back().piece)) {
      WEIR_TRY(const auto record, state.find<piece>(h.parts.back().piece));
      has_other_changes = has_other_changes || !record || !record->value.catalog.exists();
    }
    if (has_other_changes)
      found.warn("fork", fork_warning(h));
  }
  return {};
}

} // namespace weir::recovery
