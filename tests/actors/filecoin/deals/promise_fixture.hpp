#pragma once
// A content in a bucket, and what becomes of its promise of six deals.
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {

struct promise : domain_fixture {
  content packed(int provider_count) {
    add_providers(provider_count);
    start();
    return pack();
  }
  content pack() {
    auto c = upload("kept", random_bytes(300'000));
    EXPECT_TRUE(close_global());
    run();
    return c;
  }
  deal first(deal_state s) const {
    for (auto& d : all<deal>())
      if (d.state == s)
        return d;
    return {};
  }
};

} // namespace weir::test
