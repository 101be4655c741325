#include "adapters/deals/mk12_messages.hpp"

#include "adapters/deals/transfer_params.hpp"

#include <algorithm>

namespace weir::deals {

namespace mk12 = filecoin::mk12;

namespace {

error garbage(const error& why) {
  return fail(errc::protocol, "The provider's response is invalid: " + why.message);
}

/// Words of a stranger end up on terminals and in records.
std::string printable(std::string text) {
  constexpr std::size_t limit = 1000;
  if (text.size() > limit)
    text.resize(limit);
  auto control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  std::replace_if(text.begin(), text.end(), control, ' ');
  return text;
}

/// A proposal that is sent again may have arrived the first time, after its status was asked for. Curio refuses the
/// second one ("store deal: market deal with the same proposalCID … already exists: 1"), Boost too ("deal proposal is
/// identical to deal …"): it has it.
bool has_it_already(std::string_view words) {
  auto says = [&](std::string_view part) { return words.find(part) != words.npos; };
  return (says("with the same proposalCID") && says("already exists")) || says("deal proposal is identical to deal");
}

/// Boost's checkpoints before "Complete". With one of these, an error only pauses the deal
/// (storagemarket/deal_execution.go, runDeal).
bool is_open_checkpoint(std::string_view status) {
  constexpr std::string_view open[] = {"Accepted",         "Transferred", "Published",
                                       "PublishConfirmed", "AddedPiece",  "IndexedAndAnnounced"};
  return std::ranges::find(open, status) != std::end(open);
}

} // namespace

filecoin::deal_proposal proposal_of(const deal& record) {
  filecoin::deal_proposal p;
  p.piece = record.piece;
  p.padded_size = record.padded_size;
  p.verified = record.verified;
  p.client = record.client;
  p.provider = record.provider;
  p.label = {record.label, true};
  p.start = record.start;
  p.end = record.end;
  p.price_per_epoch = record.price_per_epoch;
  p.provider_collateral = record.provider_collateral;
  p.client_collateral = record.client_collateral;
  return p;
}

result<bytes> encode_parcel(const proposal_parcel& parcel) {
  mk12::deal_params m;
  WEIR_TRY(m.id, mk12::parse_uuid(parcel.record.uuid.value));
  WEIR_TRY(m.proposal.client_signature, filecoin::signature_from_bytes(parcel.signature));
  m.proposal.proposal = proposal_of(parcel.record);
  http_transfer from{parcel.transfer_url, {}};
  if (!parcel.transfer_token.empty())
    from.fields.emplace("Authorization", "Bearer " + parcel.transfer_token);
  if (!parcel.offline)
    m.data = {parcel.transfer_size, "http", encode_http_transfer(from), {}};
  m.offline = parcel.offline;
  m.skip_announce = parcel.skip_announce;
  m.payload_root = parcel.payload_root;
  m.remove_unsealed = !parcel.record.keep_unsealed;
  return encode(m);
}

result<bytes> encode_status_request(const get_deal_status& request) {
  mk12::status_request m;
  WEIR_TRY(m.id, mk12::parse_uuid(request.record.uuid.value));
  WEIR_TRY(m.client_signature, filecoin::signature_from_bytes(request.signature));
  return encode(m);
}

bytes encode_ask_request(const address& provider) {
  return encode(mk12::ask_request{provider});
}

result<proposal_answer> read_proposal_answer(bytes_view body) {
  auto m = mk12::decode_deal_response(body);
  if (!m)
    return garbage(m.error());
  return proposal_answer{m->accepted || has_it_already(m->message), printable(std::move(m->message))};
}

result<provider_deal_status> read_status_answer(bytes_view body, const get_deal_status& request) {
  auto m = mk12::decode_status_response(body);
  if (!m)
    return garbage(m.error());
  if (mk12::to_text(m->id) != request.record.uuid.value)
    return fail(errc::protocol, "The provider returned the status of a different deal.", mk12::to_text(m->id));
  provider_deal_status out;
  out.message = printable(std::move(m->problem));
  if (!m->deal)
    return out;
  out.known = true;
  out.failed = !m->deal->problem.empty() && !is_open_checkpoint(m->deal->status);
  if (!m->deal->problem.empty())
    out.message = printable(std::move(m->deal->problem));
  out.status = printable(std::move(m->deal->status));
  out.publish_message = m->deal->publish_message;
  out.id = m->deal->id;
  return out;
}

result<storage_ask> read_ask_answer(bytes_view body, const address& provider) {
  auto m = mk12::decode_ask_response(body);
  if (!m)
    return garbage(m.error());
  if (!m->answer || m->answer->what.miner != provider)
    return fail(errc::protocol, "The provider returned no ask, or the ask of another provider.");
  auto& ask = m->answer->what;
  if (ask.price.negative() || ask.verified_price.negative() || ask.min_piece > ask.max_piece)
    return fail(errc::protocol, "The provider's ask has a negative price or a minimum size above its maximum.",
                ask.price.decimal());
  return storage_ask{ask.price, ask.verified_price, ask.min_piece, ask.max_piece, ask.expiry};
}

} // namespace weir::deals
