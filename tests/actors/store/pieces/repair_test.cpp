// The file of a piece that providers have is damaged where no block tells, or is gone: a check with repair, and
// whoever wants the content here, make it whole again.
#include "actors/disk/store_report.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <fstream>

namespace weir::test {
namespace {

namespace fs = std::filesystem;

struct repaired_piece : domain_fixture {
  bytes data = random_bytes(300'000), good;
  content kept;
  fs::path file;

  void SetUp() override {
    add_providers(6);
    start();
    kept = upload("kept", data);
    ASSERT_TRUE(close_global());
    settle();
    file = providers->piece_folder / (all<piece>().at(0).cid.text() + ".piece");
    good = read_whole(file);
    ASSERT_EQ(deal_states()[deal_state::active], 6);
  }
  void flip(std::size_t at) const {
    std::fstream io{file, std::ios::in | std::ios::out | std::ios::binary};
    io.seekp(static_cast<std::streamoff>(at));
    io.put(static_cast<char>(~good[at]));
  }
  bool check_finds_all_whole() {
    auto found = ask<store_report_ptr>(domain_tree.keeper, check_store{true});
    EXPECT_TRUE(found) << to_string(found.error());
    run();
    return found && (*found)->whole();
  }
  void expect_repaired() {
    EXPECT_FALSE(check_finds_all_whole());
    ASSERT_TRUE(fs::exists(file));
    EXPECT_TRUE(read_whole(file) == good);
    EXPECT_TRUE(check_finds_all_whole());
    EXPECT_TRUE(*read_all(kept.id, read_from::local) == data);
  }
};

TEST_F(repaired_piece, whose_first_frame_is_damaged) {
  flip(60);
  expect_repaired();
}

TEST_F(repaired_piece, whose_damage_is_in_no_block) {
  flip(good.size() - 1);
  expect_repaired();
}

TEST_F(repaired_piece, whose_file_is_deleted_while_the_node_runs) {
  fs::remove(file);
  expect_repaired();
}

TEST_F(repaired_piece, whose_file_was_gone_at_the_start) {
  fell();
  fs::remove(file);
  start();
  expect_repaired();
}

TEST_F(repaired_piece, that_its_owner_wants_here) {
  fell();
  flip(60);
  start();
  ASSERT_TRUE(ask<content>(domain_tree.content, restore_content{{}, kept.id}));
  EXPECT_TRUE(read_whole(file) == good);
}

} // namespace
} // namespace weir::test
