#include "actors/support/service/stall_detector.hpp"

#include "tests/actors/support/service_fixture.hpp"

namespace weir::test {
namespace {

struct stall_detection : service_fixture {
  static constexpr std::chrono::seconds timeout{10};
  std::optional<stall_detector> detector;
  std::vector<bool> changes;

  void SetUp() override {
    start();
    on_new_actor([this](caf::scheduled_actor* owner) {
      detector.emplace(owner, domain_tree.timer, timeout, [this](bool stalled) { changes.push_back(stalled); });
    });
    run();
  }
  void TearDown() override {
    detector.reset();
    service_fixture::TearDown();
  }
};

TEST_F(stall_detection, reports_a_stall_once_and_its_end_without_a_timer) {
  const auto report = detector->reporter();
  report();
  advance(timeout);
  EXPECT_EQ(changes, std::vector{false});
  advance(timeout);
  advance(timeout);
  EXPECT_EQ(changes, (std::vector{false, true}));
  report();
  run();
  EXPECT_EQ(changes, (std::vector{false, true, false}));
  advance(timeout);
  EXPECT_EQ(changes, (std::vector{false, true, false, true}));
}

TEST_F(stall_detection, is_silent_after_it_has_been_destroyed) {
  const auto report = detector->reporter();
  advance(timeout);
  detector.reset();
  report();
  advance(timeout);
  EXPECT_EQ(changes, std::vector{true});
}

} // namespace
} // namespace weir::test
