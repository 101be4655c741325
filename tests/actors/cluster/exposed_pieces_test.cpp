#include "actors/model/gate/exposed_pieces.hpp"

#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::cluster {

TEST(exposed_pieces, a_deal_is_no_copy_while_its_provider_may_lack_the_bytes) {
  cluster_context context;
  context.settings.replication = 2;
  const piece old{.cid = *cid::parse("bafkreicjnlfibzgy6kp3r2gnqfwdv62i2pyqhfylhixocyambdfgomtn5y")};
  const piece successor{.cid = *cid::parse("bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e")};
  const content moved{.id = content_id{"moved"}};
  for (const auto state : {deal_state::intended, deal_state::proposed, deal_state::active}) {
    const test::temp_dir dir;
    const auto store = *records::record_store::open(dir / "records");
    deal only;
    only.uuid.value = "only";
    only.piece = successor.cid;
    only.state = state;
    records::transaction_builder t;
    t.create(member{.id = "self"});
    t.create(member{.id = "other"});
    t.create(successor);
    t.create(moved);
    t.create(placement{.content = moved.id, .piece = successor.cid});
    t.create(only);
    ASSERT_TRUE(store->commit(t.take(), unix_ms{1}));
    const auto exposed = find_exposed_successor(context, *store->snapshot(), old);
    ASSERT_TRUE(exposed) << to_string(exposed.error());
    EXPECT_EQ(exposed->has_value(), state != deal_state::active) << to_string(state);
  }
}

} // namespace weir::cluster
