#include "actors/member_copies/member_reads.hpp"
#include "tests/actors/cluster/member_fixture.hpp"

namespace weir::cluster::member_tests {

using member_salvage = member_fixture;

TEST_F(member_salvage, begins_if_the_member_is_elected_while_it_asks_the_holder) {
  start();
  piece lost{.cid = *cid::parse("bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e")};
  lost.padded_size = 1024;
  lost.contents = 1;
  content packed{.id = content_id{"packed"}};
  packed.cid = root;
  packed.owner = owner;
  packed.state = content_state::packed;
  commit([&](transaction_builder& t) {
    t.create(lost);
    t.create(packed);
    t.create(placement{.content = packed.id, .piece = lost.cid});
    t.put(replica{.object = piece_object(lost.cid), .member = "other"});
    return status{};
  });
  const auto writer = blocks->writer();
  ASSERT_TRUE(writer->put(root, as_bytes("block")));
  ASSERT_TRUE(writer->commit());

  EXPECT_FALSE(ask<nothing>(domain_tree.restorer, atom::start_v, lost.cid));
  ASSERT_EQ(all<placement>().size(), 1) << "a follower has repacked the content";

  world.other_responds = true;
  world.other_serves[piece_method] = [this](const std::string&) -> result<peer_reply> {
    world.is_elected = true; // its leader-only actors have not started yet
    return fail(errc::unreachable);
  };
  EXPECT_FALSE(ask<nothing>(domain_tree.restorer, atom::start_v, lost.cid));
  EXPECT_TRUE(all<placement>().empty());
}

} // namespace weir::cluster::member_tests
