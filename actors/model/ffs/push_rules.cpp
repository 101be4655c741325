#include "actors/model/ffs/push_rules.hpp"

#include "storage/filecoin/address_text.hpp"

namespace weir::ffs {

result<cid_config> node_default(const records::reader& state) {
  WEIR_TRY(auto own, state.find<node_defaults>("node"));
  return own ? own->value.defaults : cid_config{};
}

status check_push(const records::reader& state, const instance_id& of, const cid_config& config,
                  const config_limits& limits) {
  WEIR_CHECK(check(config, limits));
  const auto& payer = config.cold.wallet;
  if (payer.empty())
    return {};
  WEIR_TRY(auto held, state.find<wallet_address>(payer));
  if (!held || held->value.instance != of)
    return fail(errc::invalid_argument, "cold.address is not an address of the instance.", filecoin::to_text(payer));
  return {};
}

} // namespace weir::ffs
