#pragma once
// A test fails if a node in its process has refused a transaction for breaking an invariant.

namespace weir::test {

/// The running test provokes one such refusal.
void expect_refused_transaction();

} // namespace weir::test
