#include "actors/filecoin/warm/set_reader.hpp"

#include "actors/model/warm/copies.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

/// The chain node's "latest" state is that before the newest tipset, and it may lag a little.
constexpr epoch_delta state_lag = 2;
/// Filecoin's consensus reverts no more. A notice is believed sooner, because its repair takes days anyway.
constexpr epoch_delta max_finality = 900, notice_depth = 20;
constexpr std::uint64_t max_periods_back = 64;
constexpr std::chrono::seconds head_timeout{60};

class set_reader {
public:
  explicit set_reader(set_query query) : q_{std::move(query)} {}

  task<set_observation> run() {
    WEIR_AWAIT(const auto at, call(get_contracts{.needs = contract_parts::view | contract_parts::proving}));
    WEIR_CO_TRY(payer_, eth_address::from_filecoin(q_.set.payer));
    seen_.set = q_.set.id;
    seen_.now = q_.now;
    seen_.time = q_.time;
    seen_.period = at.proving_period;
    seen_.window = at.challenge_window;
    WEIR_AWAIT_CHECK(find_set());
    if (q_.wants_listing && seen_.is_final) { // before the nonces, so that every listed piece has shown its nonce
      WEIR_AWAIT_CHECK(read_listing());
    }
    for (const auto& d : q_.deals) {
      if (!is_on_its_way(d))
        continue;
      WEIR_AWAIT(const auto found, find_landing(d));
      seen_.landings[d.uuid] = found;
    }
    WEIR_AWAIT_CHECK(find_challenged());
    co_return seen_;
  }

private:
  struct added_batch {
    nonce_use use;
    piece_page page; ///< includes its pieces
  };

  template <class Request>
  task<typename Request::response> call(Request request) const {
    return ask_warm(q_.self, q_.chain, std::move(request));
  }

  bool knows_finality() const { return q_.finalized != no_epoch && q_.finalized >= q_.set.created_at; }

  bool is_on_its_way(const deal& d) const {
    if (d.state != deal_state::published)
      return d.state == deal_state::proposed || (d.state == deal_state::intended && d.attempts != 0);
    const auto published = std::ranges::find(d.life, static_cast<std::uint8_t>(d.state), &moment::state);
    return published == d.life.end() || published->at <= q_.finalized;
  }

  task<nothing> find_set() {
    seen_.data_set = q_.set.data_set;
    seen_.is_final = seen_.data_set != 0;
    if (seen_.is_final)
      co_return nothing{};
    WEIR_CO_TRY(const auto id, parse_word(q_.set.id));
    if (knows_finality()) {
      WEIR_AWAIT(const auto final_use, call(get_nonce_use{payer_, id, q_.finalized}));
      seen_.data_set = final_use.set;
      seen_.is_final = final_use.set != 0;
    }
    if (!seen_.is_final) {
      WEIR_AWAIT(const auto use, call(get_nonce_use{payer_, id}));
      seen_.data_set = use.set;
    }
    co_return nothing{};
  }

  task<landing> landing_at(deal d, epoch at) {
    if (d.warm.nonce.empty()) { // it was adopted from a listing
      WEIR_AWAIT(const auto found, call(get_piece{d.warm.data_set, d.warm.piece_id, at}));
      const bool is_there = found.live && found.piece == d.warm.piece;
      co_return landing{is_there ? d.warm.data_set : 0, d.warm.piece_id, at != no_epoch};
    }
    const std::pair key{d.warm.nonce, at};
    if (!batches_.contains(key)) {
      added_batch batch;
      WEIR_CO_TRY(const auto nonce, parse_word(d.warm.nonce));
      WEIR_AWAIT(batch.use, call(get_nonce_use{payer_, nonce, at}));
      if (batch.use.next_piece_id != 0) {
        WEIR_AWAIT(batch.page, call(list_pieces{batch.use.set, first_id_of_batch(batch.use), at}));
      }
      batches_[key] = std::move(batch);
    }
    co_return landing_in(batches_[key], d, at != no_epoch);
  }

  /// Several permissions can have the nonce, so only the CID shows whether the one that used it had this piece.
  landing landing_in(const added_batch& batch, const deal& d, bool is_final) const {
    landing found;
    for (const auto& listed : batch.page.pieces) {
      const auto has_it = [&](const deal& other) {
        return other.uuid != d.uuid && other.warm.data_set == batch.use.set && other.warm.piece_id == listed.id
               && other.warm.piece == listed.piece;
      };
      if (listed.id < batch.use.next_piece_id && listed.piece == d.warm.piece && std::ranges::none_of(q_.deals, has_it))
        found = {batch.use.set, listed.id, is_final, false, listed.id + 1 == batch.use.next_piece_id};
    }
    found.is_displaced = found.data_set == 0 && batch.use.set != 0;
    return found;
  }

