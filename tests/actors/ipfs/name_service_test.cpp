#include "actors/ipfs/routing/name_requests.hpp"
#include "tests/actors/ipfs/ipfs_fixture.hpp"

namespace weir::test {
namespace {

/// Names begin with "k51". A record that was signed elsewhere is one byte, its sequence number, and lasts an hour.
struct names_service : ipfs_fixture {
  std::set<std::string> key_files;
  std::optional<ipns_record> on_network;
  std::vector<ipns_record> announcements;
  bool has_peers = true;
  routing::join_listener join_listener;
  caf::actor router;

  void dress(tree_parts& parts) override {
    ipfs_fixture::dress(parts);
    router = sys.spawn([this]() -> caf::behavior {
      return {[this](const routing::get_record&) -> caf::result<ipns_record> {
                if (!has_peers)
                  return to_caf(fail(errc::unreachable));
                if (!on_network)
                  return to_caf(fail(errc::not_found));
                return *on_network;
              },
              [this](const routing::announce& q) -> caf::result<routing::announced> {
                if (!has_peers)
                  return to_caf(fail(errc::unreachable));
                announcements.push_back(q.record);
                return routing::announced{3};
              },
              [this](const routing::watch_joins& q) { join_listener = q.listener; }};
    });
    auto& routing = parts.routing;
    routing.router = caf::actor_cast<routing::router_actor>(router);
    routing.announces_names = true;
    routing.sign = [](ipns_record r) -> result<ipns_record> {
      r.data = to_bytes(as_bytes(r.value + std::to_string(r.sequence) + " " + std::to_string(r.expires.value)));
      return r;
    };
    routing.names.own_name = [] { return std::string{"k51self"}; };
    routing.names.create_key = [this] { return *key_files.insert("k51" + next_uuid()).first; };
    routing.names.remove_key = [this](const std::string& name) {
      return key_files.erase(name) > 0 ? status{} : fail(errc::not_found);
    };
    routing.names.canonical_name = [](std::string_view text) {
      return text.starts_with("k51") ? result<std::string>{std::string{text}} : fail(errc::invalid_argument);
    };
    routing.names.canonical_path = [](std::string_view text) -> result<std::string> { return std::string{text}; };
    routing.names.read_record = [](const std::string& name, const bytes& data, unix_ms now) -> result<ipns_record> {
      return ipns_record{.name = name, .sequence = data.at(0), .expires = unix_ms{now.value + 3'600'000}, .data = data};
    };
  }
  void undress() override {
    ipfs_fixture::undress();
    stop(router);
    router = caf::actor{};
    join_listener = routing::join_listener{};
  }
};

TEST_F(names_service, gives_concurrent_requests_the_sequence_numbers_after_that_of_the_network) {
  on_network = ipns_record{.sequence = 7};
  const auto first = begin_request(service_ids::names, routing::publish_name_request{"/ipfs/a"});
  const auto second = request(routing::publish_name_request{"/ipfs/b"});
  ASSERT_TRUE(second && first->value());
  EXPECT_EQ((std::set{first->value()->sequence, second->sequence}), (std::set<std::uint64_t>{8, 9}));
  EXPECT_EQ(get<ipns_record>("k51self").sequence, 9U);
  EXPECT_EQ(second->peers, 3U);
}

TEST_F(names_service, renews_its_own_record_after_a_restart_and_deletes_an_expired_one) {
  const auto own = request(routing::publish_name_request{.path = "/ipfs/a", .lifetime_s = 7200});
  ASSERT_TRUE(own);
  ASSERT_TRUE(request(routing::put_name_request{{"k51other"}, {{5}}}));
  EXPECT_EQ(request(routing::put_name_request{{"k51other"}, {{4}}}).error().code, errc::precondition);
  elapse(std::chrono::minutes{59});
  restart();
  EXPECT_EQ(get<ipns_record>("k51self").expires, own->expires);
  EXPECT_EQ(all<ipns_record>().size(), 2U);
  elapse(std::chrono::minutes{1});
  ASSERT_EQ(all<ipns_record>().size(), 1U);
  EXPECT_EQ(get<ipns_record>("k51self").expires.value, own->expires.value + 3'600'000);
  EXPECT_EQ(announcements.back().data, get<ipns_record>("k51self").data);
}

TEST_F(names_service, repeats_a_failed_announcement_with_back_off_and_when_the_dht_is_joined) {
  has_peers = false;
  EXPECT_EQ(request(routing::publish_name_request{"/ipfs/a"}).value_or({}).peers, 0U);
  elapse(std::chrono::minutes{1});
  has_peers = true;
  elapse(std::chrono::minutes{1});
  EXPECT_TRUE(announcements.empty());
  elapse(std::chrono::minutes{1});
  EXPECT_EQ(announcements.size(), 1U);
  caf::anon_send(join_listener, atom::wake_v);
  run();
  EXPECT_EQ(announcements.size(), 2U);
}

TEST_F(names_service, raises_the_sequence_of_a_record_that_was_published_without_a_network) {
  has_peers = false;
  on_network = ipns_record{.value = "/ipfs/old", .sequence = 7};
  EXPECT_EQ(request(routing::publish_name_request{"/ipfs/a"}).value_or({.sequence = 1}).sequence, 0U);
  has_peers = true;
  elapse(std::chrono::minutes{1});
  ASSERT_FALSE(announcements.empty());
  EXPECT_EQ(announcements.back().sequence, 8U);
  EXPECT_EQ(announcements.back().value, "/ipfs/a");

  // A newer record from elsewhere is not overridden without a request.
  on_network->sequence = 20;
  restart();
  elapse(std::chrono::hours{25});
  EXPECT_EQ(get<ipns_record>("k51self").sequence, 8U);
  EXPECT_EQ(request(routing::publish_name_request{.path = "/ipfs/b", .sequence = 20}).error().code, errc::precondition);
  EXPECT_EQ(request(routing::publish_name_request{.path = "/ipfs/b", .sequence = 30}).value_or({}).sequence, 30U);
}

TEST_F(names_service, removes_a_key_with_its_file_and_its_record) {
  EXPECT_EQ(request(routing::create_name_key_request{{"self"}}).error().code, errc::already_exists);
  EXPECT_EQ(request(routing::create_name_key_request{{"k51label"}}).error().code, errc::invalid_argument);
  const auto key = request(routing::create_name_key_request{{"blog"}});
  ASSERT_TRUE(key);
  EXPECT_EQ(request(routing::publish_name_request{"/ipfs/a", "blog"}).value_or({}).name, key->name);
  EXPECT_TRUE(request(routing::remove_name_key_request{{"blog"}}));
  EXPECT_TRUE(key_files.empty());
  EXPECT_TRUE(all<ipns_record>().empty());
  EXPECT_EQ(request(routing::publish_name_request{"/ipfs/a", "blog"}).error().code, errc::not_found);
}

} // namespace
} // namespace weir::test
