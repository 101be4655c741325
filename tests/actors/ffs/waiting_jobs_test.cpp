// A job whose deals need the operator's approval or more budget waits, says why, and then finishes.
#include "actors/model/deals/plan.hpp"
#include "actors/model/providers/approval.hpp"
#include "actors/model/verdict/explain.hpp"
#include "tests/actors/ffs/ffs_fixture.hpp"

namespace weir::test {
namespace {

struct waiting_jobs : ffs_fixture {
  static constexpr std::uint64_t piece_size = 1 << 20;

  void SetUp() override {
    add_providers(2);
    for (auto& [id, p] : providers->all)
      p.min_piece = piece_size;
  }
  void push_two_copies() {
    start();
    make(a);
    root = stage(a, random_bytes(1000));
    id = push(a, root, both(2)).value_or({});
    settle();
  }
  void expect_waiting(errc code, std::string_view next_step) {
    EXPECT_FALSE(is_final(job_of(a, id).state)) << job_of(a, id).err.message;
    const auto cold = entry(a, root).cold.content;
    const auto explained = explain(*records->snapshot(), cold, chain->head);
    ASSERT_TRUE(explained);
    EXPECT_NE(explained->next.find(next_step), std::string::npos) << explained->next;
    const auto why = get<content_selection>(cold).problem;
    ASSERT_EQ(why.code, code);
    const auto lines = all<ffs::log_line>();
    EXPECT_TRUE(std::ranges::any_of(
        lines, [&](const auto& line) { return line.message.find(why.message) != std::string::npos; }))
        << "the job's log lacks: " << why.message;
  }
  void expect_done() {
    live(4);
    settle();
    EXPECT_EQ(job_of(a, id).state, job_state::done);
    EXPECT_FALSE(job_of(a, id).err.any()) << job_of(a, id).err.message;
    EXPECT_EQ(deal_states(), (std::map<deal_state, int>{{deal_state::active, 2}}));
    EXPECT_FALSE(all<piece>().at(0).problem.any());
    EXPECT_FALSE(all<content_selection>().at(0).problem.any());
  }

  cid root;
  ffs::job_id id;
};

TEST_F(waiting_jobs, a_mostly_empty_piece_waits_for_approval_across_a_restart) {
  options.pieces.follow_asks = options.pieces.approve_padding = true;
  push_two_copies();
  expect_waiting(errc::needs_approval, "weir piece approve");
  restart();
  pass(300);
  expect_waiting(errc::needs_approval, "weir piece approve");
  EXPECT_TRUE(all<deal>().empty());
  EXPECT_EQ(all<piece>().at(0).problem.code, errc::needs_approval) << "the operator sees it";
  auto approval = approve_piece(*records->snapshot(), all<piece>().at(0).cid);
  ASSERT_TRUE(approval);
  ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, approval->take()));
  expect_done();
}

TEST_F(waiting_jobs, the_second_copy_waits_for_the_next_period_of_the_budget) {
  const auto duration = static_cast<std::uint64_t>(both().cold.deal_min_duration);
  const auto one_deal = price_per_epoch(token_amount{1'000'000}, piece_size) * token_amount{duration};
  options.deals.budget = {one_deal, 1000};
  push_two_copies();
  EXPECT_EQ(deal_states(), (std::map<deal_state, int>{{deal_state::active, 1}}));
  expect_waiting(errc::over_budget, "--budget");
  pass(1100);
  expect_done();
}

} // namespace
} // namespace weir::test
