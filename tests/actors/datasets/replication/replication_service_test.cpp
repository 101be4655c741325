// The service `replications`, and those on the leader that follow its records.
#include "actors/datasets/replication/replication_requests.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "tests/actors/datasets/dataset_fixture.hpp"

namespace weir::test {
namespace {

using namespace datasets;

struct replication_services : dataset_fixture {
  bool offline = false;
  std::vector<auction_request> submitted;
  bool is_auctioneer_up = true, loses_answers = false;

  void dress(tree_parts& parts) override {
    backends.submit_auction = [this](const auction_request& q) -> result<std::string> {
      submitted.push_back(q);
      if (loses_answers)
        return fail(errc::protocol, "The auctioneer answered 502.");
      return "job " + std::to_string(submitted.size());
    };
    backends.query_auction = [this](const std::string& /* id */) -> result<auction_status> {
      return is_auctioneer_up ? result<auction_status>{auction_status{}} : fail(errc::unreachable, "It is down.");
    };
    dataset_fixture::dress(parts);
    if (offline)
      parts.chain = nullptr;
  }

  static new_replication_request of(const std::string& name) {
    new_replication_request q;
    q.wanted.dataset = name;
    q.settings.min_replicas = 1;
    return q;
  }

  /// The data set has one CAR and one of its index.
  void start_auction(const std::string& url_prefix) {
    start();
    prepare("set", 1000);
    auto q = of("set");
    q.wanted.auction = true;
    q.wanted.url_prefix = url_prefix;
    ASSERT_TRUE(request(q));
  }

