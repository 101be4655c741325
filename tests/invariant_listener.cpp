#include "tests/support/invariant_listener.hpp"

#include "actors/support/committer.hpp"

#include <gtest/gtest.h>

namespace weir::test {

namespace {

std::uint64_t expected_refusals = 0;

class invariant_listener : public ::testing::EmptyTestEventListener {
  void OnTestEnd(const ::testing::TestInfo& /* test */) override {
    EXPECT_EQ(refused_transactions(), expected_refusals) << "A transaction broke an invariant. The log names it.";
    expected_refusals = refused_transactions();
  }
};

// NOLINTNEXTLINE(cert-err58-cpp,bugprone-throwing-static-initialization): the programs use GoogleTest's own main
const bool is_registered = (::testing::UnitTest::GetInstance()->listeners().Append(new invariant_listener), true);

} // namespace

void expect_refused_transaction() {
  ++expected_refusals;
}

} // namespace weir::test
