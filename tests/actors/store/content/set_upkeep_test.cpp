// The rollup, offloading, regrouping, the release gate and the invariants, on groups of contents.
#include "actors/disk/regrouping.hpp"
#include "actors/filecoin/deals/rollup.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/invariants/invariants.hpp"
#include "actors/model/lifecycle/rollup_records.hpp"
#include "actors/store/content/local_copy_changes.hpp"
#include "storage/records/group_tables.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"

namespace weir::test {
namespace {

struct set_upkeep : warm_fixture {
  std::vector<content_id> add_contents(const std::string& owner, std::size_t count) {
    std::vector<content_id> ids;
    transaction_builder t;
    for (std::size_t i = 0; i < count; ++i) {
      content made{.id = ids.emplace_back(owner + std::to_string(10'000 + i)),
                   .owner = owner_id{owner},
                   .cid = held.root,
                   .size = 10,
                   .state = content_state::active,
                   .copies = 2};
      t.create(made).create(placement{made.id, 0, 1, held.cid, 0, 0, 1000, made.cid});
    }
    apply(std::move(t));
    return ids;
  }

  std::vector<content_id> add_group(const std::string& owner, std::size_t count) {
    auto ids = add_contents(owner, count);
    regroup();
    return ids;
  }

  /// Completes the transaction as the committer does.
  transaction checked(result<transaction_builder> built, const std::string& broken_rule = {}) const {
    EXPECT_TRUE(built) << to_string(built.error());
    auto t = built->take();
    EXPECT_TRUE(records::settle_groups(*store->snapshot(), t));
    const auto found = check_invariants(*store->snapshot(), t, unix_ms{1});
    EXPECT_EQ(!found ? to_string(found.error()) : *found ? (*found)->rule : "", broken_rule);
    return t;
  }

  /// Returns the number of transactions.
  std::size_t regroup() const {
    std::size_t count = 0;
    const auto step = [&](result<transaction_builder> built) {
      const auto t = checked(std::move(built));
      EXPECT_TRUE(t.events.empty());
      count += t.mutations.empty() ? 0 : 1;
      return !t.mutations.empty() && commit(t) == errc::none;
    };
    content_id after;
    do
      step(group_loose_contents(*store->snapshot(), held.cid, after));
    while (!after.value.empty());
    while (step(merge_small_group(*store->snapshot(), held.cid))) {
    }
    step(remove_empty_groups(*store->snapshot()));
    return count;
  }

  std::multiset<std::uint64_t> set_sizes() const {
    std::multiset<std::uint64_t> found;
    for (const auto& set : records::sets_of_piece(*store->snapshot(), held.cid).value_or({}))
      found.insert(set.count);
    return found;
  }

  result<transaction_builder> offloading(std::span<const content_id> ids) const {
    const auto state = store->snapshot();
    transaction_builder t;
    WEIR_CHECK(each_share(*state, ids, [&](const set_share& share) -> result<bool> {
      WEIR_CHECK(offload_share(*state, share, false, t));
      return true;
    }));
    WEIR_CHECK(records::group_contents(*state, t));
    return t;
  }

  template <class R>
  transaction_builder changing(const typename records::table_of<R>::key_type& key, void (*change)(R&),
                               transaction_builder t = {}) const {
    const auto before = *store->snapshot()->get<R>(key);
    auto after = before.value;
    change(after);
    t.update(before, after);
    return t;
  }

  static void remove(content& c) {
    c.state = content_state::removed;
    c.local = false;
  }

  transaction rolling(std::size_t limit, content_id& after) const {
    return checked(roll_up(*store->snapshot(), held.cid, now, unix_ms{1}, limit, after));
  }

  using sizes = std::multiset<std::uint64_t>;
};

TEST_F(set_upkeep, regrouping_is_bounded_keeps_owners_apart_and_comes_to_rest) {
  const auto ids = add_contents("ann", max_regrouped_contents + 5);
  add_contents("bob", 3);
  add_contents("eve", 1);
  const auto before = records::encode(load<content>(ids.back()));
  EXPECT_EQ(regroup(), 2U);
  EXPECT_EQ(set_sizes(), (sizes{1, 3, max_regrouped_contents + 5}));
  EXPECT_EQ(records::encode(load<content>(ids.back())), before);
  EXPECT_EQ(regroup(), 0U);
}

TEST_F(set_upkeep, contents_that_arrived_one_by_one_merge_while_their_bucket_is_open) {
  const bucket open{.id = bucket_id{"open"}, .count = 100};
  transaction_builder t;
  t.create(open);
  for (std::size_t i = 0; i < open.count; ++i) {
    content made{content_id{"c" + std::to_string(i)}, owner_id{i % 2 == 0 ? "ann" : "bob"}};
    made.cid = held.root;
    made.state = content_state::in_bucket;
    made.bucket = open.id;
    t.create(made);
  }
  apply(std::move(t));
  const auto before = records::encode(load<content>(content_id{"c7"}));
  ASSERT_EQ(records::sets_of_bucket(*store->snapshot(), open.id)->size(), open.count);
  ASSERT_EQ(commit(checked(merge_waiting_sets(*store->snapshot(), open.id))), errc::none);
  EXPECT_EQ(records::sets_of_bucket(*store->snapshot(), open.id)->size(), 2U);
  EXPECT_EQ(records::encode(load<content>(content_id{"c7"})), before);
  EXPECT_TRUE(checked(merge_waiting_sets(*store->snapshot(), open.id)).mutations.empty());
}

TEST_F(set_upkeep, a_partial_offload_splits_the_group_and_equal_groups_merge_again) {
  const auto ids = add_group("ann", 10);
  const auto others = add_group("bob", 2);
  ASSERT_EQ(commit(checked(offloading(std::span{ids}.first(3)))), errc::none);
  EXPECT_EQ(regroup(), 0U);
  EXPECT_EQ(set_sizes(), (sizes{2, 3, 7}));
  for (std::size_t i = 0; i < ids.size(); ++i)
    EXPECT_EQ(load<content>(ids[i]).local, i >= 3);
  const auto rest = checked(offloading(std::span{ids}.subspan(3)));
  EXPECT_EQ(rest.mutations.size(), 1U);
  ASSERT_EQ(commit(rest), errc::none);
  EXPECT_EQ(regroup(), 1U);
  EXPECT_EQ(set_sizes(), (sizes{2, 10}));
  EXPECT_TRUE(load<content>(others[0]).local);
}

TEST_F(set_upkeep, a_group_that_was_left_empty_is_removed) {
  for (const auto& id : add_group("ann", 2))
    apply(changing<content>(id, remove));
  EXPECT_EQ(regroup(), 1U);
  EXPECT_TRUE(store->snapshot()->list<records::content_group>()->empty());
}

TEST_F(set_upkeep, an_offload_does_not_take_a_content_that_joins_meanwhile) {
  const auto stale = checked(offloading(add_group("ann", 3)));
  add_content("late", 2, "ann");
  regroup();
  ASSERT_EQ(set_sizes(), sizes{4});
  EXPECT_EQ(commit(stale), errc::conflict);
}

TEST_F(set_upkeep, the_rollup_does_not_miss_a_member_that_leaves_meanwhile) {
  const auto ids = add_group("ann", 5);
  content_id after;
  const auto stale = rolling(10, after);
  EXPECT_EQ(stale.mutations.size(), 2U); // the group and the piece
  ASSERT_EQ(commit(checked(changing<content>(ids[3], [](content& c) { c.copies = 4; }))), errc::none);
  EXPECT_EQ(commit(stale), errc::conflict);
  ASSERT_EQ(commit(rolling(10, after)), errc::none);
  EXPECT_EQ(load<content>(ids[3]).state, content_state::degraded);
  EXPECT_EQ(load<piece>(held.cid).copies, 4U);
}

TEST_F(set_upkeep, the_rollup_finds_contents_that_were_grouped_between_its_steps) {
  const auto ids = add_contents("ann", 9);
  content_id after;
  do {
    apply(transaction_builder{rolling(2, after)});
    regroup();
  } while (!after.value.empty());
  for (const auto& id : ids)
    EXPECT_EQ(load<content>(id).state, content_state::degraded);
  EXPECT_EQ(load<piece>(held.cid).contents, 9U);
}

TEST_F(set_upkeep, a_group_keeps_its_last_copy_like_each_member) {
  const auto ids = add_group("ann", 4);
  held.local = false;
  save(held);
  checked(offloading(ids), "keeps-a-copy");
  checked(offloading(std::span{ids}.last(2)), "keeps-a-copy");
  checked(changing<content>(ids[0], remove, *offloading(ids)), "keeps-a-copy");
  auto counted = add_copy(1);
  const auto allowed = checked(offloading(ids));
  counted.state = deal_state::slashed;
  save(counted);
  EXPECT_EQ(commit(allowed), errc::conflict);
}

TEST_F(set_upkeep, a_group_with_members_cannot_be_deleted) {
  add_group("ann", 2);
  transaction_builder t;
  t.remove(store->snapshot()->list<records::content_group>()->front());
  checked(std::move(t), "keeps-a-copy");
}

TEST_F(set_upkeep, every_member_needs_the_piece_and_not_only_the_sample) {
  const auto ids = add_group("ann", 2);
  auto t = changing<piece>(held.cid, [](piece& p) { p.local = false; });
  checked(t, "keeps-a-copy");
  t = changing<content>(ids[0], remove, t);
  checked(t, "keeps-a-copy");
  checked(changing<content>(ids[1], remove, t));
}

TEST_F(set_upkeep, the_gate_keeps_the_file_for_the_last_local_group) {
  const auto first = add_group("ann", 2), second = add_group("bob", 2);
  add_copy(1);
  add_copy(2);
  const auto is_permitted = [this] {
    return release_gate(env(), *store->snapshot()).piece_file(held.cid, {})->permit.has_value();
  };
  ASSERT_EQ(commit(checked(offloading(first))), errc::none);
  EXPECT_FALSE(is_permitted());
  ASSERT_EQ(commit(checked(offloading(second))), errc::none);
  EXPECT_TRUE(is_permitted());
}

} // namespace
} // namespace weir::test
