#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/actors/cluster/member_fixture.hpp"
#include "tests/actors/support/service_requests.hpp"

namespace weir::cluster::member_tests {

struct member_salvage : member_fixture {
  piece lost;
  content packed;

  /// Records a piece without a file. The block of its one content is in the store.
  void add_lost_piece(const std::string& name, content_state reached = content_state::packed) {
    lost.cid = *cid_of({}, as_bytes(name));
    lost.padded_size = 1024;
    lost.contents = 1;
    packed.id = content_id{name};
    packed.cid = root;
    packed.owner = owner;
    packed.state = reached;
    put(lost, packed, placement{.content = packed.id, .piece = lost.cid});
    ASSERT_TRUE(blocks->put(root, as_bytes("block")));
  }

  template <class Record>
  void replace(transaction_builder& t, const Record& row) {
    const auto before = records->snapshot()->get<Record>(records::table_of<Record>::key(row));
    t.put(row, before ? &before->value : nullptr);
  }

  void put(const auto&... rows) {
    commit([&](transaction_builder& t) {
      (replace(t, rows), ...);
      return status{};
    });
  }
};

TEST_F(member_salvage, is_repeated_after_a_new_deal_has_interrupted_it) {
  start();
  for (int messages = 0; messages < 12; ++messages) {
    add_lost_piece("packed " + std::to_string(messages));
    deal proposal;
    proposal.uuid.value = next_uuid();
    proposal.piece = lost.cid;
    proposal.state = deal_state::proposed;
    packed.state = content_state::proposed;
    domain_tree.directory->notify(restore_piece{lost.cid});
    run_messages(messages);
    put(proposal, packed);
    proposal.state = deal_state::failed;
    put(proposal);
    EXPECT_FALSE(test::ask_service(*this, restore_piece{lost.cid}));
    ASSERT_TRUE(all<placement>().empty()) << "the deal came after " << messages << " messages";
  }
}

TEST_F(member_salvage, is_repeated_after_a_day_if_no_content_could_leave) {
  start();
  add_lost_piece("packed", content_state::active); // the state has not yet followed the end of its last deal
  EXPECT_FALSE(test::ask_service(*this, restore_piece{lost.cid}));
  packed.state = content_state::degraded;
  put(packed);
  EXPECT_FALSE(test::ask_service(*this, restore_piece{lost.cid}));
  ASSERT_EQ(all<placement>().size(), 1) << "each request has read the contents again";
  pass(epochs_per_day);
  EXPECT_FALSE(test::ask_service(*this, restore_piece{lost.cid}));
  EXPECT_TRUE(all<placement>().empty());
}

TEST_F(member_salvage, begins_if_the_member_is_elected_while_it_asks_the_holder) {
  start();
  add_lost_piece("packed");
  put(replica{.object = piece_object(lost.cid), .member = "other"});

  EXPECT_FALSE(test::ask_service(*this, restore_piece{lost.cid}));
  ASSERT_EQ(all<placement>().size(), 1) << "a follower has repacked the content";

  world.other_responds = true;
  world.other_serves[piece_method] = [this](const std::string&) -> result<peer_reply> {
    world.is_elected = true; // its leader-only actors have not started yet
    return fail(errc::unreachable);
  };
  EXPECT_FALSE(test::ask_service(*this, restore_piece{lost.cid}));
  EXPECT_TRUE(all<placement>().empty());
}

} // namespace weir::cluster::member_tests
