#include "actors/warm/retention.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/catalog/rollup_rules.hpp"
#include "actors/datasets/records/dataset_contents.hpp"
#include "actors/datasets/records/replications.hpp"
#include "actors/deals/records/deal_events.hpp"
#include "messages/types/ffs.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>
#include <set>

namespace weir::warm {

namespace {

/// What the contents of a piece need of the deals of one promise.
struct retention_need {
  std::uint32_t copies = 0;
  bool keeps_all = false;
  bool has_offloaded = false;              ///< a content is only with providers
  std::vector<stored<content>> unpromised; ///< live contents that will be left with their local copy alone
};

/// Whether a content that wants no copies has given up those that exist. That is so for an FFS config without cold
/// storage and for a removed replication. It is not so for a content that a recovery found without a record, nor for a
/// CAR that a replication leaves out.
bool has_given_up_copies(const content& c) {
  return c.terms.own ? datasets::replication_of(c.terms.round).empty() : !ffs::instance_of(c.owner).value.empty();
}

result<std::map<content_id, retention_need>> needs_of(const records::reader& state, const piece& p, bool& is_waiting) {
  std::map<content_id, retention_need> needs;
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(p.cid));
  for (const auto& [in, id, part] : keys) {
    WEIR_TRY(auto c, state.find<content>(id));
    if (!c || c->value.state == content_state::removed)
      continue;
    const auto& value = c->value;
    auto& need = needs[value.terms.own ? id : content_id{}];
    need.copies = std::max(need.copies, value.copies);
    is_waiting = is_waiting || part == old_part;
    const bool is_only_there = !value.local && !p.local && !datasets::has_car_source(state, p.cid);
    need.has_offloaded = need.has_offloaded || is_only_there;
    if (part == old_part || value.unverified || value.state == content_state::failed
        || (value.copies == 0 && (is_only_there || !has_given_up_copies(value))))
      need.keeps_all = true;
    else if (value.copies == 0)
      need.unpromised.push_back(*std::move(c));
  }
  return needs;
}

bool is_sound_copy(const deal& d) {
  return !d.written_off && d.checked_at != no_epoch && tally({&d, 1}).sound == 1;
}

/// The deals that stay: the best `copies` sound ones at distinct providers. Empty if there are fewer.
std::vector<deal> copies_to_keep(std::vector<deal> deals, const provider_filter& filter, std::uint32_t copies) {
  std::erase_if(deals, [&](const deal& d) { return !is_sound_copy(d) || !admits(filter, d.provider); });
  // A market deal is paid for already, so it comes first.
  std::ranges::sort(deals, {}, [](const deal& d) { return std::tuple{d.is_warm(), d.created, d.uuid}; });
  std::set<address> providers;
  std::erase_if(deals,
                [&](const deal& d) { return providers.size() == copies || !providers.insert(d.provider).second; });
  return deals.size() == copies ? deals : std::vector<deal>{};
}

/// A content may be readable only through the deals of another promise, so those stay until it has a sound copy.
bool has_content_without_copy(const std::map<content_id, retention_need>& needs, const std::vector<deal>& deals) {
  return std::ranges::any_of(needs, [&deals](const auto& entry) {
    return entry.second.has_offloaded && std::ranges::none_of(deals_for(entry.first, deals), is_sound_copy);
  });
}

status release(const records::reader& state, const deal_uuid& id, const char* why, deal_moment at,
               transaction_builder& t) {
  WEIR_TRY(const auto before, state.get<deal>(id));
  auto after = before.value;
  after.problem = {errc::cancelled, why};
  after.alert = {};
  after.end = at.now;
  reach(after, deal_state::expired, at.now, at.time);
  t.update(before, after);
  return say_deal(state, t, event_kind::deal_expired, after);
}

status release_for_promise(const records::reader& state, const std::vector<deal>& deals, const provider_filter& filter,
                           const retention_need& need, deal_moment at, transaction_builder& t) {
  const auto kept = copies_to_keep(deals, filter, need.copies);
  if (need.keeps_all || kept.size() < need.copies)
    return {};
  bool released = false;
  for (const auto& d : deals) {
    const bool is_final = d.state == deal_state::activated || d.state == deal_state::active;
    if (!d.is_warm() || !is_final || std::ranges::find(kept, d.uuid, &deal::uuid) != kept.end())
      continue;
    WEIR_CHECK(release(state, d.uuid,
                       need.copies == 0 ? "No content needs the copy, so it is removed."
                                        : "Enough other copies are proven, so this one is removed.",
                       at, t));
    released = true;
  }
  if (!released)
    return {};
  for (const auto& d : kept) {
    WEIR_TRY(const auto present, state.get<deal>(d.uuid));
    t.must_be_unchanged(present);
  }
  if (need.copies == 0) // so that an offload which has counted these copies conflicts
    for (const auto& c : need.unpromised)
      t.update(c, c.value);
  return {};
}

} // namespace

result<transaction_builder> release_copies(const records::reader& state, const cid& piece_id, bool carries_catalog,
                                           deal_moment at, release_outcome& outcome) {
  transaction_builder t;
  outcome = {};
  WEIR_TRY(const auto p, state.find<piece>(piece_id));
  WEIR_TRY(auto deals, deals_of_piece(state, piece_id));
  if (!p)
    return t;
  // A market deal that is about to be renewed stands in for no warm copy.
  std::erase_if(deals, [&](const deal& d) { return !d.is_warm() && d.end - deal_policy{}.renew_before <= at.now; });
  WEIR_TRY(auto needs, needs_of(state, p->value, outcome.is_waiting));
  std::set<content_id> promises;
  for (const auto& d : deals)
    if (d.is_warm() && is_good(d.state))
      promises.insert(d.content);
  const bool is_relied_on = has_content_without_copy(needs, deals);
  for (const auto& own : promises) {
    auto& need = needs[own];
    // The piece's record follows its contents a moment later, and leads them while its bucket is being completed.
    if (own.value.empty() && p->value.state != weir::piece_state::retired && p->value.copies > need.copies) {
      need.copies = p->value.copies;
      outcome.is_waiting = true;
    }
    if (need.copies == 0 && (carries_catalog || is_relied_on)) {
      outcome.is_waiting = true;
      continue;
    }
    WEIR_CHECK(release_for_promise(state, deals_for(own, deals),
                                   own.value.empty() ? p->value.providers : provider_filter{}, need, at, t));
  }
  outcome.released = !t.empty();
  if (outcome.released) // so that a content which joins the piece, or the dropping of its file, conflicts
    t.update(*p, p->value);
  return t;
}

} // namespace weir::warm
