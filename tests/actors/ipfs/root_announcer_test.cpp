#include "actors/ipfs/pins/requests.hpp"
#include "actors/ipfs/routing/announcer.hpp"
#include "storage/hash/digest.hpp"
#include "tests/actors/ipfs/ipfs_fixture.hpp"

namespace weir::test {
namespace {

struct root_announcer : ipfs_fixture {
  std::vector<cid> announced_roots;
  bool has_peers = true;
  bool announces_files = true;
  cid refused_in_public, denied;
  std::size_t max_announcements = SIZE_MAX;
  caf::actor router;

  void dress(tree_parts& parts) override {
    ipfs_fixture::dress(parts);
    router = sys.spawn([this]() -> caf::behavior {
      return {[this](const routing::announce& q) -> caf::result<routing::announced> {
                if (!has_peers || announced_roots.size() >= max_announcements)
                  return to_caf(fail(errc::unreachable));
                announced_roots.push_back(q.cid);
                return routing::announced{1, q.cid == refused_in_public};
              },
              [](const routing::watch_joins&) {}};
    });
    parts.routing.router = caf::actor_cast<routing::router_actor>(router);
    parts.routing.announces_roots = true;
    parts.routing.announces_files = announces_files;
    parts.routing.is_denied = [this](const cid& id) { return id == denied; };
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

  /// A folder with a subfolder, which has the files "0", "1" and so on. Each contains its name.
  content add_folder(std::size_t files) {
    const auto id = *ask<upload_id>(domain_tree.content, open_upload{operator_owner, "folder", {}, 2, false});
    for (std::size_t i = 0; i < files; ++i) {
      const auto name = std::to_string(i);
      const auto file = ask<file_ticket>(domain_tree.content, open_file{id, "sub/" + name})->file;
      EXPECT_TRUE(tell(domain_tree.content, write_file{id, file, std::make_shared<bytes>(to_bytes(as_bytes(name)))}));
      EXPECT_TRUE(ask<imported_file>(domain_tree.content, close_file{id, file, false}));
    }
    return *ask<content>(domain_tree.content, atom::commit_v, id);
  }
  std::set<cid> take_announced() {
    const auto all = std::exchange(announced_roots, {});
    return {all.begin(), all.end()};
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

TEST_F(root_announcer, announces_the_files_and_folders_of_a_public_root_except_denied_ones) {
  denied = *cid_of({}, as_bytes("1"));
  const auto folder = add_folder(3);
  EXPECT_TRUE(take_announced().empty());
  ASSERT_TRUE(request(ipfs::add_public_root_request{folder.cid, folder.id}));
  const auto at_once = take_announced();
  EXPECT_EQ(at_once.size(), 4U);
  EXPECT_TRUE(at_once.contains(*cid_of({}, as_bytes("2"))));
  EXPECT_FALSE(at_once.contains(denied));
  elapse(std::chrono::hours{22});
  EXPECT_EQ(take_announced(), at_once);
  announces_files = false;
  restart();
  EXPECT_EQ(take_announced(), std::set{folder.cid});
}

TEST_F(root_announcer, leaves_a_large_folder_to_a_sweep_and_forgets_it_when_it_is_withdrawn) {
  const auto folder = add_folder(600);
  ASSERT_TRUE(request(ipfs::add_public_root_request{folder.cid, folder.id}));
  EXPECT_EQ(take_announced().size(), 602U);
  ASSERT_TRUE(request(ipfs::remove_public_root_request{folder.cid}));
  elapse(std::chrono::hours{22});
  EXPECT_TRUE(take_announced().empty());
  std::size_t rows = 0;
  ASSERT_TRUE(
      records->local_scan("public-entries", {}, [&](std::string_view, std::string_view) { return ++rows > 0; }));
  EXPECT_EQ(rows, 0U);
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

TEST_F(root_announcer, retries_only_the_root_that_the_public_dht_did_not_take_and_reports_it) {
  publish();
  const auto refused = refused_in_public = publish();
  publish();
  restart();
  const auto shown = request(routing::get_root_announcer_status{}).value_or({});
  EXPECT_EQ(shown.failed, 1U);
  EXPECT_FALSE(shown.last_error.empty());
  announced_roots.clear();
  refused_in_public = {};
  elapse(std::chrono::minutes{1});
  elapse(std::chrono::hours{1});
  EXPECT_EQ(announced_roots, std::vector{refused});
  EXPECT_EQ(request(routing::get_root_announcer_status{}).value_or({.failed = 1}).failed, 0U);
}

TEST_F(root_announcer, sweeps_in_the_order_of_the_dht_and_continues_after_a_restart) {
  std::vector<cid> roots(150);
  std::ranges::generate(roots, [this] { return publish(); });
  std::ranges::sort(roots, {}, [](const cid& root) { return sha2_256(root.multihash()); });
  const auto batch_of = [](const std::vector<cid>& all, std::ptrdiff_t first) {
    return std::set(all.begin() + first, all.begin() + first + 64);
  };
  announced_roots.clear();
  max_announcements = 64;
  restart();
  EXPECT_EQ(std::set(announced_roots.begin(), announced_roots.end()), batch_of(roots, 0));
  EXPECT_EQ(request(routing::get_root_announcer_status{}).value_or({}).waiting, 22U);
  announced_roots.clear();
  max_announcements = SIZE_MAX;
  restart();
  ASSERT_EQ(announced_roots.size(), roots.size());
  EXPECT_EQ(batch_of(announced_roots, 0), batch_of(roots, 64));
}

} // namespace
} // namespace weir::test
