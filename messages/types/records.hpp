#pragma once
// over 700 lines: one list of records, each with its fields; splitting it would hide the whole.
// The shared records: what a cluster agrees on. Each struct lists its fields
// once, in `fields`; the binary codec (storage/records) and the JSON of the
// API (node/) are both made from that list. Fields are only ever appended;
// `since` is the version of the record that first had the field.
#include "messages/types/address.hpp"
#include "messages/types/cid.hpp"
#include "messages/types/deal_terms.hpp"
#include "messages/types/encryption.hpp"
#include "messages/types/ids.hpp"
#include "messages/types/states.hpp"
#include "messages/types/token_amount.hpp"

#include <string>
#include <tuple>
#include <vector>

namespace weir {

/// How many copies on distinct providers are promised unless the owner says otherwise.
inline constexpr std::uint32_t default_copies = 6;
/// A bucket that is older than this is processed whatever its size.
inline constexpr epoch_delta bucket_max_age = 2 * epochs_per_day;
/// Three months, after which the GC looks at buckets and failing contents.
inline constexpr epoch_delta collect_after = 90 * epochs_per_day;

/// What is wrong right now, for people and for `explain`; code none is "nothing".
struct problem {
  errc code = errc::none;
  std::string message;

  bool any() const { return code != errc::none; }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("code", s.code);
    v("message", s.message);
  }
};

/// When a state was reached: chain epoch and wall clock.
struct moment {
  std::uint8_t state = 0; ///< value of the state's enumeration
  epoch at = no_epoch;
  unix_ms time;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("state", s.state);
    v("at", s.at);
    v("time", s.time);
  }
};

/// Limits the providers that may store something.
struct provider_filter {
  std::vector<address> only;     ///< empty: any provider
  std::vector<address> excluded; ///< takes precedence over `only`
  /// Decided when a content is assigned to a bucket. From then on `inherit` means the market.
  storage_choice storage = storage_choice::inherit;
  bool ipfs_indexing = false; ///< warm providers announce its blocks to IPNI

  bool is_warm() const { return storage == storage_choice::warm; }
  /// What pieces are told apart by.
  auto compared() const {
    return std::tuple<const std::vector<address>&, const std::vector<address>&, bool, bool>{only, excluded, is_warm(),
                                                                                            ipfs_indexing};
  }
  friend bool operator==(const provider_filter& a, const provider_filter& b) { return a.compared() == b.compared(); }
  friend bool operator<(const provider_filter& a, const provider_filter& b) { return a.compared() < b.compared(); }
  friend auto operator<=>(const provider_filter& a, const provider_filter& b) { return a.compared() <=> b.compared(); }
};

using group_id = strong<struct group_id_tag, std::string>;

