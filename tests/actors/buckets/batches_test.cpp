// Batches on their way through a bucket into the groups of a piece.
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/ipfs/tables.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "tests/actors/support/bucket_requests.hpp"

namespace weir::test {
namespace {

struct bucket_batches : domain_fixture {
  void SetUp() override { start(); }

  std::vector<content> new_files(std::size_t count, const std::string& bucket_name = {}) {
    std::vector<content> files(count);
    const auto writer = blocks->writer();
    for (auto& c : files) {
      const auto data = random_bytes(100);
      c.id = content_id{next_uuid()};
      c.owner = operator_owner;
      c.cid = cid::v1(codec::raw, cid_of({}, data)->multihash());
      c.size = c.dag_size = data.size();
      c.blocks = c.files = 1;
      c.bucket_name = bucket_name;
      reach(c, content_state::stored, chain->head, unix_ms{wall});
      EXPECT_TRUE(writer->put(c.cid, data));
    }
    EXPECT_TRUE(writer->commit());
    return files;
  }

  transaction batch_of(const std::vector<content>& files, transaction_builder t = {}) const {
    for (const auto& c : files)
      t.create(c).say(event_kind::content_stored, c.id.value, c.owner);
    EXPECT_EQ(records::group_contents(*records->snapshot(), t)->size(), 1U);
    return t.take();
  }

  void commit(transaction t) {
    ASSERT_TRUE(records::settle_groups(*records->snapshot(), t));
    ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, std::move(t)));
  }

  std::vector<std::uint64_t> set_sizes(const bucket_id& id) const {
    const auto sets = *records::sets_of_bucket(*records->snapshot(), id);
    std::vector<std::uint64_t> sizes(sets.size());
    std::ranges::transform(sets, sizes.begin(), &records::content_set::count);
    std::ranges::sort(sizes);
    return sizes;
  }

  bucket bucket_of(const content& c) const { return get<bucket>(get<content>(c.id).bucket); }
  using sizes = std::vector<std::uint64_t>;
};

TEST_F(bucket_batches, assigning_writes_no_member_and_packing_merges_the_batches) {
  const auto first = new_files(5);
  const auto before = records->snapshot()->at();
  commit(batch_of(first));
  commit(batch_of(new_files(3)));
  const auto b = bucket_of(first[0]);
  EXPECT_EQ(b.count, 8U);
  EXPECT_EQ(b.size, 800U);
  EXPECT_EQ(set_sizes(b.id), (sizes{3, 5}));
  EXPECT_EQ((*records->snapshot()->find_raw(table_id::contents, first[0].id.value))->rev.value, before.value + 1);
  ASSERT_TRUE(close_global());
  EXPECT_EQ(set_sizes(b.id), sizes{8});
  EXPECT_EQ(get<content>(first[4].id).state, content_state::packed);
}

TEST_F(bucket_batches, interleaved_batches_are_placed_one_after_the_other) {
  std::array batches{new_files(1100), new_files(1100)};
  for (auto& files : batches) {
    for (std::int64_t time = 0; auto& c : files)
      c.created = unix_ms{++time};
    commit(batch_of(files));
  }
  ASSERT_TRUE(close_global());
  EXPECT_EQ(set_sizes(bucket_of(batches[0][0]).id), (sizes{152, 2048}));
  EXPECT_EQ(all<placement>().size(), 2200U);
  for (const auto& c : batches[0])
    ASSERT_EQ(get<content>(c.id).group, get<content>(batches[0][0].id).group);
}

TEST_F(bucket_batches, only_the_members_with_a_packed_twin_join_its_piece) {
  const auto first = new_files(20);
  commit(batch_of(first));
  ASSERT_TRUE(close_global());
  auto second = new_files(20);
  for (std::size_t i = 0; i < second.size(); i += 2)
    second[i].cid = first[i].cid;
  commit(batch_of(second));
  ASSERT_TRUE(close_global());
  const auto piece_of = [this](const content& c) {
    return records->snapshot()->get<placement>({c.id, 0})->value.piece;
  };
  for (std::size_t i = 0; i < second.size(); ++i)
    EXPECT_EQ(piece_of(second[i]) == piece_of(first[i]), i % 2 == 0) << i;
}

