#include "actors/model/credentials/credentials.hpp"

#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

/// A transaction that was built while the key was valid must not be applied after `end_access`.
void expect_commit_refused_after(const std::function<void(records::transaction_builder&)>& end_access) {
  const test::temp_dir folder;
  const auto store = *records::record_store::open(folder.path());
  const unix_ms now{1};
  const caller who{owner_id{"alice"}, false, {}, ffs::scope::all, "hash", {}};
  records::transaction_builder setup, write, ending;
  ASSERT_TRUE(store->commit(setup.create(access_token{"hash"}).create(accounts::user{who.owner}).take(), now));
  ASSERT_TRUE(require_credential(who, *store->snapshot(), now, write.create(access_token{"next"})));
  end_access(ending);
  ASSERT_TRUE(store->commit(ending.take(), now));
  const auto late = store->commit(write.take(), now);
  ASSERT_FALSE(late);
  EXPECT_EQ(late.error().code, errc::conflict);
  const auto retried = check_credential(who, *store->snapshot(), now);
  ASSERT_FALSE(retried);
  EXPECT_EQ(retried.error().code, errc::unauthenticated);
}

TEST(credential_checks, a_commit_loses_against_a_revocation) {
  expect_commit_refused_after([](auto& t) { t.erase(access_token{"hash"}); });
}

TEST(credential_checks, a_commit_loses_against_disabling_the_user) {
  expect_commit_refused_after([](auto& t) { t.put(accounts::user{.name = owner_id{"alice"}, .disabled = true}); });
}

} // namespace
} // namespace weir::test
