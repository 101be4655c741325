// Building JSON, and reading what other systems write. nlohmann's own tree is the independent reader.
#include "adapters/json/build.hpp"
#include "adapters/json/external.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace weir::json {
namespace {

TEST(json_build, converts_each_type_and_sorts_members) {
  auto built = object({{"text", std::string{"a\"b"}},
                       {"max", UINT64_MAX},
                       {"min", INT64_MIN},
                       {"list", array({"x", 0, true, nullptr, array(), object()})}});
  EXPECT_EQ(built.dump(), R"({"list":["x",0,true,null,[],{}],"max":18446744073709551615,)"
                          R"("min":-9223372036854775808,"text":"a\"b"})");
  EXPECT_EQ(array({array()}).dump(), "[[]]");
  EXPECT_EQ(array_of(std::vector<int>{1, -2}).dump(), "[1,-2]");
  EXPECT_EQ(object_of(std::map<std::string, std::string>{{"b", "1"}, {"a", ""}}).dump(), R"({"a":"","b":"1"})");
}

TEST(json_build, copies_a_named_value) {
  auto inner = array({1});
  EXPECT_EQ(array({inner, inner}).dump(), "[[1],[1]]");
  EXPECT_EQ(inner.dump(), "[1]");
}

TEST(json_external, the_last_duplicate_wins) {
  for (const char* text : {R"({"b":1,"a":2,"b":3})", R"({"a":1,"a":2,"a":null})", R"([{"z":{"k":1,"k":[2]},"y":0}])"}) {
    auto parsed = parse_external(text);
    ASSERT_TRUE(parsed) << text;
    EXPECT_EQ(parsed->dump(), nlohmann::json::parse(text).dump());
    EXPECT_FALSE(parse(text)) << "requests to Weir stay strict";
  }
}

TEST(json_external, null_differs_from_absent) {
  auto parsed = parse_external(R"({"a":null})");
  ASSERT_TRUE(parsed);
  ASSERT_NE(find_member(*parsed, "a"), nullptr);
  EXPECT_TRUE(find_member(*parsed, "a")->is_null());
  EXPECT_EQ(find_member(*parsed, "b"), nullptr);
}

TEST(json_external, strict_integers_have_64_bits_and_no_fraction) {
  auto number = [](const char* text) { return *parse_external(text); };
  EXPECT_EQ(strict_u64(number("18446744073709551615")), UINT64_MAX);
  EXPECT_EQ(strict_i64(number("-9223372036854775808")), INT64_MIN);
  for (const char* text : {"18446744073709551616", "-1", "1.0", "1.5", "1e3", "\"1\"", "true", "null"})
    EXPECT_EQ(strict_u64(number(text)), std::nullopt) << text;
  for (const char* text : {"9223372036854775808", "-9223372036854775809", "-1.0", "1E0"})
    EXPECT_EQ(strict_i64(number(text)), std::nullopt) << text;
}

TEST(json_external, may_be_larger_and_deeper_than_a_request) {
  auto large = '"' + std::string(max_text, 'x') + '"';
  EXPECT_EQ(parse(large).error().code, errc::too_large);
  EXPECT_EQ(parse_external(large)->text.size(), max_text);
  auto nested = [](std::size_t depth) { return std::string(depth, '[') + std::string(depth, ']'); };
  EXPECT_EQ(parse_external(nested(max_external_depth))->dump(), nested(max_external_depth));
  EXPECT_EQ(parse_external(nested(max_external_depth + 1)).error().code, errc::too_large);
}

} // namespace
} // namespace weir::json
