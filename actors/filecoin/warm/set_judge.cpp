#include "actors/filecoin/warm/set_judge.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_events.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/provider_record.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/costs.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/records/copy_evidence.hpp"
#include "storage/records/groups/belongings.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

/// A provider that ends a set whose rent is paid gets no copies for this long.
constexpr epoch_delta avoid_after_notice = 30 * epochs_per_day;

void note_landing(deal& d, const landing& at, const set_observation& seen) {
  d.warm.data_set = at.data_set;
  d.warm.piece_id = at.piece_id;
  d.warm.rented = true;
  if (d.state == deal_state::published)
    return;
  d.problem = {};
  d.warm.covered_from = surely_covered_from(seen);
  reach(d, deal_state::published, seen.now, seen.time);
}

class copy_judge {
public:
  copy_judge(const records::reader& state, const set_observation& seen, const deal_policy& policy, bool is_unpaid,
             bool has_set_proof, transaction_builder& t)
      : state_{state}, seen_{seen}, policy_{policy}, is_unpaid_{is_unpaid}, has_set_proof_{has_set_proof}, t_{t} {}

  status judge(const stored<deal>& before) {
    before_ = &before.value;
    d_ = before.value;
    if (const auto found = seen_.landings.find(d_.uuid);
        found != seen_.landings.end() && d_.state <= deal_state::published)
      WEIR_CHECK(found->second.data_set != 0 ? on_landed(found->second) : on_absent(found->second));
    if (d_.warm.rented && is_good(d_.state) && seen_.challenged_up_to && d_.warm.piece_id <= *seen_.challenged_up_to)
      d_.warm.covered_from = std::min(d_.warm.covered_from, seen_.challenged_at);
    if (seen_.listing && d_.warm.data_set == seen_.data_set && seen_.data_set != 0)
      WEIR_CHECK(apply_listing(*seen_.listing));
    auto unwritten = before.value; // as it will be read after `record_proof`
    if (has_set_proof_ && records::follows_set_proof(unwritten))
      unwritten.warm.proven_at = d_.warm.proven_at;
    if (records::encode(d_) != records::encode(unwritten))
      t_.update(before, d_);
    return {};
  }

  const fee_counts& paid() const { return paid_; }

private:
  status move_to(deal_state to) {
    reach(d_, to, seen_.now, seen_.time);
    return say_deal(state_, t_, event_of(to), d_);
  }

  status end_with(deal_state how, problem why, bool is_providers_fault) {
    d_.problem = std::move(why);
    d_.alert = {};
    WEIR_CHECK(move_to(how));
    return is_providers_fault ? blame_provider(state_, *before_, d_, policy_, seen_.now, t_) : status{};
  }

  status on_landed(const landing& at) {
    const bool is_new = d_.state != deal_state::published;
    note_landing(d_, at, seen_);
    if (is_new) {
      ++paid_.added_pieces;
      paid_.additions += at.ends_batch ? 1 : 0;
      WEIR_CHECK(say_deal(state_, t_, event_kind::deal_published, d_));
    }
    return at.is_final ? move_to(deal_state::activated) : status{};
  }

  status on_absent(const landing& at) {
    if (d_.state != deal_state::published) {
      const problem late{errc::timeout, "The provider did not add the piece to its data set in time."};
      const problem displaced{errc::cancelled, "Another addition has used the nonce of its permission."};
      return at.is_overdue ? end_with(deal_state::failed, at.is_displaced ? displaced : late, !at.is_displaced)
                           : status{};
    }
    d_.warm.data_set = d_.warm.piece_id = 0;
    d_.warm.rented = false;
    if (d_.warm.nonce.empty())
      return end_with(deal_state::failed, {errc::cancelled, "A reorganization of the chain took the piece back."},
                      false);
    d_.start = seen_.now + epochs_per_day / 12;
    reach(d_, deal_state::proposed, seen_.now, seen_.time);
    return say_deal(state_, t_, event_kind::deal_reverted, d_);
  }