struct content {
  static constexpr std::uint32_t version = 6;
  static constexpr std::uint32_t previous_level_version = 6; ///< at `previous_feature_level`
  content_id id;
  owner_id owner;
  std::string name;           ///< what its owner called it; UTF-8
  weir::cid cid;              ///< root of its DAG
  std::uint64_t size = 0;     ///< bytes of its files
  std::uint64_t dag_size = 0; ///< bytes of its blocks, each counted once
  std::uint64_t blocks = 0;
  std::uint64_t files = 0;
  content_state state = content_state::stored;
  std::uint32_t copies = default_copies;
  bool local = true;       ///< its blocks are held by this cluster
  bucket_id bucket;        ///< empty while unassigned
  std::string bucket_name; ///< the dedicated bucket it asked for; empty is the global one
  epoch created_at = no_epoch;
  unix_ms created;
  weir::problem problem;
  epoch failing_since = no_epoch;
  bool may_be_dropped = false; ///< its owner allows the GC to drop the bytes of a failed content
  std::vector<moment> life;    ///< first time at each station
  content_use use = content_use::promise;
  deal_terms terms;
  bool unverified = false; ///< imported: what its pieces hold is known by the label of a deal alone, nobody has read it
  bool lost = false;       ///< neither this node nor a provider has all of it
  bool at_risk = false;    ///< active, but too few of its copies are independent and retrievable
  provider_filter providers;  ///< from its upload, combined with its bucket's once it is assigned
  bool allow_padding = false; ///< its piece needs no approval, however much of it is padding
  /// Decided when it is assigned to a bucket. From then on it is packed into encrypted pieces only if this is `on`.
  encryption_choice encryption = encryption_choice::inherit;
  /// Set by readers for a member of a group (storage/records/groups/content_groups.hpp). It is not among the `fields`,
  /// so no API shows it.
  group_id group{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("owner", s.owner);
    v("name", s.name);
    v("cid", s.cid);
    v("size", s.size);
    v("dagSize", s.dag_size);
    v("blocks", s.blocks);
    v("files", s.files);
    v("state", s.state);
    v("copies", s.copies);
    v("local", s.local);
    v("bucket", s.bucket);
    v("bucketName", s.bucket_name);
    v("createdAt", s.created_at);
    v("created", s.created);
    v("problem", s.problem);
    v("failingSince", s.failing_since);
    v("mayBeDropped", s.may_be_dropped);
    v("life", s.life);
    v("use", s.use, 2);
    v("terms", s.terms, 2);
    v("unverified", s.unverified, 3);
    v("lost", s.lost, 4);
    v("atRisk", s.at_risk, 4);
    v("providers", s.providers.only, 4);
    v("excludeProviders", s.providers.excluded, 4);
    v("allowPadding", s.allow_padding, 4);
    v("encryption", s.encryption, 5);
    v("storage", s.providers.storage, 6);
    v("ipfsIndexing", s.providers.ipfs_indexing, 6);
  }
};

struct bucket {
  static constexpr std::uint32_t version = 4;
  static constexpr std::uint32_t previous_level_version = 4; ///< at `previous_feature_level`
  bucket_id id;
  owner_id owner;   ///< of a dedicated bucket; empty for the global one
  std::string name; ///< of a dedicated bucket, kept by its successors; empty is global
  bucket_state state = bucket_state::init;
  bucket_ready ready = bucket_ready::open;
  std::uint64_t threshold = 0; ///< bytes; ready when `size` is over it
  std::uint64_t max_count = 0; ///< contents; 0 is no limit
  epoch_delta every = 0;       ///< schedule in epochs; 0 is none
  epoch due_at = no_epoch;     ///< when age or schedule make it ready
  std::uint64_t size = 0;      ///< bytes of blocks of its contents
  std::uint64_t count = 0;
  epoch created_at = no_epoch;
  unix_ms created;
  epoch ready_at = no_epoch;
  epoch complete_at = no_epoch;
  std::vector<weir::cid> pieces; ///< what it was packed into, once complete
  weir::problem problem;
  provider_filter providers;  ///< applies to its contents; kept by its successors
  bool allow_padding = false; ///< its pieces need no approval, however much of them is padding
  /// For those of its contents that have no choice of their own. Its successors keep it.
  encryption_choice encryption = encryption_choice::inherit;

  bool global() const { return name.empty(); }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("owner", s.owner);
    v("name", s.name);
    v("state", s.state);
    v("ready", s.ready);
    v("threshold", s.threshold);
    v("maxCount", s.max_count);
    v("every", s.every);
    v("dueAt", s.due_at);
    v("size", s.size);
    v("count", s.count);
    v("createdAt", s.created_at);
    v("created", s.created);
    v("readyAt", s.ready_at);
    v("completeAt", s.complete_at);
    v("pieces", s.pieces);
    v("problem", s.problem);
    v("providers", s.providers.only, 2);
    v("excludeProviders", s.providers.excluded, 2);
    v("allowPadding", s.allow_padding, 2);
    v("encryption", s.encryption, 3);
    v("storage", s.providers.storage, 4);
  }
};

