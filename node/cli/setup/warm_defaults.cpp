#include "node/cli/setup/warm_defaults.hpp"

#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/warm/payer.hpp"
#include "adapters/json/build.hpp"

namespace weir::cli {

status set_warm_defaults(client& node, const std::string& rent_budget) {
  constexpr std::uint64_t instances_per_budget = 5;
  const auto of_node = warm::parse_usdfc(rent_budget);
  const auto amount = of_node ? of_node->divided_by(instances_per_budget).decimal() : "1USDFC";
  const auto body = json::object({{"amount", amount}, {"owner", std::string{warm::new_instance_budget_key}}});
  return to_status(node.send("PUT", "/warm/budget", body.dump()));
}

} // namespace weir::cli
