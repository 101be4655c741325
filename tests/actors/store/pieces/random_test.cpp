// Contents are added, removed, offloaded, brought back, added again and promised more copies at random, while deals
// are renewed and slashed, files of pieces get lost and the process dies. After each step: whatever is wanted can be
// read as long as somebody has it, and no piece has more deals than it needs. In the end everything is safe.
//
// WEIR_OPERATIONS says how many steps, WEIR_SEED from which seed.
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <cstdlib>

namespace weir::test {
namespace {

long setting_from(const char* name, long otherwise) {
  auto text = std::getenv(name);
  return text ? std::atol(text) : otherwise;
}

struct pieces_random : domain_fixture {
  struct kept {
    content_id id;
    std::size_t data;
  };
  std::vector<bytes> data;
  std::vector<kept> living;
  std::string steps; ///< the last ones, for people

  void SetUp() override {
    chain->balance = *token_amount::parse_fil("1000000 FIL");
    options.deals.duration = 200'000;
    dice.seed(static_cast<std::uint64_t>(setting_from("WEIR_SEED", 1)));
    if (pick(2) == 0)
      options.pieces.max_piece = 2 << 20; // a large content is split
    add_providers(14);
    start();
    for (auto size : {3'000, 20'000, 150'000, 300'000, 900'000, 2'500'000})
      data.push_back(random_bytes(static_cast<std::size_t>(size)));
  }

  std::size_t pick(std::size_t of) { return dice() % of; }
  kept& anyone() { return living[pick(living.size())]; }

  void add() {
    if (living.size() >= 12)
      return;
    auto which = pick(data.size() + 3);
    if (which >= data.size()) { // else the same bytes again
      which = data.size();
      data.push_back(random_bytes(1'000 + pick(900'000)));
    }
    auto made = upload("content", data[which], {}, 2 + static_cast<std::uint32_t>(pick(5)));
    living.push_back({made.id, which});
  }
  void renew() {
    epoch next = no_epoch;
    for (auto& d : all<deal>())
      if (d.state == deal_state::active && (next == no_epoch || d.end < next))
        next = d.end;
    if (next != no_epoch && next - options.deals.renew_before > chain->head)
      pass(next - options.deals.renew_before - chain->head);
    live(2);
  }
  /// Of one that providers have.
  void lose_a_file() {
    for (auto& p : all<piece>())
      if (p.local && p.state == piece_state::placed && pick(2) == 0) {
        fell();
        std::filesystem::remove(providers->piece_folder / (p.cid.text() + ".piece"));
        start();
        return;
      }
  }
  void die() {
    run_messages(static_cast<int>(pick(200)));
    crash();
    start();
  }

  void step() {
    auto is = [this](const char* name) { steps = (steps + " " + name).substr(steps.size() > 400 ? 20 : 0); };
    auto what = pick(living.empty() ? 1 : 14);
    if (what < 2)
      is("add"), add();
    else if (what == 2)
      is("close"), (void)close_global();
    else if (what < 6)
      is("settle"), (void)close_global(), settle();
    else if (what == 6)
      is("offload"), (void)ask<content>(domain_tree.content, offload_content{{}, anyone().id});
    else if (what == 7)
      is("restore"), (void)ask<content>(domain_tree.content, restore_content{{}, anyone().id});
    else if (what == 8) {
      is("remove");
      auto& gone = anyone();
      EXPECT_TRUE(ask<content>(domain_tree.content, remove_content{{}, gone.id}));
      std::swap(gone, living.back());
      living.pop_back();
    } else if (what == 9)
      is("copies"), (void)ask<content>(domain_tree.content,
                                       change_content{{}, anyone().id, 2 + static_cast<std::uint32_t>(pick(6)), {}});
    else if (what == 10)
      is("slash"), slash_one(), live(1);
    else if (what == 11)
      is("renew"), renew();
    else if (what == 12)
      is("lose"), lose_a_file();
    else
      is("die"), die();
    run();
  }

  void expect_all_readable() {
    for (auto& one : living) {
      auto got = read_all(one.id, read_from::local_or_provider);
      ASSERT_TRUE(got) << to_string(got.error()) << " " << to_string(get<content>(one.id).state) << steps;
      ASSERT_TRUE(*got == data[one.data]) << steps;
    }
  }
  /// Those near their end have successors.
  void expect_no_deals_too_many() {
    auto state = records->snapshot();
    for (auto& p : all<piece>()) {
      auto deals = *deals_of_piece(*state, p.cid);
      std::erase_if(deals, [&](const deal& d) { return d.end - options.deals.renew_before <= chain->head; });
      std::erase_if(deals, [](const deal& d) { return !is_good(d.state); });
      std::set<address> of;
      for (auto& d : deals)
        of.insert(d.provider);
      ASSERT_EQ(of.size(), deals.size()) << p.cid.text() << steps;
    }
  }
  void expect_all_safe() {
    for (int i = 0; i < 4; ++i) {
      (void)close_global();
      pass(300); // providers are asked again
      settle();
    }
    for (auto& one : living)
      ASSERT_EQ(get<content>(one.id).state, content_state::active) << one.id.value << steps;
  }
};

TEST_F(pieces_random, what_is_wanted_is_kept_whatever_happens) {
  const auto count = setting_from("WEIR_OPERATIONS", 60);
  for (long i = 1; i <= count && !HasFatalFailure(); ++i) {
    step();
    expect_all_readable();
    expect_no_deals_too_many();
    if (i % 30 == 0)
      expect_all_safe();
  }
}

} // namespace
} // namespace weir::test
