#include "adapters/http/connection_queue.hpp"

#include <gtest/gtest.h>

#include <string_view>

namespace {

/// Adds one request for each letter of `hosts`. A request's number is its position.
struct queued_requests {
  queued_requests(std::size_t max_per_host, std::size_t max_total, std::string_view hosts)
      : queue{max_per_host, max_total}, hosts{hosts} {
    for (std::size_t number = 0; number < hosts.size(); ++number)
      queue.add(&hosts[number], std::string(1, hosts[number]), [this, number] { started += std::to_string(number); });
  }

  void end(std::size_t number) { queue.remove(&hosts[number]); }

  weir::http::connection_queue queue;
  std::string_view hosts;
  std::string started;
};

} // namespace

TEST(http_connection_queue, the_oldest_request_within_both_limits_starts) {
  queued_requests requests{2, 3, "aaabcd"};
  EXPECT_EQ(requests.started, "013");
  requests.end(3);
  EXPECT_EQ(requests.started, "0134");
  requests.end(0);
  EXPECT_EQ(requests.started, "01342");
  requests.end(1);
  EXPECT_EQ(requests.started, "013425");
}

TEST(http_connection_queue, only_a_running_request_frees_a_connection) {
  queued_requests requests{1, 1, "aaaa"};
  requests.end(1);
  EXPECT_EQ(requests.started, "0");
  requests.end(0);
  requests.end(0);
  EXPECT_EQ(requests.started, "02");
}

TEST(http_connection_queue, zero_means_no_limit) {
  EXPECT_EQ(queued_requests(0, 0, "aab").started, "012");
}
