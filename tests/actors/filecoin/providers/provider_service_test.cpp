// What the operator decides about providers, pieces and retrieval servers.
#include "actors/filecoin/providers/provider_service.hpp"

#include "tests/actors/support/service_fixture.hpp"

namespace weir::test {
namespace {

using provider_settings_service = service_fixture;

TEST_F(provider_settings_service, a_country_is_two_capitals_of_a_known_provider) {
  add_providers(6);
  start();
  upload("file", random_bytes(10'000));
  ASSERT_TRUE(close_global());
  live(2);
  const schema::typed_address id{"", all<provider>().at(0).id};
  EXPECT_EQ(request(set_provider_country{id, "de"}).error().code, errc::invalid_argument);
  EXPECT_EQ(request(set_provider_country{{"f09", address::from_id(9)}, "DE"}).error().code, errc::not_found);
  ASSERT_TRUE(request(set_provider_country{id, "DE"}));
  const auto changes = events(event_kind::provider_changed).size();
  ASSERT_TRUE(request(set_provider_country{id, "DE"}));
  EXPECT_EQ(events(event_kind::provider_changed).size(), changes);
  restart();
  EXPECT_EQ(get<provider>(id.value).country, "DE");
}

TEST_F(provider_settings_service, an_approved_piece_no_longer_waits) {
  options.pieces.approve_padding = true;
  options.pieces.min_piece = 1 << 20;
  add_providers(6);
  start();
  const auto stored = upload("file", random_bytes(1000));
  ASSERT_TRUE(close_global());
  live(2);
  const auto waiting = all<piece>().at(0);
  ASSERT_TRUE(waiting.awaits_approval);
  EXPECT_EQ(request(approve_padding{stored.cid}).error().code, errc::not_found);
  ASSERT_TRUE(request(approve_padding{waiting.cid}));
  EXPECT_FALSE(get<piece>(waiting.cid).awaits_approval);
}

TEST_F(provider_settings_service, only_a_registered_retrieval_server_reports) {
  start();
  ASSERT_TRUE(request(add_retrieval_server{{"hash", "handle"}}));
  restart();
  EXPECT_EQ(request(report_retrieval_server{"other"}).error().code, errc::not_found);
  ASSERT_TRUE(request(report_retrieval_server{"hash"}));
  ASSERT_EQ(all<accounts::retrieval_server>().size(), 1U);
  EXPECT_EQ(get<accounts::retrieval_server>("hash").last_seen, unix_ms{wall});
}

} // namespace
} // namespace weir::test