  status apply_listing(const set_listing& listing) {
    const bool has_ended = listing.end != no_epoch && listing.end <= seen_.now;
    if (!is_good(d_.state)) {
      d_.warm.rented = !has_ended && listing.has_piece_of(d_);
      return {};
    }
    if (d_.state == deal_state::published)
      return {};
    if (has_ended || listing.vanished.contains(d_.uuid)) {
      d_.warm.rented = false;
      d_.end = has_ended ? listing.end : seen_.now;
      if (has_ended)
        return end_with(deal_state::expired, {errc::precondition, "Its data set has ended."}, false);
      return end_with(deal_state::slashed, {errc::not_found, "The piece is no longer in its data set."},
                      d_.warm.proven_at != no_epoch);
    }
    // The set of an account in debt can end at once, so the copy confirms nothing meanwhile.
    if (!listing.is_end_pending || d_.missing_since == no_epoch)
      d_.missing_since = listing.is_end_pending ? seen_.now : no_epoch;
    if (listing.has_piece_of(d_) || d_.state == deal_state::active)
      WEIR_CHECK(apply_proofs(listing));
    else
      note_leaving(true);
    if (listing.end != no_epoch)
      return apply_notice(listing.end);
    const auto defect = unlisted_holder_defect(state_, d_);
    return defect.any() && !d_.written_off ? write_off(defect) : status{};
  }

  status apply_proofs(const set_listing& listing) {
    const bool is_listed = listing.has_piece_of(d_);
    if (is_listed && listing.proven_at != no_epoch && listing.proven_at - seen_.window >= d_.warm.covered_from)
      d_.warm.proven_at = listing.proven_at;
    const bool is_leaving = !is_listed || listing.being_removed.contains(d_.warm.piece_id);
    if (d_.state == deal_state::activated) {
      note_leaving(is_leaving);
      if (d_.warm.proven_at == no_epoch || is_leaving)
        return await_first_proof();
      if (!d_.check_problem.any()) // services wait for the first check of an active copy, also after an early offload
        d_.checked_at = no_epoch;
      if (d_.end == open_end) {
        d_.written_off = false;
        d_.alert = {};
      }
      WEIR_CHECK(move_to(deal_state::active));
    }
    d_.faulty_since = listing.unproven_since;
    if (is_leaving)
      note_leaving(true);
    d_.warm.unpaid = is_unpaid_ || (d_.warm.unpaid && listing.is_end_pending); // an end also ends the debt
    const bool is_faulty = d_.faulty_since != no_epoch;
    if (is_faulty == (before_->faulty_since != no_epoch) && d_.warm.unpaid == before_->warm.unpaid)
      return {};
    const char* const defect = is_faulty ? "The last proof is missing." : "The rent is not paid.";
    const bool is_healthy = !is_faulty && !d_.warm.unpaid;
    return say_health(event_kind::deal_checked, records::fact("healthy", is_healthy && !d_.check_problem.any()),
                      is_healthy ? "" : defect);
  }

  /// A copy whose removal is scheduled or not final yet cannot stand in for another, or for the local file.
  void note_leaving(bool is_leaving) {
    const auto since = before_->faulty_since != no_epoch ? before_->faulty_since : seen_.now;
    d_.faulty_since = is_leaving ? since : no_epoch;
  }

  /// Only a closed period without a proof counts against the provider, so the absence of this node does not.
  status await_first_proof() {
    const auto limit = std::max<epoch_delta>(3 * seen_.period, epochs_per_day);
    if (d_.written_off || seen_.now - d_.warm.covered_from < limit)
      return {};
    if (!is_unpaid_)
      WEIR_CHECK(count_lost_copy(state_, d_, seen_.now, t_));
    return write_off(
        {errc::chain_error, "Provider " + filecoin::to_text(d_.provider) + " has never proven this copy."});
  }

  status apply_notice(epoch end) {
    if (std::exchange(d_.end, end) != open_end)
      return {};
    return write_off(termination_notice(d_));
  }

  status write_off(const problem& defect) {
    d_.written_off = true;
    d_.alert = {defect.code, defect.message + " The deal no longer counts as a copy."};
    return say_health(event_kind::deal_unhealthy, records::fact("writtenOff", true), d_.alert.message);
  }