TEST_F(bucket_batches, a_batch_is_split_at_the_count_and_at_the_size) {
  for (const auto& spec : {create_bucket{operator_owner, "count", 0, 4}, create_bucket{operator_owner, "size", 350}}) {
    ASSERT_TRUE(ask_creator(*this, spec));
    const auto files = new_files(10, spec.name);
    commit(batch_of(files));
    for (const auto i : {0U, 4U}) {
      EXPECT_EQ(bucket_of(files[i]).state, bucket_state::complete) << spec.name;
      EXPECT_EQ(set_sizes(bucket_of(files[i]).id), sizes{4}) << spec.name;
    }
    EXPECT_EQ(bucket_of(files[9]).ready, bucket_ready::open) << spec.name;
    EXPECT_EQ(set_sizes(bucket_of(files[9]).id), sizes{2}) << spec.name;
  }
}

TEST_F(bucket_batches, a_member_that_is_changed_before_the_assignment_is_assigned_too) {
  const auto files = new_files(3);
  auto batch = batch_of(files);
  const auto late_event = std::exchange(batch.events, {}).at(0);
  commit(std::move(batch));
  const auto member = *records->snapshot()->get<content>(files[1].id);
  auto changed = member.value;
  changed.copies = 2;
  commit(transaction_builder{}.update(member, changed).say(late_event).take());
  EXPECT_EQ(set_sizes(bucket_of(files[0]).id), (sizes{1, 2}));
}

TEST_F(bucket_batches, a_public_member_leaves_the_others_encrypted) {
  ASSERT_TRUE(ask_creator(
      *this, create_bucket{.owner = operator_owner, .name = "secret", .encryption = encryption_choice::on}));
  const auto files = new_files(3, "secret");
  commit(
      batch_of(files, transaction_builder{}.create(public_root{files[0].cid, operator_owner, files[0].id, true, {}})));
  EXPECT_EQ(get<content>(files[0].id).encryption, encryption_choice::inherit);
  EXPECT_EQ(get<content>(files[1].id).encryption, encryption_choice::on);
  EXPECT_EQ(set_sizes(bucket_of(files[0]).id), (sizes{1, 2}));
}

TEST_F(bucket_batches, a_damaged_member_does_not_hold_up_its_batch) {
  auto files = new_files(4);
  files[2].cid = cid::v1(codec::raw, cid_of({}, as_bytes("a block that the store lacks"))->multihash());
  commit(batch_of(files));
  ASSERT_TRUE(close_global());
  EXPECT_EQ(get<content>(files[2].id).state, content_state::stored);
  EXPECT_EQ(get<content>(files[3].id).state, content_state::packed);
  EXPECT_EQ(set_sizes(bucket_of(files[3]).id), sizes{3});
}

TEST_F(bucket_batches, an_older_bucket_of_a_user_with_a_reserved_name_gets_only_what_asks_for_it) {
  const create_bucket spec{.owner = operator_owner, .name = "storage/warm", .encryption = encryption_choice::off};
  const auto older = new_bucket(spec, {}, bucket_id{next_uuid()}, chain->head, unix_ms{wall});
  commit(transaction_builder{}.create(older).take());
  restart();
  for (std::uint64_t round = 1; round <= 2; ++round) {
    auto files = new_files(2);
    for (auto& c : files)
      c.providers.storage = storage_choice::warm;
    commit(batch_of(files));
    EXPECT_EQ(bucket_of(files[0]).name, "storage/warm-2");
    EXPECT_EQ(bucket_of(files[0]).count, 2 * round);
  }
  EXPECT_EQ(bucket_of(upload("named", random_bytes(10), spec.name)).id, older.id);
}

} // namespace
} // namespace weir::test
