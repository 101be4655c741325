// What the doctor of a whole node says about damaged records.
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/node/runtime/node_fixture.hpp"

namespace weir::test {
namespace {

struct doctor_services : testing::Test {
  /// Commits the damage while the node is down.
  void expect_named(const std::string& name, transaction damage, bool devnet) const {
    ASSERT_TRUE(running_node(dir / "node", devnet).node);
    {
      const auto store = records::record_store::open(dir / "node" / "records");
      ASSERT_TRUE(store && (*store)->commit(std::move(damage), unix_ms{1}));
    }
    running_node node{dir / "node", devnet};
    const auto expected = "The service " + name + " is retrying 1 item (last error: " + piece_id.text();
    std::string report;
    for (int i = 0; i < 2000 && report.find(expected) == std::string::npos; ++i) // a failed pass has no event
      report = node.get("/doctor").body;
    EXPECT_NE(report.find(expected), std::string::npos) << report;
  }

  temp_dir dir;
  cid piece_id = cid::v1(codec::raw, hash_code::identity, as_bytes("piece"));
};

TEST_F(doctor_services, names_the_rollup_of_a_piece_with_an_unreadable_placement) {
  piece built;
  built.cid = piece_id;
  content packed;
  packed.id = content_id{"packed"};
  packed.cid = piece_id;
  packed.state = content_state::packed;
  records::transaction_builder builder;
  builder.create(built);
  builder.create(packed);
  builder.create(placement{.content = packed.id, .part = 0, .parts = 2, .piece = piece_id});
  builder.create(placement{.content = packed.id, .part = 1, .parts = 2, .piece = piece_id});
  auto t = std::move(builder).take();
  std::ranges::find(t.mutations.rbegin(), t.mutations.rend(), table_id::placements, &mutation::table)->value->resize(2);
  expect_named("rollup", std::move(t), false);
}

TEST_F(doctor_services, names_the_checker_of_a_deal_whose_piece_has_no_record) {
  deal unchecked;
  unchecked.uuid = deal_uuid{"unchecked"};
  unchecked.piece = piece_id;
  unchecked.client = unchecked.provider = address::from_id(1000);
  unchecked.id = deal_id{1};
  unchecked.state = deal_state::active;
  unchecked.end = epoch{1'000'000};
  records::transaction_builder builder;
  builder.create(unchecked);
  expect_named("copy_checker", std::move(builder).take(), true);
}

} // namespace
} // namespace weir::test
