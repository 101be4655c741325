#include "actors/model/deals/other_bytes.hpp"

#include "actors/model/deals/deal_records.hpp"

#include <algorithm>
#include <map>

namespace weir {

namespace {

void take_back_blame(const stored<provider>& p, std::uint64_t failures, epoch now, transaction_builder& t) {
  auto after = p.value;
  after.deals_failed -= std::min(after.deals_failed, failures);
  after.avoid_until = std::min(after.avoid_until, now);
  after.problem = {};
  t.update(p, after);
}

} // namespace

bool finds_other_bytes(std::string_view provider_words) {
  constexpr std::string_view sign = "commp"; // in Boost's words as in Curio's, in either case
  auto same = [](char a, char b) { return (a | 0x20) == b; };
  return std::search(provider_words.begin(), provider_words.end(), sign.begin(), sign.end(), same)
         != provider_words.end();
}

result<transaction_builder> forgive_providers(const records::reader& state, const cid& piece_id, epoch now) {
  transaction_builder t;
  std::map<address, std::uint64_t> right; // how often each was
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  for (auto& d : deals)
    if (d.state == deal_state::failed && finds_other_bytes(d.problem.message))
      ++right[d.provider];
  for (auto& [id, times] : right) {
    WEIR_TRY(auto p, state.find<provider>(id));
    if (p && finds_other_bytes(p->value.problem.message))
      take_back_blame(*p, times, now, t);
  }
  return t;
}

problem damaged_file_problem() {
  return {errc::cancelled, "This node's file of the piece is damaged, so the provider cannot download it."};
}

bool was_our_failure(const deal& d) {
  return d.state == deal_state::failed && d.transfer_stalled && d.problem.code == errc::cancelled;
}

/// The file is verified after a read has failed, so the provider can give up before the damage is known.
bool has_failed_by_damage(const deal& d, epoch damaged_at) {
  const bool was_downloading = !d.transfer_token.empty() && d.bytes_served < d.padded_size / 128 * 127;
  return d.state == deal_state::failed && was_downloading && d.problem.code != errc::cancelled && !d.life.empty()
         && !finds_other_bytes(d.problem.message) && damaged_at >= d.created_at
         && damaged_at - d.life.back().at <= epochs_per_day;
}

result<transaction_builder> excuse_download(const records::reader& state, const deal_uuid& id, epoch now) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<deal>(id));
  if (before.value.state != deal_state::failed || was_our_failure(before.value))
    return t;
  WEIR_TRY(const auto p, state.find<provider>(before.value.provider));
  if (p && p->value.problem.message == before.value.problem.message) // its last blame was for this deal
    take_back_blame(*p, 1, now, t);
  auto after = before.value;
  after.problem = damaged_file_problem();
  after.transfer_stalled = true;
  t.update(before, after);
  return t;
}

} // namespace weir
