#include "actors/model/warm/copies.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "messages/types/warm.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/hash/digest.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

bool is_same_promise(const deal& a, const deal& b) {
  return a.uuid != b.uuid && a.warm.set == b.warm.set && a.content == b.content;
}

} // namespace

std::uint64_t stored_size(std::uint64_t padded_size, std::uint64_t payload_size, bool is_aggregate) {
  const auto whole = padded_size / 128 * 127;
  return is_aggregate ? whole : std::min(whole, std::max({payload_size, whole / 2 + 1, min_piece_bytes}));
}

token_amount monthly_rent(const token_amount& tib_price, std::uint64_t size) {
  constexpr std::uint64_t tib = 1ULL << 40;
  return (tib_price * token_amount{size} + token_amount{tib - 1}).divided_by(tib);
}

std::string word_text(const uint256& word) {
  return word.zero() ? "00" : to_hex(word.significant_bytes());
}

result<uint256> parse_word(std::string_view text) {
  const auto data = from_hex(text);
  if (!data)
    return fail(errc::corrupt, "The record of a warm copy has an invalid number.", std::string{text});
  return uint256::from_bytes(*data);
}

result<deal> make_copy(const piece& p, const set_record& in, const token_amount& tib_price, deal_uuid id, epoch now,
                       unix_ms time) {
  deal d;
  d.uuid = std::move(id);
  d.kind = deal_kind::warm;
  d.piece = p.cid;
  d.padded_size = p.padded_size;
  d.client = in.payer;
  d.provider = in.provider;
  d.label = p.root.text();
  d.replaceable = true;
  d.start = now + deal_policy{}.start_delay;
  d.end = open_end;
  d.created_at = now;
  d.created = time;
  d.warm.set = in.id;
  // The payload size of a piece that was taken over from the chain is not known.
  d.warm.size = stored_size(p.padded_size, p.payload_size, p.segments != 1 || p.payload_size == 0);
  d.warm.rent = monthly_rent(tib_price, d.warm.size);
  WEIR_TRY(const auto root, piece_root(p.cid));
  d.warm.piece = piece_cid_v2({root, p.padded_size, d.warm.size});
  reach(d, deal_state::intended, now, time);
  return d;
}

std::string nonce_for(const deal& copy, std::span<const deal> of_piece) {
  const auto landed = std::ranges::count_if(
      of_piece, [&copy](const deal& other) { return is_same_promise(copy, other) && other.warm.data_set != 0; });
  const auto text = "weir warm nonce\n" + copy.warm.set + "\n" + copy.piece.text() + "\n" + copy.content.value + "\n"
                    + std::to_string(landed);
  return to_hex(sha2_256(as_bytes(text))).substr(0, 32);
}

result<bool> claim_sets(const records::reader& state, std::span<const deal> intents,
                        std::span<const set_record> new_sets, transaction_builder& t) {
  for (const auto& intent : intents) {
    if (!intent.is_warm())
      continue;
    WEIR_TRY(const auto present, deals_of_piece(state, intent.piece));
    const auto is_twin = [&intent](const deal& other) {
      return is_same_promise(intent, other) && is_good(other.state);
    };
    if (std::ranges::any_of(present, is_twin) || nonce_for(intent, present) != intent.warm.nonce)
      return false;
    WEIR_TRY(const auto known, state.find<set_record>(intent.warm.set));
    const auto planned = std::ranges::find(new_sets, intent.warm.set, &set_record::id);
    if (known ? !known->value.is_open() : planned == new_sets.end())
      return false;
    auto set = known ? known->value : *planned;
    ++set.intents;
    known ? t.update(*known, set) : t.create(set);
  }
  return true;
}

void say_set(const set_record& set, transaction_builder& t) {
  using records::fact;
  t.say(event_kind::warm_set_changed, set.id, {},
        {fact("provider", filecoin::to_text(set.provider)), fact("dataSet", set.data_set), fact("pieces", set.pieces),
         fact("provenAt", set.proven_at)});
}

problem termination_notice(const deal& copy) {
  return {errc::precondition, "The data set at provider " + filecoin::to_text(copy.provider)
                                  + " was terminated, and ends at epoch " + std::to_string(copy.end.value) + "."};
}

problem unlisted_holder_defect(const records::reader& state, const deal& copy) {
  const auto holder = state.get<provider>(copy.provider);
  if (!holder || !holder->value.is_unlisted)
    return {};
  return {errc::not_found, "Provider " + filecoin::to_text(copy.provider)
                               + " has no URL in the registry, so a recovery would not find this copy."};
}

} // namespace weir::warm