/// A piece: an FRC-0058 aggregate of CARs, filled with zeros to its padded size.
struct piece {
  static constexpr std::uint32_t version = 7;
  weir::cid cid;                  ///< piece CID v1
  std::uint64_t padded_size = 0;  ///< power of two, bytes
  std::uint64_t payload_size = 0; ///< bytes before the filling, without the index
  weir::cid root;                 ///< label of the deals: root of its first segment
  piece_state state = piece_state::built;
  bucket_id bucket;
  /// The most that any of its contents was promised, not counting those with terms of their own.
  std::uint32_t copies = default_copies;
  bool local = true; ///< its file is held here and can be hosted
  std::uint32_t segments = 0;
  std::uint32_t contents = 0;
  epoch created_at = no_epoch;
  unix_ms created;
  weir::problem problem;
  epoch failing_since = no_epoch;
  provider_filter providers;    ///< shared by all of its contents
  bool awaits_approval = false; ///< mostly padding: it gets no deals until the operator approves it
  /// The CID, the sizes and `root` are then those of the outer CAR. Placements, the block index and the local file
  /// refer to the plain CAR inside it, which may be compressed.
  bool encrypted = false;
  piece_cipher cipher{};  ///< of an encrypted piece
  catalog_part catalog{}; ///< the part of the catalog that it carries, if any
  listed_names names{};
  /// The bytes of an aggregate's CARs. Its file has holes between them. 0 for other pieces, and if it is not known.
  std::uint64_t segment_bytes = 0;
  /// The size of the plain CAR if the piece and its local file hold it compressed, else 0.
  std::uint64_t uncompressed_size = 0;

  /// The bytes of the piece, with the zeros at its end.
  std::uint64_t unpadded_size() const { return padded_size / 128 * 127; }
  /// The size of its local file.
  std::uint64_t file_size() const { return encrypted ? cipher.pack_size : unpadded_size(); }
  bool is_compressed() const { return uncompressed_size != 0; }
  /// The size of the bytes in which placements and the block index count their offsets.
  std::uint64_t plain_size() const { return is_compressed() ? uncompressed_size : file_size(); }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("cid", s.cid);
    v("paddedSize", s.padded_size);
    v("payloadSize", s.payload_size);
    v("root", s.root);
    v("state", s.state);
    v("bucket", s.bucket);
    v("copies", s.copies);
    v("local", s.local);
    v("segments", s.segments);
    v("contents", s.contents);
    v("createdAt", s.created_at);
    v("created", s.created);
    v("problem", s.problem);
    v("failingSince", s.failing_since);
    v("providers", s.providers.only, 2);
    v("excludeProviders", s.providers.excluded, 2);
    v("awaitsApproval", s.awaits_approval, 2);
    v("encrypted", s.encrypted, 3);
    v("cipher", s.cipher, 3);
    v("catalogPart", s.catalog, 3);
    v("storage", s.providers.storage, 4);
    v("ipfsIndexing", s.providers.ipfs_indexing, 4);
    v("nameList", s.names, 5);
    v("segmentBytes", s.segment_bytes, 6);
    v("uncompressedSize", s.uncompressed_size, 7);
  }
};

/// Where (a part of) a content lies in a piece. Key: content, part.
struct placement {
  static constexpr std::uint32_t version = 1;
  content_id content;
  std::uint32_t part = 0; ///< contents over the largest piece are split
  std::uint32_t parts = 1;
  weir::cid piece;
  std::uint32_t segment = 0; ///< number of the segment in the piece
  std::uint64_t offset = 0;  ///< of the segment's CAR in the unpadded piece, bytes
  std::uint64_t length = 0;  ///< of the segment's CAR, bytes
  weir::cid root;            ///< root of this part's DAG: first block of the part in the CAR

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("content", s.content);
    v("part", s.part);
    v("parts", s.parts);
    v("piece", s.piece);
    v("segment", s.segment);
    v("offset", s.offset);
    v("length", s.length);
    v("root", s.root);
  }
};

