#pragma once
// Which instance keeps which CID in a hot layer outside of the node: the layer
// itself has one pin for all of them, which goes with the last claim; layers at
// one peer have their claims apart, and its pins together. In a local table of
// the record store; each write is durable when it returns.
//
// Survives a restart: all of it. A claim is written before the layer is asked.
#include "messages/types/ids.hpp"
#include "storage/records/store.hpp"

#include <optional>
#include <vector>

namespace weir::hot {

struct claim {
  std::uint64_t size = 0; ///< bytes of the blocks; 0: not kept yet, or unknown
  unix_ms since;
  bool kept = false;  ///< the layer said that it has it
  bool found = false; ///< somebody else had pinned it before us: it stays when we go
  bool alone = false; ///< that pin was all there was: what came to it (a bucket's object) goes with us
};

/// Where the shared records say that a CID is hot.
struct recorded_use {
  bool in_layer = false;
  bool beside = false; ///< in another layer at the same peer
};

class claim_book {
public:
  /// `layer`: the name that the configuration gives it. `beside`: the other layers at the same peer.
  claim_book(std::shared_ptr<records::record_store> records, std::string layer, std::vector<std::string> beside = {})
      : records_{std::move(records)}, layer_{std::move(layer)}, beside_{std::move(beside)} {}

  result<std::optional<claim>> find(const cid& id, const instance_id& who) const;
  /// Of any instance: one that is kept, if there is one.
  result<std::optional<claim>> any(const cid& id) const;
  result<std::size_t> count(const cid& id) const;
  /// Of another layer at the same peer: as long as there is one, the pin is not ours alone.
  result<std::optional<claim>> beside(const cid& id) const;
  /// A cluster's member lacks the claims that were made under other leaders, so this reads every instance's entry.
  /// It ignores the use of this layer by `leaving`. Outside a cluster it finds nothing, as the claims are complete.
  result<recorded_use> use_in_cluster(const cid& id, const instance_id& leaving) const;
  status put(const cid& id, const instance_id& who, const claim& what);
  status remove(const cid& id, const instance_id& who);
  /// The shared records of the store that holds the claims.
  std::shared_ptr<const records::reader> state() const { return records_->snapshot(); }

private:
  static std::string key(const std::string& layer, const cid& id, const instance_id& who);
  status each(const std::string& layer, const cid& id, const std::function<void(const claim&)>& visit) const;

  std::shared_ptr<records::record_store> records_;
  std::string layer_;
  std::vector<std::string> beside_;
};

} // namespace weir::hot
