// Faulty sectors: the list that a full node has, and the miner actor's own answer through StateCall.
#include "adapters/devnet/rpc/methods.hpp"

#include "messages/types/base64.hpp"

namespace weir::devnet::rpc {

namespace {

enum sector_status : std::uint8_t { dead = 0, active = 1, faulty = 2 };

/// A bit field in JSON: lengths of alternating runs, starting with unset bits.
json::value miner_faults(context& c, const arguments& p) {
  const auto& state = state_of(c, p[1]);
  auto id = need_miner(state, read_address(p[0]));
  std::vector<std::uint64_t> runs;
  std::uint64_t next = 0;
  if (c.is_faulty(id))
    for (const auto& [number, deals] : state.miners.find(id)->sectors) {
      if (runs.empty() || number > next)
        runs.insert(runs.end(), {number - next, 0});
      ++runs.back();
      next = number + 1;
    }
  return runs.empty() ? json::array({0}) : json::array_of(runs);
}

/// Only the miner's GenerateSectorLocation can be called.
json::value state_call(context& c, const arguments& p) {
  const auto& state = state_of(c, p[1]);
  auto m = read_message(p[0]);
  auto id = need_actor(state, m.to);
  const auto* called = state.miners.find(id);
  filecoin::cbor_reader in{m.params};
  in.array(1);
  auto sector = in.uint();
  receipt r;
  if (called == nullptr || m.method != method::generate_sector_location) {
    r.exit_code = exit_code::unhandled;
  } else if (!in.finish()) {
    r.exit_code = exit_code::serialization;
  } else {
    bool live = called->sectors.contains(sector);
    filecoin::cbor_writer location;
    location.array(2);
    location.integer(live ? 0 : -1); // deadline
    location.integer(live ? 0 : -1); // partition
    filecoin::cbor_writer out;
    out.array(2);
    out.uint(!live ? dead : c.is_faulty(id) ? faulty : active);
    out.byte_string(location.take());
    r.returned = out.take();
  }
  return json::object({{"MsgRct", show(r)}, {"Error", ""}});
}

} // namespace

void add_fault_methods(method_table& table) {
  table["StateMinerFaults"] = {2, miner_faults};
  table["StateCall"] = {2, state_call};
}

} // namespace weir::devnet::rpc
