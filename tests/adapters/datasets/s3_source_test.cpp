#include "adapters/s3/s3_session.hpp"

#include <gtest/gtest.h>

namespace weir::datasets::s3_tests {

/// Returns "URL REGION", or nothing if the answer is not followed.
std::string followed(const std::string& url, int status, const http::headers& fields, const std::string& body = {}) {
  const auto to = clients::redirected_endpoint({url, "us-east-1"}, "my.bucket", {status, fields, body});
  return to ? to->url + " " + to->region : "";
}

TEST(s3_redirect, the_region_of_the_bucket_is_used) {
  const std::string aws = "https://s3.us-east-1.amazonaws.com";
  EXPECT_EQ(followed(aws, 301, {{"x-amz-bucket-region", "eu-west-1"}}), "https://s3.eu-west-1.amazonaws.com eu-west-1");
  EXPECT_EQ(followed(aws, 400, {}, "<Region>eu-west-1</Region>"), "https://s3.eu-west-1.amazonaws.com eu-west-1");
  EXPECT_EQ(followed("http://minio:9000", 400, {}, "<Region>home</Region>"), "http://minio:9000 home");
  EXPECT_EQ(followed("https://s3.us-east-1.example.com", 307, {{"Location", "https://my.bucket.s3.eu.example.com/a"}}),
            "https://s3.eu.example.com us-east-1");
}

TEST(s3_redirect, a_special_host_of_amazon_keeps_its_kind) {
  const std::string region = "<Region>eu-west-1</Region>", dual = "https://s3.dualstack.eu-west-1.amazonaws.com";
  const std::string inside = "https://bucket.vpce-1a2b.s3.eu-west-1.vpce.amazonaws.com";
  EXPECT_EQ(followed(dual, 400, {}, region), dual + " eu-west-1");
  EXPECT_EQ(followed("https://s3.dualstack.us-east-1.amazonaws.com", 301, {}, region), dual + " eu-west-1");
  EXPECT_EQ(followed("https://s3-fips.us-east-1.amazonaws.com", 400, {}, "<Region>us-west-2</Region>"),
            "https://s3-fips.us-west-2.amazonaws.com us-west-2");
  EXPECT_EQ(followed(inside, 400, {}, region), inside + " eu-west-1");
  EXPECT_EQ(followed(inside, 307, {{"Location", "https://s3.eu-west-1.vpce.amazonaws.com/a"}}), "");
}

std::string url_for(const std::string& endpoint, const std::string& key, const std::string& moved_to = {}) {
  clients::s3_options options;
  options.url = endpoint;
  options.bucket = "photos";
  clients::s3_session session{options};
  auto call = session.begin({.verb = "GET", .key = key});
  if (result<http::client_response> moved = http::client_response{307, {{"Location", moved_to}}, {}}; !moved_to.empty())
    session.retry_delay(call, moved);
  return session.next_attempt(call).url;
}

TEST(s3_url, selects_the_style_and_keeps_its_path) {
  EXPECT_EQ(url_for("https://s3.example.com/", "a b"), "https://s3.example.com/photos/a%20b");
  EXPECT_EQ(url_for("https://example.com/v1/s3", ""), "https://example.com/v1/s3/photos");
  EXPECT_EQ(url_for("https://s3.example.com/photos", "a"), "https://s3.example.com/photos/a");
  EXPECT_EQ(url_for("https://{bucket}.s3.example.com", ""), "https://photos.s3.example.com/");
  EXPECT_EQ(url_for("https://{bucket}.s3.example.com/v1", "a", "https://photos.eu.example.com/v1/a"),
            "https://photos.eu.example.com/v1/a");
  for (const auto* text : {"https://me:hunter2@example.com", "https://example.com?hunter2", "hunter2",
                           "ws://example.com", "https://example.com/{bucket}"}) {
    const auto parsed = clients::s3_url::parse(text);
    ASSERT_FALSE(parsed) << text;
    EXPECT_FALSE(to_string(parsed.error()).contains("hunter2"));
  }
}

TEST(s3_session, a_denied_write_is_repeated_once_on_a_condition) {
  clients::s3_session session{{}};
  auto call = session.begin(clients::s3_request::put("a", std::string{"data"}));
  result<http::client_response> answer = http::client_response{403, {}, "<Code>AccessDenied</Code>"};
  EXPECT_FALSE(session.next_attempt(call).fields.has("If-None-Match"));
  ASSERT_TRUE(session.retry_delay(call, answer));
  EXPECT_EQ(session.next_attempt(call).fields.get("If-None-Match"), "*");
  answer = http::client_response{501, {}, "<Code>NotImplemented</Code>"};
  EXPECT_FALSE(session.retry_delay(call, answer));
  EXPECT_EQ(answer->status, 403);
}

TEST(s3_redirect, credentials_stay_in_the_configured_domain) {
  const std::string own = "https://s3.example.com";
  EXPECT_EQ(followed(own, 307, {{"Location", "https://s3.example.org/a"}}), "");
  EXPECT_EQ(followed(own, 307, {{"Location", "http://eu.example.com/a"}}), "");
  EXPECT_EQ(followed("https://example.com", 301, {}, "<Endpoint>other.com</Endpoint>"), "");
  EXPECT_EQ(followed("https://s3.amazonaws.com", 301, {{"x-amz-bucket-region", "example.org/"}}), "");
}

TEST(aws_credentials, the_usual_forms_are_read) {
  const aws_credentials lasting{"KEY", "se/cret"}, temporary{"KEY", "se/cret", "to+ken=="};
  for (const auto* text :
       {"KEY:se/cret\r\n", "[only]\r\naws_access_key_id=KEY\r\naws_secret_access_key = se/cret # old",
        "; keys\n[x]\nregion = y\n[default]\naws_access_key_id: KEY\naws_secret_access_key: se/cret"})
    EXPECT_EQ(parse_aws_credentials(text, "").value_or({}), lasting) << text;
  EXPECT_EQ(parse_aws_credentials("export AWS_ACCESS_KEY_ID=\"KEY\"\nexport AWS_SECRET_ACCESS_KEY=se/cret\n"
                                  "export AWS_SESSION_TOKEN='to+ken=='",
                                  "")
                .value_or({}),
            temporary);
}

TEST(aws_credentials, errors_do_not_repeat_the_secret) {
  for (const auto* text : {"hunter2", "[default]\naws_access_key_id = K\nhunter2", "aws_access_key_id = hunter2",
                           "[a]\naws_access_key_id = hunter2\n[b]\naws_access_key_id = K"}) {
    const auto read = parse_aws_credentials(text, "");
    ASSERT_FALSE(read) << text;
    EXPECT_EQ(to_string(read.error()).find("hunter2"), std::string::npos) << text;
  }
}

} // namespace weir::datasets::s3_tests
