// The rules of the credentials service.
#include "actors/accounts/credentials/lookup.hpp"
#include "actors/accounts/users/requests.hpp"
#include "actors/model/credentials/requests.hpp"
#include "tests/actors/support/service_fixture.hpp"

namespace weir::credentials {
namespace {

struct credentials_service : test::service_fixture {
  const owner_id ann{"ann"};

  void SetUp() override { start(); }

  result<caller> identify(const std::string& token) const {
    return caller_of(token, *records->snapshot(), unix_ms{wall});
  }
  caller new_user(const std::string& name) { return *identify(request(accounts::create_user{name})->token); }
  collection_entry file{collection_id{"album"}, "photo", content_id{"bytes"}};
  create_share_link link_of(const owner_id& owner) {
    EXPECT_TRUE(records->commit(transaction_builder{}.put<collection_entry>(file, nullptr).take(), {}));
    return {owner, file, {}};
  }
  static std::string token_in(const created_share& link) { return link.url.substr(link.url.rfind('/') + 1); }
  bool serves(const created_share& link) const {
    return find_share(*records->snapshot(), token_in(link), unix_ms{wall}).ok();
  }
};

TEST_F(credentials_service, a_token_name_is_taken_until_the_token_is_revoked) {
  const auto made = request(create_token{"laptop"});
  ASSERT_TRUE(made);
  EXPECT_EQ(identify(made->text)->owner, owner_id{"laptop"});
  EXPECT_EQ(request(create_token{"laptop"}).error().code, errc::already_exists);
  EXPECT_TRUE(request(revoke_token{"laptop"}));
  EXPECT_FALSE(identify(made->text));
  EXPECT_EQ(request(revoke_token{"laptop"}).error().code, errc::not_found);
  EXPECT_TRUE(request(create_token{"laptop"}));
}

TEST_F(credentials_service, concurrent_requests_for_one_name_create_one_token) {
  const auto first = begin_request(service_ids::credentials, create_token{"laptop"});
  const auto second = begin_request(service_ids::credentials, create_token{"laptop"});
  run();
  EXPECT_NE(first->value().ok(), second->value().ok());
  EXPECT_EQ(all<access_token>().size(), 1U);
}

TEST_F(credentials_service, an_expired_token_differs_from_a_revoked_one) {
  const auto expiring = request(create_token{.name = "expiring", .lifetime = 1000});
  const auto revoked = request(create_token{.name = "revoked", .lifetime = 1000});
  ASSERT_TRUE(request(revoke_token{"revoked"}));
  EXPECT_FALSE(is_token_expired(expiring->hash, *records->snapshot(), unix_ms{wall}));
  wall += 1001;
  EXPECT_EQ(identify(expiring->text).error().code, errc::unauthenticated);
  EXPECT_EQ(identify(revoked->text).error().code, errc::unauthenticated);
  EXPECT_TRUE(is_token_expired(expiring->hash, *records->snapshot(), unix_ms{wall}));
  EXPECT_FALSE(is_token_expired(revoked->hash, *records->snapshot(), unix_ms{wall}));
}

TEST_F(credentials_service, a_key_creates_nothing_stronger_or_longer_lived) {
  const auto first = new_user("ann");
  EXPECT_EQ(request(create_api_key{{"me"}, "", "admin"}, first).error().code, errc::forbidden);
  const auto brief = *identify(request(create_api_key{{"me"}, "", "user", 60}, first)->token);
  EXPECT_EQ(request(create_api_key{{"me"}, "", "user", 61}, brief).error().code, errc::forbidden);
  EXPECT_EQ(request(create_api_key{{"me"}}, brief)->expires, brief.expires);
  EXPECT_EQ(request(create_s3_key{}, brief)->expires, brief.expires);
  EXPECT_EQ(request(link_of(ann), brief)->expires, brief.expires);
}

TEST_F(credentials_service, a_user_revokes_only_own_credentials) {
  const auto owner = new_user("ann"), other = new_user("bob");
  const auto key = request(create_s3_key{}, owner);
  const auto link = request(link_of(ann), owner);
  EXPECT_EQ(request(create_s3_key{.owner = ann}, other).error().code, errc::forbidden);
  EXPECT_EQ(request(revoke_s3_key{key->access_key}, other).error().code, errc::not_found);
  EXPECT_EQ(request(revoke_share_link{link->id}, other).error().code, errc::not_found);
  EXPECT_EQ(request(revoke_api_key{{"ann"}, owner.token_hash.substr(0, 16)}, other).error().code, errc::not_found);
  EXPECT_TRUE(serves(*link));
  EXPECT_TRUE(request(revoke_s3_key{key->access_key}, owner));
  EXPECT_TRUE(request(revoke_share_link{link->id}, owner));
  EXPECT_FALSE(serves(*link));
  EXPECT_TRUE(all<s3_key>().empty());
}

TEST_F(credentials_service, s3_keys_and_links_end_with_the_key_that_created_them) {
  const auto first = new_user("ann");
  const auto key = request(create_api_key{{"me"}}, first);
  const auto creator = *identify(key->token);
  const auto link = request(link_of(ann), creator);
  for (int i = 0; i < 100; ++i)
    ASSERT_TRUE(request(create_s3_key{}, creator));
  EXPECT_EQ(request(create_s3_key{}, first).error().code, errc::too_large);
  ASSERT_TRUE(request(revoke_api_key{{"me"}, key->id}, first));
  restart();
  EXPECT_FALSE(serves(*link));
  EXPECT_EQ(request(create_s3_key{}, creator).error().code, errc::unauthenticated);
  EXPECT_TRUE(request(create_s3_key{}, first));
  EXPECT_EQ(all<s3_key>().size(), 1U);
}

TEST_F(credentials_service, removes_the_s3_keys_and_links_of_one_owner) {
  for (const auto& who : {new_user("ann"), new_user("bob")}) {
    ASSERT_TRUE(request(create_s3_key{}, who));
    ASSERT_TRUE(request(link_of(who.owner), who));
  }
  const auto removed = begin_request(service_ids::credentials, remove_owner_data{ann});
  run();
  EXPECT_TRUE(removed->value());
  ASSERT_EQ(all<s3_key>().size(), 1U);
  ASSERT_EQ(all<share_link>().size(), 1U);
  EXPECT_EQ(all<s3_key>().front().owner, owner_id{"bob"});
  EXPECT_EQ(all<share_link>().front().owner, owner_id{"bob"});
}

} // namespace
} // namespace weir::credentials
