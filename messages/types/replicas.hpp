#pragma once
// The shared records that say what a cluster replicates and where the copies are.
// Their tables are in actors/model/replicas/tables.hpp.
#include "messages/types/cluster.hpp"
#include "messages/types/records.hpp"

namespace weir::cluster {

enum class object_kind : std::uint8_t { pin, content, piece };

/// "pin/OWNER/CID", "content/ID", "content/batch/ID" or "piece/CID": the key of the object and the subject of its
/// events.
using object_id = strong<struct object_id_tag, std::string>;

/// As a number of copies: one on every member.
inline constexpr std::uint32_t every_member = 1000;

struct pin_options {
  std::string name;
  bool recursive = true;
  unix_ms expires; ///< 0: never
  std::vector<named_value> metadata;
  std::vector<std::string> origins; ///< as in `dag_fetch`
  weir::cid update_of;              ///< the pin whose options and members this one took over
  bool by_operator = false;         ///< as in `dag_fetch`
  bool is_public = false;           ///< it becomes a public root when a member has it
  bool external = false;            ///< members with --cluster-ipfs keep it in their Kubo daemon
  std::uint64_t blocks = 0;         ///< 0 until a member has read the whole DAG with the owner's rights

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("recursive", s.recursive);
    v("expires", s.expires);
    v("metadata", s.metadata);
    v("origins", s.origins);
    v("updateOf", s.update_of);
    v("byOperator", s.by_operator);
    v("public", s.is_public);
    v("external", s.external);
    v("blocks", s.blocks);
  }
};

/// Something that the cluster wants copies of. The record is deleted when it no longer does.
struct replicated_object {
  static constexpr std::uint32_t version = 1;
  object_id id;
  owner_id owner; ///< empty for a piece
  weir::cid root;
  std::uint64_t size = 0;                       ///< bytes of one copy; 0 until a member has fetched a pin
  std::uint32_t min_copies = 0, max_copies = 0; ///< repair starts below the minimum and fills up to the maximum
  std::vector<member_id> preferred;
  std::vector<member_id> allocations; ///< the members that should hold a copy
  member_id master;                   ///< the member that repairs, rebalances and expires it
  std::string reason;                 ///< of the last change
  unix_ms created;
  pin_options pin;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("owner", s.owner);
    v("root", s.root);
    v("size", s.size);
    v("minCopies", s.min_copies);
    v("maxCopies", s.max_copies);
    v("preferred", s.preferred);
    v("allocations", s.allocations);
    v("master", s.master);
    v("reason", s.reason);
    v("created", s.created);
    v("pin", s.pin);
  }
};

enum class replica_state : std::uint8_t {
  held,      ///< complete, verified and durable
  failed,    ///< the fetch failed or the copy was lost; a part of the bytes may be there
  releasing, ///< no longer counts, and its bytes are being deleted
};

/// One member's copy. Only that member writes the record, until it is removed from the cluster.
struct replica {
  static constexpr std::uint32_t version = 1;
  object_id object;
  member_id member;
  replica_state state = replica_state::held;
  bool recursive = true; ///< false for the copy of a direct pin
  weir::problem problem;
  std::uint32_t attempts = 0; ///< that failed in a row
  unix_ms changed, retry_at;  ///< by the member's own clock

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("object", s.object);
    v("member", s.member);
    v("state", s.state);
    v("recursive", s.recursive);
    v("problem", s.problem);
    v("attempts", s.attempts);
    v("changed", s.changed);
    v("retryAt", s.retry_at);
  }
};

/// An entry of the index of pins by their expiry.
struct pin_expiry {
  static constexpr std::uint32_t version = 1;
  std::uint64_t time = 0; ///< milliseconds since 1970
  object_id object;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("time", s.time);
    v("object", s.object);
  }
};

/// The leader's verdict on a member.
struct member_health {
  static constexpr std::uint32_t version = 1;
  member_id member;
  bool silent = false; ///< the failure detector suspects it
  bool failed = false; ///< silent for longer than --failure-grace
  revision first_seen; ///< objects that were allocated before this revision may move to the member

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("member", s.member);
    v("silent", s.silent);
    v("failed", s.failed);
    v("firstSeen", s.first_seen);
  }
};

} // namespace weir::cluster
