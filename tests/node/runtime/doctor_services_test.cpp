// What the doctor of a whole node says about damaged records.
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/node/runtime/node_fixture.hpp"

namespace weir::test {
namespace {

TEST(doctor_services, names_the_rollup_of_a_piece_whose_deal_record_is_missing) {
  const temp_dir dir;
  piece damaged;
  damaged.cid = cid::v1(codec::raw, hash_code::identity, as_bytes("piece"));
  ASSERT_TRUE(running_node{dir / "node"}.node);
  {
    records::transaction_builder builder;
    builder.create(damaged);
    auto t = std::move(builder).take();
    const records::piece_deals::key_type row{damaged.cid, deal_uuid{"missing"}};
    t.mutations.push_back({table_id::piece_deals, records::encode_key(row), std::string{}});
    const auto store = records::record_store::open(dir / "node" / "records");
    ASSERT_TRUE(store && (*store)->commit(std::move(t), unix_ms{1}));
  }
  running_node node{dir / "node"};
  const auto expected = "The service rollup is retrying 1 item (last error: " + damaged.cid.text();
  std::string report;
  for (int i = 0; i < 10'000 && report.find(expected) == std::string::npos; ++i) // a failed pass has no event
    report = node.get("/doctor").body;
  EXPECT_NE(report.find(expected), std::string::npos) << report;
}

} // namespace
} // namespace weir::test
