// The flow control of uploads, with a sink that answers when the test says.
#include "node/api/streams/upload_pump.hpp"

#include <gtest/gtest.h>

namespace weir::api {
namespace {

struct upload_flow : testing::Test {
  std::shared_ptr<upload_pump> pump = std::make_shared<upload_pump>(4, 2);
  std::vector<std::string> chunks;
  std::deque<task_promise<nothing>> unanswered;

  chunk_sink sink() {
    return [this](const chunk& data) {
      chunks.emplace_back(as_text(*data));
      return unanswered.emplace_back().get_task();
    };
  }
  void answer(result<nothing> outcome = nothing{}) {
    const auto oldest = unanswered.front();
    unanswered.pop_front();
    oldest(std::move(outcome));
  }
  /// Empty until the task has ended.
  static std::shared_ptr<std::optional<errc>> code_of_wait(task<nothing> wait) {
    auto code = std::make_shared<std::optional<errc>>();
    std::move(wait).then([code](const result<nothing>& ended) { *code = to_status(ended).error().code; });
    return code;
  }
};

TEST(upload_file_sink, keeps_the_owner_of_an_upload_that_takes_hours) {
  services node;
  node.uploads.add("slow", local_operator);
  node.uploads.add("idle", local_operator);
  const auto write = upload_file{upload_id{"slow"}}.sink({local_operator, &node, node.self});
  for (int hour = 0; hour < 10; ++hour) {
    std::ignore = write(std::make_shared<const bytes>());
    node.uploads.age();
  }
  EXPECT_NE(node.uploads.find("slow"), nullptr);
  EXPECT_EQ(node.uploads.find("idle"), nullptr);
}

TEST_F(upload_flow, keeps_chunks_until_the_sink_is_open_and_then_fills_only_the_window) {
  const task_promise<chunk_sink> opening;
  pump->open(opening.get_task());
  pump->write(as_bytes("aaaabbbbccccd"));
  const auto sent = code_of_wait(pump->sent());
  opening(sink());
  EXPECT_EQ(chunks, (std::vector<std::string>{"aaaa", "bbbb"}));
  EXPECT_TRUE(pump->congested());
  EXPECT_FALSE(*sent);
  answer();
  EXPECT_EQ(*sent, errc::none);

  pump->flush();
  const auto drained = code_of_wait(pump->drained());
  answer();
  answer();
  EXPECT_FALSE(*drained);
  answer();
  EXPECT_EQ(*drained, errc::none);
  EXPECT_EQ(chunks, (std::vector<std::string>{"aaaa", "bbbb", "cccc", "d"}));
}

TEST_F(upload_flow, sends_nothing_after_the_first_error_and_reports_it_to_every_wait) {
  pump->open(sink());
  pump->write(as_bytes("aaaabbbbcccc"));
  const auto sent = code_of_wait(pump->sent());
  answer(fail(errc::disk_full));
  answer(fail(errc::not_found));
  pump->write(as_bytes("dddd"));
  EXPECT_EQ(*sent, errc::disk_full);
  EXPECT_EQ(*code_of_wait(pump->drained()), errc::disk_full);
  EXPECT_EQ(chunks.size(), 2U);
}

TEST_F(upload_flow, releases_a_waiter_when_the_answers_can_no_longer_come) {
  pump->open(sink());
  pump->write(as_bytes("aaaa"));
  pump->drained().then([owner = pump](const result<nothing>&) { FAIL(); });
  unanswered.clear();
  EXPECT_EQ(pump.use_count(), 1);
}

} // namespace
} // namespace weir::api