/// The `end` of a warm copy that has no end date.
inline const epoch open_end{2'000'000'000};

/// What a deal of the kind `warm` has besides the common fields.
struct warm_copy {
  std::string set;                          ///< key of its data set's record
  std::string nonce;                        ///< of its permission, in hexadecimal. The contract accepts it once.
  weir::cid piece;                          ///< version 2, which includes `size`
  std::uint64_t size = 0;                   ///< the bytes that the provider has: trailing zeros are left out
  std::uint64_t data_set = 0, piece_id = 0; ///< on chain; final from the state `activated` on
  token_amount rent;             ///< attoUSDFC per month at the price when it was made, without the set's fee
  bool rented = false;           ///< the piece is on chain. It can be so after the deal has ended, until it is removed.
  epoch covered_from = no_epoch; ///< the proofs from this epoch on cover the piece
  epoch proven_at = no_epoch;    ///< end of the last proving period in which it was proven
  bool unpaid = false;           ///< the account's funds have run out

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("set", s.set);
    v("nonce", s.nonce);
    v("piece", s.piece);
    v("size", s.size);
    v("dataSet", s.data_set);
    v("pieceId", s.piece_id);
    v("rent", s.rent);
    v("rented", s.rented);
    v("coveredFrom", s.covered_from);
    v("provenAt", s.proven_at);
    v("unpaid", s.unpaid);
  }
};

/// A range that a retrieval check fetches, with what is needed to verify it. Without `block` and the flags, it consists
/// of whole frames of a CAR, or belongs to the local file of an encrypted piece.
struct checked_range {
  std::uint64_t offset = 0; ///< in the unpadded piece, or in the plain CAR or the local file of an encrypted one
  std::uint32_t length = 0;
  weir::cid block{};       ///< set if the range is exactly this block
  bool car_head = false;   ///< the range is the beginning of a CAR
  bool car_window = false; ///< the range is inside a CAR, and begins and ends anywhere in a frame

  friend bool operator==(const checked_range&, const checked_range&) = default;
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("offset", s.offset);
    v("length", s.length);
    v("block", s.block);
    v("carHead", s.car_head);
    v("carWindow", s.car_window);
  }
};

/// One storage deal. Everything that the signed proposal holds is here, so
/// that the same bytes are signed again after a crash.
struct deal {
  static constexpr std::uint32_t version = 7;
  static constexpr std::uint32_t previous_level_version = 6; ///< at `previous_feature_level`
  deal_uuid uuid;
  weir::cid piece;
  std::uint64_t padded_size = 0;
  address client;
  address provider;
  std::string label;
  bool verified = false;
  epoch start = no_epoch;
  epoch end = no_epoch;
  token_amount price_per_epoch; ///< for the whole piece
  token_amount provider_collateral;
  token_amount client_collateral;
  deal_state state = deal_state::intended;
  weir::cid proposal;         ///< CID of the signed proposal as the chain has it
  std::string transfer_token; ///< bearer token of this deal at the piece host; never shown
  deal_id id;                 ///< 0 until published
  weir::cid publish_message;
  std::uint64_t sector = 0;
  epoch sector_start = no_epoch;
  epoch created_at = no_epoch;
  unix_ms created;
  weir::problem problem;      ///< with the provider's own words
  deal_uuid replaces;         ///< the deal that this one renews or replaces
  std::uint32_t attempts = 0; ///< sendings of the proposal
  std::vector<moment> life;
  content_id content;        ///< made for this content alone, on its terms; empty: for its piece
  std::string round;         ///< of these terms, when it was made
  bool keep_unsealed = true; ///< the provider was asked to keep an unsealed copy
  bool imported = false;     ///< made by somebody else and taken over by its id

  bool replaceable = false;             ///< made by a version that checks copies; older deals only raise alerts
  epoch checked_at = no_epoch;          ///< of the last retrieval check
  weir::problem check_problem;          ///< why the last retrieval check failed
  epoch check_failing_since = no_epoch; ///< first of the current series of failed checks
  epoch_delta check_failed_for = 0;     ///< the part of that series in which other providers answered
  epoch faulty_since = no_epoch;        ///< when its sector was first seen faulty
  address same_operator_as;             ///< provider of another copy that has the same operator
  weir::problem alert;                  ///< a lasting defect of this copy, and what is done about it
  bool written_off = false;             ///< active on chain, but not counted as a copy: it is replaced
  epoch written_off_at = no_epoch;      ///< last write-off for failed checks or a fault; kept after a recovery
  std::uint64_t bytes_served = 0;       ///< to its transfer token, repeated ranges included
  bool transfer_stalled = false;        ///< failed because its download stood still
  bool fate_unknown = false; ///< past its start, but part of the chain history that may have published it was not read

