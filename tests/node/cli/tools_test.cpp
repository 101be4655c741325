// The commands that need no node, as a person types them.
#include "adapters/json/value.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/blocks/flatfs.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/records/store.hpp"
#include "storage/support/data_folder.hpp"
#include "tests/node/cli/typed.hpp"
#include "tests/support/temp_dir.hpp"

#include <cstdlib>
#include <fstream>

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

struct tools : testing::Test {
  tools() { std::ofstream{path("hello")} << "hello world"; }
  std::string path(const std::string& name) const { return (folder / name).string(); }
  test::temp_dir folder;
};

TEST_F(tools, cid_is_what_ipfs_add_says) {
  auto first_word = [&](std::vector<std::string> options) {
    options.insert(options.begin(), {"cid", path("hello")});
    auto said = typed(options);
    EXPECT_EQ(said.status, 0) << said.err;
    return said.out.substr(0, said.out.find(' '));
  };
  EXPECT_EQ(first_word({}), "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e");
  EXPECT_EQ(first_word({"--profile=unixfs-v0-2015"}), "Qmf412jQZiuVUtdgnB36FXFX7xg5V6KEbSJ4dpQuhkLyfD");
  EXPECT_EQ(first_word({"--cid-version", "0"}), "Qmf412jQZiuVUtdgnB36FXFX7xg5V6KEbSJ4dpQuhkLyfD");
}

TEST_F(tools, a_profile_says_itself_whether_leaves_are_raw) {
  auto cid_with = [&](std::vector<std::string> options) {
    options.insert(options.begin(), {"cid", path("hello")});
    auto said = typed(options);
    EXPECT_EQ(said.status, 0) << said.err;
    return said.out.substr(0, said.out.find(' '));
  };
  // As Kubo with the profile applied.
  EXPECT_EQ(cid_with({"--profile=unixfs-v0-2015", "--cid-version=1"}),
            cid_with({"--profile=unixfs-v0-2015", "--cid-version=1", "--raw-leaves=false"}));
  EXPECT_EQ(cid_with({"--profile=unixfs-v1-2025", "--cid-version=0"}),
            cid_with({"--profile=unixfs-v1-2025", "--cid-version=0", "--raw-leaves=true"}));
  EXPECT_EQ(cid_with({"--cid-version=0", "--raw-leaves"}), cid_with({"--cid-version=0", "--raw-leaves=true"}));
  EXPECT_EQ(typed({"cid", path("hello"), "--cid-version=0", "--hash=blake2b-256"}).status, 2);
}

TEST_F(tools, an_output_that_cannot_be_made_is_an_error) {
  auto long_name = path(std::string(300, 'x')); // may not be looked at either
  EXPECT_EQ(typed({"car", "create", path("hello"), "-o", long_name}).status, 1);
  EXPECT_EQ(typed({"piece", "aggregate", path("hello"), "-o", long_name}).status, 1);
  std::string before = std::getenv("TMPDIR") ? std::getenv("TMPDIR") : "";
  ::setenv("TMPDIR", path("nowhere").c_str(), 1);
  auto piped = typed({"car", "create", path("hello"), "-o", "-"});
  before.empty() ? ::unsetenv("TMPDIR") : ::setenv("TMPDIR", before.c_str(), 1);
  EXPECT_EQ(piped.status, 1);
  EXPECT_NE(piped.err.find("TMPDIR"), std::string::npos) << piped.err;
}

