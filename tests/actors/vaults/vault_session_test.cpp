#include "actors/vaults/vault_session.hpp"

#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/vaults/vault_access.hpp"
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

TEST(vault_session, a_place_that_leaves_during_the_listing_is_not_taken_for_emptied) {
  const test::temp_dir folder;
  const auto keys = std::make_shared<filecoin::keystore>(*filecoin::keystore::open(folder / "keys"));
  ASSERT_TRUE(keys->make([](std::span<std::uint8_t> out) { std::ranges::fill(out, 7); }));
  const auto store = std::make_shared<leaving_store>();
  domain env;
  env.archive = std::make_shared<archive_context>(archive_context{{}, keys});
  env.vaults = std::make_shared<vault_access>(
      [store](const bucket_access&) { return std::shared_ptr<vault_store>{store}; }, false, env.stopping, nullptr);
  vault_session session{env, nullptr, {}, folder.path()};
  const vault record{.name = "main", .place = "s3://bucket/vault", .id = "id"};

  store->probes_left = 1;
  EXPECT_FALSE(session.attach(record).value_or({}).is_emptied);
  store->probes_left = 2;
  EXPECT_TRUE(session.attach(record).value_or({}).is_emptied);
}

} // namespace
} // namespace weir::vaults
