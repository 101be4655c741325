#include "actors/ffs/instances/instance_removal.hpp"
#include "actors/model/ffs/instances.hpp"
#include "storage/records/store.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

struct ffs_instances : testing::Test {
  test::temp_dir dir;
  std::shared_ptr<records::record_store> store = *records::record_store::open(dir / "records");

  status apply(result<transaction_builder> made) {
    if (!made)
      return made.error();
    if (made->empty())
      return {};
    auto done = store->commit(made->take(), unix_ms{1});
    return done ? status{} : status{done.error()};
  }
  static ffs::instance instance(const std::string& name) {
    ffs::instance i;
    i.id.value = "id-" + name;
    i.name = name;
    i.created = unix_ms{1};
    return i;
  }
  static access_token token(const std::string& of, const std::string& name) {
    access_token t;
    t.hash = of + "/" + name;
    t.name = name;
    t.instance = instance_id{"id-" + of};
    t.owner = ffs::owner_of(t.instance);
    t.scopes = ffs::scope::all;
    return t;
  }
  status create(const std::string& name) {
    return apply(ffs::create(*store->snapshot(), instance(name), token(name, "first")));
  }
};

TEST_F(ffs_instances, names_are_unique_and_a_repeated_creation_is_one) {
  EXPECT_TRUE(create("a"));
  EXPECT_TRUE(create("a")) << "the same one again: found done";
  auto other = instance("a");
  other.id.value = "id-other";
  EXPECT_EQ(ffs::create(*store->snapshot(), other, token("other", "first")).error().code, errc::already_exists);
}

TEST_F(ffs_instances, the_name_of_a_deleted_one_is_free) {
  ASSERT_TRUE(create("a"));
  ASSERT_TRUE(apply(ffs::close_instance(*store->snapshot(), instance_id{"id-a"}, epoch{5}, unix_ms{5})));
  auto next = instance("a");
  next.id.value = "id-next";
  EXPECT_TRUE(ffs::create(*store->snapshot(), next, token("next", "first")));
}

TEST_F(ffs_instances, tokens_are_named_within_their_instance) {
  ASSERT_TRUE(create("a"));
  ASSERT_TRUE(create("b"));
  EXPECT_TRUE(apply(ffs::add_token(*store->snapshot(), token("a", "phone"))));
  EXPECT_TRUE(apply(ffs::add_token(*store->snapshot(), token("b", "phone"))));
  auto again = token("a", "phone");
  again.hash = "another";
  EXPECT_EQ(ffs::add_token(*store->snapshot(), again).error().code, errc::already_exists);
  EXPECT_TRUE(apply(ffs::revoke_token(*store->snapshot(), instance_id{"id-a"}, "phone")));
  EXPECT_EQ(ffs::tokens_of(*store->snapshot(), instance_id{"id-a"})->size(), 1u);
  EXPECT_EQ(ffs::tokens_of(*store->snapshot(), instance_id{"id-b"})->size(), 2u) << "the other one's is untouched";
  EXPECT_EQ(ffs::revoke_token(*store->snapshot(), instance_id{"id-a"}, "phone").error().code, errc::not_found);
}

/// As if the node had died between any two slices: each is built from what is stored.
TEST_F(ffs_instances, a_deletion_goes_on_after_any_slice) {
  ASSERT_TRUE(create("a"));
  ASSERT_TRUE(create("b"));
  transaction_builder t;
  for (auto owner : {"a", "a", "b"}) {
    content c;
    c.id.value = std::string{"content-"} + owner + std::to_string(t.look().mutations.size());
    c.owner = ffs::owner_of(instance_id{std::string{"id-"} + owner});
    c.cid = cid::v1(codec::raw, *from_hex("1220" + std::string(64, 'a')));
    t.create(c);
  }
  ASSERT_TRUE(apply(std::move(t)));
  ffs::deletion how{.past_erased = false, .more = true};
  int slices = 0;
  for (; how.more || !how.past_erased; ++slices) {
    how.past_erased = !how.more;
    ASSERT_TRUE(apply(ffs::remove_slice(*store->snapshot(), instance_id{"id-a"}, epoch{5}, unix_ms{5}, how)));
    EXPECT_FALSE(ffs::find(*store->snapshot(), instance_id{"id-a"})) << "nobody sees it after the first slice";
    EXPECT_TRUE(ffs::tokens_of(*store->snapshot(), instance_id{"id-a"})->empty());
  }
  EXPECT_EQ(slices, 6) << "tokens, two contents, the name, the journal's turn, the record";
  auto last = *store->view_at(revision{store->head().value - 1});
  EXPECT_EQ(last->get<ffs::instance>(instance_id{"id-a"})->value.name, "") << "the history has it when it is gone";
  std::map<owner_id, int> alive;
  auto seen = store->snapshot()->each<content>(
      [&](const stored<content>& c) { alive[c.value.owner] += c.value.state != content_state::removed; });
  ASSERT_TRUE(seen);
  EXPECT_EQ(alive[ffs::owner_of(instance_id{"id-a"})], 0);
  EXPECT_EQ(alive[ffs::owner_of(instance_id{"id-b"})], 1);
  EXPECT_TRUE(ffs::find(*store->snapshot(), instance_id{"id-b"}));
}

/// What is looked at on the way to its end.
struct counting_reader : records::reader {
  counting_reader(snapshot all, std::size_t& seen) : all{std::move(all)}, seen{seen} {}
  revision at() const override { return all->at(); }
  result<std::optional<records::raw_record>> find_raw(table_id table, std::string_view key) const override {
    return all->find_raw(table, key);
  }
  status scan_raw(table_id table, const records::scan_range& range, const records::raw_visitor& visit) const override {
    return all->scan_raw(table, range, [&](std::string_view key, std::string_view value, revision rev) {
      ++seen;
      return visit(key, value, rev);
    });
  }
  snapshot all;
  std::size_t& seen;
};

TEST_F(ffs_instances, a_deletion_does_not_begin_from_the_front_for_each_content) {
  constexpr std::size_t contents = 200;
  ASSERT_TRUE(create("a"));
  transaction_builder t;
  for (std::size_t i = 0; i < contents; ++i) {
    content c;
    c.id.value = "content-" + std::to_string(i);
    c.owner = ffs::owner_of(instance_id{"id-a"});
    c.name = "named";
    c.cid = cid::v1(codec::raw, *from_hex("1220" + std::string(64, 'a')));
    t.create(c);
  }
  ASSERT_TRUE(apply(std::move(t)));
  std::size_t seen = 0, slices = 0;
  ffs::deletion how{.more = true};
  for (; how.more; ++slices)
    ASSERT_TRUE(apply(
        ffs::remove_slice(counting_reader{store->snapshot(), seen}, instance_id{"id-a"}, epoch{5}, unix_ms{5}, how)));
  EXPECT_GT(slices, contents);
  EXPECT_LT(seen, 10 * contents);
}

TEST(ffs_scopes, read_and_written) {
  EXPECT_EQ(ffs::scopes_from_text("read,admin"), ffs::scope::read | ffs::scope::admin);
  EXPECT_EQ(ffs::scopes_text(ffs::scope::all), "read,store,wallet,admin");
  EXPECT_FALSE(ffs::scopes_from_text("read write"));
}

} // namespace
} // namespace weir
