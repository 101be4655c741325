// The rules of the accounts service, and the deletion of users.
#include "actors/accounts/users/provider_requests.hpp"
#include "actors/accounts/users/requests.hpp"
#include "actors/accounts/users/serial_numbers.hpp"
#include "actors/model/accounts/deletion.hpp"
#include "actors/model/credentials/tokens.hpp"
#include "actors/model/providers/provider_choices.hpp"
#include "tests/actors/support/bucket_requests.hpp"
#include "tests/actors/support/service_fixture.hpp"

namespace weir::accounts {
namespace {

struct accounts_service : test::service_fixture {
  const std::string password = "correct horse";

  void SetUp() override { start(); }

  result<caller> identify(const std::string& token) const {
    return caller_of(token, *records->snapshot(), unix_ms{wall});
  }
  caller new_user(const std::string& name) { return *identify(request(create_user{name})->token); }
  static update_user change_of(const std::string& name) { return {{name}}; }

  /// A user with two contents, a bucket, an S3 key and a claimed provider.
  void fill(const std::string& name, std::uint64_t provider) {
    const auto who = new_user(name);
    upload("first", random_bytes(100), {}, 6, who.owner);
    EXPECT_TRUE(ask_creator(*this, create_bucket{who.owner, "own"}));
    upload("second", random_bytes(100), "own", 6, who.owner);
    EXPECT_TRUE(request(credentials::create_s3_key{}, who));
    transaction_builder t;
    t.create(provider_profile{address::from_id(provider), who.owner});
    EXPECT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
  }

  template <class Record, class Filter>
  std::size_t count_of(const std::string& name, Filter counts) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(all<Record>(), [&](const Record& r) { return r.owner.value == name && counts(r); }));
  }
  std::size_t records_of(const std::string& name) const {
    const auto any = [](const auto&) { return true; };
    return count_of<content>(name, [](auto& c) { return c.state != content_state::removed || !c.name.empty(); })
           + count_of<bucket>(name, [](auto& b) { return b.ready == bucket_ready::open; }) + count_of<s3_key>(name, any)
           + count_of<access_token>(name, any) + count_of<provider_profile>(name, any);
  }
};

TEST_F(accounts_service, only_the_operator_changes_rights_and_limits) {
  const auto ann = new_user("Ann"), bob = new_user("bob");
  EXPECT_EQ(request(create_user{"ann"}).error().code, errc::already_exists);
  auto change = change_of("ann");
  change.quota = 5;
  EXPECT_EQ(request(change, ann).error().code, errc::forbidden);
  EXPECT_EQ(request(change, bob).error().code, errc::not_found);
  EXPECT_EQ(request(change)->record.quota, 5U);
  EXPECT_EQ(request(delete_user{{"ann"}}, bob).error().code, errc::not_found);
}

TEST_F(accounts_service, an_invitation_registers_one_user_who_can_log_in) {
  ASSERT_TRUE(request(create_invitation{.code = "welcome", .quota = 7}));
  EXPECT_EQ(request(register_user{{"ann", password}, "other"}, {}).error().code, errc::not_found);
  const auto first = begin_request(service_ids::accounts, register_user{{"ann", password}, "welcome"}, {});
  const auto second = begin_request(service_ids::accounts, register_user{{"bob", password}, "welcome"}, {});
  run();
  ASSERT_NE(first->value().ok(), second->value().ok());
  ASSERT_EQ(all<user>().size(), 1U);
  const auto made = all<user>().front();
  EXPECT_EQ(made.quota, 7U);
  restart();
  const auto session = request(log_in{made.name.value, password}, {});
  ASSERT_TRUE(session);
  EXPECT_EQ(identify(session->token)->owner, made.name);
}

TEST_F(accounts_service, failed_logins_are_limited_also_without_an_address) {
  ASSERT_TRUE(request(create_user{.name = "ann", .password = password}));
  for (int i = 0; i < 5; ++i)
    EXPECT_EQ(request(log_in{"ann", "wrong"}, {}).error().code, errc::unauthenticated);
  EXPECT_EQ(request(log_in{"ann", password}, {}).error().code, errc::rate_limited);
  EXPECT_TRUE(request(log_in{"ann", password, "another client"}, {}));
  wall += 60'000;
  EXPECT_TRUE(request(log_in{"ann", password}, {}));
}

