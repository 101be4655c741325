#pragma once
// A record store with one warm piece, for the rules that decide about its copies.
#include "actors/model/checks/copy_health.hpp"
#include "actors/model/checks/holder_failures.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/held_releases.hpp"
#include "messages/types/warm.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::test {

struct warm_fixture : ::testing::Test {
  static constexpr std::int64_t period = 240;
  temp_dir dir;
  std::unique_ptr<records::record_store> store;
  epoch now{100'000};
  piece held = piece_number(1);
  std::shared_ptr<held_releases> held_back = std::make_shared<held_releases>();

  void SetUp() override {
    auto opened = records::record_store::open(dir / "records", {});
    ASSERT_TRUE(opened) << to_string(opened.error());
    store = *std::move(opened);
    save(held);
  }

  /// For the release gate: the chain's head is at `now`.
  domain env() const {
    domain made{.world = {.wall = [] { return unix_ms{1}; }}, .held = held_back};
    made.clock->set({now, now});
    return made;
  }

  errc commit(transaction t) const {
    const auto done = store->commit(std::move(t), unix_ms{1000});
    return done ? errc::none : done.error().code;
  }

  static address warm_address(std::uint8_t number) {
    eth_address made;
    made.data.fill(number);
    return made.to_filecoin();
  }

  static piece piece_number(std::uint8_t number) {
    piece_node root{};
    root[0] = number;
    piece made;
    made.cid = piece_cid_v1(root);
    made.root = cid::v1(codec::raw, hash_code::identity, as_bytes("root"));
    made.padded_size = 1 << 20;
    made.payload_size = 1'000'000;
    made.segments = 1;
    made.copies = 2;
    made.providers.storage = storage_choice::warm;
    return made;
  }

  /// The open set at provider `number`, which is also its id on chain.
  static warm::set_record set_at(std::uint8_t number) {
    warm::set_record made;
    made.id = "0" + std::to_string(number);
    made.payer = warm_address(100);
    made.provider = made.payee = warm_address(number);
    made.data_set = number;
    return made;
  }

  template <class R>
  void save(const R& record) {
    const auto before = store->snapshot()->find<R>(records::table_of<R>::key(record));
    ASSERT_TRUE(before);
    apply(std::move(transaction_builder{}.put(record, *before ? &(*before)->value : nullptr)));
  }

  template <class R>
  R load(const typename records::table_of<R>::key_type& key) const {
    const auto found = store->snapshot()->get<R>(key);
    EXPECT_TRUE(found);
    return found ? found->value : R{};
  }

  void apply(result<transaction_builder> built) const {
    ASSERT_TRUE(built) << to_string(built.error());
    if (!built->empty()) {
      ASSERT_EQ(commit(built->take()), errc::none);
    }
  }

  content add_content(const std::string& id, std::uint32_t copies, const std::string& owner = "local") {
    content made;
    made.id = content_id{id};
    made.owner = owner_id{owner};
    made.cid = cid::v1(codec::raw, hash_code::identity, as_bytes(id));
    made.dag_size = 1000;
    made.state = content_state::active;
    made.copies = copies;
    save(made);
    save(placement{made.id, 0, 1, held.cid, 0, 0, 1000, made.cid});
    return made;
  }

  /// Records a retrieval check of one copy, which begins and ends at `now`.
  void check(const deal& copy, const problem& outcome = {}) {
    check_round round{copy.piece, {{copy.uuid, {.retrieval = outcome, .ended = now}}}, now};
    round.failures_before = *failures_of_holders(*store->snapshot(), *deals_of_piece(*store->snapshot(), copy.piece));
    apply(record_checks(*store->snapshot(), round, {}));
  }

  /// A copy at provider `number`, named "copy" and that number. An active one is proven and checked.
  deal add_copy(std::uint8_t number, deal_state state = deal_state::active, const content_id& own = {}) {
    const deal_uuid id{"copy" + std::to_string(number)};
    auto made =
        warm::make_copy(held, set_at(number), token_amount{1ULL << 40}, id, epoch{1000}, unix_ms{number}).value_or({});
    made.content = own;
    made.warm.nonce = warm::nonce_for(made, {});
    made.attempts = 1;
    reach(made, state, epoch{1000}, unix_ms{number});
    if (state >= deal_state::published && is_good(state)) {
      made.warm.data_set = number;
      made.warm.rented = true;
      made.warm.covered_from = epoch{1000};
    }
    if (state == deal_state::active)
      made.checked_at = made.warm.proven_at = now;
    save(made);
    return made;
  }
};

} // namespace weir::test
