// The doubts that each rule tolerates, for every combination of evidence.
#include "actors/model/grade/copy_grade.hpp"

#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/model/warm/pull_sources.hpp"
#include "tests/actors/filecoin/warm/warm_fixture.hpp"

#include <functional>

namespace weir::test {
namespace {

struct copy_grades : warm_fixture {
  struct evidence {
    std::string name;
    std::function<void(deal&)> apply;
  };

  std::vector<evidence> all{
      {"written-off", [](deal& d) { d.written_off = true; }},
      {"failed-once",
       [](deal& d) {
         d.check_problem = {errc::unreachable, "No answer."};
       }},
      {"failed-again",
       [](deal& d) {
         d.check_problem = {errc::unreachable, "No answer."};
         d.check_failed_for = 120;
       }},
      {"failed-range",
       [](deal& d) {
         d.failed_ranges.push_back({0, 100});
       }},
      {"faulty", [](deal& d) { d.faulty_since = epoch{5}; }},
      {"shared-operator", [](deal& d) { d.same_operator_as = warm_address(9); }},
      {"unpaid", [](deal& d) { d.warm.unpaid = true; }},
      {"unchecked", [](deal& d) { d.checked_at = no_epoch; }},
      {"old-check", [this](deal& d) { d.checked_at = now - max_check_age - 1; }},
      {"unread", [this](deal& d) { d.warm.proven_at = now - 3 * epochs_per_day; }},
      {"missing", [this](deal& d) { d.missing_since = now; }},
  };

  /// Returns the evidence with which the copy still counts. Several kinds together must count only if each does.
  std::string tolerated_by(const std::function<bool(const deal&)>& counts) {
    const auto sound = add_copy(1);
    const auto with = [&](unsigned bits) {
      auto d = sound;
      for (std::size_t i = 0; i < all.size(); ++i)
        if (((bits >> i) & 1U) != 0)
          all[i].apply(d);
      return d;
    };
    std::string names;
    unsigned tolerated = 0;
    for (std::size_t i = 0; i < all.size(); ++i)
      if (counts(with(1U << i))) {
        tolerated |= 1U << i;
        names += (names.empty() ? "" : " ") + all[i].name;
      }
    for (unsigned bits = 0; bits < 1U << all.size(); bits += step)
      EXPECT_EQ(counts(with(bits)), (bits | tolerated) == tolerated) << bits;
    return names;
  }

  unsigned step = 1;
};

TEST_F(copy_grades, the_gate_tolerates_nothing_and_asks_for_a_check_where_that_is_all_that_is_missing) {
  step = 37; // each combination is a commit
  const auto confirm = [this](const deal& d) {
    save(d);
    return *confirmed_copies(env(), *store->snapshot(), held.cid, {});
  };
  EXPECT_EQ(tolerated_by([&](const deal& d) { return confirm(d).has_enough && confirm(d).to_check.empty(); }), "");
  EXPECT_EQ(tolerated_by([&](const deal& d) { return confirm(d).has_enough; }), "unchecked old-check");
}

TEST_F(copy_grades, the_verdict_waits_for_the_check_after_a_failed_read) {
  EXPECT_EQ(tolerated_by([this](const deal& d) {
              return count_holders({&d, 1}, now, tolerated_by_verdict) == 1;
            }),
            "failed-range unchecked old-check missing");
  EXPECT_EQ(tolerated_by([](const deal& d) {
              return tally({&d, 1}).sound == 1;
            }),
            "failed-range unchecked old-check unread missing");
}

TEST_F(copy_grades, a_repair_needs_more_than_a_first_failure_or_old_evidence) {
  EXPECT_EQ(tolerated_by([this](const deal& d) {
              return repair::count_copies({&d, 1}, now).readable == 1;
            }),
            "failed-once failed-range shared-operator unchecked old-check unread missing");
}

TEST_F(copy_grades, a_pull_uses_any_copy_that_has_not_failed_its_check) {
  EXPECT_EQ(tolerated_by([](const deal& d) {
              return !warm::pull_sources({&d, 1}).empty();
            }),
            "written-off failed-range faulty shared-operator unpaid unchecked old-check unread missing");
}

TEST_F(copy_grades, reuse_tolerates_only_old_evidence) {
  step = 37; // each combination is a commit
  held.encrypted = true;
  const auto can_reuse = [&](const deal& d) {
    save(d);
    return can_build_on(*store->snapshot(), held, held.providers, held.cipher.seed, false).value_or(false);
  };
  EXPECT_EQ(tolerated_by(can_reuse), "unchecked old-check unread");
}

TEST_F(copy_grades, a_copy_counts_from_its_stage_until_its_end) {
  auto d = add_copy(1, deal_state::activated);
  EXPECT_TRUE(grade(d, now).counts(copy_stage::activated, doubt::unchecked));
  EXPECT_FALSE(grade(d, now).counts(copy_stage::active, doubt::unchecked));
  d.end = now;
  EXPECT_EQ(grade(d, now).doubts, doubt::unchecked | doubt::terminated | doubt::expired);
  d.state = deal_state::slashed;
  EXPECT_FALSE(grade(d, now).is_kept());
}

} // namespace
} // namespace weir::test