TEST_F(accounts_service, a_node_with_an_auth_server_only_mirrors_users) {
  options.accounts.auth_url = "http://auth.example";
  restart();
  EXPECT_EQ(request(create_user{"ann"}).error().code, errc::precondition);
  EXPECT_EQ(request(log_in{"ann", password}, {}).error().code, errc::precondition);
  EXPECT_TRUE(request(mirror_user{owner_id{"ann"}, false, 5}));
  EXPECT_TRUE(request(mirror_user{owner_id{"ann"}, false, 9}));
  EXPECT_EQ(get<user>(owner_id{"ann"}).quota, 9U);
  EXPECT_EQ(request(credentials::create_api_key{{"ann"}}).error().code, errc::precondition);
}

TEST_F(accounts_service, the_operator_suspends_providers_and_pauses_deal_making) {
  fill("ann", 1000);
  const caller ann{owner_id{"ann"}};
  const provider_request provider{address::from_id(1000)};
  EXPECT_EQ(request(change_provider_profile{provider, "mine"}, {owner_id{"bob"}}).error().code, errc::forbidden);
  EXPECT_EQ(request(change_provider_profile{provider, "mine"}, ann)->name, "mine");
  EXPECT_TRUE(request(change_provider_profile{provider, {}, true}));
  EXPECT_EQ(request(change_provider_profile{provider, {}, false}, ann).error().code, errc::forbidden);
  EXPECT_TRUE(request(set_deal_making{false}));
  EXPECT_TRUE(is_deal_making_paused(*records->snapshot()));
}

TEST_F(accounts_service, concurrent_requests_give_each_object_one_number) {
  const serial_number a{"deal", "a"}, b{"deal", "b"}, c{"deal", "c"};
  const auto first = begin_request(service_ids::accounts, number_objects{{a, b}});
  const auto second = begin_request(service_ids::accounts, number_objects{{b, c}});
  run();
  EXPECT_TRUE(first->value() && second->value());
  std::set<std::uint64_t> numbers;
  for (const auto& object : {a, b, c})
    numbers.insert(*number_of(*records->snapshot(), object.kind, object.id));
  EXPECT_EQ(numbers, (std::set<std::uint64_t>{1, 2, 3}));
}

TEST_F(accounts_service, an_owner_who_is_not_marked_keeps_everything) {
  fill("ann", 1000);
  const auto before = records_of("ann");
  EXPECT_TRUE(request(await_deletion{owner_id{"ann"}}));
  EXPECT_EQ(records_of("ann"), before);
  EXPECT_FALSE(get<user>(owner_id{"ann"}).deleted);
}

TEST_F(accounts_service, a_deletion_continues_after_a_crash_at_any_step) {
  fill("bob", 999);
  const auto kept = records_of("bob");
  ASSERT_GE(kept, 5U);
  std::size_t interrupted = 0;
  for (bool finished = false; !finished;) {
    const owner_id name{"user" + std::to_string(interrupted)};
    fill(name.value, 1000 + interrupted);
    const auto last = records->head().value + interrupted + 1;
    begin_request(service_ids::accounts, delete_user{{name.value}});
    while (records->head().value < last && run_once())
      ;
    finished = get<user>(name).deleted;
    interrupted += finished ? 0 : 1;
    crash();
    start();
    ASSERT_TRUE(get<user>(name).deleted) << name.value;
    EXPECT_EQ(records_of(name.value), 0U) << name.value;
    ASSERT_LT(interrupted, 50U);
  }
  EXPECT_GE(interrupted, 4U);
  EXPECT_EQ(events(event_kind::user_deleted).size(), interrupted + 1);
  EXPECT_EQ(records_of("bob"), kept);
}

} // namespace
} // namespace weir::accounts
