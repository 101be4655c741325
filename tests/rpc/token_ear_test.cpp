#include "node/api/rpc/token_ear.hpp"
#include "tests/actors/records/record_actors_fixture.hpp"

namespace weir {
namespace {

struct token_ear_test : test::record_actors_fixture {
  api::services services;
  rpc::core node{&services};
  unsigned looked = 0;
};

/// A thousand watches looked at their instance and token each time that the log was a thousand revisions further.
TEST_F(token_ear_test, watches_look_at_their_tokens_only_when_one_was_revoked) {
  services.commits.records = records;
  services.hub = watch_hub_actor{hub};
  node.on_revocation[this] = [this] { ++looked; };
  auto ear = sys.spawn(rpc::token_ear, &node);
  run();
  EXPECT_TRUE(node.hears_revocations);
  for (int i = 0; i < 1001; ++i)
    send_commit(change("a", std::to_string(i), {said("a")}));
  run();
  EXPECT_EQ(looked, 0u);
  commit(change("a", "last", {said("token", event_kind::token_revoked)}));
  EXPECT_EQ(looked, 1u);
  stop(ear);
}

} // namespace
} // namespace weir
