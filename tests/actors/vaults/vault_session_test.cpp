#include "actors/vaults/vault_session.hpp"

#include "actors/model/catalog/catalog_state.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/vaults/vault_access.hpp"
#include "tests/actors/support/domain_fixture.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::vaults {
namespace {

/// A place without files, which stops answering after some probes.
struct leaving_store : vault_store {
  int probes_left = 0;

  result<place_state> probe() override {
    return probes_left-- > 0 ? result<place_state>{place_state{}} : fail(errc::unreachable, "It is gone.");
  }
  result<file_sizes> list(const std::string&) override { return file_sizes{}; }
  status read(const std::string&, std::uint64_t, std::span<std::uint8_t>) override { return fail(errc::not_found); }
  status write(const std::string&, const file_producer&) override { return fail(errc::unreachable); }
  status remove(const std::string&) override { return fail(errc::unreachable); }
  status prepare() override { return fail(errc::unreachable); }
};

/// A real folder, with a function that runs before each probe.
struct watched_folder : vault_store {
  explicit watched_folder(const std::filesystem::path& path) : folder{open_folder_vault(path)} {}

  std::shared_ptr<vault_store> folder;
  std::function<void()> before_probe = [] {};

  result<place_state> probe() override {
    before_probe();
    return folder->probe();
  }
  result<file_sizes> list(const std::string& name) override { return folder->list(name); }
  status read(const std::string& name, std::uint64_t offset, std::span<std::uint8_t> out) override {
    return folder->read(name, offset, out);
  }
  status write(const std::string& name, const file_producer& produce) override { return folder->write(name, produce); }
  status remove(const std::string& name) override { return folder->remove(name); }
  status prepare() override { return folder->prepare(); }
};

/// Gives the domain a seed, and opens `store` for every bucket.
domain with_store(domain env, const std::filesystem::path& keys_folder, const std::shared_ptr<vault_store>& store) {
  const auto keys = std::make_shared<filecoin::keystore>(*filecoin::keystore::open(keys_folder));
  EXPECT_TRUE(keys->make([](std::span<std::uint8_t> out) { std::ranges::fill(out, 7); }));
  env.archive = std::make_shared<archive_context>(archive_context{{}, keys});
  env.vaults =
      std::make_shared<vault_access>([store](const bucket_access&) { return store; }, false, env.stopping, nullptr);
  return env;
}

TEST(vault_session, a_place_that_leaves_during_the_listing_is_not_taken_for_emptied) {
  const test::temp_dir folder;
  const auto store = std::make_shared<leaving_store>();
  vault_session session{with_store({}, folder / "keys", store), nullptr, {}, folder.path()};
  const vault record{.name = "main", .place = "s3://bucket/vault", .id = "id"};

  store->probes_left = 1;
  EXPECT_FALSE(session.attach(record).value_or({}).is_emptied);
  store->probes_left = 2;
  EXPECT_TRUE(session.attach(record).value_or({}).is_emptied);
}

struct vault_survey : test::domain_fixture {};

TEST_F(vault_survey, a_folder_that_replaces_the_vault_at_its_end_is_not_recorded_as_the_vault) {
  start();
  const test::temp_dir folder;
  const std::filesystem::path place = folder / "disk";
  std::filesystem::create_directory(place);
  const auto store = std::make_shared<watched_folder>(place);
  auto env = with_store({}, folder / "keys", store);
  env.commits.records = records;
  env.world.wall = [this] { return unix_ms{wall}; };
  ASSERT_TRUE(store->prepare());
  ASSERT_TRUE(write_mark(*store, "id", current_keys(*env.archive)->catalog));
  transaction_builder t;
  t.create(vault{.name = "main", .place = place.string(), .id = "id"}).create(catalog_state{1, "lineage"});
  ASSERT_TRUE(ask<committed_ptr>(domain_fixture::store, atom::commit_v, t.take()));
  vault_session session{env, nullptr, {}, folder.path()};
  ASSERT_TRUE(session.attach({.name = "main", .place = "s3://opens/the-watched-folder", .id = "id"}));
  ASSERT_TRUE(session.survey("main"));

  store->before_probe = [&] {
    std::filesystem::rename(place, folder / "pulled");
    std::filesystem::create_directory(place);
  };
  const auto found = session.survey("main");
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().code, errc::changed);
}

} // namespace
} // namespace weir::vaults
