#include "adapters/ipfs/watched_denylist.hpp"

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
  EXPECT_EQ(list->denies(cid::v0(id("a").digest())), true);
  EXPECT_EQ(list->denies(id("b")), true);
  EXPECT_EQ(list->denies(id("c"), "/x//y z"), true);
  EXPECT_FALSE(list->denies(id("c")));
  EXPECT_FALSE(list->denies(id("c"), "x"));
  EXPECT_FALSE(list->denies(id("d")));
}

/// The hashes are the examples of the specification.
TEST(denylist, reads_both_kinds_of_double_hashes) {
  const auto list = denylist_of("//QmX9dhRcQcKUw3Ws8485T5a9dtjrSCQaUAHnG4iK9i4ceM\n"
                                "//d9d295bde21f422d471a90f2a37ec53049fdf3e5fa3ee2e8f20e10003da429e7\n"
                                "//3f8b9febd851873b3774b937cce126910699ceac56e72e64b866f8e258d09572");
  ASSERT_TRUE(list);
  EXPECT_EQ(list->denies(*cid::parse("bafybeidjwik6im54nrpfg7osdvmx7zojl5oaxqel5cmsz46iuelwf5acja")), true);
  const auto legacy = *cid::parse("bafybeiefwqslmf6zyyrxodaxx4vwqircuxpza5ri45ws3y5a62ypxti42e");
  EXPECT_EQ(list->denies(legacy), true);
  EXPECT_EQ(list->denies(cid::v1(codec::dag_cbor, legacy.multihash())), true);
  EXPECT_EQ(list->denies(legacy, "path"), true);
  EXPECT_FALSE(list->denies(legacy, "other"));
}

TEST(denylist, a_legacy_hash_of_a_cbor_block_also_denies_its_raw_bytes) {
  const auto block = *cid_of({.codec = codec::dag_cbor}, as_bytes("a"));
  const auto list = denylist_of("//" + to_hex(sha2_256(as_bytes(block.text() + "/"))));
  ASSERT_TRUE(list);
  EXPECT_EQ(list->denies(cid::v1(codec::raw, block.multihash())), true);
}

TEST(denylist, the_last_matching_rule_decides) {
  const auto root = *cid_of({}, as_bytes("a"));
  const auto at = "/ipfs/" + root.text();
  const auto list = denylist_of("!" + at + "/photo1\n" + at + "/photo/*\n!" + at + "/photo2\n!" + at + "/photos/ok*");
  ASSERT_TRUE(list);
  for (const auto* path : {"photo", "photo1", "photo2/x", "/photos/o"})
    EXPECT_EQ(list->denies(root, path), true) << path;
  for (const auto* path : {"photo2/", "photos/okay"})
    EXPECT_EQ(list->denies(root, path), false) << path;
  EXPECT_FALSE(list->denies(root, "phot"));
}

TEST(denylist, denies_names_in_every_spelling_and_by_their_double_hashes) {
  const auto key = *cid::parse("k51qzi5uqu5dhmzyv3zac033i7rl9hkgczxyl81lwoukda2htteop7d3x0y1mf");
  const auto peer_id = base_encode(multibase::base58btc, key.multihash());
  const auto modern = [](const std::string& text) { return "//" + cid::v0(sha2_256(as_bytes(text))).text(); };
  for (const auto& rule : {"/ipns/" + peer_id, modern(peer_id), "//" + to_hex(sha2_256(as_bytes(key.text() + "/")))})
    EXPECT_EQ(denylist_of(rule)->denies_name(key.text(multibase::base36)), true) << rule;
  const auto list = denylist_of("/ipns/a.example/x\n" + modern("/ipns/b.example")
                                + "\n//c555c4de78827ba42527dd3dc5398db38d6c0a8c345a88e0158b2d100f317e50");
  ASSERT_TRUE(list);
  EXPECT_FALSE(list->denies_name("a.example"));
  EXPECT_EQ(list->denies_name("A.example.", "/x"), true);
  EXPECT_EQ(list->denies_name("b.example"), true);
  EXPECT_EQ(list->denies_name("bad-domain-name.tld"), true);
}

TEST(denylist, reads_a_double_hash_with_blake3) {
  const auto root = *cid::parse("bafyb4ieqht3b2rssdmc7sjv2cy2gfdilxkfh7623nvndziyqnawkmo266a");
  const auto list = denylist_of("//gW813G35CnLsy7gRYYHuf63hrz71U1xoLFDVeV7actx6oX");
  ASSERT_TRUE(list);
  EXPECT_EQ(list->denies(root, "path"), true);
  EXPECT_FALSE(list->denies(root, "path2"));
}

TEST(denylist, never_denies_an_empty_file_or_folder) {
  for (const auto* empty :
       {"QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn", "QmbFMke1KXqnYyBBWxB74N4c5SBnJMVAiMNRcGu6x1AwQH", "bafkqaaa"})
    EXPECT_FALSE(denylist_of(empty)->denies(*cid::parse(empty))) << empty;
}

TEST(denylist, reports_a_bad_line_and_applies_the_rest) {
  for (const std::string rule :
       {"nonsense", "/ipns/", "!", "*", "//1234", "/ipfs/bafkqaaa/my file", "bafkqaaa bafkqaaa", "---"}) {
    const auto list = denylist_of("name: a\n---\n" + rule + "\n/ipns/a.example");
    ASSERT_TRUE(list) << rule;
    ASSERT_EQ(list->bad_lines(), 1U) << rule;
    EXPECT_THAT(list->problems().front().message, testing::StartsWith("Line 3"));
    EXPECT_EQ(list->denies_name("a.example"), true);
  }
  EXPECT_FALSE(denylist_of("version: 2\n---\n/ipns/a.example"));
}

TEST(watched_denylist, keeps_imported_lists_and_lets_the_own_file_overrule_them) {
  const test::temp_dir folder;
  watched_denylist list, restarted;
  ASSERT_TRUE(list.open_imported(folder / "lists"));
  EXPECT_FALSE(list.import_part("../a", 0, {}, true));
  ASSERT_TRUE(list.import_part("a", 0, as_bytes("/ipns/a.example\n/ipns"), false));
  EXPECT_FALSE(list.import_part("a", 20, {}, true));
  EXPECT_FALSE(list.contains_name("a.example"));
  ASSERT_TRUE(list.import_part("a", 21, as_bytes("/b.example"), true));
  EXPECT_FALSE(list.import_part("a", 0, as_bytes("nonsense"), true));
  EXPECT_TRUE(list.contains_name("a.example"));

  std::ofstream{folder / "own"} << "!/ipns/a.example";
  ASSERT_TRUE(restarted.open_imported(folder / "lists"));
  ASSERT_TRUE(restarted.open(folder / "own"));
  EXPECT_FALSE(restarted.contains_name("a.example"));
  EXPECT_TRUE(restarted.contains_name("b.example"));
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
