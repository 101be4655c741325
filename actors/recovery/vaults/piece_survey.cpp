#include "actors/recovery/vaults/piece_survey.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/deals/transfer_size.hpp"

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

status survey_missing(const records::reader& state, const piece& p, const vault& in, piece_survey& survey) {
  WEIR_TRY(const bool is_unindexed, datasets::is_unindexed_piece(state, p.cid));
  if ((!p.encrypted && !in.allows_plain) || is_unindexed) {
    ++survey.totals.left_out;
    return {};
  }
  survey.missing.push_back(p);
  WEIR_TRY(const bool has_no_provider, repair::has_no_source(state, p.cid));
  WEIR_TRY(const bool is_in_other_vault, is_intact_in_vault(state, p.cid));
  if ((p.local && p.problem.code != errc::corrupt) || !has_no_provider || is_in_other_vault)
    survey.held.coming.insert(p.cid);
  return {};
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
    } else if (p.state != piece_state::retired) {
      outcome = survey_missing(state, p, in, survey);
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
