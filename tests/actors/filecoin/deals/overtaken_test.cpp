// The deal maker while something else happens: what it plans for is gone, or whom it asks dies.
#include "actors/model/deals/requests.hpp"
#include "actors/model/wallet/requests.hpp"
#include "tests/actors/ffs/ffs_fixture.hpp"
#include "tests/actors/support/bucket_requests.hpp"

#include <caf/send.hpp>

namespace weir::test {
namespace {

/// Escrow takes its time to be filled.
struct slow_money : ffs_fixture {
  void SetUp() override {
    ffs_fixture::SetUp();
    chain->slow = true;
  }
  void money_comes() {
    ASSERT_EQ(chain->pool.size(), 1u) << "no plan waits for it";
    chain->slow = false;
    chain->execute();
    live(15);
  }
};

TEST_F(slow_money, a_piece_that_nobody_wants_any_more_gets_no_deals) {
  auto c = upload("gone", random_bytes(100'000), {}, 2);
  ASSERT_TRUE(close_global());
  live(2);
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, c.id}));
  money_comes();
  EXPECT_TRUE(all<deal>().empty());
  EXPECT_TRUE(providers->taken().empty());
}

TEST_F(slow_money, a_cancelled_job_leaves_no_proposals) {
  auto job = push(a, stage(a, random_bytes(100'000)), both());
  live(2);
  ASSERT_TRUE(ask<ffs::job>(gate_of(a), ffs::cancel_job{a, *job}));
  money_comes();
  EXPECT_TRUE(all<deal>().empty());
  EXPECT_TRUE(providers->taken().empty());
}

/// Downloads of whole pieces end when the test asks for an empty range, and fail.
struct hanging_download : domain_fixture {
  fetcher_actor hanging;
  std::vector<caf::typed_response_promise<chunk>> held;

  void dress(tree_parts& parts) override {
    hanging = sys.spawn([this](fetcher_actor::pointer me) -> fetcher_actor::behavior_type {
      return {
          [this, me](const fetch_range& range) -> caf::result<chunk> {
            if (range.retries_if_busy)
              return held.emplace_back(me->make_response_promise<chunk>());
            if (range.length == 0)
              for (auto& download : std::exchange(held, {}))
                download.deliver(to_caf(fail(errc::unreachable, "It does not answer.")));
            return to_caf(fail(errc::unreachable));
          },
      };
    });
    parts.fetcher = hanging;
  }
  void undress() override {
    held.clear();
    stop(hanging);
    hanging = fetcher_actor{};
  }
  void downloads_fail() {
    while (!held.empty())
      EXPECT_FALSE(ask<chunk>(hanging, fetch_range{}));
  }
};

TEST_F(hanging_download, that_fails_while_another_plan_waits_for_money_leads_to_no_second_deal) {
  add_providers(4);
  start();
  auto data = random_bytes(100'000);
  auto c = upload("kept", data, {}, 2);
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_EQ(deal_states()[deal_state::active], 2);
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c.id, true}))
      << "forced: this fetcher fails every check";
  slash_one();
  live(1);
  ASSERT_EQ(held.size(), 1u) << "the piece is fetched back for a new deal";

  chain->slow = true;
  upload("again", data, {}, 2);
  ASSERT_TRUE(close_global());
  live(1);
  ASSERT_EQ(chain->pool.size(), 1u) << "the piece is here, and its new deal is being paid for";
  downloads_fail();
  live(15);
  chain->slow = false;
  chain->execute();
  live(15);
  EXPECT_EQ(providers->taken().size(), 3u);
}

struct dying_sibling : domain_fixture {
  template <class Handle>
  void die(const Handle& who) {
    caf::anon_send_exit(caf::actor_cast<caf::actor>(who), caf::exit_reason::kill);
  }
  /// Another bucket each time, and a death after so many messages of its way.
  template <class Handle>
  void lives_through(const Handle& who) {
    for (int messages = 0; messages < 120; messages += 7) {
      auto c = upload("kept", random_bytes(20'000), {}, 2);
      begin_close(*this, close_bucket{{}, open_bucket(), {}});
      run_messages(messages);
      die(who);
      run();
      advance(std::chrono::minutes{61}); // an answer that it had begun is waited for
      live(15);
      settle();
      EXPECT_EQ(get<content>(c.id).state, content_state::active) << "after " << messages << " messages";
    }
    EXPECT_EQ(deal_states()[deal_state::failed], 0) << "a provider was blamed";
  }
  bucket_id open_bucket() const {
    for (auto& b : all<bucket>())
      if (b.global() && b.ready == bucket_ready::open)
        return b.id;
    return {};
  }
  void SetUp() override {
    add_providers(4);
    start();
  }
};

TEST_F(dying_sibling, the_wallet) {
  lives_through(domain_tree.directory->handle_of(service_ids::wallet));
}
TEST_F(dying_sibling, the_selector) {
  lives_through(domain_tree.directory->handle_of(service_ids::miner_selector));
}

} // namespace
} // namespace weir::test
