#include "actors/model/deals/other_bytes.hpp"

#include "actors/model/deals/deal_records.hpp"

#include <algorithm>
#include <map>

namespace weir {

bool finds_other_bytes(std::string_view provider_words) {
  constexpr std::string_view sign = "commp"; // in Boost's words as in Curio's, in either case
  auto same = [](char a, char b) { return (a | 0x20) == b; };
  return std::search(provider_words.begin(), provider_words.end(), sign.begin(), sign.end(), same)
         != provider_words.end();
}

result<transaction_builder> forgive_providers(const records::reader& state, const cid& piece_id, epoch damaged_at,
                                              epoch now) {
  transaction_builder t;
  std::map<address, std::uint64_t> failures; // that the damage explains
  std::vector<problem> download_problems;
  WEIR_TRY(const auto deals, deals_of_piece(state, piece_id));
  for (auto d : deals) {
    if (d.state == deal_state::failed && finds_other_bytes(d.problem.message))
      ++failures[d.provider];
    if (!has_failed_by_damage(d, damaged_at))
      continue;
    ++failures[d.provider];
    download_problems.push_back(std::exchange(d.problem, damaged_file_problem()));
    d.transfer_stalled = true;
    WEIR_TRY(const auto before, state.get<deal>(d.uuid));
    t.update(before, d);
  }
  for (const auto& [id, count] : failures) {
    WEIR_TRY(const auto p, state.find<provider>(id));
    const auto is_last_blame = [&p](const problem& each) { return each.message == p->value.problem.message; };
    if (!p || !(finds_other_bytes(p->value.problem.message) || std::ranges::any_of(download_problems, is_last_blame)))
      continue; // its last blame was for something else
    auto after = p->value;
    after.deals_failed -= std::min(after.deals_failed, count);
    after.avoid_until = std::min(after.avoid_until, now);
    after.problem = {};
    t.update(*p, after);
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
  const bool was_downloading = !d.transfer_token.empty() && d.bytes_served < d.transfer_size();
  return d.state == deal_state::failed && was_downloading && d.problem.code != errc::cancelled && !d.life.empty()
         && !finds_other_bytes(d.problem.message) && damaged_at >= d.created_at
         && damaged_at - d.life.back().at <= epochs_per_day;
}

} // namespace weir
