#include "messages/types/text.hpp"
#include "node/api/kubo/options.hpp"

#include <gtest/gtest.h>

namespace weir::api::kubo {
namespace {

/// The ignored options, or "refused".
std::string fate_of_options(std::string_view command, std::string_view query, std::string_view more_applied = {}) {
  const auto ignored = check_options(command, *http::query::parse(query), more_applied);
  return ignored ? join_with(*ignored, " ") : "refused";
}

TEST(kubo_options, those_that_apply_pass) {
  const std::string common = "encoding=json&stream-channels=true&arg=x&";
  EXPECT_EQ(fate_of_options("name/resolve", common + "dht-record-count=16&dht-timeout=1m0s&recursive=true"), "");
  EXPECT_EQ(fate_of_options("name/publish", common + "ipns-base=base36&key=self&resolve=false&v1compat=true"), "");
  EXPECT_EQ(fate_of_options("get", common + "compression-level=5"), "");
  EXPECT_EQ(fate_of_options("key/gen", common + "type=ed25519&ipns-base=base36"), "");
  EXPECT_EQ(fate_of_options("add", common + "empty-dirs=true&inline-limit=32&pin=true&fast-provide-wait=F"), "");
}

TEST(kubo_options, one_that_would_change_the_result_is_refused) {
  EXPECT_EQ(fate_of_options("version", "encoding=xml"), "refused");
  EXPECT_EQ(fate_of_options("key/gen", "t=rsa"), "refused");
  EXPECT_EQ(fate_of_options("files/stat", "with-local=1"), "refused");
}

TEST(kubo_options, any_other_is_named) {
  EXPECT_EQ(fate_of_options("add", "pinn=false&%22%0D=1"), "pinn %22%0D");
  EXPECT_EQ(fate_of_options("add", "fscache=true&fast-provide-root=0"), "fscache fast-provide-root");
  EXPECT_EQ(fate_of_options("pin/add", "fast-provide-wait&encoding=text"), "fast-provide-wait encoding");
  EXPECT_EQ(fate_of_options("name/publish", "v1compat=0&resolve=true"), "v1compat resolve");
  EXPECT_EQ(fate_of_options("name/put", "force=true"), "force");
  EXPECT_EQ(fate_of_options("resolve", "dht-record-count=1"), "dht-record-count");
  EXPECT_EQ(fate_of_options("pin/add", "meta-a=1&replication=2"), "meta-a replication");
  EXPECT_EQ(fate_of_options("pin/add", "meta-a=1&replication=2", "replication meta-"), "");
  EXPECT_EQ(fate_of_options("id", "a&b&c&d&e&g&i&j&k"), "a b c d e g i j");
}

} // namespace
} // namespace weir::api::kubo