  /// A warm copy has no id, sector, collateral or price in FIL. Its `start` is the time limit for reaching the chain.
  deal_kind kind = deal_kind::market;
  warm_copy warm{};
  /// The size of the download from this node if the provider adds the remaining zeros itself, and otherwise 0.
  std::uint64_t short_transfer = 0;
  /// The provider has failed to return these. The copy passes no retrieval check until it has returned each of them.
  std::vector<checked_range> failed_ranges{};

  epoch check_ended_at = no_epoch; ///< of the retrieval check that began at `checked_at`
  /// The sum of `provider::failures` over the providers of the piece's deals when that check began. It orders the check
  /// and a failure, which epochs cannot do.
  std::uint64_t failures_before_check = 0;
  epoch missing_since = no_epoch; ///< the deal or its data set has left the chain, which is not final yet

  bool is_warm() const { return kind == deal_kind::warm; }
  /// The bytes that the provider of a market deal downloads from this node.
  std::uint64_t transfer_size() const { return short_transfer != 0 ? short_transfer : padded_size / 128 * 127; }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("uuid", s.uuid);
    v("piece", s.piece);
    v("paddedSize", s.padded_size);
    v("client", s.client);
    v("provider", s.provider);
    v("label", s.label);
    v("verified", s.verified);
    v("start", s.start);
    v("end", s.end);
    v("pricePerEpoch", s.price_per_epoch);
    v("providerCollateral", s.provider_collateral);
    v("clientCollateral", s.client_collateral);
    v("state", s.state);
    v("proposal", s.proposal);
    v("transferToken", s.transfer_token);
    v("id", s.id);
    v("publishMessage", s.publish_message);
    v("sector", s.sector);
    v("sectorStart", s.sector_start);
    v("createdAt", s.created_at);
    v("created", s.created);
    v("problem", s.problem);
    v("replaces", s.replaces);
    v("attempts", s.attempts);
    v("life", s.life);
    v("content", s.content, 2);
    v("round", s.round, 2);
    v("keepUnsealed", s.keep_unsealed, 2);
    v("imported", s.imported, 2);
    v("replaceable", s.replaceable, 3);
    v("checkedAt", s.checked_at, 3);
    v("checkProblem", s.check_problem, 3);
    v("checkFailingSince", s.check_failing_since, 3);
    v("checkFailedFor", s.check_failed_for, 3);
    v("faultySince", s.faulty_since, 3);
    v("sameOperatorAs", s.same_operator_as, 3);
    v("alert", s.alert, 3);
    v("writtenOff", s.written_off, 3);
    v("writtenOffAt", s.written_off_at, 3);
    v("bytesServed", s.bytes_served, 3);
    v("transferStalled", s.transfer_stalled, 3);
    v("fateUnknown", s.fate_unknown, 3);
    v("kind", s.kind, 4);
    v("warm", s.warm, 4);
    v("shortTransfer", s.short_transfer, 5);
    v("failedRanges", s.failed_ranges, 6);
    v("checkEndedAt", s.check_ended_at, 7);
    v("failuresBeforeCheck", s.failures_before_check, 7);
    v("missingSince", s.missing_since, 7);
  }
};

/// What we know of a storage provider: its chain entry, its ask, our own results.
struct provider {
  static constexpr std::uint32_t version = 9;
  static constexpr std::uint32_t previous_level_version = 8; ///< at `previous_feature_level`
  address id;
  std::vector<std::string> multiaddrs;
  std::string peer_id;
  std::uint64_t sector_size = 0;
  bool reachable = false;
  token_amount price; ///< attoFIL per GiB and epoch
  token_amount verified_price;
  std::uint64_t min_piece = 0;
  std::uint64_t max_piece = 0;
  epoch ask_expiry = no_epoch;
  epoch asked_at = no_epoch;
  std::uint64_t deals_made = 0;
  std::uint64_t deals_failed = 0;
  std::uint64_t retrievals_ok = 0;
  std::uint64_t retrievals_failed = 0;
  epoch avoid_until = no_epoch; ///< after a failure, with back-off
  weir::problem problem;
  std::string country;           ///< ISO 3166-1 alpha-2, as the operator knows it; empty: unknown
  token_amount power;            ///< quality-adjusted bytes, as the chain counts them
  std::uint64_t power_share = 0; ///< billionths of the whole network's
  std::uint64_t sectors_live = 0;
  std::uint64_t sectors_active = 0;
  std::uint64_t sectors_faulty = 0; ///< not proven at this time

