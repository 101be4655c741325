#include "actors/filecoin/warm/addition_reader.hpp"

#include "actors/filecoin/warm/set_reader.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/warm/copies.hpp"
#include "storage/hash/digest.hpp"

namespace weir::warm {

namespace {

std::string batch_nonce(const std::string& set, std::uint64_t number) {
  return to_hex(sha2_256(as_bytes("weir warm batch\n" + set + "\n" + std::to_string(number)))).substr(0, 32);
}

} // namespace

result<std::optional<waiting_copy>> describe_waiting_copy(const records::reader& state, const deal& copy) {
  waiting_copy waiting{copy, copy.attempts != 0 ? copy.warm.nonce : ""};
  WEIR_TRY(const auto others, deals_of_piece(state, copy.piece));
  const deal* previous = nullptr;
  for (const auto& other : others) {
    if (other.uuid == copy.uuid || other.warm.set != copy.warm.set)
      continue;
    if (other.warm.data_set != 0) {
      waiting.taken_ids.insert(other.warm.piece_id);
    } else if (other.attempts != 0 && copy.attempts == 0) {
      if (other.state <= deal_state::proposed)
        return std::optional<waiting_copy>{};
      if (other.content == copy.content && (previous == nullptr || previous->start < other.start))
        previous = &other;
    }
  }
  if (previous != nullptr) // it was given up, but its permission never expires
    waiting.held_nonce = previous->warm.nonce;
  return std::optional{std::move(waiting)};
}

task<nonce_use> addition_reader::use_of(const std::string& nonce, epoch at) const {
  WEIR_TRY(const auto word, parse_word(nonce));
  return ask_warm(self_, chain_, get_nonce_use{payer_, word, at});
}

task<addition_reader::nonce_state> addition_reader::state_of(std::string nonce, epoch finalized) const {
  nonce_state state;
  WEIR_AWAIT(state.use, use_of(nonce));
  if (state.use.set != 0 && finalized != no_epoch) {
    WEIR_AWAIT(const auto final_use, use_of(nonce, finalized));
    state.is_final = final_use.set != 0;
  }
  co_return state;
}

/// The batches are used in order, so the steps can double.
task<nothing> addition_reader::skip_used_batches(std::string set) {
  for (std::uint64_t step = 1; step != 0;) {
    if (next_batch_ > max_set_pieces)
      co_return fail(errc::protocol, "The chain node reports every nonce of a data set as used.");
    WEIR_AWAIT(const auto use, use_of(batch_nonce(set, next_batch_ + step - 1)));
    next_batch_ += use.set != 0 ? step : 0;
    step = use.set != 0 ? step * 2 : step / 2;
  }
  co_return nothing{};
}

task<nothing> addition_reader::list_new_pieces() {
  WEIR_AWAIT(const auto pieces, list_set_pieces(self_, chain_, data_set_, listed_until_));
  for (const auto& [id, piece] : pieces) {
    listed_[piece].insert(id);
    listed_until_ = id + 1;
  }
  co_return nothing{};
}

task<copy_standing> addition_reader::standing_of(const waiting_copy* waiting, nonce_state held) const {
  using enum copy_standing::kind;
  const auto& copy = waiting->copy;
  const bool holds_nonce = !waiting->held_nonce.empty();
  if (holds_nonce && held.use.set == 0)
    co_return copy_standing{bound};
  const auto ids = listed_.contains(copy.warm.piece) ? listed_.at(copy.warm.piece) : std::set<std::uint64_t>{};
  for (const auto id : ids) {
    if (waiting->taken_ids.contains(id))
      continue;
    WEIR_AWAIT(const auto found, ask_warm(self_, chain_, get_piece{data_set_, id}));
    if (!found.live || found.piece != copy.warm.piece)
      continue;
    if (waiting->held_nonce == copy.warm.nonce && first_id_of_batch(held.use) <= id && id < held.use.next_piece_id)
      co_return copy_standing{landed, id};
    if (!found.removal_scheduled)
      co_return copy_standing{listed, id};
  }
  co_return copy_standing{holds_nonce && !held.is_final ? undecided : unbound};
}

std::optional<addition_reader::reading> addition_reader::recall(const set_record& set,
                                                                const std::vector<waiting_copy>& copies) const {
  for (const auto& waiting : copies)
    if (!waiting.held_nonce.empty() || listed_.contains(waiting.copy.warm.piece))
      return std::nullopt;
  return reading{data_set_, batch_nonce(set.id, next_batch_), std::vector<copy_standing>(copies.size())};
}

// The nonces are read before the pieces. A batch that lands in between has used the nonce that the caller will sign,
// so the contract refuses that permission.
task<addition_reader::reading> addition_reader::read(set_record set, std::vector<waiting_copy> copies,
                                                     epoch finalized) {
  WEIR_CO_TRY(payer_, eth_address::from_filecoin(set.payer));
  WEIR_AWAIT_CHECK(skip_used_batches(set.id));
  reading seen{set.data_set, batch_nonce(set.id, next_batch_), {}};
  std::map<std::string, nonce_state> held{{"", {}}};
  for (const auto& waiting : copies) {
    if (held.contains(waiting.held_nonce))
      continue;
    WEIR_AWAIT(const auto state, state_of(waiting.held_nonce, finalized >= set.created_at ? finalized : no_epoch));
    held[waiting.held_nonce] = state;
    if (state.use.set != 0) // a reorganization may have given its pieces ids that were listed before
      listed_until_ = std::min(listed_until_, first_id_of_batch(state.use));
  }
  if (seen.data_set == 0) {
    WEIR_AWAIT(const auto creation, use_of(set.id));
    seen.data_set = creation.set;
  }
  if (std::exchange(data_set_, seen.data_set) != seen.data_set) {
    listed_.clear();
    listed_until_ = 0;
  }
  if (data_set_ != 0) {
    WEIR_AWAIT_CHECK(list_new_pieces());
  }
  for (const auto& waiting : copies) {
    WEIR_AWAIT(const auto standing, standing_of(&waiting, held[waiting.held_nonce]));
    seen.standings.push_back(standing);
  }
  co_return seen;
}

} // namespace weir::warm
