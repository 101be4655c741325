#include "actors/filecoin/warm/addition_reader.hpp"
#include "actors/model/warm/removal_batch.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"

namespace weir::warm {

namespace {

struct warm_batches : test::warm_fixture {
  /// A further intent for the piece and the set of `other`.
  deal intent_beside(deal other) {
    other.uuid = deal_uuid{"intent"};
    other.state = deal_state::intended;
    other.attempts = 0;
    other.warm.data_set = 0;
    other.warm.nonce = "01";
    save(other);
    return other;
  }
  std::optional<waiting_copy> described(const deal& copy) const {
    return *describe_waiting_copy(*store->snapshot(), copy);
  }

  std::vector<dead_piece> dead(std::uint64_t count, std::uint64_t size = 1000) const {
    std::vector<dead_piece> pieces(count);
    for (std::uint64_t id = 0; id < count; ++id)
      pieces[id] = {id, size + id, now};
    return pieces;
  }
  removal_facts facts(std::size_t queued, epoch wait_until = epoch{0}) const {
    price_list prices;
    prices.per_tib_month = *token_amount::parse_fil("2.5FIL");
    prices.removal_fee = *token_amount::parse_fil("0.002FIL");
    return {prices, queued, now, epochs_per_day, wait_until};
  }
};

} // namespace

TEST_F(warm_batches, a_copy_that_an_earlier_version_has_sent_keeps_its_nonce) {
  const auto sent = add_copy(1, deal_state::intended);
  EXPECT_EQ(described(sent)->held_nonce, nonce_for(sent, {}));
  EXPECT_FALSE(described(intent_beside(sent)));
}

TEST_F(warm_batches, a_second_attempt_takes_the_nonce_of_the_first) {
  const auto failed = add_copy(1, deal_state::failed);
  EXPECT_EQ(described(intent_beside(failed))->held_nonce, failed.warm.nonce);
}

TEST_F(warm_batches, a_new_copy_is_unbound_unless_the_cluster_has_older_members) {
  const auto intent = intent_beside(add_copy(1));
  EXPECT_EQ(described(intent)->held_nonce, "");
  EXPECT_EQ(described(intent)->taken_ids, std::set<std::uint64_t>{0});
}

TEST_F(warm_batches, a_removal_waits_only_while_its_rent_is_below_the_fee) {
  EXPECT_EQ(removal_batch(dead(2), facts(0)).size(), 2U);
  for (const auto& waiting : {facts(1), facts(0, now + 1)}) {
    EXPECT_TRUE(removal_batch(dead(6, max_piece_bytes), waiting).empty());
    EXPECT_EQ(removal_batch(dead(7, max_piece_bytes), waiting).size(), 7U);
  }
}

TEST_F(warm_batches, a_removal_fills_the_queue_with_the_oldest_and_the_largest) {
  EXPECT_EQ(removal_batch(dead(89), facts(0, now + 1)).size(), 35U);
  EXPECT_TRUE(removal_batch(dead(89), facts(40)).empty());
  const std::vector<std::uint64_t> expected{0, 88, 87};
  EXPECT_TRUE(std::ranges::equal(removal_batch(dead(89), facts(32)), expected, {}, &dead_piece::id));
}

} // namespace weir::warm
