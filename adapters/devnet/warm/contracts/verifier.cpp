// The PDP verifier: the pieces of each data set. The service is the only listener that it accepts.
#include "adapters/devnet/warm/contracts/data_sets.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>

namespace weir::devnet::contracts {

namespace {

constexpr std::size_t max_queued_removals = 2000;
/// On the real networks a scan runs out of gas somewhere between this many ids and 19,000.
constexpr std::uint64_t max_scanned_ids = 7000;
/// Epochs from a set's first piece to its first proving period.
constexpr std::uint64_t activation_delay = 2;
/// The running period does not cover a new piece, and a busy client may notice a period later that the next one does.
constexpr unsigned hurried_periods = 5;

const data_set& live_set(const frame& f, const abi_reader& in) {
  auto found = f.state->sets.find(number_at(in, 0));
  if (found == f.state->sets.end())
    revert_with("DataSetNotLive()");
  return found->second;
}

bool sent_by_provider(const frame& f, const data_set& set) {
  return row_of(f.state->providers, set.provider).account == f.sender;
}

set_piece checked_piece(bytes_view binary) {
  const auto id = cid::from_bytes(binary);
  if (!id || !is_piece_cid_v2(*id))
    revert_with("InvalidCommPv2Prefix()");
  const auto sizes = parse_piece_cid_v2(*id);
  if (!sizes || sizes->payload_size == 0)
    revert_with("InvalidCommPv2DigestLength()");
  const auto padding = sizes->padded_size / 128 * 127 - sizes->payload_size;
  return {*id, sizes->padded_size / 32 - padding * 128 / 127 / 32};
}

/// Returns the id of the first new piece. Like the real contract, it does not notice a piece that the set has already.
std::uint64_t append_pieces(frame& f, std::uint64_t id, const abi_reader& list, bytes_view extra_data) {
  if (list.size() == 0)
    revert_saying("Must add at least one piece");
  auto& set = f.state.edit().sets[id];
  const auto first = set.next_piece;
  std::vector<bytes> pieces;
  for (std::size_t i = 0; i < list.size(); ++i) {
    pieces.push_back(list.tuple(i).blob(0));
    auto piece = checked_piece(pieces.back());
    piece.added_at = f.now();
    set.leaves += piece.leaves;
    set.pieces.edit()[set.next_piece++] = std::move(piece);
  }
  if (set.deadline == 0 && set.not_before <= f.now())
    set.not_before = f.now() + activation_delay;
  set.awaited_periods = hurried_periods;
  authorize_addition(f, id, pieces, extra_data);
  return first;
}

std::uint64_t create_for_listener(frame& f, const eth_address& listener, bytes_view extra_data) {
  if (listener != addresses().service)
    revert_saying("The devnet's verifier has only Warm Storage as a listener.");
  return create_data_set(f, extra_data);
}

abi_values add_pieces_method(frame& f, const abi_reader& in) {
  const auto extra_data = in.blob(3);
  if (number_at(in, 0) != 0) {
    if (!sent_by_provider(f, live_set(f, in)))
      revert_saying("Only the storage provider can add pieces");
    return {append_pieces(f, number_at(in, 0), in.array(2), extra_data)};
  }
  const abi_reader both{extra_data};
  const auto creation = both.blob(0), addition = both.blob(1);
  require_decoded(both);
  const auto id = create_for_listener(f, in.address(1), creation);
  append_pieces(f, id, in.array(2), addition);
  return {id};
}

abi_values schedule_removals(frame& f, const abi_reader& in) {
  if (!sent_by_provider(f, live_set(f, in)))
    revert_saying("Only the storage provider can schedule removal of pieces");
  auto& set = f.state.edit().sets[number_at(in, 0)];
  const auto pieces = in.u64s(1);
  if (pieces.empty())
    revert_with("EmptyRemovalBatch()");
  if (pieces.size() + set.removals.size() > max_queued_removals)
    revert_saying("Too many removals wait for next proving period to schedule");
  for (auto piece : pieces) {
    if (!set.pieces->contains(piece))
      revert_saying("Can only schedule removal of live pieces");
    if (std::ranges::find(set.removals, piece) != set.removals.end())
      revert_saying("Piece ID already scheduled for removal");
    set.removals.push_back(piece);
  }
  authorize_removal(f, number_at(in, 0), pieces, in.blob(2));
  return {};
}

abi_values delete_set_method(frame& f, const abi_reader& in) {
  const auto& set = live_set(f, in);
  if (f.now() <= set.last_proven + warm::epochs_per_month && !sent_by_provider(f, set))
    revert_with("OnlyStorageProvider()");
  delete_data_set(f, number_at(in, 0));
  return {};
}

abi_value cid_struct(const cid& piece) {
  return abi_value::tuple({abi_value::blob(piece.data())});
}

/// The contract reads every id of a range, also those of removed pieces. Lotus reports a lack of gas as a revert
/// without data.
void require_gas_to_scan(std::uint64_t first_id, std::uint64_t end_id) {
  if (end_id > first_id && end_id - first_id > max_scanned_ids)
    throw revert{{}, "out of gas"};
}

/// The piece and the offset within it of each leaf. The real contract searches a tree, so this never lacks gas.
abi_values pieces_of_leaves(frame& f, const abi_reader& in) {
  const auto& set = row_of(f.state->sets, number_at(in, 0));
  abi_values found;
  for (auto leaf : in.u64s(1)) {
    if (leaf >= set.leaves)
      revert_saying("Leaf index out of bounds");
    auto at = set.pieces->begin();
    for (; leaf >= at->second.leaves; ++at)
      leaf -= at->second.leaves;
    found.push_back(abi_value::tuple({at->first, leaf}));
  }
  return {abi_value::array(found)};
}

/// The live pieces from an id on, less the first `skipped`. The limit is the third argument.
abi_values piece_page_from(const data_set& set, std::uint64_t first_id, std::uint64_t skipped, const abi_reader& in) {
  const auto limit = number_at(in, 2);
  if (limit == 0)
    revert_saying("Limit must be greater than 0");
  auto at = set.pieces->lower_bound(first_id);
  for (; at != set.pieces->end() && skipped > 0; --skipped)
    ++at;
  abi_values cids, ids;
  for (; at != set.pieces->end() && ids.size() < limit; ++at) {
    cids.push_back(cid_struct(at->second.piece));
    ids.emplace_back(at->first);
  }
  require_gas_to_scan(first_id, at != set.pieces->end() ? at->first : set.next_piece);
  return {abi_value::array(cids), abi_value::array(ids), abi_value::boolean(at != set.pieces->end())};
}

abi_values piece_is_challenged(frame& f, const abi_reader& in) {
  const auto& set = row_of(f.state->sets, number_at(in, 0));
  if (set.challenged_leaves == 0)
    revert_overflow(); // the real contract subtracts 1 from the challenged range
  return {abi_value::boolean(set.pieces->contains(number_at(in, 1)) && number_at(in, 1) < set.challenged_pieces)};
}

void add_piece_getters(method_table& table) {
  table.add("pieceLive(uint256,uint256)", [](frame& f, const abi_reader& in) {
    return abi_values{abi_value::boolean(row_of(f.state->sets, number_at(in, 0)).pieces->contains(number_at(in, 1)))};
  });
  table.add("pieceChallengable(uint256,uint256)", piece_is_challenged);
  table.add("getPieceCid(uint256,uint256)", [](frame& f, const abi_reader& in) {
    return abi_values{cid_struct(row_of(*live_set(f, in).pieces, number_at(in, 1)).piece)};
  });
  table.add("getPieceLeafCount(uint256,uint256)", [](frame& f, const abi_reader& in) {
    return abi_values{row_of(*live_set(f, in).pieces, number_at(in, 1)).leaves};
  });
  table.add("getActivePiecesByCursor(uint256,uint256,uint256)",
            [](frame& f, const abi_reader& in) { return piece_page_from(live_set(f, in), number_at(in, 1), 0, in); });
  table.add("getActivePieces(uint256,uint256,uint256)",
            [](frame& f, const abi_reader& in) { return piece_page_from(live_set(f, in), 0, number_at(in, 1), in); });
  table.add("getActivePieceCount(uint256)", [](frame& f, const abi_reader& in) {
    require_gas_to_scan(0, live_set(f, in).next_piece);
    return abi_values{live_set(f, in).pieces->size()};
  });
  table.add("findPieceIds(uint256,uint256[])", pieces_of_leaves);
  table.add("getScheduledRemovals(uint256)",
            [](frame& f, const abi_reader& in) { return abi_values{number_list(live_set(f, in).removals)}; });
}

void add_set_getters(method_table& table) {
  auto number = [&table](std::string_view signature, std::uint64_t data_set::*member) {
    table.add(signature, [member](frame& f, const abi_reader& in) { return abi_values{live_set(f, in).*member}; });
  };
  number("getDataSetLeafCount(uint256)", &data_set::leaves);
  number("getNextPieceId(uint256)", &data_set::next_piece);
  number("getChallengeRange(uint256)", &data_set::challenged_leaves);
  number("getDataSetLastProvenEpoch(uint256)", &data_set::last_proven);
  table.add("dataSetLive(uint256)", [](frame& f, const abi_reader& in) {
    return abi_values{abi_value::boolean(f.state->sets.contains(number_at(in, 0)))};
  });
  table.add("getNextChallengeEpoch(uint256)", [](frame& f, const abi_reader& in) {
    const auto deadline = live_set(f, in).deadline;
    return abi_values{deadline == 0 ? 0 : deadline - f.state->challenge_window};
  });
  table.add("getDataSetListener(uint256)", [](frame& f, const abi_reader& in) {
    live_set(f, in);
    return abi_values{addresses().service};
  });
  table.add("getDataSetStorageProvider(uint256)", [](frame& f, const abi_reader& in) {
    return abi_values{row_of(f.state->providers, live_set(f, in).provider).account, eth_address{}};
  });
}

} // namespace

method_table verifier_methods() {
  method_table table;
  table.constant("VERSION()", abi_value::text("3.5.0"));
  add_piece_getters(table);
  add_set_getters(table);
  table.add("createDataSet(address,bytes)", [](frame& f, const abi_reader& in) {
    return abi_values{create_for_listener(f, in.address(0), in.blob(1))};
  });
  table.add("addPieces(uint256,address,(bytes)[],bytes)", add_pieces_method);
  table.add("schedulePieceDeletions(uint256,uint256[],bytes)", schedule_removals);
  table.add("deleteDataSet(uint256,bytes)", delete_set_method);
  return table;
}

} // namespace weir::devnet::contracts
