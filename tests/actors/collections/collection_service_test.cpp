// The collections service on a whole node.
#include "actors/collections/entries.hpp"
#include "actors/collections/requests.hpp"
#include "actors/collections/version_requests.hpp"
#include "actors/model/collections/tables.hpp"
#include "actors/model/ipfs/tables.hpp"
#include "tests/actors/support/service_fixture.hpp"

namespace weir::collections {
namespace {

using namespace std::chrono_literals;

struct collections_service : test::service_fixture {
  const caller ann{owner_id{"ann"}}, bob{owner_id{"bob"}};
  collection_id photos;
  content file;

  void SetUp() override {
    start();
    photos = request(create_request{"photos"}, ann)->id;
    file = upload("file", random_bytes(10), {}, 6, ann.owner);
  }

  entry_request at(const std::string& path) const { return {{photos.value}, path}; }
  link_many_request links(const std::string& prefix, int count) const {
    link_many_request many{{photos.value}};
    for (int i = 0; i < count; ++i)
      many.entries.push_back({prefix + std::to_string(i), file.id});
    return many;
  }
  std::vector<std::string> paths() const {
    std::vector<std::string> found;
    for (const auto& entry : all<collection_entry>())
      found.push_back(entry.path);
    return found;
  }
  void write(transaction_builder t) { ASSERT_TRUE(records->commit(t.take(), {})); }
  bool has_upload(const multipart_upload& begun) const {
    return get_upload(*records, begun.collection, begun.path, begun.id).ok();
  }
};

/// Two versions of a file in different pieces. The newer one is offloaded, and was last checked three hours ago.
struct offloaded_successor : test::service_fixture {
  cid newer_piece;

