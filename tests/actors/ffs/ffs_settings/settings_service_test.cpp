// The service that owns FFS instances, their default configs and addresses, and their webhooks.
#include "actors/ffs/ffs_settings/requests.hpp"
#include "actors/model/credentials/tokens.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/model/ffs/push_rules.hpp"
#include "tests/actors/support/service_fixture.hpp"

namespace weir::test {
namespace {

struct ffs_settings_service : service_fixture {
  ffs::created_instance new_instance(const std::string& name) {
    const auto made = request(ffs::create_instance{name, {}});
    EXPECT_TRUE(made) << to_string(made.error());
    return made.value_or({});
  }

  template <class Request>
  result<typename Request::response> request_for(const instance_id& id, Request q) {
    result<typename Request::response> outcome = fail(errc::timeout);
    on_new_actor([&outcome, id, q, directory = domain_tree.directory](caf::scheduled_actor* sender) {
      directory->ask(sender, Request::service, {local_operator, id}, q).then([&outcome](auto answer) {
        outcome = std::move(answer);
      });
    });
    run();
    return outcome;
  }

  template <class T>
  static errc code_of(const result<T>& outcome) {
    return outcome ? errc::none : outcome.error().code;
  }

  static ffs::patch_function<ffs::cid_config> with_copies(std::uint32_t copies) {
    return [copies](ffs::cid_config config) -> result<ffs::cid_config> {
      config.cold.enabled = true;
      config.cold.rep_factor = copies;
      return config;
    };
  }
};

TEST_F(ffs_settings_service, an_instance_gets_a_token_and_an_address_and_a_refused_one_gets_no_key) {
  start();
  const auto made = new_instance("one");
  EXPECT_EQ(caller_of(made.token, *records->snapshot(), unix_ms{wall})->instance, made.id);
  EXPECT_EQ(get<wallet_address>(made.wallet).instance, made.id);
  const auto addresses = all<wallet_address>().size();
  EXPECT_EQ(code_of(request(ffs::create_instance{"one", {}})), errc::already_exists);
  EXPECT_EQ(code_of(request(ffs::create_instance{"two", "no such scheduler"})), errc::not_found);
  EXPECT_EQ(all<wallet_address>().size(), addresses);
  EXPECT_EQ(all<ffs::instance>().size(), 1U);
}

TEST_F(ffs_settings_service, a_change_is_checked_as_a_whole) {
  start();
  const auto id = new_instance("one").id;
  new_instance("two");
  const auto ten_jobs = [](ffs::quota limits) -> result<ffs::quota> {
    limits.jobs = 10;
    return limits;
  };
  EXPECT_EQ(code_of(request(ffs::change_instance{id, "two", {}, ten_jobs})), errc::already_exists);
  EXPECT_EQ(get<ffs::instance>(id).limits.jobs, 0U);
  ASSERT_TRUE(request(ffs::change_instance{id, "three", {}, ten_jobs}));
  EXPECT_EQ(get<ffs::instance>(id).limits.jobs, 10U);
  EXPECT_EQ(get<ffs::instance>(id).name, "three");
}

TEST_F(ffs_settings_service, the_config_of_the_node_is_that_of_later_instances) {
  start();
  const auto earlier = new_instance("earlier");
  ASSERT_TRUE(request(ffs::change_node_config{with_copies(3)}));
  EXPECT_EQ(new_instance("later").defaults.cold.rep_factor, 3U);
  EXPECT_EQ(get<ffs::instance>(earlier.id).defaults, earlier.defaults);
  EXPECT_FALSE(request_for(earlier.id, ffs::change_instance_config{with_copies(0)}));
  ASSERT_TRUE(request_for(earlier.id, ffs::change_instance_config{with_copies(2)}));
  EXPECT_EQ(get<ffs::instance>(earlier.id).defaults.cold.rep_factor, 2U);
}

TEST_F(ffs_settings_service, only_an_own_address_becomes_the_default) {
  options.ffs.share_address = true;
  start();
  const auto id = new_instance("one").id, other = new_instance("two").id;
  EXPECT_TRUE(get<ffs::instance>(id).wallet.empty());
  const auto first = request_for(id, ffs::add_instance_address{"first"});
  const auto second = request_for(id, ffs::add_instance_address{"second"});
  ASSERT_TRUE(first && second);
  EXPECT_EQ(get<ffs::instance>(id).wallet, first->addr);
  const ffs::set_instance_address choice{{"", second->addr}};
  EXPECT_EQ(code_of(request_for(other, choice)), errc::not_found);
  ASSERT_TRUE(request_for(id, choice));
  EXPECT_EQ(get<ffs::instance>(id).wallet, second->addr);
}

TEST_F(ffs_settings_service, a_webhook_belongs_to_its_instance) {
  start();
  const auto id = new_instance("one").id, other = new_instance("two").id;
  const std::string url = "https://hooks.example/a";
  EXPECT_EQ(code_of(request_for(id, ffs::add_instance_webhook{url, "secret", {"no.such"}})), errc::invalid_argument);
  const auto hook = request_for(id, ffs::add_instance_webhook{url, "secret", {"job"}});
  ASSERT_TRUE(hook);
  EXPECT_EQ(code_of(request_for(other, ffs::remove_instance_webhook{hook->id})), errc::not_found);
  ASSERT_TRUE(request_for(id, ffs::change_instance_webhook{hook->id, {url + "b", {}}}));
  EXPECT_EQ(all<ffs::webhook>().at(0).url, url + "b");
  ASSERT_TRUE(request_for(id, ffs::remove_instance_webhook{hook->id}));
  EXPECT_TRUE(all<ffs::webhook>().empty());
}

TEST_F(ffs_settings_service, a_deletion_continues_after_a_restart) {
  start();
  const auto made = new_instance("one");
  const auto answer = begin_request(service_ids::ffs_settings, ffs::delete_instance{made.id});
  while (ffs::find(*records->snapshot(), made.id))
    ASSERT_TRUE(run_once());
  ASSERT_TRUE(get<ffs::instance>(made.id).deleting);
  crash();
  start();
  EXPECT_FALSE(caller_of(made.token, *records->snapshot(), unix_ms{wall}));
  live(3);
  EXPECT_TRUE(all<ffs::instance>().empty());
  EXPECT_EQ(code_of(request(ffs::delete_instance{made.id})), errc::not_found);
}

TEST_F(ffs_settings_service, a_role_without_ffs_deletes_an_instance_too) {
  options.core = false;
  start();
  ASSERT_TRUE(request(ffs::delete_instance{new_instance("one").id}));
  EXPECT_TRUE(all<ffs::instance>().empty());
}

} // namespace
} // namespace weir::test
