#include "actors/model/pieces/piece_needs.hpp"

#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/pieces/wanted_part.hpp"
#include "storage/records/loose_contents.hpp"

#include <algorithm>
#include <map>

namespace weir {

namespace {

/// The epochs in which a deal counted as a copy.
struct copy_period {
  address provider;
  epoch from, until = open_end;
};

bool is_activated(deal_state s) {
  return s == deal_state::activated || s == deal_state::active;
}

std::optional<copy_period> period_of(const deal& d) {
  const auto start = std::ranges::find_if(d.life, [](const moment& m) { return is_activated(deal_state{m.state}); });
  if (start == d.life.end() && !is_activated(d.state))
    return std::nullopt;
  copy_period period{d.provider, start == d.life.end() ? d.created_at : start->at};
  const auto last = std::ranges::find(d.life, static_cast<std::uint8_t>(d.state), &moment::state);
  if (grade(d).has(doubt::written_off) && d.written_off_at != no_epoch) // a terminated warm copy has no such epoch
    period.until = d.written_off_at;
  else if (!is_good(d.state))
    period.until = last == d.life.end() ? d.end : last->at;
  return period;
}

} // namespace

std::uint32_t peak_copies(std::span<const deal> deals) {
  std::map<deal_uuid, copy_period> periods;
  for (const auto& d : deals)
    if (const auto period = period_of(d))
      periods.emplace(d.uuid, *period);
  for (const auto& d : deals)
    if (const auto renewed = periods.find(d.replaces); renewed != periods.end() && periods.contains(d.uuid))
      renewed->second.until = std::min(renewed->second.until, periods.at(d.uuid).from);
  std::size_t peak = 0;
  for (const auto& [uuid, newest] : periods) {
    std::set providers{newest.provider};
    for (const auto& [other_uuid, other] : periods)
      if (other.from <= newest.from && newest.from < other.until)
        providers.insert(other.provider);
    peak = std::max(peak, providers.size());
  }
  return static_cast<std::uint32_t>(peak);
}

result<piece_needs> piece_needs::of(const records::reader& state, const piece& p) {
  WEIR_TRY(const auto all, copies_of_piece(state, p.cid));
  const auto deals = deals_for({}, all);
  piece_needs needs;
  needs.deals_ = tally(deals);
  if (needs.can_keep_moved() || (p.local && p.problem.code != errc::corrupt))
    needs.copies_for_moved_ = peak_copies(deals);
  return needs;
}

void piece_needs::add(content sample, std::uint64_t members) {
  count_ += static_cast<std::uint32_t>(members);
  const auto is_alike = [&sample](const content& c) {
    return c.state == sample.state && c.copies == sample.copies && c.terms.own == sample.terms.own
           && repair::is_wanted(c) == repair::is_wanted(sample);
  };
  if (std::ranges::none_of(kinds_, is_alike))
    kinds_.push_back(std::move(sample));
}

void piece_needs::add_moved(content c) {
  c.copies = std::min(c.copies, copies_for_moved_);
  if (promised_copies({&c, 1}) == 0)
    return;
  keeps_moved_ = true;
  add(std::move(c), 0);
}

piece piece_needs::applied_to(piece p) const {
  p.contents = count_;
  if (!is_needed())
    return p;
  p.copies = promised_copies(kinds_);
  if (p.state != piece_state::retired)
    p.state = p.copies != 0 ? station(p.state, p.copies, deals_) : station(p.state, kinds_);
  else if (keeps_moved_)
    p.state = piece_state::built;
  return p;
}

void retire_piece(const release_permit& /* permit */, piece& p, transaction_builder& t, records::facts details) {
  p.state = piece_state::retired;
  t.say(event_kind::piece_retired, p.cid.text(), {}, std::move(details));
}

result<std::optional<vacated_piece>> find_vacated(const records::reader& state, const cid& piece_id) {
  std::optional<vacated_piece> found;
  const auto has_left = [&](const content_set& set, std::uint32_t part) -> result<bool> {
    if (!wants_its_piece(set.sample))
      return true;
    if (part != old_part)
      return false;
    WEIR_TRY(const auto places, places_of(state, set.sample.id));
    auto& vacated = found ? *found : found.emplace();
    vacated.has_unpacked = vacated.has_unpacked || places.parts.empty();
    for (const auto& at : places.parts)
      vacated.replacements.insert(at.piece);
    return true;
  };
  WEIR_TRY(const bool have_all_left, each_placed_set(state, piece_id, has_left));
  if (!have_all_left)
    found.reset();
  return found;
}

result<bool> has_old_places(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto keys, records::loose_keys_of_piece(state, piece_id));
  return std::ranges::any_of(keys, [](const auto& key) { return std::get<2>(key) == old_part; });
}

result<bool> are_contents_accounted_for(const records::reader& state, const piece& p) {
  if (p.state == piece_state::retired || p.contents == 0)
    return true;
  std::uint64_t indexed = 0;
  WEIR_CHECK(each_placed_set(state, p.cid, [&indexed](const content_set& set, std::uint32_t) {
    indexed += set.count;
    return true;
  }));
  if (indexed == 0 || indexed >= p.contents)
    return indexed != 0;
  // The count is too high if a content was removed while the piece was built, or an older version has forgotten one.
  // That is rare, so all placements are read to confirm the index.
  std::set<content_id> placed;
  WEIR_CHECK(state.each<placement>([&](const stored<placement>& at) {
    if (at.value.piece == p.cid)
      placed.insert(at.value.content);
  }));
  return placed.size() <= indexed;
}

} // namespace weir
