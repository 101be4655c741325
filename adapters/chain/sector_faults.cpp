#include "adapters/chain/sector_faults.hpp"

#include "adapters/chain/lotus_calls.hpp"
#include "adapters/json/build.hpp"
#include "messages/types/base64.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/cbor.hpp"

namespace weir::lotus {

namespace {

constexpr epoch_delta faults_cached_for = 10;
constexpr std::uint64_t generate_sector_location = 1321604665; ///< FRC-42 number of the miner actor's method
constexpr std::uint64_t status_faulty = 2;

std::vector<std::uint64_t> read_runs(const json::value& j) {
  std::vector<std::uint64_t> runs;
  for_each(j, [&](const json::value& run) { runs.push_back(read_uint(run)); });
  return runs;
}

bool runs_contain(const std::vector<std::uint64_t>& runs, std::uint64_t number) {
  for (std::size_t i = 0; i < runs.size(); number -= runs[i++])
    if (number < runs[i])
      return i % 2 == 1;
  return false;
}

rpc_call sector_location_call(const chain::get_sector_health& r) {
  filecoin::cbor_writer params;
  params.array(1);
  params.uint(r.sector);
  auto message = json::object({{"To", filecoin::to_text(r.miner)},
                               {"From", filecoin::to_text(address::from_id(0))},
                               {"Value", "0"},
                               {"GasFeeCap", "0"},
                               {"GasPremium", "0"},
                               {"Method", generate_sector_location},
                               {"Params", base64_encode(params.take())}});
  return {"StateCall", json::array({std::move(message), json::array()}).dump()};
}

sector_health read_sector_status(const json::value& j) {
  const auto& receipt = member(j, "MsgRct");
  if (auto code = read_int(member(receipt, "ExitCode")); code != 0)
    throw bad_json{"the sector status call failed with exit code " + std::to_string(code)};
  auto returned = read_base64(member(receipt, "Return"));
  filecoin::cbor_reader in{returned};
  in.array(2);
  auto sector_status = in.uint();
  in.skip();
  if (!in.finish())
    throw bad_json{"the sector status is not valid CBOR"};
  return sector_health{sector_status == status_faulty};
}

} // namespace

void sector_faults::read(const chain::get_sector_health& request, epoch head, answer done) {
  std::erase_if(cache_, [head](const auto& entry) {
    return head == no_epoch || head < entry.second.read_at || head >= entry.second.read_at + faults_cached_for;
  });
  if (auto cached = cache_.find(request.miner); cached != cache_.end())
    return answer_from(cached->second, request, std::move(done));
  rpc_call call{"StateMinerFaults", json::array({filecoin::to_text(request.miner), json::array()}).dump()};
  rpc_.call(std::move(call), [this, request, head, done = std::move(done)](const result<json_ptr>& got) {
    if (!got)
      return got.error().value == no_such_method ? read_count(request, head, done) : done(got.error());
    auto runs = decoding([&] { return read_runs(**got); });
    if (!runs)
      return done(runs.error());
    answer_from(cache_[request.miner] = {head, *std::move(runs), true}, request, done);
  });
}

void sector_faults::read_count(const chain::get_sector_health& request, epoch head, answer done) {
  rpc_.call(call_of(chain::get_sectors{request.miner}), [this, request, head,
                                                         done = std::move(done)](const result<json_ptr>& got) {
    auto counts = got ? decoding([&] { return read_sector_counts(**got); }) : result<sector_counts>{got.error()};
    if (!counts)
      return done(counts.error());
    answer_from(cache_[request.miner] = {head, {}, counts->faulty == 0}, request, done);
  });
}

void sector_faults::answer_from(const provider_faults& faults, const chain::get_sector_health& request, answer done) {
  if (faults.listed)
    return done(sector_health{runs_contain(faults.runs, request.sector)});
  rpc_.call(sector_location_call(request), [done = std::move(done)](const result<json_ptr>& got) {
    if (!got && got.error().value == no_such_method)
      return done(
          fail(errc::unsupported,
               "The chain node supports neither StateMinerFaults nor StateCall, so sector faults cannot be checked."));
    done(got ? decoding([&] { return read_sector_status(**got); }) : result<sector_health>{got.error()});
  });
}

} // namespace weir::lotus
