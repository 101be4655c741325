#include "actors/vaults/piece_survey.hpp"

#include "actors/model/catalog/vault_state.hpp"
#include "actors/model/contents/content_entries.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/transfer_size.hpp"
#include "actors/model/grade/copy_grade.hpp"

#include <algorithm>

namespace weir::vaults {

namespace {

/// Returns whether the vault has an intact file of the piece.
bool survey_file(const piece& p, const stored_piece* known, const listed_piece* listed, const vault& in,
                 piece_survey& survey) {
  const bool is_retired = p.state == piece_state::retired;
  if (listed == nullptr) {
    if (known != nullptr)
      survey.corrections.erased.push_back(*known);
    survey.corrections.damaged += known != nullptr && !is_retired ? 1 : 0;
    return false;
  }
  auto record = known != nullptr ? *known : stored_piece{p.cid, in.name, listed->size};
  survey.corrections.damaged += !listed->is_whole && !record.is_damaged ? 1 : 0;
  record.is_damaged = record.is_damaged || !listed->is_whole;
  record.retired = is_retired ? record.retired : unix_ms{};
  if (known == nullptr || known->is_damaged != record.is_damaged || known->retired != record.retired)
    survey.corrections.put.push_back(record);
  survey.files.push_back({record, {p.cid, p.padded_size, record.size}, is_retired});
  return !record.is_damaged;
}

/// "collection/path", or the name of an upload.
result<std::string> label_of_content(const records::reader& state, const content_id& id) {
  WEIR_TRY(auto entries, collections::entries_of(state, id));
  WEIR_TRY(const auto versions, collections::versions_of(state, id));
  if (entries.empty() && versions.empty()) {
    WEIR_TRY(const auto c, state.get<content>(id));
    return c.value.name.empty() ? id.value : c.value.name;
  }
  const auto& entry = entries.empty() ? versions.front().entry : entries.front();
  WEIR_TRY(const auto parent, state.get<collection>(entry.collection));
  return parent.value.name + "/" + entry.path + (entries.empty() ? " (an old version)" : "");
}

status add_lost_files(const records::reader& state, const cid& piece_id, std::vector<std::string>& names) {
  constexpr std::size_t max_names = 20;
  const auto add = [&](const records::content_set& set, std::uint32_t /* part */) -> result<bool> {
    if (names.size() >= max_names || set.sample.state == content_state::removed)
      return names.size() < max_names;
    WEIR_TRY(const auto members, records::member_ids(state, set, max_names - names.size()));
    for (const auto& id : members) {
      WEIR_TRY(auto label, label_of_content(state, id));
      if (!std::ranges::contains(names, label))
        names.push_back(std::move(label));
    }
    return true;
  };
  WEIR_CHECK(each_placed_set(state, piece_id, add));
  return {};
}

status survey_missing(const records::reader& state, const piece& p, const vault& in, bool was_here,
                      piece_survey& survey) {
  WEIR_TRY(const bool is_taken, takes_piece(state, in, p));
  if (!is_taken) {
    ++survey.totals.left_out;
    return {};
  }
  survey.missing.push_back(p);
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  const bool has_provider = std::ranges::any_of(deals, [](const deal& d) { return grade(d).is_kept(); });
  const bool is_local = p.local && p.problem.code != errc::corrupt;
  bool is_in_other = false, is_in_attached = false;
  WEIR_TRY(const auto files, files_of_piece(state, p.cid));
  for (const auto& file : files) {
    if (file.is_damaged || file.vault == in.name)
      continue;
    WEIR_TRY(const auto other, state.find<vault>(file.vault));
    is_in_other = is_in_other || other;
    is_in_attached = is_in_attached || (other && other->value.is_attached);
  }
  if (is_in_other && !is_in_attached && !has_provider && (!is_local || std::ranges::contains(in.carried, p.cid)))
    survey.elsewhere.push_back(p);
  const bool is_coming = is_local || has_provider || is_in_other;
  if (is_coming)
    survey.held.coming.insert(p.cid);
  survey.has_lost_files = survey.has_lost_files || was_here;
  return was_here || !is_coming ? add_lost_files(state, p.cid, survey.lost_files) : status{};
}

} // namespace

piece_file file_for(const piece& p) {
  return {p.cid, p.padded_size, is_one_car(p) ? p.payload_size : p.unpadded_size()};
}

result<piece_survey> survey_pieces(const records::reader& state, const vault& in,
                                   const std::map<cid, listed_piece>& listed) {
  std::map<cid, stored_piece> recorded;
  WEIR_CHECK(state.each<stored_piece>([&](const records::stored<stored_piece>& row) {
    if (row.value.vault == in.name)
      recorded.emplace(row.value.piece, row.value);
  }));
  std::set<cid> carried;
  WEIR_CHECK(state.each<vault>([&carried](const records::stored<vault>& row) {
    carried.insert(row.value.carried.begin(), row.value.carried.end());
  }));
  piece_survey survey;
  status outcome;
  WEIR_CHECK(state.each<piece>([&](const records::stored<piece>& row) {
    const auto& p = row.value;
    const auto known = recorded.find(p.cid);
    const auto file = listed.find(p.cid);
    if (survey_file(p, known == recorded.end() ? nullptr : &known->second,
                    file == listed.end() ? nullptr : &file->second, in, survey)) {
      survey.held.intact.insert(p.cid);
      survey.totals.bytes += file->second.size;
      if (carried.contains(p.cid) && !p.local && p.state != piece_state::retired)
        survey.to_carry.push_back(p.cid);
    } else if (p.state != piece_state::retired) {
      outcome = survey_missing(state, p, in, known != recorded.end(), survey);
    }
    return outcome.ok();
  }));
  if (!outcome)
    return outcome.error();
  std::ranges::stable_sort(survey.missing, {}, [](const piece& p) { return std::pair{!p.local, p.created}; });
  survey.totals.pieces = survey.held.intact.size();
  survey.totals.missing = survey.missing.size();
  return survey;
}

} // namespace weir::vaults
