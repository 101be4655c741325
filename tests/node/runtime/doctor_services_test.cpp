// What the doctor of a whole node says about damaged records.
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/node/runtime/node_fixture.hpp"

namespace weir::test {
namespace {

TEST(doctor_services, names_the_rollup_and_the_checker_of_a_piece_whose_deal_record_is_missing) {
  const temp_dir dir;
  piece damaged;
  damaged.cid = cid::v1(codec::raw, hash_code::identity, as_bytes("piece"));
  ASSERT_TRUE(running_node(dir / "node", true).node);
  {
    records::transaction_builder builder;
    builder.create(damaged);
    deal unchecked;
    unchecked.uuid = deal_uuid{"unchecked"};
    unchecked.piece = damaged.cid;
    unchecked.client = unchecked.provider = address::from_id(1000);
    unchecked.id = deal_id{1};
    unchecked.state = deal_state::active;
    unchecked.end = epoch{1'000'000};
    builder.create(unchecked);
    auto t = std::move(builder).take();
    const records::piece_deals::key_type row{damaged.cid, deal_uuid{"missing"}};
    t.mutations.push_back({table_id::piece_deals, records::encode_key(row), std::string{}});
    const auto store = records::record_store::open(dir / "node" / "records");
    ASSERT_TRUE(store && (*store)->commit(std::move(t), unix_ms{1}));
  }
  running_node node{dir / "node", true};
  for (const char* name : {"rollup", "copy_checker"}) {
    const auto expected = std::string{name}.append(" is retrying 1 item (last error: ").append(damaged.cid.text());
    std::string report;
    for (int i = 0; i < 10'000 && report.find(expected) == std::string::npos; ++i) // a failed pass has no event
      report = node.get("/doctor").body;
    EXPECT_NE(report.find(expected), std::string::npos) << report;
  }
}

} // namespace
} // namespace weir::test
