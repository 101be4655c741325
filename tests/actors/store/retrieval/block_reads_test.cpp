// Steps that run on the retriever's thread, the retrieval queue behind them, and the search for a block's holder.
#include "actors/store/retrieval/block_search.hpp"
#include "actors/store/retrieval/retrieval_queue.hpp"
#include "messages/actors/block_reads.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/actors/support/domain_fixture.hpp"

#include <caf/send.hpp>

namespace weir::test {
namespace {

cid leaf_cid(std::string_view text) {
  return *cid_of({}, as_bytes(text));
}

struct queued_retrievals : testing::Test {
  void request(const std::string& text) {
    queue.request(
        leaf_cid(text), [this](const retrieval_queue::callback& done) { started.push_back(done); },
        [this](const result<bytes>& block) {
          answers.emplace_back(block ? as_text(*block) : to_string(block.error().code));
        });
  }
  void finish(std::size_t index, const result<bytes>& block) {
    const auto done = started.at(index);
    done(block);
  }

  retrieval_queue queue{{.active = 1, .requests = 3}};
  std::vector<retrieval_queue::callback> started;
  std::vector<std::string> answers;
};

TEST_F(queued_retrievals, are_merged_limited_and_cached) {
  for (const auto* text : {"a", "b", "a", "c"})
    request(text);
  ASSERT_EQ(started.size(), 1u);
  finish(0, to_bytes(as_bytes("a")));
  ASSERT_EQ(started.size(), 2u);
  request("a");
  finish(1, fail(errc::unreachable));
  EXPECT_EQ(answers, (std::vector<std::string>{"overloaded", "a", "a", "a", "unreachable"}));
  request("b");
  EXPECT_EQ(started.size(), 3u) << "a failure is not cached";
}

struct block_reads : domain_fixture {
  content add_folder(const char* owner, const std::vector<std::string>& files) {
    const auto id = *ask<upload_id>(domain_tree.content, open_upload{owner_id{owner}, "folder", {}, 2, false});
    for (const auto& text : files) {
      const auto file = ask<file_ticket>(domain_tree.content, open_file{id, "in/" + text + "/file"})->file;
      EXPECT_TRUE(tell(domain_tree.content, write_file{id, file, std::make_shared<bytes>(to_bytes(as_bytes(text)))}));
      EXPECT_TRUE(ask<imported_file>(domain_tree.content, close_file{id, file, false}));
    }
    return *ask<content>(domain_tree.content, atom::commit_v, id);
  }
  block_reader_actor reader() { return domain_tree.retriever; }
  static run_read_step step(std::function<status(block_source&)> work, read_from from = read_from::local_or_provider) {
    return {std::move(work), from, std::make_shared<read_session>()};
  }
  bool holds(const char* owner, const std::string& text) {
    block_search search{records, {owner_id{owner}, {}, false}, leaf_cid(text)};
    EXPECT_TRUE(ask<nothing>(reader(), step([&](block_source& source) { return search.run(source); })));
    return search.found().has_value();
  }
  void expect_own_blocks_only() {
    EXPECT_TRUE(holds("alice", "hers"));
    EXPECT_TRUE(holds("bob", "his"));
    EXPECT_TRUE(holds("alice", "shared"));
    EXPECT_TRUE(holds("bob", "shared"));
    EXPECT_FALSE(holds("alice", "his"));
    EXPECT_FALSE(holds("bob", "hers"));
    EXPECT_FALSE(holds("carol", "shared"));
  }
};

TEST_F(block_reads, an_owner_holds_its_own_blocks_whether_loose_packed_or_offloaded) {
  add_providers(2);
  start();
  const auto hers = add_folder("alice", {"hers", "shared"}), his = add_folder("bob", {"his", "shared"});
  expect_own_blocks_only();
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_EQ(all<piece>().size(), 1u);
  expect_own_blocks_only();
  for (const auto& id : {hers.id, his.id})
    ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, id}));
  run();
  expect_own_blocks_only();
  ASSERT_TRUE(ask<content>(domain_tree.content, remove_content{{}, hers.id}));
  EXPECT_FALSE(holds("alice", "hers"));
  EXPECT_FALSE(holds("bob", "hers"));
  EXPECT_TRUE(holds("bob", "shared"));
}

TEST_F(block_reads, readers_of_one_offloaded_block_share_one_retrieval) {
  add_providers(2);
  start();
  const auto stored = add_folder("alice", {"text"});
  ASSERT_TRUE(close_global());
  settle();
  ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, stored.id}));
  run();
  providers->ranges = 0;
  int successes = 0;
  const auto read = [&](block_source& source) -> status {
    WEIR_TRY(const auto block, source.get(leaf_cid("text")));
    successes += as_text(block) == "text" ? 1 : 0;
    return {};
  };
  for (int i = 0; i < 5; ++i)
    caf::anon_send(reader(), step(read));
  run();
  EXPECT_EQ(successes, 5);
  EXPECT_EQ(providers->ranges, 1);
  EXPECT_EQ(ask<nothing>(reader(), step(read, read_from::local)).error().code, errc::not_found);
}

} // namespace
} // namespace weir::test