  status say_health(event_kind kind, records::facts::value_type verdict, const std::string& message) {
    using records::fact;
    records::facts fields{fact("piece", d_.piece), fact("provider", filecoin::to_text(d_.provider)),
                          fact("dealId", d_.id),   fact("start", d_.start),
                          fact("end", d_.end),     std::move(verdict)};
    if (!message.empty())
      fields.push_back(fact("message", message));
    WEIR_TRY(auto owner, records::owner_of(state_, d_));
    t_.say(kind, d_.uuid.value, std::move(owner), std::move(fields));
    return {};
  }

  const records::reader& state_;
  const set_observation& seen_;
  const deal_policy& policy_;
  bool is_unpaid_, has_set_proof_;
  transaction_builder& t_;
  const deal* before_ = nullptr;
  deal d_;
  fee_counts paid_;
};

result<bool> is_account_in_debt(const records::reader& state) {
  WEIR_TRY(const auto account, state.find<account_record>(account_record::key));
  return account && account->value.is_in_debt(account->value.read_at);
}

/// A deal for a piece that reached the set without this node's present records, as before a restore.
result<std::optional<deal>> deal_for_stranger(const records::reader& state, const set_record& set,
                                              const set_observation& seen, const stored_piece& listed, deal_uuid id) {
  WEIR_TRY(const auto v1, to_piece_cid_v1(listed.piece));
  WEIR_TRY(const auto p, state.find<piece>(v1));
  WEIR_TRY(const auto account, state.find<account_record>(account_record::key));
  if (!p || !account || p->value.state == weir::piece_state::retired || p->value.copies == 0)
    return std::optional<deal>{};
  WEIR_TRY(auto made, make_copy(p->value, set, account->value.tib_price, std::move(id), seen.now, seen.time));
  return made.warm.piece == listed.piece ? std::optional{std::move(made)} : std::nullopt;
}

} // namespace

epoch surely_covered_from(const set_observation& seen) {
  return seen.now + (2 * seen.period - seen.window);
}

bool set_listing::has_piece_of(const deal& d) const {
  const auto found = pieces.find(d.warm.piece_id);
  return found != pieces.end() && found->second == d.warm.piece;
}

result<transaction_builder> judge_copies(const records::reader& state, const set_observation& seen,
                                         std::span<const deal_uuid> ids, const deal_policy& policy) {
  transaction_builder t;
  WEIR_TRY(const bool is_unpaid, is_account_in_debt(state));
  WEIR_TRY(const auto proof, state.find<records::set_proof>(seen.set));
  copy_judge judge{state, seen, policy, is_unpaid, proof.has_value(), t};
  for (const auto& id : ids) {
    WEIR_TRY(const auto found, state.find<deal>(id));
    if (found)
      WEIR_CHECK(judge.judge(*found));
  }
  if (judge.paid().added_pieces != 0)
    return with_fees(state, seen.set, judge.paid(), seen.now, std::move(t));
  return t;
}

result<transaction_builder> record_proof(const records::reader& state, const set_observation& seen) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<records::set_proof>(seen.set));
  if (seen.listing && seen.listing->proven_at > (before ? before->value.proven_at : no_epoch))
    t.put(records::set_proof{seen.set, seen.listing->proven_at});
  return t;
}

result<transaction_builder> with_fees(const records::reader& state, const std::string& set_id, const fee_counts& paid,
                                      epoch now, transaction_builder t) {
  WEIR_TRY(const auto prices, recorded_prices(state));
  if (!prices)
    return t;
  WEIR_TRY(const auto before, state.get<set_record>(set_id));
  auto after = before.value;
  record_fees(after, paid, now);
  t.update(before, after);
  return t;
}

std::optional<set_record> own_set_record(const data_set& listed, const metadata& entries,
                                         const account_record& account) {
  const auto has = [&entries](const metadata_entry& wanted) {
    return std::ranges::find(entries, wanted) != entries.end();
  };
  if (!has({source_key, source_value}) || !has({node_key, account.tag}))
    return std::nullopt;
  set_record made;
  made.id = word_text(listed.client_id);
  made.payer = account.payer;
  made.provider = listed.provider_account.to_filecoin();
  made.payee = listed.payee.to_filecoin();
  made.indexed = has({indexing_key, ""});
  return made;
}