  std::size_t open_contents() const {
    return static_cast<std::size_t>(std::ranges::count_if(all<content>(), [](auto& c) { return c.terms.open; }));
  }
};

TEST_F(replication_services, the_terms_of_cars_follow_the_replication_across_a_restart) {
  start();
  const auto set = prepare("set", 100'000);
  const auto outcome = begin_request(new_replication_request::service, of("set"));
  while (all<replication>().empty() && run_once()) {
  }
  ASSERT_EQ(open_contents(), 0U);
  crash();
  start();
  EXPECT_EQ(open_contents(), set.generated + 1);
  EXPECT_EQ(all<replication>().at(0).total, set.generated + 1);
  ASSERT_TRUE(request(change_replication_request{{"set"}, {}, "paused"}));
  EXPECT_EQ(open_contents(), 0U);
  ASSERT_TRUE(request(remove_replication_request{{"set"}}));
  EXPECT_TRUE(all<replication>().empty());
}

TEST_F(replication_services, a_preparation_that_waits_on_a_full_disk_is_the_problem_of_its_replication) {
  options.prep_workers = 0;
  start();
  const auto id = prepare("set", 1000).id;
  ASSERT_TRUE(request(of("set")));
  const auto problem_after = [&](errc code) {
    const auto before = *records->snapshot()->get<dataset>(id);
    auto after = before.value;
    after.problem = {code, "No room."};
    transaction_builder t;
    update_dataset(before, after, event_kind::dataset_progress, t);
    EXPECT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
    pass(1);
    return all<replication>().at(0).problem.code;
  };
  EXPECT_EQ(problem_after(errc::disk_full), errc::disk_full);
  EXPECT_EQ(problem_after(errc::overloaded), errc::none);
}

TEST_F(replication_services, users_are_kept_to_their_own_data_and_rights) {
  start();
  prepare("set", 1000, alice.owner);
  EXPECT_EQ(refusal(of("set"), bob), errc::not_found);
  auto verified = of("set");
  verified.settings.verified = true;
  EXPECT_EQ(refusal(verified, alice), errc::forbidden);
  new_replication_request files;
  files.wanted.path = sources.path();
  EXPECT_EQ(refusal(files, alice), errc::forbidden);
  files.wanted.path = sources / "missing.car";
  EXPECT_EQ(refusal(files), errc::not_found);
  EXPECT_EQ(refusal(of("set"), alice), errc::none);
  EXPECT_EQ(refusal(of("set"), alice), errc::already_exists);
  EXPECT_EQ(refusal(remove_replication_request{{"set"}}, bob), errc::not_found);
}

TEST_F(replication_services, an_owner_is_deleted_even_without_a_chain) {
  start();
  prepare("gone", 1000, alice.owner);
  prepare("kept", 1000, bob.owner);
  ASSERT_TRUE(request(of("gone")) && request(of("kept")));
  offline = true;
  restart();
  ASSERT_TRUE(remove_owner(new_replication_request::service, alice));
  ASSERT_EQ(all<replication>().size(), 1U);
  EXPECT_EQ(all<replication>()[0].owner, bob.owner);
  EXPECT_EQ(open_contents(), 2U);
}

TEST_F(replication_services, a_lost_answer_for_a_car_of_this_node_is_repeated_with_a_new_token) {
  loses_answers = true;
  start_auction("");
  ASSERT_EQ(submitted.size(), 2U);
  loses_answers = false;
  pass(epochs_per_day);
  ASSERT_EQ(submitted.size(), 4U);
  EXPECT_EQ(submitted[2].piece, submitted[0].piece);
  EXPECT_NE(submitted[2].url, submitted[0].url);
}

TEST_F(replication_services, a_lost_answer_for_a_car_elsewhere_waits_for_the_operator) {
  loses_answers = true;
  start_auction("http://cars.example");
  loses_answers = false;
  restart();
  pass(epochs_per_day);
  EXPECT_EQ(submitted.size(), 2U);
  EXPECT_EQ(all<replication>().at(0).problem.code, errc::outcome_unknown);
  ASSERT_TRUE(request(change_replication_request{{"set"}, {}, "active"}));
  EXPECT_EQ(submitted.size(), 4U);
  EXPECT_FALSE(all<replication>().at(0).problem.any());
}

TEST_F(replication_services, an_auctioneer_that_was_down_needs_no_operator) {
  is_auctioneer_up = false;
  start_auction("http://cars.example");
  EXPECT_TRUE(submitted.empty());
  EXPECT_EQ(all<replication>().at(0).problem.code, errc::unreachable);
  is_auctioneer_up = true;
  pass(epochs_per_day);
  EXPECT_EQ(submitted.size(), 2U);
}

TEST_F(replication_services, a_failed_export_is_shown_and_retried) {
  bool is_full = true;
  std::size_t exported = 0;
  backends.export_car = [&](const std::string& /* name */, const file_prefix& /* car */) {
    exported += is_full ? 0 : 1;
    return is_full ? status{fail(errc::disk_full, "The destination is full.")} : status{};
  };
  start();
  const auto set = prepare("set", 1000);
  EXPECT_EQ(get<dataset_publication>(set.id).problem.code, errc::disk_full);
  is_full = false;
  advance(std::chrono::minutes{1});
  EXPECT_FALSE(get<dataset_publication>(set.id).problem.any());
  restart();
  EXPECT_EQ(exported, 2U);
  fell();
}

TEST_F(replication_services, metrics_stay_when_their_source_fails_and_go_with_it) {
  const auto is_up = std::make_shared<bool>(true);
  backends.metric_readers = {{"filrep", [is_up](const std::vector<cid>& /* known */) -> result<metric_update> {
                                if (!*is_up)
                                  return fail(errc::unreachable, "It is down.");
                                return metric_update{true, {{{}, address::from_id(1000), {{"score", "9"}}}}};
                              }}};
  start();
  *is_up = false;
  ASSERT_TRUE(request(refresh_metrics_request{}));
  EXPECT_EQ(get<metric_source>("filrep").problem.code, errc::unreachable);
  EXPECT_EQ(all<provider_metrics>().size(), 1U);
  backends.metric_readers.clear();
  restart();
  EXPECT_TRUE(all<provider_metrics>().empty());
}

TEST_F(replication_services, a_client_is_tracked_across_a_restart_until_it_is_removed) {
  start();
  const client_request client{address::from_id(4711)};
  chain->known_addresses.insert(client.client);
  const auto tracked = request(track_client_request{client});
  ASSERT_TRUE(tracked);
  EXPECT_FALSE(tracked->problem.any()) << tracked->problem.message;
  restart();
  pass(200);
  EXPECT_GT(get<tracked_client>(client.client).last_height, tracked->last_height);
  EXPECT_EQ(refusal(untrack_client_request{client}), errc::none);
  EXPECT_EQ(refusal(untrack_client_request{client}), errc::not_found);
}

} // namespace
} // namespace weir::test
