#include "actors/support/service/task.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

template <class T>
std::shared_ptr<std::optional<result<T>>> outcome_of_task(task<T> work) {
  auto outcome = std::make_shared<std::optional<result<T>>>();
  std::move(work).then([outcome](result<T> value) { outcome->emplace(std::move(value)); });
  return outcome;
}

struct long_texts {
  std::string first, second;
};

task<std::string> join_later(long_texts texts, task<int> gate) {
  WEIR_AWAIT(const int number, std::move(gate));
  co_return texts.first + texts.second + std::to_string(number);
}

task<std::string> join_with_guard(task<int> gate, const std::shared_ptr<int>& counted) {
  const std::vector guard{counted};
  WEIR_AWAIT(auto joined, join_later({std::string(40, 'a'), std::string(40, 'b')}, std::move(gate)));
  co_return joined;
}

task<int> sum_of_ready_tasks(int count) {
  int sum = 0;
  for (int i = 0; i < count; ++i) {
    WEIR_AWAIT(const auto text, join_later({}, 1));
    sum += static_cast<int>(text.size());
  }
  co_return sum;
}

task<int> read_past_the_end() {
  co_return std::vector<int>{}.at(0);
}

TEST(task, continues_with_the_value_and_keeps_temporary_arguments_intact) {
  const task_promise<int> gate;
  const auto counted = std::make_shared<int>();
  const auto outcome = outcome_of_task(join_with_guard(gate.get_task(), counted));
  EXPECT_FALSE(*outcome);
  gate(7);
  gate(8);
  ASSERT_TRUE(*outcome);
  EXPECT_EQ(outcome->value().value_or(""), std::string(40, 'a') + std::string(40, 'b') + "7");
  EXPECT_EQ(counted.use_count(), 1);
}

TEST(task, passes_an_error_through_every_step) {
  const task_promise<int> gate;
  const auto outcome =
      outcome_of_task(join_with_guard(gate.get_task(), {}).map([](const std::string& text) { return text.size(); }));
  gate(fail(errc::conflict));
  EXPECT_EQ(outcome->value().error().code, errc::conflict);
}

TEST(task, destroys_the_waiting_coroutines_when_the_promise_is_dropped) {
  const auto counted = std::make_shared<int>();
  auto gate = std::make_optional<task_promise<int>>();
  const auto outcome = outcome_of_task(join_with_guard(gate->get_task(), counted));
  EXPECT_EQ(counted.use_count(), 2);
  gate.reset();
  EXPECT_EQ(counted.use_count(), 1);
  EXPECT_EQ(outcome.use_count(), 1);
  EXPECT_FALSE(*outcome);
}

TEST(task, loops_over_ready_tasks_without_growing_the_stack) {
  EXPECT_EQ(outcome_of_task(sum_of_ready_tasks(100'000))->value().value_or(0), 100'000);
}

TEST(task, reports_an_exception_as_an_internal_error) {
  EXPECT_EQ(outcome_of_task(read_past_the_end())->value().error().code, errc::internal);
}

} // namespace
} // namespace weir::test
