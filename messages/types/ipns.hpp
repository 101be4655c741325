#pragma once
// The records of IPNS names. A name is the CID of a public key in base36 ("k51…").
#include "messages/types/bytes.hpp"
#include "messages/types/ids.hpp"

#include <cstdint>
#include <string>

namespace weir {

/// A key that the operator created. Its private half is a file in the data folder. Key: the label.
struct ipns_key {
  static constexpr std::uint32_t version = 1;
  std::string label;
  std::string name;
  unix_ms created;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("label", s.label);
    v("name", s.name);
    v("created", s.created);
  }
};

/// A signed IPNS record and its content. Key: the name.
struct ipns_record {
  static constexpr std::uint32_t version = 1;
  std::string name;
  std::string value; ///< a path such as "/ipfs/CID"
  std::uint64_t sequence = 0;
  unix_ms expires;
  std::uint32_t ttl_s = 0;      ///< how long a resolver may cache it
  std::uint32_t lifetime_s = 0; ///< of each renewal; 0 if this node does not sign the name
  bytes data;                   ///< the record as it is sent

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("value", s.value);
    v("sequence", s.sequence);
    v("expires", s.expires);
    v("ttl", s.ttl_s);
    v("lifetime", s.lifetime_s);
    v("data", s.data);
  }

  /// Whether this record replaces `other`: it has a higher sequence number, or the same and a later expiry.
  bool supersedes(const ipns_record& other) const {
    return sequence != other.sequence ? sequence > other.sequence : expires.value > other.expires.value;
  }
};

} // namespace weir
