#pragma once
// Pins: owners' claims on blocks, beside those of contents. A pin holds its
// blocks in the ledger as a content does, so a block stays as long as anybody
// holds it; how many do is its reference count. In two local tables: a pin is
// a promise of this node, not of a cluster. A copy lies beside them (pin_copy.hpp).
//
// Survives a restart: all of it. What a pin that was being made or taken away
// held is let go by `settle`.
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/pin_copy.hpp"
#include "messages/actors/store.hpp"

namespace weir {

/// Whose name the pins have that a caller of the API makes. An instance's have one of their own: what is pinned as
/// `ffs/ID` is what its configs keep hot, and only FFS lets go of it.
owner_id pins_as(const owner_id& caller);
/// The instance whose own pins these are; empty for those of anybody else, and for hot copies.
instance_id tenant_of(const owner_id& of_pin);

/// As `list_pins` asks; any thread.
result<pin_list> pins_in(const records::record_store& records, const list_pins& wanted);

/// The owner's pin of this CID, if there is one; any thread.
result<std::optional<pin>> find_pin(const records::record_store& records, const owner_id& owner, const cid& id);

/// At the start, before anybody lets go of anything: what the copy has and the local tables have not is pinned again,
/// and the copy gets what it lacks. Blocks that are gone are told in the log.
status pin_again(records::record_store& records, block_ledger& ledger, pin_copy& copy);

class pin_set {
public:
  pin_set(std::shared_ptr<records::record_store> records, std::shared_ptr<block_ledger> ledger, pin_copy copy)
      : records_{std::move(records)}, ledger_{std::move(ledger)}, copy_{std::move(copy)} {}

  using on_progress = std::function<status()>; ///< its error stops and is returned

  /// Durable when it returns. All its blocks are here. Fine when the owner has
  /// that pin already (the name is changed); a direct one may become recursive.
  result<pin> add(const add_pin& wanted, std::int64_t now, const on_progress& go_on);
  /// The same for a complete DAG whose blocks `holder` holds: the pin takes them over.
  result<pin> take_over(pin made, const content_id& holder);
  status remove(const remove_pin& wanted);
  /// Back to the pin that there was before one was made, or to none.
  status undo(const pin& made, const std::optional<pin>& before);

  /// After a restart, before anything else.
  status settle();
  /// Once in the life of a data folder: pins that instances made when theirs and FFS's had the same name.
  status part(const records::reader& state, const on_progress& go_on);

private:
  status hold_all(const content_id& holder, pin& p, const on_progress& go_on);
  status part_one(const pin& p, const records::reader& state, const on_progress& go_on);
  status put(const pin& p);
  status take_away(const owner_id& owner, const cid& id);
  status mark(const content_id& holder, bool changing);

  std::shared_ptr<records::record_store> records_;
  std::shared_ptr<block_ledger> ledger_;
  pin_copy copy_;
};

} // namespace weir
