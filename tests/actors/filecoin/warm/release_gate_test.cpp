#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/gate/early_release.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/invariants/invariants.hpp"
#include "actors/model/lifecycle/rollup_records.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"

namespace weir::test {
namespace {

/// An offloaded content with two copies, whose piece file is still here.
struct local_release : warm_fixture {
  content offloaded;

  void SetUp() override {
    warm_fixture::SetUp();
    offloaded = add_content("a", 2);
    offloaded.local = false;
    save(offloaded);
    add_copy(1);
  }

  release_decision ask(const domain& d, bool forced = false) const {
    return release_gate(d, *store->snapshot()).piece_file(held.cid, {}, forced).value_or({});
  }
};

TEST_F(local_release, a_file_goes_only_when_enough_copies_were_verified_recently) {
  EXPECT_FALSE(ask(env()).permit);
  auto second = add_copy(2);
  second.checked_at = now - 15 * epochs_per_day;
  save(second);
  EXPECT_FALSE(ask(env()).permit);
  ASSERT_EQ(held_back->list().size(), 1);
  EXPECT_EQ(held_back->list()[0].subject, held.cid.text());
  add_copy(2);
  EXPECT_TRUE(ask(env()).permit);
  EXPECT_TRUE(held_back->list().empty());
}

TEST_F(local_release, a_file_waits_for_a_new_check_if_the_last_one_was_hours_ago) {
  auto second = add_copy(2);
  second.checked_at = now - epochs_per_day / 8;
  save(second);
  EXPECT_FALSE(ask(env()).permit);
  EXPECT_EQ(ask(env()).to_check, std::set{held.cid});
  EXPECT_TRUE(ask(env(), true).permit);
  add_copy(3);
  EXPECT_TRUE(ask(env()).permit);
}

TEST_F(local_release, a_file_waits_for_new_checks_if_a_holder_has_failed_since_the_last) {
  const auto first = add_copy(1), second = add_copy(2);
  save(provider{.id = second.provider});
  held = piece_number(2);
  save(held);
  auto of_other_piece = add_copy(3);
  of_other_piece.provider = second.provider;
  save(of_other_piece);
  held = piece_number(1);
  EXPECT_TRUE(ask(env()).permit);
  check(of_other_piece, {errc::unreachable, "It does not answer."}); // in the epoch of the checks that have passed
  EXPECT_EQ(ask(env()).to_check, std::set{held.cid});
  check(first);
  EXPECT_FALSE(ask(env()).permit);
  check(second);
  EXPECT_TRUE(ask(env()).permit);
  check(of_other_piece, {errc::unreachable, "It does not answer."});
  EXPECT_TRUE(ask(env()).permit) << "a copy that keeps failing is no news";
}

TEST_F(local_release, a_check_that_has_just_ended_counts_however_long_it_took) {
  auto second = add_copy(2);
  second.checked_at = now - epochs_per_day;
  save(second);
  EXPECT_FALSE(ask(env()).permit);
  second.check_ended_at = now - 1;
  save(second);
  EXPECT_TRUE(ask(env()).permit);
}

TEST_F(local_release, a_deletion_that_is_resumed_needs_a_new_check_too) {
  add_copy(2);
  held.local = false;
  save(held);
  const auto may_release_blocks = [this] {
    return release_gate(env(), *store->snapshot()).content_blocks(offloaded)->permit.has_value();
  };
  EXPECT_TRUE(ask(env()).permit);
  EXPECT_TRUE(may_release_blocks());
  now = now + epochs_per_day / 8;
  EXPECT_FALSE(ask(env()).permit);
  EXPECT_FALSE(may_release_blocks());
}

TEST_F(local_release, a_copy_with_an_old_proof_does_not_stand_in_for_the_file) {
  auto second = add_copy(2);
  second.warm.proven_at = now - 2 * epochs_per_day;
  save(second);
  EXPECT_TRUE(ask(env()).permit);
  second.warm.proven_at = now - 3 * epochs_per_day;
  save(second);
  EXPECT_FALSE(ask(env()).permit);
  EXPECT_TRUE(ask(env(), true).permit);
}

TEST_F(local_release, known_damage_to_the_records_leaves_only_a_forced_release) {
  add_copy(2);
  auto d = env();
  d.commits.records = {store.get(), [](auto*) {}};
  for (const char* where : {"store/000005.ldb", "local 000005.ldb"}) {
    ASSERT_TRUE(store->remember_check(std::vector<records::damage>{{where, "The file is missing."}}));
    EXPECT_FALSE(ask(d).permit);
    EXPECT_EQ(ask(d).held_because, "The node's records are damaged.");
    EXPECT_FALSE(release_gate(d, *store->snapshot()).content_blocks(offloaded)->permit);
    EXPECT_TRUE(ask(d, true).permit);
  }
  ASSERT_TRUE(store->remember_check(std::vector<records::damage>{{"journal/1", "The journal is damaged."}}));
  EXPECT_TRUE(ask(d).permit);
}

/// Both copies are final and checked, in proven sets, and await their first proof.
struct early_release : local_release {
  deal copy;
  warm::set_record set;

