#include "actors/ipfs/pins/requests.hpp"
#include "actors/store/holdings/pins.hpp"
#include "tests/actors/ipfs/ipfs_fixture.hpp"

namespace weir::test {
namespace {

struct pins_service : ipfs_fixture {
  const caller ann{owner_id{"ann"}}, bob{owner_id{"bob"}};

  ipfs::queue_fetch_request fetch_of(const cid& root) { return {{.id = next_uuid(), .owner = ann.owner, .cid = root}}; }
  pin_list pins_of(const caller& who) const { return pins_in(*records, {who.owner}).value_or({}); }
  content_state content_state_of(const result<ipfs::pin_object_view>& pin) const {
    return get<content>(pin->content).state;
  }
};

TEST_F(pins_service, answers_a_waiter_when_the_fetch_has_become_a_pin) {
  const auto queued = fetch_of(network->add("wanted"));
  const auto created = begin_request(service_ids::pins, queued, ann);
  while (all<dag_fetch>().empty())
    ASSERT_TRUE(run_once());
  const auto ended = request(ipfs::await_fetch_request{{queued.fetch.id}}, ann);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->state, fetch_state::done);
  EXPECT_EQ(pins_of(ann).size(), 1U);
  EXPECT_EQ(request(ipfs::await_fetch_request{{queued.fetch.id}}, bob).error().code, errc::not_found);
}

TEST_F(pins_service, cancels_a_waiter_whose_fetch_is_removed) {
  auto queued = fetch_of(network->add("wanted"));
  transaction_builder t; // without its event, so that the queue does not start it
  t.create(queued.fetch);
  ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, t.take()));
  const auto waiting = begin_request(service_ids::pins, ipfs::await_fetch_request{{queued.fetch.id}}, ann);
  run();
  EXPECT_FALSE(*waiting);
  EXPECT_TRUE(request(ipfs::remove_pin_request{queued.fetch.cid}, ann));
  ASSERT_TRUE(*waiting);
  EXPECT_EQ(waiting->value().error().code, errc::cancelled);
  EXPECT_EQ(request(ipfs::remove_pin_request{queued.fetch.cid}, ann).error().code, errc::not_found);
}

TEST_F(pins_service, lets_a_user_pin_the_block_of_another_only_while_it_is_public) {
  const auto root = network->add("of ann");
  ASSERT_TRUE(request(fetch_of(root), ann));
  EXPECT_EQ(request(ipfs::add_pin_request{root}, bob).error().code, errc::not_found);
  EXPECT_EQ(request(ipfs::add_public_root_request{root}, bob).error().code, errc::not_found);
  ASSERT_TRUE(request(ipfs::add_public_root_request{root}, ann));
  EXPECT_TRUE(request(ipfs::add_pin_request{root}, bob));
  EXPECT_EQ(request(ipfs::remove_public_root_request{root, ann.owner}, bob).error().code, errc::not_found);
  EXPECT_TRUE(request(ipfs::remove_public_root_request{root}, ann));
  EXPECT_TRUE(all<public_root>().empty());
}

TEST_F(pins_service, keeps_a_replaced_content_until_its_successor_is_fetched_or_deleted) {
  const auto first = request(ipfs::add_pin_object_request{{network->add("first"), "", {"private", "peer"}}}, ann);
  ASSERT_TRUE(first);
  EXPECT_EQ(all<dag_fetch>().at(0).origins, std::vector<std::string>{"peer"});
  const auto second = request(ipfs::replace_pin_object_request{{network->add("second")}, first->request_id}, ann);
  ASSERT_TRUE(second);
  EXPECT_EQ(content_state_of(first), content_state::removed);

  const auto missing = network->add("missing");
  network->blocks.erase(missing);
  EXPECT_EQ(request(ipfs::replace_pin_object_request{{missing}, second->request_id}, bob).error().code,
            errc::not_found);
  const auto third = request(ipfs::replace_pin_object_request{{missing}, second->request_id}, ann);
  ASSERT_TRUE(third);
  restart();
  EXPECT_NE(content_state_of(second), content_state::removed);
  EXPECT_TRUE(request(ipfs::remove_pin_object_request{{third->request_id}}, ann));
  EXPECT_EQ(content_state_of(second), content_state::removed);
  EXPECT_TRUE(all<replaced_content>().empty());
}

TEST_F(pins_service, finishes_a_fetch_after_a_crash_at_any_step) {
  std::size_t interrupted = 0;
  for (int messages = 0;; messages += 7) {
    const auto queued = fetch_of(network->add("block " + std::to_string(messages)));
    const auto created = begin_request(service_ids::pins, queued, ann);
    while (!records->snapshot()->get<dag_fetch>({ann.owner, queued.fetch.id}))
      ASSERT_TRUE(run_once());
    run_messages(messages);
    if (get<dag_fetch>({ann.owner, queued.fetch.id}).is_finished())
      break;
    ++interrupted;
    crash();
    start();
    EXPECT_EQ(get<dag_fetch>({ann.owner, queued.fetch.id}).state, fetch_state::done) << messages;
    EXPECT_EQ(pins_of(ann).size(), interrupted);
  }
  EXPECT_GT(interrupted, 2U);
}

TEST_F(pins_service, removes_the_pins_fetches_and_pin_objects_of_one_owner) {
  ASSERT_TRUE(request(fetch_of(network->add("pin")), ann));
  ASSERT_TRUE(request(ipfs::add_pin_object_request{{network->add("of ann")}}, ann));
  ASSERT_TRUE(request(ipfs::add_pin_object_request{{network->add("of bob")}}, bob));
  ASSERT_EQ(pins_of(ann).size(), 1U);
  const auto removed = begin_request(service_ids::pins, remove_owner_data{ann.owner});
  run();
  EXPECT_TRUE(removed->value());
  EXPECT_TRUE(pins_of(ann).empty());
  ASSERT_EQ(all<service_pin>().size(), 1U);
  ASSERT_EQ(all<dag_fetch>().size(), 1U);
  EXPECT_EQ(all<dag_fetch>()[0].owner, bob.owner);
}

} // namespace
} // namespace weir::test
