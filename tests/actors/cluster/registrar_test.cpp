// The services `member_registrar`, `leader_registrar` and `index_copier`.
#include "actors/disk/disk_survey.hpp"
#include "actors/model/replicas/batches.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "tests/actors/cluster/member_fixture.hpp"

namespace weir::cluster::registrar_tests {

struct registrars : member_tests::member_fixture {
  void SetUp() override {
    context->settings.replication = 2;
    context->settings.ack_replicas = 1;
    start_healthy();
    pass_seconds(2);
  }

  bool is_registered(const object_id& object) const { return records->snapshot()->get<replicated_object>(object).ok(); }
  bool holds_blocks() const { return block_ledger{records, blocks}.holds_anything(stored_content); }

  /// Returns the piece, of which only this member has a copy.
  object_id store_and_pack() {
    lead();
    stored_content = upload("file", random_bytes(10'000)).id;
    EXPECT_TRUE(close_global());
    pass_seconds(1);
    return piece_object(all<piece>().at(0).cid);
  }

  void add_copy_of_other(const object_id& object) {
    commit([&](transaction_builder& t) {
      t.put(replica{.object = object, .member = "other"});
      t.say(event_kind::replica_stored, object.value, owner, {records::fact("member", std::string{"other"})});
      return status{};
    });
  }

  content_id stored_content;
};

TEST_F(registrars, a_member_registers_at_its_start_what_only_it_has) {
  const auto packed = store_and_pack();
  const std::array objects{packed, content_object(stored_content)};
  lead(false);
  commit([&](transaction_builder& t) { // without events, like the records of a node that was alone
    for (const auto& object : objects) {
      t.erase(get<replicated_object>(object));
      t.erase(get<replica>({object, "self"}));
    }
    return status{};
  });
  ASSERT_TRUE(all<replicated_object>().empty());
  restart();
  for (const auto& object : objects) {
    EXPECT_TRUE(is_registered(object)) << object.value;
    EXPECT_EQ(get<replica>({object, "self"}).state, replica_state::held);
  }
  EXPECT_TRUE(holds_blocks());
}

TEST_F(registrars, blocks_are_replicated_until_enough_copies_of_their_piece_are_verified) {
  const auto packed = store_and_pack();
  pass_seconds(20);
  EXPECT_TRUE(is_registered(content_object(stored_content))) << "the piece has one copy of two";
  EXPECT_EQ(world.verifications, 0U);

  world.other_verifies = fail(errc::corrupt);
  add_copy_of_other(packed);
  pass_seconds(4);
  EXPECT_EQ(world.verifications, 1U);
  EXPECT_TRUE(is_registered(content_object(stored_content)));
  EXPECT_TRUE(holds_blocks());

  world.other_verifies = {};
  pass_seconds(3);
  EXPECT_EQ(world.verifications, 2U);
  EXPECT_FALSE(is_registered(content_object(stored_content)));
  EXPECT_TRUE(is_registered(packed));
  EXPECT_FALSE(holds_blocks());
}

TEST_F(registrars, the_blocks_of_a_packed_content_count_as_room_that_returns) {
  store_and_pack();
  const auto shelf = domain_tree.shelf.lock();
  const auto offloadable = [&] {
    const disk_policy policy{.keep_free = 1, .is_member = true};
    return survey_disk(*records->snapshot(), *shelf, policy, chain->head).value_or({}).outlook.offloadable;
  };
  const auto file = shelf->path_of(all<piece>().at(0).cid);
  const auto blocks_size = get<content>(stored_content).dag_size;
  ASSERT_TRUE(holds_blocks());
  EXPECT_EQ(offloadable(), allocated_bytes(file) + blocks_size);
  std::filesystem::remove(file); // as on a member that has not copied the piece
  EXPECT_EQ(offloadable(), blocks_size);
}

TEST_F(registrars, a_new_piece_keeps_its_room_on_a_member_before_it_is_allocated) {
  const auto packed = store_and_pack();
  const auto shelf = domain_tree.shelf.lock();
  lead(false);
  commit([&](transaction_builder& t) {
    t.erase(get<replicated_object>(packed)).erase(get<replica>({packed, "self"}));
    return status{};
  });
  std::filesystem::remove(shelf->path_of(all<piece>().at(0).cid));
  EXPECT_EQ(size_of_awaited_pieces(*records->snapshot(), *shelf, "self").value_or(0),
            room_to_fetch(all<piece>().at(0)));
}

TEST_F(registrars, deals_that_waited_for_room_on_a_member_go_on_when_it_has_the_piece) {
  add_providers(6);
  lead();
  upload("file", random_bytes(10'000));
  context->settings.ack_replicas = 2;
  ASSERT_TRUE(close_global()); // both members report 1,000 free bytes
  pass_seconds(20);
  ASSERT_EQ(all<piece>().at(0).problem.code, errc::disk_full);
  ASSERT_TRUE(all<deal>().empty());
  add_copy_of_other(piece_object(all<piece>().at(0).cid));
  pass_seconds(1);
  live(3); // fewer epochs than a retry takes
  EXPECT_FALSE(all<deal>().empty()) << all<piece>().at(0).problem.message;
}

TEST_F(registrars, a_follower_keeps_the_blocks_and_a_new_leader_ends_their_replication) {
  const auto packed = store_and_pack();
  lead(false);
  add_copy_of_other(packed);
  pass_seconds(20);
  EXPECT_TRUE(is_registered(content_object(stored_content)));
  EXPECT_TRUE(holds_blocks());
  lead();
  pass_seconds(1);
  EXPECT_FALSE(is_registered(content_object(stored_content)));
}

TEST_F(registrars, a_content_that_leaves_its_batch_is_not_acknowledged_with_it) {
  const auto stays = get<content>(upload("stays", random_bytes(100)).id);
  const auto leaves = get<content>(upload("leaves", random_bytes(101)).id);
  commit([&](transaction_builder& t) {
    const std::array both{&stays, &leaves};
    for (const auto* c : both)
      t.erase(get<replicated_object>(content_object(c->id))).erase(get<replica>({content_object(c->id), "self"}));
    return status{};
  });
  commit([&](auto& t) { return create_batch(*context, *records->snapshot(), "one", std::array{&stays, &leaves}, t); });
  const auto batch = *find_object_of_content(*records->snapshot(), leaves.id);
  ASSERT_TRUE(is_batch(batch));

  context->settings.ack_replicas = 2;
  domain env;
  env.cluster = context;
  env.commits.records = records;
  std::vector<status> outcomes;
  sys.spawn([&](caf::event_based_actor* writer) {
    await_acknowledgements(writer, env, {stays.id, leaves.id}, [&](const auto& all) { outcomes = all; });
  });
  run();
  commit([&](auto& t) { return detach_from_batch(*context, *records->snapshot(), batch, {&leaves.id, 1}, {}, t); });
  add_copy_of_other(batch);
  pass_seconds(2);
  EXPECT_TRUE(outcomes.empty());
  add_copy_of_other(content_object(leaves.id));
  ASSERT_EQ(outcomes.size(), 2U);
  EXPECT_TRUE(outcomes[0] && outcomes[1]);
}

TEST(replica_batches, have_one_owner_and_keep_their_limits) {
  const auto planned_sizes = [](const std::vector<content>& contents) {
    std::vector<const content*> all;
    std::ranges::transform(contents, std::back_inserter(all), [](const content& c) { return &c; });
    std::multiset<std::size_t> sizes;
    for (const auto& batch : plan_batches(all))
      sizes.insert(batch.size());
    return sizes;
  };
  std::vector<content> contents(max_batch_contents + 5);
  contents[1].owner = contents[3].owner = owner_id{"another"};
  EXPECT_EQ(planned_sizes(contents), (std::multiset<std::size_t>{2, 3, max_batch_contents}));
  content largest;
  largest.dag_size = max_batched_size;
  contents.assign(9, largest);
  ++contents[2].dag_size;
  EXPECT_EQ(planned_sizes(contents), (std::multiset<std::size_t>{1, 2, 6}));
}

TEST_F(registrars, the_index_of_a_piece_is_copied_once_a_member_can_send_it) {
  bool is_ready = false;
  world.other_serves[index_method] = [&](const std::string& body) -> result<peer_reply> {
    if (!is_ready)
      return fail(errc::timeout);
    const bool is_first_page = records::decode<data_request>(body)->after.empty();
    return peer_reply{records::encode(is_first_page ? index_page{{{root, 100, 5}}} : index_page{})};
  };
  piece built;
  built.cid = *cid::parse("baga6ea4seaqao7s73y24kcutaosvacpdjgfe5pw76ooefnyqw4ynr3d2y6x2mpq");
  built.padded_size = 1024;
  commit([&](transaction_builder& t) {
    t.put(built);
    t.say(event_kind::piece_built, built.cid.text(), {}, {});
    return status{};
  });
  pass_seconds(3);
  EXPECT_FALSE(block_index{records}.contains(built.cid));
  is_ready = true;
  pass_seconds(10);
  const auto places = block_index{records}.find(root);
  ASSERT_TRUE(places && places->size() == 1);
  EXPECT_EQ(places->front().piece, built.cid);
  world.other_serves.clear();
}

} // namespace weir::cluster::registrar_tests