  epoch checks_failing_since = no_epoch; ///< it has passed no retrieval check since, while other providers did
  epoch check_failed_at = no_epoch;      ///< the last of those failures
  address owner;                         ///< of the miner actor; empty until the chain was asked
  address worker;

  /// The id of a warm provider is its f410 address, and its `owner` is its payee. It has no ask of its own.
  deal_kind kind = deal_kind::market;
  std::uint64_t registry_id = 0;
  std::string service_url{};
  bool endorsed = false, indexes_ipfs = false;

  bool lacks_http_retrieval = false; ///< it has announced no HTTP address from which pieces can be read
  epoch incident_at = no_epoch;      ///< of the last failure that `deals_failed` has counted

  std::string name{};      ///< a warm provider's own text in the registry
  bool unapproved = false; ///< a warm provider that gets copies only where it is named

  bool is_unlisted = false;    ///< the registry no longer has `service_url`, so a recovery could not find its copies
  epoch refused_at = no_epoch; ///< of its last failure, unless it has accepted a deal since

  /// How often it has begun to fail: a sound copy failed a read or a check while `is_failing` was not set.
  std::uint64_t failures = 0;
  bool is_failing = false; ///< it has passed no retrieval check since then

  bool is_warm() const { return kind == deal_kind::warm; }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("multiaddrs", s.multiaddrs);
    v("peerId", s.peer_id);
    v("sectorSize", s.sector_size);
    v("reachable", s.reachable);
    v("price", s.price);
    v("verifiedPrice", s.verified_price);
    v("minPiece", s.min_piece);
    v("maxPiece", s.max_piece);
    v("askExpiry", s.ask_expiry);
    v("askedAt", s.asked_at);
    v("dealsMade", s.deals_made);
    v("dealsFailed", s.deals_failed);
    v("retrievalsOk", s.retrievals_ok);
    v("retrievalsFailed", s.retrievals_failed);
    v("avoidUntil", s.avoid_until);
    v("problem", s.problem);
    v("country", s.country, 2);
    v("power", s.power, 3);
    v("powerShare", s.power_share, 3);
    v("sectorsLive", s.sectors_live, 3);
    v("sectorsActive", s.sectors_active, 3);
    v("sectorsFaulty", s.sectors_faulty, 3);
    v("checksFailingSince", s.checks_failing_since, 4);
    v("checkFailedAt", s.check_failed_at, 4);
    v("owner", s.owner, 4);
    v("worker", s.worker, 4);
    v("kind", s.kind, 5);
    v("registryId", s.registry_id, 5);
    v("serviceUrl", s.service_url, 5);
    v("endorsed", s.endorsed, 5);
    v("indexesIpfs", s.indexes_ipfs, 5);
    v("lacksHttpRetrieval", s.lacks_http_retrieval, 6);
    v("incidentAt", s.incident_at, 6);
    v("name", s.name, 7);
    v("unapproved", s.unapproved, 7);
    v("unlisted", s.is_unlisted, 8);
    v("refusedAt", s.refused_at, 8);
    v("failures", s.failures, 9);
    v("failing", s.is_failing, 9);
  }
};

/// Why a provider was not chosen for a piece; kept with the last selection.
struct rejection {
  address provider;
  errc code = errc::none;
  std::string reason;
  std::string value;
  std::string limit;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("provider", s.provider);
    v("code", s.code);
    v("reason", s.reason);
    v("value", s.value);
    v("limit", s.limit);
  }
};

