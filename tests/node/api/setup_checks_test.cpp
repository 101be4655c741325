#include "node/operations/node/setup_checks.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace weir::api {
namespace {

setup_check services_check(std::vector<service_status> services) {
  setup_facts facts;
  facts.services = std::move(services);
  const auto checks = check_setup(facts);
  const auto found = std::ranges::find(checks, "services", &setup_check::name);
  return found == checks.end() ? setup_check{"missing", check_status::skipped, ""} : *found;
}

TEST(setup_checks, a_service_is_named_only_while_its_passes_fail) {
  const service_status recovered{.name = "names", .last_error = "a: timeout"};
  const service_status failing{.name = "pins", .failing = 2, .last_error = "b: disk-full"};
  EXPECT_EQ(services_check({recovered}).status, check_status::ok);
  const auto check = services_check({recovered, failing});
  EXPECT_EQ(check.status, check_status::warning);
  EXPECT_EQ(check.detail, "The service pins is retrying 2 items (last error: b: disk-full).");
}

} // namespace
} // namespace weir::api
