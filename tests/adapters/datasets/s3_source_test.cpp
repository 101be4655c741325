#include "adapters/s3/s3_redirect.hpp"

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
