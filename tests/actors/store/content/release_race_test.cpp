#include "actors/store/holdings/ledger.hpp"
#include "actors/support/held_releases.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <thread>

namespace weir::test {
namespace {

struct release_race : domain_fixture {
  void SetUp() override { start(); }

  /// Returns the actor that has asked the gate.
  caf::scheduled_actor* run_until_a_release_is_held() {
    while (scheduler.has_job()) {
      auto* next = dynamic_cast<caf::scheduled_actor*>(scheduler.jobs.front());
      run_once();
      if (!domain_tree.held->list().empty())
        return next;
    }
    return nullptr;
  }

  void record_checks(epoch at) {
    transaction_builder t;
    for (auto d : all<deal>()) {
      d.checked_at = at;
      t.update(*records->snapshot()->get<deal>(d.uuid), d);
      t.say(event_kind::deal_checked, "deal", {}, {records::fact("piece", d.piece)});
    }
    ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
  }
};

TEST_F(release_race, checks_that_end_during_the_evictors_pass_release_the_file) {
  add_providers(6);
  restart();
  const auto id = upload("offloaded", random_bytes(10'000)).id;
  ASSERT_TRUE(close_global());
  settle();
  record_checks(no_epoch);
  const auto before = *records->snapshot()->get<content>(id);
  auto after = before.value;
  after.local = false;
  transaction_builder offload;
  offload.update(before, after);
  offload.say(event_kind::content_offloaded, id.value);
  caf::anon_send(gate, atom::commit_v, offload.take());
  auto* evictor = run_until_a_release_is_held();
  ASSERT_NE(evictor, nullptr);

  // The pass stays open for as long as its worker's answer is withheld.
  std::vector<caf::mailbox_element_ptr> withheld;
  ASSERT_NE(evictor->peek_at_next_mailbox_element(), nullptr); // also moves new messages into the queue
  while (auto message = evictor->get_normal_queue().take_front())
    withheld.push_back(std::move(message));
  record_checks(chain->head);
  ASSERT_TRUE(all<piece>().at(0).local);
  for (auto& message : withheld)
    evictor->enqueue(std::move(message), nullptr);
  run();
  EXPECT_FALSE(all<piece>().at(0).local);
}

TEST_F(release_race, a_pack_that_is_released_during_a_compaction_is_deleted_by_the_next_one) {
  block_ledger ledger{records, blocks};
  const auto never_stop = [] { return status{}; };
  for (int round = 0; round < 20; ++round) {
    const content_id holder{"holder " + std::to_string(round)};
    held_sink sink{ledger, holder, 0};
    for (int i = 0; i < 250; ++i) {
      const auto block = to_bytes(as_bytes(holder.value + " block " + std::to_string(i)));
      ASSERT_TRUE(sink.put(*cid_of({}, block), block));
    }
    ASSERT_TRUE(sink.commit());
    ASSERT_TRUE(ledger.compact(never_stop));
    std::atomic<bool> released = false;
    const std::jthread releasing{[&] {
      EXPECT_TRUE(ledger.release(holder));
      released = true;
    }};
    while (!released)
      EXPECT_TRUE(ledger.compact(never_stop));
    ASSERT_TRUE(ledger.compact(never_stop));
    ASSERT_EQ(blocks->stat()->packed_blocks, 0U) << "round " << round;
  }
}

TEST_F(release_race, a_release_in_several_rounds_keeps_the_blocks_of_other_holders) {
  constexpr std::size_t count = 12'000, blocks_each = 3, kept_every = 100;
  block_ledger ledger{records, blocks};
  const auto block = [](std::size_t i) { return *cid_of({}, as_bytes(std::to_string(i % count))); };
  std::vector<block_holding> held;
  std::vector<content_id> released;
  for (std::size_t i = 0; i < count; ++i) {
    const content_id holder{std::to_string(i)};
    for (std::size_t next = 0; next < blocks_each; ++next) // neighbours share blocks
      held.push_back({holder, block(i + next)});
    if (i % kept_every != 0)
      released.push_back(holder);
  }
  ASSERT_TRUE(ledger.hold_all(held));
  released.push_back(released.front());
  EXPECT_EQ(*ledger.release_all(released), count - count / kept_every * blocks_each);
  for (std::size_t i = 0; i < count; ++i) {
    ASSERT_EQ(*ledger.held(block(i).multihash()), i % kept_every < blocks_each) << i;
    ASSERT_EQ(ledger.holds_anything(content_id{std::to_string(i)}), i % kept_every == 0) << i;
  }
}

} // namespace
} // namespace weir::test
