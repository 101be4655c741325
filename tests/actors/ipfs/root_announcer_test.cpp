#include "actors/ipfs/pins/requests.hpp"
#include "tests/actors/ipfs/ipfs_fixture.hpp"

namespace weir::test {
namespace {

struct root_announcer : ipfs_fixture {
  std::vector<cid> announced_roots;
  bool has_peers = true;
  caf::actor router;

  void dress(tree_parts& parts) override {
    ipfs_fixture::dress(parts);
    router = sys.spawn([this]() -> caf::behavior {
      return {[this](const routing::announce& q) -> caf::result<routing::announced> {
                if (!has_peers)
                  return to_caf(fail(errc::unreachable));
                announced_roots.push_back(q.cid);
                return routing::announced{1};
              },
              [](const routing::watch_joins&) {}};
    });
    parts.routing.router = caf::actor_cast<routing::router_actor>(router);
    parts.routing.announces_roots = true;
  }
  void undress() override {
    ipfs_fixture::undress();
    stop(std::exchange(router, {}));
  }

  cid publish() {
    const auto made = upload("public", random_bytes(100));
    EXPECT_TRUE(request(ipfs::add_public_root_request{made.cid, made.id}));
    return made.cid;
  }
};

TEST_F(root_announcer, announces_a_root_at_once_at_each_start_and_every_22_hours_until_it_is_withdrawn) {
  upload("private", random_bytes(100));
  const auto root = publish();
  EXPECT_EQ(announced_roots, std::vector{root});
  restart();
  elapse(std::chrono::hours{21});
  EXPECT_EQ(announced_roots, std::vector(2, root));
  elapse(std::chrono::hours{1});
  EXPECT_EQ(announced_roots, std::vector(3, root));
  ASSERT_TRUE(request(ipfs::remove_public_root_request{root}));
  elapse(std::chrono::hours{22});
  EXPECT_EQ(announced_roots.size(), 3U);
}

TEST_F(root_announcer, repeats_a_failed_announcement_after_a_minute) {
  has_peers = false;
  const auto root = publish();
  has_peers = true;
  elapse(std::chrono::seconds{59});
  EXPECT_TRUE(announced_roots.empty());
  elapse(std::chrono::seconds{1});
  EXPECT_EQ(announced_roots, std::vector{root});
}

} // namespace
} // namespace weir::test