/// The last selection of providers for a piece. Key: piece.
struct selection {
  static constexpr std::uint32_t version = 1;
  weir::cid piece;
  epoch at = no_epoch;
  std::uint32_t wanted = 0;
  std::vector<address> chosen;
  std::vector<rejection> rejections;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("piece", s.piece);
    v("at", s.at);
    v("wanted", s.wanted);
    v("chosen", s.chosen);
    v("rejections", s.rejections);
  }
};

/// What became of the last planning for a content with terms of its own, piece
/// by piece. Key: content.
struct content_selection {
  static constexpr std::uint32_t version = 2;
  content_id content;
  std::string round; ///< of its terms; what is from another one is over
  std::vector<selection> made;
  weir::problem problem; ///< why no more deals can be made in this round
  std::string value;     ///< what broke a limit, and the limit, where the problem is one
  std::string limit;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("content", s.content);
    v("round", s.round);
    v("made", s.made);
    v("problem", s.problem);
    v("value", s.value, 2);
    v("limit", s.limit, 2);
  }
};

/// An address whose key the node holds (the key is not here).
struct wallet_address {
  static constexpr std::uint32_t version = 2;
  address addr;
  std::string name;
  bool is_default = false; ///< of the node, or of its instance
  unix_ms created;
  instance_id instance; ///< whose it is (FFS); empty: the node's

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("addr", s.addr);
    v("name", s.name);
    v("isDefault", s.is_default);
    v("created", s.created);
    v("instance", s.instance, 2);
  }
};

enum class message_state : std::uint8_t { intended, sent, landed, failed };

/// A chain message that Weir sends (escrow, funding): intent before effect.
struct chain_message {
  static constexpr std::uint32_t version = 1;
  std::string id;      ///< UUID
  std::string purpose; ///< "add-escrow", "fund"
  address from;
  address to;
  token_amount value;
  std::uint64_t method = 0;
  bytes params;
  std::uint64_t nonce = 0;
  bytes signed_message; ///< CBOR; sent again unchanged after a crash
  weir::cid cid;
  message_state state = message_state::intended;
  std::int64_t exit_code = 0;
  epoch landed_at = no_epoch;
  epoch created_at = no_epoch;
  weir::problem problem;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("purpose", s.purpose);
    v("from", s.from);
    v("to", s.to);
    v("value", s.value);
    v("method", s.method);
    v("params", s.params);
    v("nonce", s.nonce);
    v("signedMessage", s.signed_message);
    v("cid", s.cid);
    v("state", s.state);
    v("exitCode", s.exit_code);
    v("landedAt", s.landed_at);
    v("createdAt", s.created_at);
    v("problem", s.problem);
  }
};

/// An API token, kept only as its SHA-256. Key: the hash in hex.
struct access_token {
  static constexpr std::uint32_t version = 3;
  std::string hash;
  std::string name;
  owner_id owner;
  bool admin = false;
  unix_ms created;
  unix_ms expires; ///< 0 is never
  bool revoked = false;
  instance_id instance;     ///< that it opens (FFS); empty: a user's or the operator's
  std::uint32_t scopes = 0; ///< of a token of an instance: ffs::scope bits
  std::string maker{};      ///< "user:NAME", "token:NAME" or "member:ID"; empty if an earlier release made it
  std::vector<std::string> maker_users{}; ///< who made it, directly or through other credentials

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("hash", s.hash);
    v("name", s.name);
    v("owner", s.owner);
    v("admin", s.admin);
    v("created", s.created);
    v("expires", s.expires);
    v("revoked", s.revoked);
    v("instance", s.instance, 2);
    v("scopes", s.scopes, 2);
    v("maker", s.maker, 3);
    v("makerUsers", s.maker_users, 3);
  }
};

/// The answer that was given to a write with this idempotency key. Key: owner, key.
struct idempotent_answer {
  static constexpr std::uint32_t version = 1;
  std::string key;
  owner_id owner;
  std::string request_hash;
  std::string answer;
  unix_ms created;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("key", s.key);
    v("owner", s.owner);
    v("requestHash", s.request_hash);
    v("answer", s.answer);
    v("created", s.created);
  }
};

} // namespace weir