  task<landing> find_landing(deal d) {
    if (d.state == deal_state::published && knows_finality()) {
      WEIR_AWAIT(const auto final_landing, landing_at(d, q_.finalized));
      if (final_landing.data_set != 0)
        co_return final_landing;
    }
    WEIR_AWAIT(const auto latest, landing_at(d, no_epoch));
    co_return latest;
  }

  /// Pieces join the challenged range in the order of their ids, so the newest and the oldest one are asked for.
  task<nothing> find_challenged() {
    // The range grows once in a period, so a large upload does not ask with each of its events.
    if (!q_.wants_listing && q_.challenges_read_at != no_epoch && q_.now - q_.challenges_read_at < seen_.period / 24)
      co_return nothing{};
    std::set<std::uint64_t> ids;
    for (const auto& d : q_.deals)
      if (is_good(d.state) && d.warm.rented && d.warm.data_set == seen_.data_set && d.warm.covered_from > q_.now)
        ids.insert(d.warm.piece_id);
    seen_.has_read_challenges = !ids.empty();
    if (ids.size() > 2)
      ids.erase(std::next(ids.begin()), std::prev(ids.end()));
    for (const auto id : ids) {
      WEIR_AWAIT_RESULT(const auto found, call(get_piece{seen_.data_set, id}));
      if (!found || !found->challenged)
        break;
      seen_.challenged_up_to = id;
    }
    if (seen_.challenged_up_to) {
      WEIR_AWAIT(seen_.challenged_at, read_head_epoch(q_));
    }
    co_return nothing{};
  }

  task<nothing> read_listing() {
    set_listing listing;
    listing.rail = uint256::of(q_.set.rail); // the service forgets the rail when the set is deleted
    listing.end = q_.set.end;
    listing.proven_at = q_.set.proven_at;
    listing.unproven_since = q_.set.unproven_since;
    WEIR_AWAIT_RESULT(const auto state, call(get_data_set{seen_.data_set}));
    if (!state && state.error().code != errc::not_found)
      co_return state.error();
    if (state) {
      listing.rail = state->set.rail;
      listing.end = state->set.end;
      listing.activation = state->activation;
    }
    if (state && state->live) {
      WEIR_AWAIT_CHECK(confirm_notice(&listing));
      WEIR_AWAIT_CHECK(read_pieces(&listing));
      WEIR_AWAIT_CHECK(read_proofs(&listing, state->activation));
    } else { // a chain node that lags would say the same, but cannot answer for the final state
      WEIR_AWAIT_RESULT(const auto final_state, call(get_data_set{seen_.data_set, q_.finalized}));
      if (!final_state && final_state.error().code != errc::not_found)
        co_return final_state.error();
      if ((!final_state || !final_state->live) && (listing.end == no_epoch || listing.end > q_.now))
        listing.end = q_.now;
    }
    WEIR_AWAIT_CHECK(confirm_losses(&listing));
    if (listing.end != no_epoch && listing.end <= q_.finalized) {
      listing.is_settled = listing.rail.zero();
      if (!listing.is_settled) {
        WEIR_AWAIT(const auto rail, call(get_rail{listing.rail}));
        listing.is_settled = !rail.open;
      }
    }
    seen_.listing = std::move(listing);
    co_return nothing{};
  }

  task<nothing> read_pieces(set_listing* into) const {
    WEIR_AWAIT(const auto removals, call(get_scheduled_removals{seen_.data_set}));
    into->being_removed.insert(removals.begin(), removals.end());
    // After the removals: one that takes effect in between would otherwise look like a piece that stays.
    WEIR_AWAIT(into->pieces, list_set_pieces(q_.self, q_.chain, seen_.data_set, 0));
    co_return nothing{};
  }

