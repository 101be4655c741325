// What readers are told when the node is busy, and folders whose blocks only
// providers have.
#include "actors/store/retrieval/read_ahead.hpp"
#include "messages/actors/attributes.hpp"
#include "storage/filecoin/address_text.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <caf/event_based_actor.hpp>

namespace weir::test {
namespace {

struct reading : domain_fixture {
  result<read_ticket> open(const open_read& wanted) { return ask<read_ticket>(domain_tree.retriever, wanted); }
  void put(const upload_id& id, const std::string& path, const bytes& data) {
    auto file = ask<file_ticket>(domain_tree.content, open_file{id, path});
    ASSERT_TRUE(tell(domain_tree.content, write_file{id, file->file, std::make_shared<bytes>(data)}));
    ASSERT_TRUE(ask<imported_file>(domain_tree.content, close_file{id, file->file, false}));
  }
};

TEST_F(reading, too_many_at_once_are_told_so_whatever_they_read) {
  options.contents.reads = 1;
  start();
  auto c = upload("x", random_bytes(1000));
  open_read by_id{{}, c.id, {}, read_from::local}, by_root{{}, {}, {}, read_from::local, c.cid};
  auto first = open(by_root);
  ASSERT_TRUE(first);
  EXPECT_EQ(open(by_id).error().code, errc::overloaded);
  EXPECT_EQ(open(by_root).error().code, errc::overloaded) << "it is here";
  caf::anon_send(domain_tree.retriever, close_read{first->read});
  run();
  EXPECT_TRUE(open(by_root));
}

TEST_F(reading, who_lets_reads_stand_still_keeps_nobody_else_from_reading) {
  options.contents.reads = 8;
  start();
  open_read hers{{}, upload("hers", random_bytes(1000), {}, 6, owner_id{"alice"}).id, {}, read_from::local};
  open_read his{{}, upload("his", random_bytes(1000), {}, 6, owner_id{"bob"}).id, {}, read_from::local};
  std::vector<std::uint64_t> still;
  for (auto t = open(hers); t; t = open(hers))
    still.push_back(t->read);
  ASSERT_EQ(still.size(), 4u) << "as many as are left for others";
  EXPECT_TRUE(open(his));
  EXPECT_TRUE(open(his));
  advance(std::chrono::seconds{3});
  auto has_place = [&](std::uint64_t read) {
    return ask<std::vector<file_attributes>>(domain_tree.retriever, read_attributes{read, {}}).ok();
  };
  EXPECT_TRUE(has_place(still[0]));
  EXPECT_TRUE(open(hers)) << "in the place of one that stands still";
  EXPECT_FALSE(has_place(still[1]));
  for (int i = 0; i < 3; ++i)
    EXPECT_TRUE(open(his)) << "who has less gets a place from who has more";
  EXPECT_TRUE(has_place(still[0])) << "it is being read";
}

TEST_F(reading, a_folder_that_only_providers_have_is_listed_without_its_files) {
  add_providers(2);
  start();
  auto id = *ask<upload_id>(domain_tree.content, open_upload{owner_id{"local"}, "folder", {}, 2, false});
  for (int i = 10; i < 15; ++i)
    put(id, std::to_string(i), random_bytes(1000 * static_cast<std::size_t>(i)));
  auto c = ask<content>(domain_tree.content, atom::commit_v, id);
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, c->id}));
  run();
  providers->ranges = 0; // the offload ran a retrieval check
  auto folder = open({{}, c->id, {}, read_from::local_or_provider});
  ASSERT_TRUE(folder);
  auto entries = ask<std::vector<directory_entry>>(domain_tree.retriever, list_folder{folder->read, {}, 100});
  ASSERT_EQ(entries->size(), 5u);
  for (auto& e : *entries)
    EXPECT_EQ(e.size, 1000 * std::stoul(e.name));
  EXPECT_EQ(providers->ranges, 1) << "the folder itself";
}

struct offloaded_files : reading {
  static constexpr int count = 100; ///< too few for the cache of large folders

  void SetUp() override {
    reading::SetUp();
    add_providers(2);
    start();
    const auto id = *ask<upload_id>(domain_tree.content, open_upload{owner_id{"local"}, "folder", {}, 2, false});
    for (int i = 0; i < count; ++i)
      put(id, name_of(i), data_of(i));
    folder = ask<content>(domain_tree.content, atom::commit_v, id)->id;
    ASSERT_TRUE(close_global());
    settle();
    ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, folder}));
    run();
    providers->ranges = 0;
  }

  static std::string name_of(int i) { return std::to_string(1000 + i); }
  static bytes data_of(int i) { return bytes(4096, static_cast<std::uint8_t>(i)); }

  result<bytes> read_file(int i, read_from from = read_from::local_or_provider) {
    return read_all(folder, from, name_of(i));
  }

  content_id folder;
};

TEST_F(offloaded_files, neighbours_share_a_request_and_their_folder_is_fetched_once) {
  for (int i = 0; i < count; ++i)
    ASSERT_EQ(read_file(i).value_or({}), data_of(i)) << i;
  EXPECT_LE(providers->ranges, 20);
  for (auto& [id, provider] : providers->all)
    provider.offline = true;
  EXPECT_FALSE(read_file(count - 1, read_from::provider)) << "a read that names its source goes to a provider";
}

