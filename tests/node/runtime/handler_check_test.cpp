// A node does not start if a service lacks a handler.
#include "actors/ipfs/pins/requests.hpp"
#include "actors/model/wallet/requests.hpp"
#include "node/api/core/routes.hpp"
#include "tests/node/runtime/node_fixture.hpp"

namespace weir {
namespace {

struct unserved_request {};

struct handler_check : testing::Test {
  /// The error's message, or an empty one if the node starts.
  std::string start_node() const {
    node_options options;
    options.data = dir / "data";
    options.api = options.gateway = options.pieces = "127.0.0.1:0";
    options.log_level = "off";
    const auto started = runtime::start(options);
    return started ? std::string{} : started.error().message;
  }

  static bool is_required(std::type_index request) {
    return std::ranges::count(required_handler::all(), request, &required_handler::request) > 0;
  }

  test::temp_dir dir;
};

TEST_F(handler_check, fails_the_start_and_names_the_operation) {
  {
    const required_handler misplaced{service_ids::wallet, typeid(ipfs::add_pin_request)};
    EXPECT_EQ(start_node(),
              "The service wallet has no handler for the operation pins.add. Please report it as a bug in Weir.");
  }
  EXPECT_EQ(start_node(), "");
}

TEST_F(handler_check, names_a_request_that_is_no_operation) {
  const required_handler unserved{service_ids::wallet, typeid(unserved_request)};
  EXPECT_NE(start_node().find("unserved_request"), std::string::npos);
}

TEST_F(handler_check, ignores_a_service_that_is_off) {
  const required_handler needs_a_chain{{"deal_maker"}, typeid(unserved_request)};
  EXPECT_EQ(start_node(), "");
}

TEST_F(handler_check, covers_the_operations_and_the_requests_that_handlers_send) {
  for (const auto& op : api::all_operations())
    EXPECT_TRUE(!op.service_request || is_required(*op.service_request)) << op.name;
  EXPECT_TRUE(is_required(typeid(ipfs::add_pin_request)));
  EXPECT_TRUE(is_required(typeid(get_default_address)));
}

} // namespace
} // namespace weir
