// A provider takes a proposal, and nobody ever hears its answers.
#include "tests/actors/filecoin/deals/promise_fixture.hpp"
#include "tests/support/log_lines.hpp"

#include <caf/send.hpp>

namespace weir::test {
namespace {

struct unheard_answers : promise {
  void SetUp() override {
    options.deals.start_delay = 5000;
    add_providers(7);
    auto& p = providers->all.begin()->second;
    p.price = token_amount{1}; // the first choice
    p.loses_answers = true;
    start();
    pack();
    pass(2);
    ASSERT_EQ(p.taken.size(), 1u);
    p.offline = true;
    live(2);
    theirs = first(deal_state::intended);
    ASSERT_EQ(theirs.provider, p.id);
  }
  void all_publish() {
    for (auto& d : providers->taken())
      chain->publish(d);
    live(2);
    activate_all();
    pass(chain->finality + 1);
    live(2);
  }
  deal theirs;
};

TEST_F(unheard_answers, who_came_for_the_bytes_has_taken_the_deal_and_no_other_is_paid) {
  const piece_access wanted{theirs.piece, theirs.transfer_token};
  caf::anon_send(domain_tree.piece_host, wanted);
  run();
  EXPECT_EQ(get<deal>(theirs.uuid).state, deal_state::intended) << "its answer may be on the way";
  log_lines log;
  for (int looks = 0; looks < 10; ++looks)
    advance(std::chrono::seconds{1});
  EXPECT_EQ(get<deal>(theirs.uuid).state, deal_state::proposed);
  ASSERT_TRUE(ask<hosted_piece>(domain_tree.piece_host, wanted));
  live(60);
  EXPECT_EQ(log.text().find(theirs.uuid.value + " ended as failed"), std::string::npos) << log.text();
  EXPECT_EQ(providers->taken().size(), 6u);
  EXPECT_EQ(deal_states()[deal_state::proposed], 6);
  all_publish();
  EXPECT_EQ(deal_states()[deal_state::active], 6);
}

TEST_F(unheard_answers, a_deal_that_was_given_up_on_is_followed_when_it_is_published) {
  log_lines log;
  live(60);
  EXPECT_NE(log.text().find(theirs.uuid.value + " ended as failed"), std::string::npos) << log.text();
  ASSERT_EQ(get<deal>(theirs.uuid).state, deal_state::failed);
  EXPECT_FALSE(ask<hosted_piece>(domain_tree.piece_host, piece_access{theirs.piece, theirs.transfer_token}));
  restart();
  all_publish();
  auto late = get<deal>(theirs.uuid);
  EXPECT_EQ(late.state, deal_state::active);
  EXPECT_NE(late.id, deal_id{});
  EXPECT_FALSE(late.problem.any());
  EXPECT_EQ(deal_states()[deal_state::active], 7);
}

} // namespace
} // namespace weir::test