result<transaction_builder> record_found_set(const records::reader& state, const set_record& found) {
  transaction_builder t;
  WEIR_TRY(const auto known, state.find<set_record>(found.id));
  if (!known)
    say_set(found, t.create(found));
  return t;
}

result<transaction_builder> adopt_piece(const records::reader& state, const set_observation& seen,
                                        const stored_piece& listed, deal_uuid new_id, bool& is_pending) {
  transaction_builder t;
  const auto v1 = to_piece_cid_v1(listed.piece);
  if (!v1)
    return t;
  WEIR_TRY(const auto set, state.get<set_record>(seen.set));
  if (set.value.foreign) { // its other pieces are neither copies of this node nor a problem
    is_pending = true;
    return t;
  }
  WEIR_TRY(auto deals, deals_of_piece(state, *v1));
  std::erase_if(deals, [&](const deal& d) { return d.warm.set != seen.set || d.warm.piece != listed.piece; });
  is_pending = std::ranges::any_of(deals, [&](const deal& d) {
    return d.state <= deal_state::published || (d.warm.data_set != 0 && d.warm.piece_id == listed.id);
  });
  if (is_pending)
    return t;
  const landing at{seen.data_set, listed.id};
  const auto given_up = std::ranges::find_if(deals, [&](const deal& d) {
    const auto has_its_nonce = [&d](const deal& other) {
      return other.warm.data_set != 0 && other.warm.nonce == d.warm.nonce;
    };
    return d.warm.data_set == 0 && d.attempts != 0 && std::ranges::none_of(deals, has_its_nonce);
  });
  deal adopted;
  if (given_up != deals.end()) {
    WEIR_TRY(const auto before, state.get<deal>(given_up->uuid));
    adopted = before.value;
    note_landing(adopted, at, seen);
    t.update(before, adopted);
  } else {
    WEIR_TRY(auto made, deal_for_stranger(state, set.value, seen, listed, std::move(new_id)));
    if (!made)
      return t;
    adopted = *std::move(made);
    note_landing(adopted, at, seen);
    t.create(adopted);
  }
  is_pending = true;
  auto counted = set.value;
  ++counted.intents;
  t.update(set, counted);
  WEIR_CHECK(say_deal(state, t, event_kind::deal_published, adopted));
  return t;
}

result<transaction_builder> judge_set(const records::reader& state, const set_observation& seen,
                                      std::uint64_t unknown_pieces) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<set_record>(seen.set));
  auto after = before.value;
  if (seen.is_final)
    after.data_set = seen.data_set;
  if (const auto& listing = seen.listing) {
    after.rail = listing->rail.u64().value_or(0);
    after.end = listing->end;
    after.pieces = listing->pieces.size();
    if (!listing->pieces.empty()) // restored and recovered records have not counted them all
      after.intents = std::max(after.intents, listing->pieces.rbegin()->first + 1);
    after.unknown_pieces = unknown_pieces;
    after.proven_at = listing->proven_at;
    after.unproven_since = listing->unproven_since;
    after.settled = listing->is_settled;
  }
  if (records::encode(after) == records::encode(before.value))
    return t;
  t.update(before, after);
  say_set(after, t);
  WEIR_TRY(const bool is_in_debt, is_account_in_debt(state));
  WEIR_TRY(const auto at, state.find<provider>(after.provider));
  if (at && before.value.is_open() && after.end != no_epoch && after.end > seen.now && !is_in_debt) {
    auto avoided = at->value;
    avoided.deals_failed = recent_failures(avoided, seen.now) + 1;
    avoided.avoid_until = seen.now + avoid_after_notice;
    avoided.problem = {errc::deal_rejected, "The provider has terminated a data set."};
    t.update(*at, avoided);
  }
  return t;
}

result<transaction_builder> close_if_unused(const records::reader& state, const std::string& set_id, epoch now) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<set_record>(set_id));
  if (!before.value.is_open() || before.value.data_set == 0 || before.value.unknown_pieces != 0)
    return t;
  bool is_used = false;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& d) {
    is_used = d.value.warm.set == set_id && is_good(d.value.state);
    return !is_used;
  }));
  if (is_used)
    return t;
  auto after = before.value;
  after.closed_at = now;
  t.update(before, after);
  say_set(after, t);
  return t;
}

} // namespace weir::warm
