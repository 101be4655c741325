#include "adapters/http/download_sender.hpp"

#include "tests/adapters/http/server_fixture.hpp"

namespace weir {
namespace {

struct http_download : test::server_fixture {
  /// Serves the parts from a reader that calls back at once. The part "!" is an error.
  std::string fetch(const std::vector<std::string>& parts) {
    routes.add("GET", "/", [parts](const http::exchange_ptr& x) {
      auto read = [parts, next = std::size_t{0}](const http::part_callback& done) mutable {
        const auto& text = parts.at(next++);
        text == "!" ? done(fail(errc::not_found)) : done(http::body_part{{}, text, next == parts.size()});
      };
      http::send_download(x, {read, [] { return http::head{}; }});
    });
    serve();
    return talk(get("/"));
  }
};

TEST_F(http_download, parts_that_are_read_at_once_stay_in_order) {
  EXPECT_EQ(body_of(fetch({"a", "", "b", "c"})), "1\r\na\r\n1\r\nb\r\n1\r\nc\r\n0\r\n\r\n");
}

TEST_F(http_download, empty_parts_take_no_stack_and_one_buffer_gets_a_length) {
  std::vector<std::string> parts(100'000);
  parts.back() = "all";
  EXPECT_EQ(body_of(fetch(parts)), "all");
}

TEST_F(http_download, an_error_before_the_first_byte_gets_its_status) {
  EXPECT_TRUE(fetch({"", "!"}).starts_with("HTTP/1.1 404"));
}

TEST_F(http_download, a_later_error_leaves_the_body_unfinished) {
  EXPECT_FALSE(fetch({"a", "!"}).ends_with("0\r\n\r\n"));
}

} // namespace
} // namespace weir
