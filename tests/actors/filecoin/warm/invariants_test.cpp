#include "actors/model/contents/content_versions.hpp"
#include "actors/model/invariants/invariants.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"
#include "tests/actors/support/domain_fixture.hpp"
#include "tests/support/invariant_listener.hpp"

#include <caf/event_based_actor.hpp>

namespace weir::test {
namespace {

struct invariants : warm_fixture {
  unix_ms today{5000};

  /// Returns the rule that the transaction breaks.
  std::string broken_by(transaction_builder built) const {
    auto t = built.take();
    const auto found = check_invariants(*store->snapshot(), t, today);
    return !found ? to_string(found.error()) : *found ? (*found)->rule : "";
  }

  template <class R, class Change>
  transaction_builder changed(const R& before, Change change) const {
    auto after = before;
    change(after);
    return std::move(transaction_builder{}.put(after, &before));
  }

  collection_entry add_locked_entry(const collections::version_lock& lock) {
    collection_entry entry{.collection = collection_id{"c"}, .path = "tax", .content = add_content("a", 2).id};
    collections::set_version_id(entry.headers, 7);
    collections::set_lock(entry.headers, lock);
    save(collection_policy{.collection = entry.collection, .object_lock = true});
    save(entry);
    return entry;
  }
};

TEST_F(invariants, states_move_only_along_their_tables) {
  auto ended = add_copy(1);
  EXPECT_EQ(broken_by(changed(ended, [](deal& d) { d.state = deal_state::proposed; })), "legal-state");
  EXPECT_EQ(broken_by(changed(ended, [](deal& d) { d.state = deal_state::slashed; })), "");
  EXPECT_EQ(broken_by(changed(held, [](piece& p) { p.state = piece_state::degraded; })), "legal-state");
  EXPECT_EQ(broken_by(changed(held, [](piece& p) { p.state = piece_state::placed; })), "");
}

TEST_F(invariants, the_last_local_file_stays_unless_it_was_lost) {
  add_content("a", 2);
  const auto drop = [](piece& p) { p.local = false; };
  EXPECT_EQ(broken_by(changed(held, drop)), "keeps-a-copy");
  EXPECT_EQ(broken_by(std::move(changed(held, drop).say(event_kind::store_damaged, held.cid.text()))), "");
  add_copy(1);
  EXPECT_EQ(broken_by(changed(held, drop)), "");
}

TEST_F(invariants, the_copy_that_was_counted_becomes_a_precondition) {
  add_content("a", 2);
  auto counted = add_copy(1);
  auto t = changed(held, [](piece& p) { p.local = false; }).take();
  ASSERT_FALSE(*check_invariants(*store->snapshot(), t, today));
  counted.state = deal_state::slashed;
  save(counted);
  EXPECT_EQ(commit(t), errc::conflict);
}

TEST_F(invariants, the_node_ends_no_last_deal_but_the_chain_may) {
  auto offloaded = add_content("a", 2);
  offloaded.local = held.local = false;
  save(offloaded);
  save(held);
  const auto last = add_copy(1);
  const auto cancel = [](deal& d) {
    d.state = deal_state::expired;
    d.problem.code = errc::cancelled;
  };
  EXPECT_EQ(broken_by(changed(last, cancel)), "keeps-a-copy");
  EXPECT_EQ(broken_by(changed(last, [](deal& d) { d.state = deal_state::expired; })), "");
  add_copy(2);
  EXPECT_EQ(broken_by(changed(last, cancel)), "");
}

TEST_F(invariants, a_needed_piece_is_not_retired) {
  auto needed = add_content("a", 2);
  add_copy(1);
  const auto retire = [](piece& p) { p.state = piece_state::retired; };
  EXPECT_EQ(broken_by(changed(held, retire)), "keeps-a-copy");
  needed.state = content_state::removed;
  save(needed);
  EXPECT_EQ(broken_by(changed(held, retire)), "");
}

TEST_F(invariants, a_content_keeps_its_blocks_while_they_are_its_only_copy) {
  const auto only = add_content("a", 2);
  held.local = false;
  save(held);
  EXPECT_EQ(broken_by(changed(only, [](content& c) { c.local = false; })), "keeps-a-copy");
  EXPECT_EQ(broken_by(std::move(transaction_builder{}.erase(only))), "keeps-a-copy");
}

TEST_F(invariants, a_locked_version_may_become_an_old_one_but_not_go_or_lose_its_lock) {
  const auto entry = add_locked_entry({lock_mode::compliance, unix_ms{9000}});
  EXPECT_EQ(broken_by(std::move(transaction_builder{}.erase(entry))), "lock-stays");
  EXPECT_EQ(broken_by(std::move(transaction_builder{}.erase(entry).add(entry_version{entry, 7}))), "");
  const auto lock_until = [](std::int64_t time) {
    return [time](collection_entry& e) { collections::set_lock(e.headers, {lock_mode::compliance, unix_ms{time}}); };
  };
  EXPECT_EQ(broken_by(changed(entry, lock_until(8000))), "lock-stays");
  EXPECT_EQ(broken_by(changed(entry, lock_until(10'000))), "");
  const auto remove = [](content& c) {
    c.state = content_state::removed;
    c.local = false;
  };
  EXPECT_EQ(broken_by(changed(load<content>(entry.content), remove)), "lock-stays");
}

TEST_F(invariants, a_lock_that_has_ended_or_can_be_bypassed_does_not_bind) {
  EXPECT_EQ(broken_by(std::move(transaction_builder{}.erase(add_locked_entry({lock_mode::compliance, today})))), "");
  const auto governed = add_locked_entry({lock_mode::governance, unix_ms{9000}});
  EXPECT_EQ(broken_by(std::move(transaction_builder{}.erase(governed))), "");
  EXPECT_EQ(broken_by(std::move(transaction_builder{}.erase(add_locked_entry({.legal_hold = true})))), "lock-stays");
}

using invariant_alert = domain_fixture;

TEST_F(invariant_alert, a_refused_transaction_changes_nothing_and_raises_an_alert) {
  start();
  const auto only = upload("only", random_bytes(1000));
  const auto check = [](const records::reader& state, transaction& t) { return check_invariants(state, t, {}); };
  const committer commits{gate, records, domain_tree.timer, std::make_shared<const invariant_check>(check)};
  const auto drop = [&only](const records::reader& state) -> result<transaction_builder> {
    WEIR_TRY(const auto before, state.get<content>(only.id));
    auto after = before.value;
    after.local = false;
    return std::move(transaction_builder{}.update(before, after));
  };
  status outcome;
  expect_refused_transaction();
  sys.spawn(
      [&](caf::event_based_actor* self) { commits.commit(self, drop, [&outcome](const status& s) { outcome = s; }); });
  run();
  EXPECT_EQ(outcome.error().code, errc::internal);
  EXPECT_TRUE(get<content>(only.id).local);
  ASSERT_EQ(events(event_kind::invariant_violated).size(), 1);
  EXPECT_EQ(events(event_kind::invariant_violated)[0].subject, only.id.value);
}

} // namespace
} // namespace weir::test