  void SetUp() override {
    add_providers(2);
    start();
    ASSERT_TRUE(request(create_request{.name = "home", .policy = {.versions = true}}));
    content newer;
    for (int i = 0; i < 2; ++i) {
      newer = upload("letter", random_bytes(300'000), {}, 2);
      ASSERT_TRUE(request(link_request{{{"home"}, "letter"}, newer.id, true}));
      ASSERT_TRUE(close_global());
      settle();
    }
    ASSERT_TRUE(ask<content>(domain_tree.content, offload_content{{}, newer.id}));
    newer_piece = get<placement>({newer.id, 0}).piece;
    pass(epochs_per_day / 8);
  }
  std::size_t old_versions_after_pruning() {
    change_request change{{"home"}};
    change.policy.keep_last = 1;
    EXPECT_TRUE(request(change));
    EXPECT_TRUE(request(prune_request{{"home"}}));
    return all<entry_version>().size();
  }
};

TEST_F(offloaded_successor, replaces_the_old_version_after_a_new_check) {
  EXPECT_EQ(old_versions_after_pruning(), 0U);
}

TEST_F(offloaded_successor, does_not_replace_the_old_version_if_its_providers_have_lost_it_since) {
  for (auto& [id, p] : providers->all)
    p.pieces.erase(newer_piece);
  EXPECT_EQ(old_versions_after_pruning(), 1U);
}

TEST_F(collections_service, hides_the_collections_and_contents_of_other_owners) {
  EXPECT_EQ(request(create_request{"photos"}, ann).error().code, errc::already_exists);
  const auto own = request(create_request{"photos"}, bob);
  ASSERT_TRUE(own);
  ASSERT_TRUE(request(link_request{at("a"), file.id}, ann));
  EXPECT_EQ(request(remove_request{{photos.value}, true}, bob).error().code, errc::not_found);
  EXPECT_EQ(request(link_request{{{"photos"}, "a"}, file.id}, bob).error().code, errc::not_found);
  EXPECT_EQ(request(copy_one_request{{{"photos"}, "a"}, {}, photos.value, "a"}, bob).error().code, errc::not_found);
  EXPECT_EQ(get<collection>(own->id).entries, 0U);
}

TEST_F(collections_service, commits_concurrent_edits_together_and_keeps_their_errors_apart) {
  const auto before = records->head();
  std::vector<outcome_of<link_request>> outcomes;
  for (const auto* path : {"a", "b", "a", "c", "d", "e"})
    outcomes.push_back(begin_request(service_ids::collections, link_request{at(path), file.id}, ann));
  run();
  EXPECT_EQ(std::ranges::count_if(outcomes, [](const auto& outcome) { return outcome->value().ok(); }), 5);
  EXPECT_EQ(paths(), (std::vector<std::string>{"a", "b", "c", "d", "e"}));
  EXPECT_LE(records->head().value - before.value, 2U);
}

TEST_F(collections_service, refuses_an_edit_whose_credential_has_ended) {
  auto revoked = ann;
  revoked.token_hash = "no such token";
  EXPECT_EQ(request(link_request{at("a"), file.id}, revoked).error().code, errc::unauthenticated);
  EXPECT_TRUE(paths().empty());
}

TEST_F(collections_service, links_many_contents_or_none) {
  ASSERT_TRUE(request(link_request{at("x2"), file.id}, ann));
  EXPECT_EQ(request(links("x", 3), ann).error().code, errc::already_exists);
  EXPECT_EQ(paths(), std::vector<std::string>{"x2"});
}

TEST_F(collections_service, lets_an_upload_only_key_add_an_entry_but_not_replace_one) {
  auto camera = ann;
  camera.scopes = upload_scope;
  const link_upload_request link{{at("a"), file.id, true}};
  EXPECT_TRUE(request(link, camera)->owns_content);
  EXPECT_EQ(request(link, camera).error().code, errc::already_exists);
  EXPECT_TRUE(request(link, ann));
}

TEST_F(collections_service, copies_and_removes_only_when_the_conditions_hold) {
  const auto etag = request(link_request{at("a"), file.id}, ann)->etag;
  EXPECT_EQ(request(copy_one_request{at("b"), {}, {}, "a", "other"}, ann).error().code, errc::precondition);
  const copy_one_request copy{at("b"), {"text/plain"}, {}, "a", etag, {true}, true};
  EXPECT_EQ(header_of(request(copy, ann)->headers, "content-type"), "text/plain");
  EXPECT_EQ(request(copy, ann).error().code, errc::already_exists);

  const auto removed = request(remove_many_request{{photos.value}, {{"a", "other"}, {"b", etag}, {"c", etag}}}, ann);
  ASSERT_EQ(removed->items.size(), 3U);
  EXPECT_EQ(removed->items[0].code, errc::precondition);
  EXPECT_EQ(removed->items[1].code, errc::none);
  EXPECT_EQ(removed->items[2].code, errc::none);
  EXPECT_EQ(paths(), std::vector<std::string>{"a"});
}

TEST_F(collections_service, finishes_the_deletion_of_an_owner_after_a_restart_in_the_middle) {
  ASSERT_TRUE(request(links("x", 501), ann));
  const auto others = request(create_request{"photos"}, bob)->id;
  const auto begun = *request(begin_multipart_request{at("large")}, ann);
  begin_request(service_ids::collections, remove_owner_data{ann.owner});
  while (get<collection>(photos).entries == 501)
    ASSERT_TRUE(run_once());
  crash();
  start();
  ASSERT_EQ(paths().size(), 1U);

  const auto removed = begin_request(service_ids::collections, remove_owner_data{ann.owner});
  run();
  EXPECT_TRUE(removed->value());
  EXPECT_TRUE(paths().empty());
  ASSERT_EQ(all<collection>().size(), 1U);
  EXPECT_EQ(all<collection>()[0].id, others);
  EXPECT_FALSE(has_upload(begun));
}

TEST_F(collections_service, discards_an_idle_multipart_upload_also_after_a_restart) {
  auto elapse = [this](std::chrono::milliseconds time) {
    wall += time.count();
    advance(1h); // the longest time for which the service sleeps
  };
  const auto first = *request(begin_multipart_request{at("first")}, ann);
  elapse(max_upload_idle - 1h);
  const auto second = *request(begin_multipart_request{at("second")}, ann);
  EXPECT_TRUE(has_upload(first));
  elapse(1h);
  EXPECT_FALSE(has_upload(first));
  restart();
  EXPECT_TRUE(has_upload(second));
  elapse(max_upload_idle);
  EXPECT_FALSE(has_upload(second));
}

TEST_F(collections_service, links_a_content_whose_fetch_ended_before_the_start) {
  const content_id unfinished{"unfinished"};
  transaction_builder t;
  t.create(pending_entry{ann.owner, file.id, photos, "fetched"});
  t.create(pending_entry{ann.owner, unfinished, photos, "later"}).create(dag_fetch{unfinished.value, ann.owner});
  write(std::move(t));
  restart();
  EXPECT_EQ(paths(), std::vector<std::string>{"fetched"});
  ASSERT_EQ(all<pending_entry>().size(), 1U);
  EXPECT_EQ(all<pending_entry>()[0].content, unfinished);
}

} // namespace
} // namespace weir::collections