TEST_F(offloaded_files, wrong_bytes_that_were_read_ahead_are_fetched_from_another_provider) {
  int next = 0;
  for (; providers->ranges < static_cast<int>(range_read_ahead::min_run); ++next)
    ASSERT_TRUE(read_file(next));
  const auto used = events(event_kind::retrieval_done).back().subject;
  for (auto& [id, provider] : providers->all)
    provider.lies = filecoin::to_text(id) == used;
  for (; next < count; ++next)
    ASSERT_EQ(read_file(next).value_or({}), data_of(next)) << next;
  EXPECT_FALSE(events(event_kind::retrieval_failed).empty());
}

/// A piece whose requests the test answers.
struct provider_read_ahead : ::testing::Test {
  static constexpr std::uint32_t block = 4096;

  void request(std::uint64_t number) {
    ahead.fetch({{}, {}, number * block, block}, [this, number](const result<chunk>& data) {
      outcomes[number] = !data                                       ? data.error().code
                         : **data == bytes_at(number * block, block) ? errc::none
                                                                     : errc::corrupt;
    });
  }
  static bytes bytes_at(std::uint64_t offset, std::uint32_t length) {
    bytes data(length);
    for (auto& each : data)
      each = static_cast<std::uint8_t>(offset++ % 251);
    return data;
  }
  void answer_all() {
    for (const auto& [range, done] : std::exchange(pending, {}))
      done(chunk{std::make_shared<const bytes>(bytes_at(range.offset, range.length))});
  }
  /// Afterwards the request for block 16 is the first that reads ahead.
  void begin_run() {
    for (std::uint64_t number = 0; number < range_read_ahead::min_run; ++number)
      request(number);
    answer_all();
  }

  std::uint64_t piece_size = 1 << 30;
  std::vector<std::pair<fetch_range, range_read_ahead::callback>> pending;
  std::vector<std::function<void()>> expiries;
  std::map<std::uint64_t, errc> outcomes;
  range_read_ahead ahead{{[this](const fetch_range& range, const auto& done) { pending.emplace_back(range, done); },
                          [this](const cid&) { return piece_size; }, [](const auto& work) { work(); },
                          [this](const auto& expire) { expiries.push_back(expire); }}};
};

TEST_F(provider_read_ahead, scattered_and_repeated_requests_fetch_nothing_extra) {
  for (std::uint64_t i = 0; i < 50; ++i) {
    request(i * 1000);
    request(7);
  }
  ASSERT_EQ(pending.size(), 100U);
  for (const auto& [range, done] : pending)
    EXPECT_EQ(range.length, block);
}

TEST_F(provider_read_ahead, more_runs_than_windows_do_not_evict_each_other) {
  constexpr std::uint64_t runs = range_read_ahead::max_windows + 4, blocks = 200;
  std::uint64_t requests = 0, fetched = 0;
  for (std::uint64_t number = 0; number < blocks; ++number)
    for (std::uint64_t run = 0; run < runs; ++run) {
      request(run * 10'000 + number);
      requests += pending.size();
      for (const auto& [range, done] : pending)
        fetched += range.length;
      ASSERT_LE(fetched, 5 * runs * blocks * block);
      answer_all();
    }
  EXPECT_LT(requests, runs * blocks / 2);
  EXPECT_EQ(std::ranges::count(outcomes, errc::none, [](const auto& each) { return each.second; }), runs * blocks);
}

TEST_F(provider_read_ahead, parallel_requests_share_a_range_that_ends_with_the_piece_and_expires) {
  piece_size = 20 * block;
  begin_run();
  for (const auto number : {16U, 18U, 17U})
    request(number);
  ASSERT_EQ(pending.size(), 1U);
  EXPECT_EQ(pending[0].first.length, 4 * block);
  answer_all();
  for (const auto number : {16U, 17U, 18U})
    EXPECT_EQ(outcomes.at(number), errc::none);
  expiries.at(0)();
  request(19);
  EXPECT_EQ(pending.size(), 1U);
}

TEST_F(provider_read_ahead, a_refused_range_is_requested_block_by_block_but_a_timeout_is_final) {
  for (const auto code : {errc::protocol, errc::timeout}) {
    begin_run();
    request(16);
    request(17);
    ASSERT_EQ(pending.size(), 1U);
    std::exchange(pending, {})[0].second(fail(code));
    EXPECT_EQ(pending.size(), code == errc::timeout ? 0U : 2U);
    answer_all();
    for (const auto number : {16U, 17U})
      EXPECT_EQ(outcomes.at(number), code == errc::timeout ? code : errc::none);
  }
}

TEST_F(reading, a_long_list_holds_up_no_other_read) {
  start();
  auto id = *ask<upload_id>(domain_tree.content, open_upload{owner_id{"local"}, "folder", {}, 2, false});
  constexpr std::size_t count = 600;
  for (std::size_t i = 0; i < count; ++i)
    ASSERT_TRUE(tell(domain_tree.content, add_symlink{id, "link " + std::to_string(i), "target"}));
  auto c = ask<content>(domain_tree.content, atom::commit_v, id);
  auto folder = open({{}, c->id, {}, read_from::local});
  ASSERT_TRUE(folder);
  std::vector<std::string> answers;
  sys.spawn([&, read = folder->read](caf::event_based_actor* who) {
    who->request(domain_tree.retriever, caf::infinite, list_folder{read, {}, 10'000})
        .then([&](const std::vector<directory_entry>& all) { answers.push_back(std::to_string(all.size())); });
    who->request(domain_tree.retriever, caf::infinite, open_read{{}, c->id, "link 7", read_from::local})
        .then([&](const read_ticket& t) { answers.push_back(t.entry.name); });
  });
  run();
  EXPECT_EQ(answers, (std::vector<std::string>{"link 7", std::to_string(count)}));
}

} // namespace
} // namespace weir::test
