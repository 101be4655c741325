#include "actors/ffs/jobs/cold_rules.hpp"

#include "actors/ffs/jobs/cold_timeouts.hpp"
#include "actors/ffs/jobs/jobs.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/pieces/plain_copies.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "storage/filecoin/address_text.hpp"

#include <set>

namespace weir::ffs {

using records::fact;

namespace {

constexpr std::size_t refusals_shown = 20;

bool lives(const content& c) {
  return c.state != content_state::removed && c.state != content_state::failed;
}

bool counts(const deal& d, const cold_store& wish, epoch now) {
  auto margin = wish.config.renew ? wish.config.renew_threshold : 0;
  return repair::is_lasting(d, margin, now);
}

/// Whether a planning error fails the job. A lack of warm funds does not, because the operator's deposit may be
/// pending.
bool is_final_problem(errc code, bool is_warm) {
  return code == errc::no_providers || (code == errc::insufficient_funds && !is_warm) || code == errc::price_too_high
         || code == errc::too_large || code == errc::signature || code == errc::no_network || code == errc::unsupported;
}

struct part_tally {
  std::set<address> active; ///< of deals that count
  bool held = false;        ///< a deal is active, also one that is near its end
  bool under_way = false;
  std::vector<err_cause> overdue;
};

/// Deals of one of its pieces.
part_tally tally_part(const std::vector<deal>& deals, const cold_store& wish, epoch now) {
  part_tally t;
  for (auto& d : deals) {
    bool active = d.state == deal_state::active;
    t.held = t.held || (active && d.end > now);
    if (!counts(d, wish, now))
      continue;
    if (active)
      t.active.insert(d.provider);
    else if (auto why = deal_overdue(d, wish, now))
      t.overdue.push_back(*std::move(why));
    else
      t.under_way = true;
  }
  return t;
}

/// Its bytes are in no piece file here, and no provider could give them back, whoever made the deal.
bool is_lost(const piece& p, const std::vector<deal>& all) {
  return !p.local && std::none_of(all.begin(), all.end(), [](const deal& d) {
    return d.state == deal_state::active || d.state == deal_state::activated;
  });
}

/// Whether the blocks of a content can be had: from here, or each piece from a provider.
result<bool> is_somewhere(const records::reader& state, const content& c) {
  if (c.local || c.state < content_state::packed)
    return c.local;
  bool lost = false;
  status failed;
  WEIR_CHECK(state.each<placement>(
      [&](const stored<placement>& at) {
        auto p = state.get<piece>(at.value.piece);
        auto all = p ? deals_of_piece(state, at.value.piece) : result<std::vector<deal>>{p.error()};
        failed = all ? status{} : status{all.error()};
        lost = !all || is_lost(p->value, *all);
        return !lost;
      },
      {records::encode_prefix(c.id), {}}));
  WEIR_CHECK(failed);
  return !lost;
}

std::vector<deal_error> errors_of(const cold_view& seen, const job_id& round) {
  std::vector<deal_error> errors;
  for (auto& d : seen.deals)
    if (d.round == round.value && !is_good(d.state))
      errors.push_back({d.uuid, d.provider, d.problem.message});
  return errors;
}

err_cause why_not(const cold_view& seen, const std::vector<deal_error>& errors) {
  if (!errors.empty())
    return {errc::deal_rejected,
            "No deal became active. The last one failed: " + errors.back().message + " " + seen.shortage.message,
            filecoin::to_text(errors.back().provider),
            {}};
  return seen.shortage;
}

/// Each provider that does not take the size is an error of a deal that was never proposed.
void take_refusals(cold_view& seen, const std::vector<rejection>& rejections) {
  for (auto& r : rejections)
    if (r.code == errc::too_large && seen.refusals.size() < refusals_shown)
      seen.refusals.push_back({{}, r.provider, r.reason + " (" + r.value + ", limit " + r.limit + ")"});
}

void take_shortage(cold_view& seen, const content_selection& s) {
  seen.shortage = {s.problem.code, s.problem.message, s.value, s.limit};
  if (s.problem.code == errc::too_large)
    for (auto& made : s.made)
      take_refusals(seen, made.rejections);
}

/// A shared piece is tried again for ever, but not that of a size which nobody takes.
status look_at_shared(const records::reader& state, const piece& p, cold_view& seen) {
  if (p.problem.any())
    seen.delay = {p.problem.code, p.problem.message, {}, {}};
  if (p.problem.code != errc::too_large)
    return {};
  WEIR_TRY(auto chosen, state.find<selection>(p.cid));
  auto why = chosen ? too_large_for_all({{}, chosen->value.rejections}) : std::nullopt;
  if (!why)
    return {};
  seen.shortage = {why->code, p.problem.message, why->value, why->limit};
  take_refusals(seen, chosen->value.rejections);
  return {};
}

/// A config cannot change the kind of a piece that exists, or take back the decision to encrypt.
status apply_encryption(const records::reader& state, encryption_choice wanted, content& c) {
  if (c.encryption == encryption_choice::on || wanted == encryption_choice::inherit)
    return {};
  if (c.state < content_state::packed) {
    c.encryption = wanted;
    return {};
  }
  WEIR_TRY(const auto plain, plain_copies_of(state, c));
  if (wanted == encryption_choice::on && plain.deals == 0)
    return fail(errc::precondition, "The CID is already in a plain piece, so no encrypted deals can be made for it.",
                c.cid.text());
  return {};
}

/// The kind of a shared piece that exists cannot be changed.
status apply_storage(const records::reader& state, storage_choice wanted, content& c) {
  WEIR_TRY(c.terms.warm, warm::resolves_to_warm(state, nullptr, wanted));
  if (c.state < content_state::packed)
    c.providers.storage = c.terms.warm ? storage_choice::warm : wanted;
  return {};
}

} // namespace

result<std::optional<content>> cold_content(const records::reader& state, const instance_id& of, const cid& id) {
  WEIR_TRY(auto entry, state.find<cid_entry>({of, id}));
  WEIR_TRY(auto contents, contents_of(state, of, id));
  std::optional<content> best;
  auto rank = [&](const content& c) {
    if (entry && c.id == entry->value.cold.content)
      return 3;
    return c.use == content_use::promise ? 2 : 1;
  };
  for (auto& c : contents) {
    if (!lives(c.value) || (best && rank(c.value) <= rank(*best)))
      continue;
    WEIR_TRY(auto usable, is_somewhere(state, c.value));
    if (usable)
      best = c.value;
  }
  return best;
}

cold_config lasting(const cid_config& config) {
  auto c = config.cold;
  if (config.hot.enabled || !c.enabled)
    return c;
  auto margin = std::min(last_copy_margin, c.deal_min_duration / 4);
  c.renew_threshold = std::max(c.renew ? c.renew_threshold : 0, margin);
  c.renew = true;
  return c;
}

deal_terms terms_of(const cold_store& wish, const scheduler_options& how, const address& client) {
  auto& c = wish.config;
  deal_terms t;
  t.own = !c.share_piece;
  t.open = true;
  t.round = wish.job.value;
  t.client = c.wallet.empty() ? client : c.wallet;
  t.only = how.miners;
  t.trusted = c.trusted_miners;
  t.excluded = c.excluded_miners;
  t.countries = c.country_codes;
  bool capped = !how.max_price.zero() && (c.max_price.zero() || how.max_price < c.max_price);
  t.max_price = capped ? how.max_price : c.max_price;
  t.verified = c.verified_deal;
  t.fast_retrieval = c.fast_retrieval;
  t.by_reputation = how.by_reputation;
  t.duration = c.deal_min_duration;
  t.start_offset = c.deal_start_offset;
  t.renew_before = c.renew ? c.renew_threshold : 0;
  return t;
}

result<transaction_builder> open_terms(const records::reader& state, const content_id& id, const cold_store& wish,
                                       const scheduler_options& how) {
  transaction_builder t;
  WEIR_TRY(auto j, state.get<job>({wish.instance, wish.job}));
  WEIR_TRY(auto before, state.get<content>(id));
  if (is_final(j.value.state) || before.value.state == content_state::removed)
    return t;
  WEIR_TRY(auto of, state.get<instance>(wish.instance));
  auto after = before.value;
  bool own = after.terms.own; // what has deals of its own keeps to them
  after.use = content_use::promise;
  after.copies = wish.config.rep_factor;
  after.terms = terms_of(wish, how, of.value.wallet);
  if (after.state >= content_state::packed)
    after.terms.own = own;
  after.problem = {};
  WEIR_CHECK(apply_encryption(state, wish.config.encryption, after));
  WEIR_CHECK(apply_storage(state, wish.config.storage, after));
  if (before.value.terms.open && before.value.terms.round == after.terms.round)
    return t;
  t.update(before, after);
  t.must_be_unchanged(j);
  t.say(event_kind::content_wanted, id.value, after.owner, {fact("cid", after.cid), fact("job", wish.job)});
  WEIR_TRY(auto e, state.find<cid_entry>({wish.instance, wish.cid}));
  if (e && e->value.cold.content != id) {
    auto entry = e->value;
    entry.cold.content = id;
    t.update(*e, entry);
  }
  return t;
}

result<cold_view> look_at_cold(const records::reader& state, const content_id& id, const cold_store& wish, epoch now) {
  cold_view seen;
  WEIR_TRY(auto c, state.get<content>(id));
  seen.what = std::move(c.value);
  auto own = seen.what.terms.own ? id : content_id{};
  std::uint32_t least = 0;
  status failed;
  WEIR_CHECK(state.each<placement>(
      [&](const stored<placement>& at) {
        auto p = state.get<piece>(at.value.piece);
        auto all = p ? deals_of_piece(state, at.value.piece) : result<std::vector<deal>>{p.error()};
        if (!all) {
          failed = all.error();
          return false;
        }
        if (failed = own.value.empty() ? look_at_shared(state, p->value, seen) : status{}; !failed)
          return false;
        auto deals = deals_for(own, *all);
        auto part = tally_part(deals, wish, now);
        auto active = static_cast<std::uint32_t>(part.active.size());
        seen.held = part.held && (seen.parts == 0 || seen.held);
        seen.lost = seen.lost || (!seen.what.local && is_lost(p->value, *all));
        least = seen.parts++ == 0 ? active : std::min(least, active);
        seen.under_way = seen.under_way || part.under_way;
        seen.unplaced = seen.unplaced || active + part.overdue.size() < wish.config.rep_factor;
        if (!part.overdue.empty())
          seen.overdue = part.overdue.front();
        seen.piece_size += p->value.padded_size;
        std::move(deals.begin(), deals.end(), std::back_inserter(seen.deals));
        return true;
      },
      {records::encode_prefix(id), {}}));
  WEIR_CHECK(failed);
  seen.active = least;
  WEIR_TRY(auto selected, state.find<content_selection>(id));
  const bool is_of_job = selected && selected->value.round == wish.job.value;
  if (is_of_job && is_final_problem(selected->value.problem.code, warm::is_warm(seen.what)))
    take_shortage(seen, selected->value);
  else if (seen.what.state == content_state::stored && seen.what.problem.any())
    seen.shortage = {seen.what.problem.code, seen.what.problem.message, {}, {}};
  else if (is_of_job && selected->value.problem.any())
    seen.delay = {selected->value.problem.code, selected->value.problem.message, selected->value.value,
                  selected->value.limit};
  if (seen.shortage.any() || seen.active >= wish.config.rep_factor)
    seen.delay = {};
  return seen;
}

std::optional<cold_answer> judge_cold(const cold_view& seen, const cold_store& wish, epoch now) {
  cold_answer a;
  a.info = {seen.held, seen.what.id, seen.piece_size};
  a.errors = errors_of(seen, wish.job);
  auto late = job_overdue(wish, now);
  bool enough = seen.parts > 0 && seen.active >= wish.config.rep_factor;
  bool no_more_come = seen.shortage.any() || (seen.overdue && !seen.unplaced);
  bool over = enough || late || (no_more_come && !seen.under_way);
  if (seen.what.state == content_state::removed)
    a.err = {errc::not_found, "The CID's content was removed.", seen.what.id.value, {}};
  else if (seen.lost && !seen.under_way && !seen.overdue)
    a.err = {errc::not_found, "Neither this node nor any provider still has the CID's blocks.", wish.cid.text(), {}};
  else if (!over)
    return std::nullopt;
  else if (seen.active == 0 && (late || seen.overdue)) {
    a.err = late ? *late : *seen.overdue;
    std::ranges::move(left_waiting(seen.deals, now), std::back_inserter(a.errors));
  } else if (seen.active == 0)
    a.err = why_not(seen, a.errors);
  a.errors.insert(a.errors.end(), seen.refusals.begin(), seen.refusals.end());
  return a;
}

err_cause what_lacks(const cold_view& seen, const cold_store& wish, const std::vector<deal_error>& errors) {
  if (seen.active >= wish.config.rep_factor)
    return {};
  auto have = std::to_string(seen.active), want = std::to_string(wish.config.rep_factor);
  auto words = have + " of " + want + " copies are active. ";
  if (seen.overdue)
    return {errc::timeout, words + seen.overdue->message, have, want};
  if (seen.shortage.any())
    return {seen.shortage.code, words + seen.shortage.message, have, want};
  if (!errors.empty())
    return {errc::deal_rejected, words + "The last deal failed: " + errors.back().message, have, want};
  return {errc::timeout, words + "The others did not become active in time.", have, want};
}

std::string deal_words(const deal& d) {
  auto words = (d.is_warm() ? "Warm copy at " : "Deal with ") + filecoin::to_text(d.provider) + ": "
               + std::string{to_string(d.state)};
  if (d.id.value != 0 && !d.is_warm())
    words += " (deal " + std::to_string(d.id.value) + ")";
  return words + (d.problem.any() ? ": " + d.problem.message : ".");
}

result<transaction_builder> let_go(const records::reader& state, const content_id& id, const cold_store& wish,
                                   epoch now) {
  transaction_builder t;
  WEIR_TRY(auto before, state.get<content>(id));
  WEIR_TRY(auto seen, look_at_cold(state, id, wish, now));
  if (!before.value.local || seen.active == 0)
    return t;
  auto after = before.value;
  after.local = false;
  t.update(before, after);
  t.say(event_kind::content_offloaded, id.value, after.owner, {fact("cid", after.cid), fact("size", after.size)});
  return t;
}

} // namespace weir::ffs