  /// Looks further back only when a series of missing proofs has begun since the last reading.
  task<nothing> read_proofs(set_listing* into, epoch activation) {
    const auto until = into->end == no_epoch ? q_.now - state_lag : std::min(q_.now - state_lag, into->end);
    const auto closed = activation == no_epoch ? 0 : closed_periods(activation, seen_.period, until);
    const auto end_of = [&](std::uint64_t period) {
      return activation + static_cast<epoch_delta>(period + 1) * seen_.period;
    };
    if (closed == 0 || into->proven_at == end_of(closed - 1))
      co_return nothing{};
    WEIR_AWAIT(auto proven, call(get_proven_periods{seen_.data_set, closed - 1, 1}));
    auto first = closed - 1;
    if (proven.size() == 1 && !proven[0] && into->unproven_since == no_epoch) {
      while (first > 0 && closed - first < max_periods_back && end_of(first - 1) > into->proven_at)
        --first;
      WEIR_AWAIT(proven, call(get_proven_periods{seen_.data_set, first, closed - first}));
    }
    for (std::size_t i = 0; i < proven.size(); ++i) {
      if (proven[i]) {
        into->proven_at = end_of(first + i);
        into->unproven_since = no_epoch;
      } else if (into->unproven_since == no_epoch) {
        into->unproven_since = end_of(first + i);
      }
    }
    if (q_.set.unproven_since == no_epoch && into->unproven_since != no_epoch) {
      WEIR_AWAIT_CHECK(confirm_missed_proof(into, activation));
    }
    co_return nothing{};
  }

  /// An endpoint that is stuck makes all sets miss their proofs at once. So a miss is read again at a final tipset, or
  /// sooner if the endpoint has shown a later proof of another set.
  task<nothing> confirm_missed_proof(set_listing* into, epoch activation) {
    const auto deadline = into->unproven_since;
    const auto final_epoch = std::max(q_.finalized, q_.now - max_finality);
    if (final_epoch >= deadline || q_.newest_proof >= deadline) {
      const auto period = static_cast<std::uint64_t>((deadline - activation) / seen_.period - 1);
      const auto at = final_epoch >= deadline ? final_epoch : q_.now - state_lag;
      WEIR_AWAIT(const auto proven, call(get_proven_periods{seen_.data_set, period, 1, at}));
      if (!proven.at(0))
        co_return nothing{};
    }
    into->unproven_since = no_epoch;
    seen_.confirm_at = q_.now + std::clamp<epoch_delta>(deadline - final_epoch, 1, epochs_per_day / 24);
    co_return nothing{};
  }

  /// A reorganization can take a termination back, and the node would have bought replacements.
  task<nothing> confirm_notice(set_listing* into) {
    if (into->end == no_epoch || !q_.set.is_open())
      co_return nothing{};
    const auto at = std::max({q_.finalized, q_.now - notice_depth, epoch{0}});
    WEIR_AWAIT_RESULT(const auto earlier, call(get_data_set{seen_.data_set, at}));
    if (!earlier && earlier.error().code != errc::not_found)
      co_return earlier.error();
    if (!earlier || earlier->set.end == no_epoch) {
      into->end = no_epoch;
      into->is_end_pending = true;
      seen_.confirm_at = q_.now + std::clamp<epoch_delta>(q_.now - at, 1, notice_depth);
    }
    co_return nothing{};
  }

  task<nothing> confirm_losses(set_listing* into) const {
    if (into->end != no_epoch && into->end <= q_.now)
      co_return nothing{};
    for (const auto& d : q_.deals) {
      if (!is_good(d.state) || d.state < deal_state::activated || into->has_piece_of(d))
        continue;
      WEIR_AWAIT(const auto found, call(get_piece{seen_.data_set, d.warm.piece_id, q_.finalized}));
      if (!found.live || found.piece != d.warm.piece)
        into->vanished.insert(d.uuid);
    }
    co_return nothing{};
  }

  set_query q_;
  eth_address payer_;
  set_observation seen_;
  std::map<std::pair<std::string, epoch>, added_batch> batches_; ///< by nonce and state
};

} // namespace

task<std::map<std::uint64_t, cid>> list_set_pieces(caf::scheduled_actor* self, chain_actor chain,
                                                   std::uint64_t data_set, std::uint64_t first_id) {
  std::map<std::uint64_t, cid> pieces;
  for (std::optional first = first_id; first;) {
    WEIR_AWAIT(const auto page, ask_warm(self, chain, list_pieces{data_set, *first}));
    for (const auto& listed : page.pieces)
      pieces[listed.id] = listed.piece;
    if (pieces.size() > max_set_pieces || (page.next && *page.next <= *first))
      co_return fail(errc::protocol, "The chain node's list of a data set's pieces does not end.");
    first = page.next;
  }
  co_return pieces;
}

task<epoch> read_head_epoch(const set_query& query) {
  return ask_actor(query.self, head_timeout, query.chain, chain::get_head{}).map([now = query.now](const tipset& head) {
    return std::max(now, head.height);
  });
}

task<set_observation> observe_set(set_query query) {
  set_reader reader{std::move(query)};
  WEIR_AWAIT(auto seen, reader.run());
  co_return seen;
}

} // namespace weir::warm