/// As Kubo may have made it: the blocks say how their folders are named.
TEST_F(tools, store_check_writes_lost_lines_and_a_lost_journal_again) {
  const std::filesystem::path data = path("data");
  const std::string sharding = "/repo/flatfs/shard/v1/prefix/5\n";
  {
    auto root = data_folder::open(data);
    ASSERT_TRUE(root);
    ASSERT_TRUE(flatfs::open(root->blocks(), *flatfs_sharding::parse(sharding)));
    auto blocks = block_store::open(root->blocks());
    ASSERT_TRUE(blocks);
    for (int i = 0; i < 5; ++i) {
      const bytes block(100'000, static_cast<std::uint8_t>(i));
      ASSERT_TRUE((*blocks)->put(*cid_of({}, block), block));
    }
    auto records = records::record_store::open(root->records());
    ASSERT_TRUE(records);
    ASSERT_TRUE((*records)->commit({{}, {{table_id::piece_deals, "a", "1"}}, {}}, unix_ms{1}));
  }
  auto read = [&](const char* name) { return read_small_file(data / name).value_or("none"); };
  auto check = [&] { return typed({"store", "check", "--data", data.string(), "--repair"}); };
  for (bool lost : {false, true}) {
    for (auto name : {"version", "blocks/SHARDING"})
      lost ? void(std::filesystem::remove(data / name)) : void(std::ofstream{data / name} << "nonsense");
    if (lost)
      std::filesystem::remove_all(data / "records/journal");
    auto said = check();
    EXPECT_EQ(said.status, 0) << said.out << said.err;
    EXPECT_EQ(read("version"), "1\n");
    EXPECT_EQ(read("blocks/SHARDING"), sharding);
    EXPECT_EQ(said.out.find("journal was lost") != std::string::npos, lost) << said.out;
  }
  EXPECT_EQ(check().err, "");
}

TEST_F(tools, options_that_cannot_be_are_usage_errors) {
  EXPECT_EQ(typed({"cid", path("hello"), "--chunker=size-0"}).status, 2);
  EXPECT_EQ(typed({"cid", path("hello"), "--hash=md5"}).status, 2);
  EXPECT_EQ(typed({"cid", path("hello"), "--preserve-mode", "--raw-leaves=true"}).status, 2);
  EXPECT_EQ(typed({"car", "create", path("hello")}).status, 2);
  EXPECT_NE(typed({"cid", path("none")}).status, 0);
}

TEST_F(tools, a_car_and_its_piece) {
  auto made = typed({"car", "create", path("hello"), "-o", path("x.car"), "--json"});
  ASSERT_EQ(made.status, 0) << made.err;
  auto said = *json::parse(made.out);
  EXPECT_EQ(said["size"].u64(), 107u);
  EXPECT_EQ(said["pieceCid"].text, "baga6ea4seaqd26hbub2fkcmqzscsc3x5fn5y25b2v5qccqkdvyxz5ag2kvqmmdy");
  EXPECT_EQ((*json::parse(typed({"commp", path("x.car"), "--json"}).out))["pieceCid"].text, said["pieceCid"].text);
  EXPECT_EQ(typed({"car", "verify", path("x.car")}).status, 0);
  std::fstream{path("x.car"), std::ios::in | std::ios::out}.seekp(100).put('X');
  EXPECT_NE(typed({"car", "verify", path("x.car")}).status, 0);
}

TEST_F(tools, nothing_is_written_over_unasked) {
  std::ofstream{path("thesis")} << "important";
  auto text = [&](const char* name) {
    std::ifstream file{path(name)};
    return std::string{std::istreambuf_iterator<char>{file}, {}};
  };
  const std::vector<std::vector<std::string>> makers{
      {"car", "create", path("hello")}, {"car", "index", path("x.car")}, {"piece", "aggregate", path("hello")}};
  ASSERT_EQ(typed({"car", "create", path("hello"), "-o", path("x.car")}).status, 0);
  for (auto words : makers) {
    words.insert(words.end(), {"-o", path("thesis")});
    auto said = typed(words);
    EXPECT_EQ(said.status, 1);
    EXPECT_NE(said.err.find("--force"), std::string::npos) << said.err;
    EXPECT_EQ(text("thesis"), "important");
    words.back() = words[2];
    words.push_back("--force");
    EXPECT_EQ(typed(words).status, 2) << "its own input";
  }
  EXPECT_EQ(text("hello"), "hello world");
  EXPECT_EQ(typed({"car", "create", path("hello"), "-o", path("thesis"), "--force"}).status, 0);
  EXPECT_NE(text("thesis"), "important");
}

TEST_F(tools, a_car_that_is_not_complete_does_not_pass) {
  const std::string from = path("dir"), whole = path("whole.car"), cut = path("cut.car");
  std::filesystem::create_directory(from);
  for (auto name : {"/a", "/b"})
    std::ofstream{from + name} << std::string(3000, name[1]);
  ASSERT_EQ(typed({"car", "create", from, "-o", whole}).status, 0);
  EXPECT_EQ(typed({"car", "verify", whole}).status, 0);
  std::filesystem::copy(whole, cut);
  std::filesystem::resize_file(cut, std::filesystem::file_size(whole) - 3000 - 38); // the frame of b
  EXPECT_EQ(typed({"car", "verify", cut}).status, 1);
  EXPECT_EQ(typed({"car", "verify", cut, "--partial"}).status, 0);
}

TEST_F(tools, the_index_of_a_car_is_verified) {
  const std::string whole = path("x.car"), indexed = path("i.car");
  ASSERT_EQ(typed({"car", "create", path("hello"), "-o", whole}).status, 0);
  ASSERT_EQ(typed({"car", "index", whole, "-o", indexed}).status, 0);
  EXPECT_EQ(typed({"car", "verify", indexed}).status, 0);
  std::fstream{indexed, std::ios::in | std::ios::out}.seekp(-1, std::ios::end).put('X'); // the last offset
  EXPECT_EQ(typed({"car", "verify", indexed}).status, 1);
  std::filesystem::resize_file(indexed, std::filesystem::file_size(indexed) - 3);
  EXPECT_EQ(typed({"car", "verify", indexed}).status, 1);
}

TEST_F(tools, what_went_into_several_pieces_comes_out_of_them_together) {
  const std::string from = path("dir"), pieces = path("pieces/"), out = path("out");
  std::filesystem::create_directory(from);
  std::ofstream{from + "/f"} << std::string(2'500'000, 'f') + std::string(2'500'000, 'g');
  auto made = typed({"car", "create", from, "-o", pieces, "--piece-size", "2MiB"});
  ASSERT_EQ(made.status, 0) << made.err;
  auto taken = typed({"car", "extract", pieces, "f", "-o", out});
  ASSERT_EQ(taken.status, 0) << taken.err;
  EXPECT_EQ(std::filesystem::file_size(out), 5'000'000u);
  for (const auto& piece : std::filesystem::directory_iterator{pieces})
    EXPECT_EQ(typed({"car", "extract", piece.path(), "f", "-o", path("alone")}).status, 1) << "none has all";
}

TEST_F(tools, proofs_hold_for_their_piece_only) {
  std::ofstream{path("other")} << std::string(1000, 'x');
  auto made = typed({"piece", "aggregate", path("hello"), path("other"), "-o", path("p.piece"), "--json"});
  ASSERT_EQ(made.status, 0) << made.err;
  auto piece = (*json::parse(made.out))["pieceCid"].text;
  auto proofs = typed({"piece", "prove", path("p.piece")});
  ASSERT_EQ(proofs.status, 0) << proofs.err;
  std::ofstream{path("proofs")} << proofs.out;
  EXPECT_EQ(typed({"piece", "verify", path("proofs"), "--piece", piece}).status, 0);
  auto other = "baga6ea4seaqao7s73y24kcutaosvacpdjgfe5pw76ooefnyqw4ynr3d2y6x2mpq";
  EXPECT_NE(typed({"piece", "verify", path("proofs"), "--piece", other}).status, 0);
  auto tampered = proofs.out;
  auto at = tampered.find("\"path\":[\"") + 9;
  tampered[at] = tampered[at] == '0' ? '1' : '0';
  std::ofstream{path("proofs")} << tampered;
  EXPECT_NE(typed({"piece", "verify", path("proofs"), "--piece", piece}).status, 0);
  EXPECT_NE(typed({"piece", "prove", path("hello")}).status, 0) << "not an aggregate";
}

} // namespace
} // namespace weir::cli
