// The service `datasets`.
#include "actors/datasets/dataset_requests.hpp"
#include "actors/datasets/step_planner.hpp"
#include "actors/model/datasets/source_failures.hpp"
#include "actors/store/checks/probe.hpp"
#include "storage/datasets/file_list.hpp"
#include "tests/actors/datasets/dataset_fixture.hpp"

namespace weir::test {
namespace {

using namespace datasets;

struct dataset_service : dataset_fixture {};

TEST_F(dataset_service, prepares_a_folder_and_rescans_it) {
  start();
  const auto set = prepare("set", 150'000);
  EXPECT_EQ(set.state, dataset_state::completed);
  EXPECT_EQ(set.bytes, 150'000U);
  EXPECT_EQ(all<generation>().size(), set.generated);
  std::ofstream{sources / "set" / "later"} << "later";
  ASSERT_TRUE(request(rescan_dataset_request{{"set"}}));
  EXPECT_EQ(get<dataset>(set.id).files, 2U);
  EXPECT_NE(get<dataset>(set.id).index, set.index);
}

TEST_F(dataset_service, an_index_step_keeps_the_manifest_of_a_car_that_is_being_generated_again) {
  start();
  const auto lists = dir / "datasets" / prepare("set", 1000).id;
  const auto manifest = list_writer::create(lists);
  ASSERT_TRUE(manifest);
  const auto of_killed_node = lists / (make_uuid() + ".part");
  std::ofstream{of_killed_node} << "unfinished";
  std::ofstream{sources / "set" / "later"} << "later";
  ASSERT_TRUE(request(rescan_dataset_request{{"set"}}));
  EXPECT_FALSE(std::filesystem::exists(of_killed_node));
  EXPECT_TRUE((*manifest)->finish());
}

TEST_F(dataset_service, refuses_bad_requests_and_other_owners) {
  start();
  prepare("set", 1000, alice.owner);
  EXPECT_EQ(refusal(source("set", 1000)), errc::already_exists);
  auto outside = source("outside", 1000);
  outside.wanted.path = dir.path();
  EXPECT_EQ(refusal(outside), errc::forbidden);
  EXPECT_EQ(refusal(change_dataset_request{{"set"}, "paused"}, alice), errc::precondition);
  EXPECT_EQ(refusal(remove_dataset_request{{"set"}}, bob), errc::not_found);
  EXPECT_EQ(all<dataset>().size(), 1U);
  EXPECT_EQ(refusal(remove_dataset_request{{"set"}}, alice), errc::none);
  EXPECT_TRUE(all<dataset>().empty());
}

TEST_F(dataset_service, plans_a_failed_car_again_after_another_worker_has_passed_it) {
  start();
  begin_request(service_ids::datasets, source("set", 400'000));
  while ((all<dataset>().empty() || !all<dataset>()[0].scanned) && run_once()) {
  }
  const auto state = records->snapshot();
  const auto id = all<dataset>().at(0).id;
  step_planner planner;
  planner.work[id].may_work = true;
  const auto failed = planner.next_task(*state);
  ASSERT_TRUE(failed && failed->step == preparation_step::generating);
  planner.workers.push_back(failed);
  planner.work[id].started_until.clear(); // the step has failed, and keeps its worker until its lease is dropped
  const auto other = planner.next_task(*state);
  ASSERT_TRUE(other);
  EXPECT_GT(other->planned.index, failed->planned.index);
  planner.workers = {other};
  const auto again = planner.next_task(*state);
  ASSERT_TRUE(again);
  EXPECT_EQ(again->planned.index, failed->planned.index);
  run();
}

TEST_F(dataset_service, continues_after_a_crash) {
  start();
  begin_request(service_ids::datasets, source("set", 400'000));
  while ((all<dataset>().empty() || all<dataset>()[0].generated < 2) && run_once()) {
  }
  crash();
  start();
  const auto set = all<dataset>().at(0);
  EXPECT_EQ(set.state, dataset_state::completed);
  EXPECT_EQ(set.bytes_generated, 400'000U);
  EXPECT_EQ(events(event_kind::dataset_completed).size(), 1U);
}

TEST_F(dataset_service, reports_that_it_has_no_workers_until_it_has_some) {
  options.prep_workers = 0;
  start();
  const auto set = prepare("set", 1000);
  EXPECT_EQ(set.state, dataset_state::active);
  EXPECT_EQ(set.problem.code, errc::precondition);
  EXPECT_TRUE(request(list_workers_request{})->workers.empty());
  options.prep_workers = 1;
  restart();
  EXPECT_EQ(get<dataset>(set.id).state, dataset_state::completed);
  EXPECT_FALSE(get<dataset>(set.id).problem.any());
}

TEST_F(dataset_service, deletes_an_owner_even_without_workers) {
  start();
  const auto gone = prepare("gone", 100'000, alice.owner);
  const auto kept = prepare("kept", 1000, bob.owner);
  options.prep_workers = 0;
  restart();
  ASSERT_TRUE(remove_owner(service_ids::datasets, alice));
  ASSERT_EQ(all<dataset>().size(), 1U);
  EXPECT_EQ(all<dataset>()[0].id, kept.id);
  EXPECT_EQ(all<generation>().size(), kept.generated);
  EXPECT_FALSE(std::filesystem::exists(dir / "datasets" / gone.id));
}

TEST_F(dataset_service, a_concurrent_failure_of_the_source_does_not_hide_a_damaged_car) {
  start();
  prepare("set", 1000);
  const auto car = all<piece>().at(0).cid;
  auto damaged = record_source_read(*records->snapshot(), car, fail(errc::corrupt));
  auto missing = record_source_read(*records->snapshot(), car, fail(errc::not_found));
  ASSERT_TRUE(damaged && missing);
  ASSERT_TRUE(records->commit(damaged->take(), {}));
  EXPECT_FALSE(records->commit(missing->take(), {}));
  EXPECT_TRUE(is_damaged_for_good(*records->snapshot(), car));
}

TEST_F(dataset_service, a_retrieval_check_of_a_small_car_reads_none_of_its_padding) {
  start();
  prepare("set", 1000);
  const auto car = get<piece>(get<placement>({all<generation>().at(0).content, 0}).piece);
  ASSERT_LT(car.payload_size, car.unpadded_size());
  domain d;
  d.commits.records = records;
  d.world.random = [](auto) {};
  const auto probes = choose_probes(d, car.cid, 2).value_or({});
  ASSERT_EQ(probes.size(), 1U);
  EXPECT_EQ(probes[0].length, car.payload_size);
}

} // namespace
} // namespace weir::test
