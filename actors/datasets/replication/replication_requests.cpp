#include "actors/datasets/replication/replication_requests.hpp"

#include "storage/pieces/piece_cid.hpp"

namespace weir::datasets {

result<replication> visible_replication(const caller& who, const records::reader& state, const std::string& id) {
  WEIR_TRY(auto found, find_replication(state, id));
  if (!who.sees(found.value.owner))
    return no_such("replication", id);
  return std::move(found.value);
}

void replication_settings::describe(schema::builder& f) {
  f("minReplicas", min_replicas, "Providers that must hold each CAR.").range(1, 100);
  f("criteria", criteria, "Which providers may get deals, as in `success_rate > 0.5`. Empty allows all.");
  f("client", client, "The address that pays. The default is the node's, or that of the FFS instance.");
  f("verified", verified, "Make verified deals with the client's DataCap.");
  f("duration", duration, "Of a deal. The default is 519d.").in(schema::unit::epochs);
  f("startDelay", start_delay, "The time for transfer and sealing. The default is 3d.").in(schema::unit::epochs);
  f("maxPending", max_pending,
    "Deals that one provider may have unsealed at once. The default is 10, and 0 is no limit.");
  f("maxBytesPerDay", max_bytes_per_day, "Piece bytes for one provider in any 24 hours. The default is 0, no limit.")
      .in(schema::unit::bytes);
  f("maxDeals", max_deals, "Live deals of the whole replication. The default is 0, no limit.");
  f("allowedPieces", allowed_pieces, "Only CARs with these piece CIDs get deals. Empty allows all.");
  f("allowPadding", allow_padding, "Make deals without approval for pieces that are mostly padding. Operator only.");
}

status replication_settings::apply_limits(const records::reader& state, const replication& r,
                                          transaction_builder& t) const {
  WEIR_TRY(auto limits, limits_of(state, r.id));
  limits.max_deals = max_deals.value_or(limits.max_deals);
  limits.allow_padding = allow_padding.value_or(limits.allow_padding);
  limits.pieces = allowed_pieces.value_or(limits.pieces);
  for (auto& listed : limits.pieces) {
    WEIR_TRY(listed, to_piece_cid_v1(listed));
  }
  if (r.auction && limits.max_deals != 0)
    return fail(errc::invalid_argument, "The auctioneer makes the deals. Leave out `maxDeals`.");
  return max_deals || allow_padding || allowed_pieces ? set_limits(state, std::move(limits), t) : status{};
}

void replication_settings::apply_to(replication& r) const {
  r.min_replicas = min_replicas.value_or(r.min_replicas);
  r.criteria = criteria.value_or(r.criteria);
  r.client = client.value_or(r.client);
  r.verified = verified.value_or(r.verified);
  r.duration = duration.value_or(r.duration);
  r.start_delay = start_delay.value_or(r.start_delay);
  r.max_pending = max_pending.value_or(r.max_pending);
  r.max_bytes_per_day = max_bytes_per_day.value_or(r.max_bytes_per_day);
}

void new_replication_request::describe(schema::builder& f) {
  f("datasetId", wanted.dataset, "The name or id of a data set. It may still be in preparation.");
  f("path", wanted.path, "Instead of a data set: a CAR file or a folder of them, under a --reference-root.");
  f("dataCid", wanted.data_cid, "The root of that CAR file. It is checked, or read from the file.");
  f("pieceCid", wanted.piece_cid, "Its piece. It is checked, or computed.");
  f("pieceSize", wanted.piece_size, "Its padded piece size. The default is the smallest that holds it.")
      .in(schema::unit::bytes);
  settings.describe(f);
  f("offline", wanted.offline, "The providers get the CARs in another way, such as on disks.");
  f("urlPrefix", wanted.url_prefix, "Providers download PREFIX/DATA_CID.car from another server.");
  f("urlTemplate", wanted.url, "Providers download this URL, with {PIECE_CID} or {DATA_CID} filled in.");
  f("auction", wanted.auction, "Hand the CARs to the node's auctioneer, which makes the deals.");
  f("storage", wanted.storage, "The kind of the copies. The default is the node's setting.");
  f("encryption", encryption, "On a node that encrypts, `off` is required to send data that is not encrypted.");
}

void change_replication_request::describe(schema::builder& f) {
  replication_request::describe(f);
  settings.describe(f);
  f("state", state, "Pause, resume or remove it. Resuming also retries after a failure.")
      .one_of("active paused removed");
}

void new_deal_request::describe(schema::builder& f) {
  f("provider", provider, "The provider's id, such as f01234.").required();
  f("pieceCid", wanted.piece_cid, "The piece.").required();
  f("pieceSize", wanted.piece_size, "Its padded size. Required unless it is a CAR of this node.")
      .in(schema::unit::bytes);
  f("dataCid", wanted.data_cid, "The CAR's root. Required unless it is a CAR of this node.");
  f("url", wanted.url, "Where the provider downloads the CAR. The default is this node, if it has the CAR.");
  f("carSize", car_size, "The size of the file at `url`. For the operator, the node asks that server.")
      .in(schema::unit::bytes);
  f("offline", wanted.offline, "The provider gets the CAR in another way.");
  f("wallet", wanted.client, "The address that pays. The default is the node's, or that of the FFS instance.");
  f("keyPath", key_path, "A file on the node's machine with the wallet's key, which is imported. Operator only.");
  f("verified", wanted.verified, "Make a verified deal with the wallet's DataCap.");
  f("duration", wanted.duration, "The default is 519d.").in(schema::unit::epochs);
  f("startDelay", wanted.start_delay, "The time for transfer and sealing. The default is 3d.").in(schema::unit::epochs);
  f("encryption", encryption, "On a node that encrypts, `off` is required to send data that is not encrypted.");
}

} // namespace weir::datasets