  void SetUp() override {
    local_release::SetUp();
    offloaded.state = content_state::published;
    save(offloaded);
    add_unproven_copy(1);
    add_unproven_copy(2);
  }
  void add_unproven_copy(std::uint8_t number) {
    copy = add_copy(number, deal_state::activated);
    copy.checked_at = now;
    save(copy);
    set = set_at(number);
    set.proven_at = now - period;
    save(set);
  }
  bool admits(first_check check) const { return check_early_release(*store->snapshot(), offloaded, now, check).ok(); }
  bool is_refused() const { return !ask(env()).permit && !admits(first_check::required); }

  template <class Record, class Field>
  bool is_refused_with(const Record& record, Field Record::*field, Field value) {
    EXPECT_TRUE(ask(env()).permit && admits(first_check::required));
    auto changed = record;
    changed.*field = std::move(value);
    save(changed);
    const bool refused = is_refused();
    save(record);
    return refused;
  }
};

TEST_F(early_release, needs_every_copy_to_be_final_and_checked) {
  EXPECT_TRUE(is_refused_with(copy, &deal::state, deal_state::published));
  EXPECT_TRUE(is_refused_with(copy, &deal::checked_at, no_epoch));
  EXPECT_TRUE(is_refused_with(copy, &deal::checked_at, now - 15 * epochs_per_day));
  EXPECT_TRUE(is_refused_with(copy, &deal::check_problem, problem{errc::corrupt, "The bytes differ."}));
  EXPECT_TRUE(is_refused_with(copy, &deal::failed_ranges, std::vector<checked_range>(1)));
  EXPECT_TRUE(is_refused_with(copy, &deal::faulty_since, now));
  EXPECT_TRUE(is_refused_with(copy, &deal::written_off, true));
  EXPECT_TRUE(is_refused_with(copy, &deal::kind, deal_kind::market));
  add_unproven_copy(3);
  add_copy(3, deal_state::activated);
  EXPECT_TRUE(is_refused());
  EXPECT_TRUE(admits(first_check::pending));
}

TEST_F(early_release, keeps_the_file_until_its_checks_are_new) {
  now = now + epochs_per_day / 8;
  EXPECT_FALSE(ask(env()).permit);
  check(load<deal>(deal_uuid{"copy1"}));
  check(copy);
  EXPECT_TRUE(ask(env()).permit);
}

TEST_F(early_release, needs_open_sets_with_current_proofs) {
  using warm::set_record;
  EXPECT_TRUE(is_refused_with(set, &set_record::proven_at, no_epoch));
  EXPECT_TRUE(is_refused_with(set, &set_record::proven_at, now - 3 * epochs_per_day));
  EXPECT_TRUE(is_refused_with(set, &set_record::unproven_since, now));
  EXPECT_TRUE(is_refused_with(set, &set_record::end, now + 30 * epochs_per_day));
}

TEST_F(early_release, needs_all_wanted_copies_and_two_operators) {
  EXPECT_TRUE(is_refused_with(held, &piece::copies, 3U));
  held.copies = offloaded.copies = 1;
  save(held);
  save(offloaded);
  EXPECT_TRUE(is_refused_with(copy, &deal::state, deal_state::failed));
  provider sibling;
  sibling.owner = warm_address(9);
  for (const auto& id : {warm_address(1), warm_address(2)}) {
    sibling.id = id;
    save(sibling);
  }
  EXPECT_TRUE(is_refused());
}

TEST_F(early_release, needs_a_current_chain_and_paid_rent) {
  const domain starting{.held = held_back};
  EXPECT_FALSE(ask(starting).permit);
  EXPECT_TRUE(is_refused_with(warm::account_record{}, &warm::account_record::top_up_by, now - 1));
}

TEST_F(early_release, is_not_for_degraded_or_moving_contents) {
  offloaded.state = content_state::degraded;
  EXPECT_FALSE(admits(first_check::pending));
  offloaded.state = content_state::published;
  save(placement{offloaded.id, old_part, 1, held.cid, 0, 0, 1000, offloaded.cid});
  EXPECT_FALSE(admits(first_check::pending));
}

/// Shows the records without the index rows that lead from a piece to one content.
struct without_index_row final : records::reader {
  without_index_row(std::shared_ptr<const records::reader> all, std::string id)
      : all{std::move(all)}, id{std::move(id)} {}

