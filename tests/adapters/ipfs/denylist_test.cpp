#include "adapters/ipfs/denylist.hpp"

#include "messages/types/text.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/support/temp_dir.hpp"

#include <gmock/gmock.h>

#include <fstream>

namespace weir::ipfs {
namespace {

result<denylist> denylist_of(const std::string& text) {
  denylist list;
  std::size_t number = 0;
  for (const auto line : split_views(text, '\n'))
    WEIR_CHECK(list.add_line(line, ++number));
  WEIR_CHECK(list.finish());
  return list;
}

TEST(denylist, names_a_block_under_every_codec_and_a_path_exactly) {
  const auto id = [](std::string_view text) { return *cid_of({}, as_bytes(text)); };
  const auto list = denylist_of("version: 1\nname: a list\n---\n# a comment\n\n" + id("a").text() + " # why\n/ipfs/"
                                + id("b").text() + "/* reason:none\n/ipfs/" + id("c").text() + "/x/y%20z/");
  ASSERT_TRUE(list) << to_string(list.error());
  EXPECT_TRUE(list->contains(cid::v0(id("a").digest())));
  EXPECT_TRUE(list->contains(id("b")));
  EXPECT_TRUE(list->contains(id("c"), "/x//y z"));
  EXPECT_FALSE(list->contains(id("c")));
  EXPECT_FALSE(list->contains(id("c"), "x"));
  EXPECT_FALSE(list->contains(id("d")));
}

/// The hashes are the examples of the specification.
TEST(denylist, reads_both_kinds_of_double_hashes) {
  const auto list = denylist_of("//QmX9dhRcQcKUw3Ws8485T5a9dtjrSCQaUAHnG4iK9i4ceM\n"
                                "//d9d295bde21f422d471a90f2a37ec53049fdf3e5fa3ee2e8f20e10003da429e7\n"
                                "//3f8b9febd851873b3774b937cce126910699ceac56e72e64b866f8e258d09572");
  ASSERT_TRUE(list);
  EXPECT_TRUE(list->contains(*cid::parse("bafybeidjwik6im54nrpfg7osdvmx7zojl5oaxqel5cmsz46iuelwf5acja")));
  const auto legacy = *cid::parse("bafybeiefwqslmf6zyyrxodaxx4vwqircuxpza5ri45ws3y5a62ypxti42e");
  EXPECT_TRUE(list->contains(legacy));
  EXPECT_TRUE(list->contains(cid::v1(codec::dag_cbor, legacy.multihash())));
  EXPECT_TRUE(list->contains(legacy, "path"));
  EXPECT_FALSE(list->contains(legacy, "other"));
}

TEST(denylist, a_legacy_hash_of_a_cbor_block_also_denies_its_raw_bytes) {
  const auto block = *cid_of({.codec = codec::dag_cbor}, as_bytes("a"));
  const auto list = denylist_of("//" + to_hex(sha2_256(as_bytes(block.text() + "/"))));
  ASSERT_TRUE(list);
  EXPECT_TRUE(list->contains(cid::v1(codec::raw, block.multihash())));
}

TEST(denylist, a_rule_that_would_have_no_effect_is_an_error_with_its_line) {
  for (const std::string rule :
       {"nonsense", "/ipns/a.example", "!/ipfs/bafkqaaa", "/ipfs/bafkqaaa/a*", "//1234", "/ipfs/bafkqaaa/my file",
        "bafkqaaa bafkqaaa", "//gW813G35CnLsy7gRYYHuf63hrz71U1xoLFDVeV7actx6oX"}) {
    const auto list = denylist_of("bafkqaaa\n" + rule);
    ASSERT_FALSE(list) << rule;
    EXPECT_THAT(list.error().message, testing::StartsWith("Line 2"));
  }
  EXPECT_FALSE(denylist_of("name: a\n---\nname: b\n---"));
}

TEST(watched_denylist, follows_its_file_and_keeps_the_rules_while_that_is_invalid_or_missing) {
  const auto first = *cid_of({}, as_bytes("a")), second = *cid_of({}, as_bytes("b"));
  const test::temp_dir folder;
  const auto file = folder / "list";
  std::ofstream{file} << first.text();
  watched_denylist list;
  ASSERT_TRUE(list.open(file));

  std::ofstream{file} << "/ipfs/" << second.text();
  EXPECT_TRUE(list.reload());
  EXPECT_FALSE(list.contains(first));

  for (const auto* invalid : {"nonsense", ""}) {
    std::ofstream{file} << invalid;
    for (const bool succeeds : {false, true})
      EXPECT_EQ(list.reload().ok(), succeeds);
  }
  std::filesystem::remove(file);
  for (const bool succeeds : {false, true})
    EXPECT_EQ(list.reload().ok(), succeeds);
  EXPECT_TRUE(list.contains(second));
}

} // namespace
} // namespace weir::ipfs
