#include "adapters/http/curl_call.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

error outcome_of(CURLcode code, const std::string& url) {
  auto how = http::curl_outcome(code, "select/poll returned error", url);
  return how ? error{errc::none, {}, {}, {}} : how.error();
}

TEST(curl_errors, no_word_of_libcurl_is_the_sentence) {
  for (int code = 1; code < CURL_LAST; ++code) {
    auto why = outcome_of(static_cast<CURLcode>(code), "https://[::1]/path");
    ASSERT_NE(why.code, errc::none) << code;
    EXPECT_EQ(why.message.find("select"), std::string::npos) << code;
    if (why.code == errc::unreachable || why.code == errc::timeout) {
      EXPECT_NE(why.message.find("[::1]:443"), std::string::npos) << why.message;
    }
  }
}

TEST(curl_errors, a_broken_answer_is_told_from_none) {
  auto broken = [](bool answering) {
    return http::curl_outcome(CURLE_RECV_ERROR, "", "http://provider.example/x", answering).error().message;
  };
  EXPECT_EQ(broken(true), "The connection to provider.example:80 was lost in the middle of the response. Check that "
                          "the server is still running, and try again.");
  EXPECT_NE(broken(false).find("before a response arrived"), std::string::npos);
}

TEST(curl_errors, a_name_that_nobody_knows_is_told_from_a_port_that_nobody_listens_at) {
  auto unknown = outcome_of(CURLE_COULDNT_RESOLVE_HOST, "http://nowhere.example:81/x").message;
  auto closed = outcome_of(CURLE_COULDNT_CONNECT, "http://nowhere.example:81/x").message;
  EXPECT_EQ(unknown,
            "The host name of nowhere.example:81 cannot be resolved. Check its spelling and the DNS settings.");
  EXPECT_EQ(closed,
            "nowhere.example:81 does not accept connections. Check that it is running and that the port is correct.");
}

TEST(curl_errors, a_peer_that_speaks_something_else_is_not_a_wrong_url) {
  EXPECT_EQ(outcome_of(CURLE_UNSUPPORTED_PROTOCOL, "http://provider.example:22/").code, errc::protocol);
  EXPECT_EQ(outcome_of(CURLE_UNSUPPORTED_PROTOCOL, "ftp://provider.example/").code, errc::invalid_argument);
  EXPECT_EQ(outcome_of(CURLE_UNSUPPORTED_PROTOCOL, "ws://provider.example/").code, errc::invalid_argument);
}

} // namespace
} // namespace weir