  revision at() const override { return all->at(); }
  result<std::optional<records::raw_record>> find_raw(table_id table, std::string_view key) const override {
    return all->find_raw(table, key);
  }
  status scan_raw(table_id table, const records::scan_range& range, const records::raw_visitor& visit) const override {
    return all->scan_raw(table, range, [&](std::string_view key, std::string_view value, revision rev) {
      return (table == records::piece_contents::id && key.find(id) != key.npos) || visit(key, value, rev);
    });
  }

  std::shared_ptr<const records::reader> all;
  std::string id;
};

struct unneeded_piece : warm_fixture {
  void SetUp() override {
    held.contents = 2;
    held.copies = 0;
    warm_fixture::SetUp();
  }
  void add_removed(const std::string& id) {
    auto c = add_content(id, 0);
    c.state = content_state::removed;
    c.local = false;
    save(c);
  }
  void expect_given_up(const records::reader& state, bool expected) const {
    content_id cursor;
    auto rolled = roll_up(state, held.cid, now, unix_ms{1}, 100, cursor)->take();
    EXPECT_EQ(std::ranges::count(rolled.events, event_kind::piece_retired, &event::kind), expected ? 1 : 0);
    const auto d = env();
    EXPECT_EQ(release_gate(d, state).piece_file(held.cid, {})->permit.has_value(), expected);
    auto retired = held;
    retired.state = piece_state::retired;
    auto t = transaction_builder{}.put(retired, &held).take();
    EXPECT_EQ(check_invariants(state, t, unix_ms{1})->has_value(), !expected);
  }
};

TEST_F(unneeded_piece, is_kept_if_its_contents_are_merely_absent) {
  expect_given_up(*store->snapshot(), false);
  add_removed("removed");
  add_content("still-wanted", 0);
  expect_given_up(without_index_row{store->snapshot(), "still-wanted"}, false);
}

TEST_F(unneeded_piece, is_given_up_after_a_removal_although_an_older_version_has_forgotten_a_content) {
  add_removed("removed");
  expect_given_up(*store->snapshot(), true);
}

TEST_F(local_release, deals_are_no_evidence_before_the_first_head) {
  add_copy(2);
  const domain starting{.held = held_back};
  EXPECT_FALSE(ask(starting).permit);
  EXPECT_FALSE(ask(starting).held_because.empty());
}

TEST_F(local_release, deals_that_are_due_for_renewal_are_not_enough_even_with_force) {
  auto second = add_copy(2);
  second.end = now + epochs_per_day;
  save(second);
  EXPECT_FALSE(ask(env()).permit);
  EXPECT_FALSE(ask(env(), true).permit);
}

TEST_F(local_release, force_replaces_the_retrieval_check) {
  auto second = add_copy(2);
  second.check_problem.code = errc::unreachable;
  save(second);
  EXPECT_FALSE(ask(env()).permit);
  EXPECT_TRUE(ask(env(), true).permit);
}

TEST_F(local_release, a_file_without_a_record_goes_only_if_this_node_has_built_it) {
  const auto d = env();
  const auto unknown = piece_number(2).cid;
  EXPECT_FALSE(release_gate(d, *store->snapshot()).piece_file(unknown, {})->permit);
  EXPECT_TRUE(release_gate(d, *store->snapshot()).piece_file(unknown, {}, false, true)->permit);
}

} // namespace
} // namespace weir::test
