#pragma once
// The shared records of the IPFS node: which DAGs are public, and which are being fetched.
#include "messages/types/records.hpp"

namespace weir {

/// An owner's declaration that one of its contents or pins is public. It ends with that content or pin.
struct public_root {
  static constexpr std::uint32_t version = 1;
  weir::cid cid;
  owner_id owner;        ///< of the content, or of the pin as `pins_as` names it
  content_id content;    ///< empty for a pin
  bool recursive = true; ///< false for a direct pin, which makes only its own block public
  unix_ms created;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("cid", s.cid);
    v("owner", s.owner);
    v("content", s.content);
    v("recursive", s.recursive);
    v("created", s.created);
  }
};

enum class fetch_state : std::uint8_t { queued, fetching, done, failed };

/// An entry of the pin queue: a DAG to fetch from the network and to keep as a pin or a content.
struct dag_fetch {
  static constexpr std::uint32_t version = 3;
  std::string id; ///< a UUID, which is also the id of the content
  owner_id owner;
  weir::cid cid;
  std::string name;
  std::vector<std::string> origins; ///< multiaddrs that end in /p2p/ID, and base URLs of trustless gateways
  bool recursive = true;
  bool is_public = false;
  bool by_operator = false; ///< it may use private addresses, and the local blocks of every owner

  bool as_content = false; ///< the DAG becomes a content that gets deals, with the following settings; else a pin
  std::uint32_t copies = default_copies;
  std::string bucket_name;
  provider_filter providers;
  bool may_be_dropped = false, allow_padding = false;

  fetch_state state = fetch_state::queued;
  std::uint64_t blocks = 0, bytes = 0; ///< of the DAG so far
  weir::problem problem;               ///< why it failed
  unix_ms created, finished;
  encryption_choice encryption = encryption_choice::inherit; ///< of the content

  bool is_finished() const { return state == fetch_state::done || state == fetch_state::failed; }

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("owner", s.owner);
    v("cid", s.cid);
    v("name", s.name);
    v("origins", s.origins);
    v("recursive", s.recursive);
    v("public", s.is_public);
    v("byOperator", s.by_operator);
    v("asContent", s.as_content);
    v("copies", s.copies);
    v("bucketName", s.bucket_name);
    v("providers", s.providers.only);
    v("excludeProviders", s.providers.excluded);
    v("mayBeDropped", s.may_be_dropped);
    v("allowPadding", s.allow_padding);
    v("state", s.state);
    v("blocks", s.blocks);
    v("bytes", s.bytes);
    v("problem", s.problem);
    v("created", s.created);
    v("finished", s.finished);
    v("encryption", s.encryption, 2);
    v("storage", s.providers.storage, 3);
    v("ipfsIndexing", s.providers.ipfs_indexing, 3);
  }
};

} // namespace weir
