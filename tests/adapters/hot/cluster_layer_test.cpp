#include "tests/adapters/hot/fake_cluster.hpp"
#include "tests/adapters/hot/fake_kubo.hpp"

using namespace weir;

namespace {

struct cluster_layer : test::hot_fixture {
  void start(bool with_node = true, bool with_bucket = false) {
    cluster.serve(routes);
    kubo.serve(routes);
    s3.serve(routes);
    begin();
    make = [this, with_node, with_bucket] { return backend(with_node, with_bucket); };
    layer_at(make);
  }
  hot::backend_ptr backend(bool with_node, bool with_bucket) {
    hot::cluster_backend_options looks;
    looks.first_look = looks.slowest_look = loop::milliseconds{1};
    looks.replication_min = 2;
    looks.replication_max = 3;
    auto node = std::make_shared<hot::kubo_client>(*client, hot::kubo_options{.url = base});
    auto there =
        hot::make_cluster(later, std::make_shared<hot::cluster_client>(*client, hot::cluster_options{.url = base}),
                          with_node ? node : nullptr, looks);
    if (!with_bucket)
      return there;
    hot::s3_options how;
    how.url = base;
    how.bucket = "bucket";
    how.who = {"key", "secret", ""};
    how.retries = {.first = loop::milliseconds{1}, .max = loop::milliseconds{5}, .attempts = 4};
    how.part_size = 1 << 20;
    if (clock_is_unset)
      how.now = [] { return std::int64_t{1000}; };
    how.parts = std::make_shared<hot::parts_book>(records, "test");
    bucket = std::make_shared<hot::s3_client>(later, *client, how);
    return hot::make_cluster_s3(there, bucket);
  }
  ~cluster_layer() override { bucket.reset(); }
  template <class F>
  void change(F what) {
    loop.run(what);
  }
  bool clock_is_unset = false;
  test::fake_cluster cluster;
  test::fake_kubo kubo;
  test::fake_s3 s3;
  std::shared_ptr<hot::s3_client> bucket;
  std::function<hot::backend_ptr()> make;
};

} // namespace

TEST_F(cluster_layer, waits_until_enough_peers_have_it) {
  start();
  auto id = make_file(3'000'000);
  auto info = add(id);
  ASSERT_TRUE(info) << to_string(info.error());
  EXPECT_EQ(info->layer, "cluster");
  EXPECT_NE(cluster.options.find("replication-min=2&replication-max=3"), std::string::npos) << cluster.options;
  EXPECT_GE(cluster.pins.at(id.text()), 3); // it was looked at until they had
  auto other = make_file(1000, 9);
  EXPECT_EQ(pin(other)->size, 4711u);
  EXPECT_TRUE(remove(id));
  EXPECT_FALSE(cluster.pins.contains(id.text()));
  EXPECT_TRUE(cluster.pins.contains(other.text()));
}

TEST_F(cluster_layer, a_partition_ends_with_the_time_and_names_the_peers) {
  start();
  cluster.states = {"pinned", "cluster_error", "cluster_error"};
  auto got = pin(make_file(1000), "a", 1);
  ASSERT_FALSE(got);
  EXPECT_EQ(got.error().code, errc::unreachable);
  EXPECT_NE(got.error().message.find("n1: cluster_error"), std::string::npos) << got.error().message;
  EXPECT_TRUE(cluster.pins.empty()); // nothing is left behind
}

TEST_F(cluster_layer, peers_that_cannot_are_told_at_once) {
  start();
  cluster.states = {"pinned", "pin_error", "remote"};
  auto got = pin(make_file(1000));
  EXPECT_EQ(got.error().code, errc::unreachable);
  EXPECT_EQ(got.error().value, "1");
  EXPECT_EQ(got.error().limit, "2");
  cluster.refuse_add = true;
  auto added = add(make_file(1000, 2));
  EXPECT_NE(added.error().message.find("not enough peers"), std::string::npos) << added.error().message;
}

TEST_F(cluster_layer, without_a_node_it_gives_nothing_out) {
  start(false);
  auto id = make_file(1000);
  ASSERT_TRUE(add(id));
  EXPECT_TRUE(check(id)->enabled);
  EXPECT_EQ(read(id).error().code, errc::unsupported);
  change([&] { cluster.states = {"pin_error", "unexpectedly_unpinned", "remote"}; });
  EXPECT_FALSE(check(id)->enabled);
}

TEST_F(cluster_layer, a_copy_is_not_lost_because_one_of_two_peers_is_down) {
  start(false);
  auto id = make_file(1000);
  ASSERT_TRUE(add(id));
  change([&] { cluster.states = {"pinned", "cluster_error"}; });
  EXPECT_TRUE(check(id)->enabled);
}

TEST_F(cluster_layer, with_a_bucket_each_dag_is_an_object_too) {
  start(true, true);
  auto small = make_file(1000), large = make_file(5'000'000, 2);
  for (const auto& id : {small, large}) {
    auto info = add(id);
    ASSERT_TRUE(info) << to_string(info.error());
    EXPECT_EQ(info->layer, "cluster-s3");
    auto car = test::car_of(blocks, id);
    EXPECT_TRUE(s3.objects.at(id.text() + ".car") == as_text(car));
    EXPECT_TRUE(check(id)->enabled);
    EXPECT_TRUE(test::same(read(id), car));
  }
  EXPECT_TRUE(s3.uploads.empty());
  EXPECT_TRUE(remove(small));
  EXPECT_FALSE(s3.objects.contains(small.text() + ".car"));
  EXPECT_FALSE(cluster.pins.contains(small.text()));
  EXPECT_EQ(s3.objects.size(), 1u);
}

TEST_F(cluster_layer, a_stop_does_not_wait_for_the_time_of_what_was_read) {
  start(true, true);
  auto id = make_file(1000);
  ASSERT_TRUE(add(id));
  EXPECT_TRUE(test::same(read(id, 30), test::car_of(blocks, id)));
  make = nullptr;
  bucket.reset();
  finish(); // looks whether a timer is left
}

/// Also when a peer is still pinning it, and the bucket has nothing.
TEST_F(cluster_layer, what_somebody_else_had_pinned_stays_as_it_was) {
  start(false, true);
  auto id = make_file(1000);
  change([&] {
    cluster.pins[id.text()] = 0;
    cluster.name = "mine";
    cluster.least = 1;
  });
  ASSERT_TRUE(add(id));
  EXPECT_NE(cluster.options.find("name=mine"), std::string::npos) << cluster.options;
  EXPECT_NE(cluster.options.find("replication-min=2&replication-max=3"), std::string::npos) << cluster.options;
  ASSERT_TRUE(remove(id));
  EXPECT_TRUE(cluster.pins.contains(id.text()));
  EXPECT_TRUE(s3.objects.empty()) << "that was ours";
}

TEST_F(cluster_layer, pinning_again_keeps_every_option_of_the_existing_pin) {
  start();
  auto id = make_file(1000);
  change([&] {
    cluster.pins[id.text()] = 0;
    cluster.name = "mine";
    cluster.more_members = R"("expire_at":"2099-01-02T03:04:05+01:00","shard_size":7,"user_allocations":["p1","p2"],)"
                           R"("origins":["/dns4/a/p2p/p1","/dns4/b/p2p/p2"],"metadata":{"team":"x y"},)";
  });
  for (const bool with_blocks : {true, false}) {
    ASSERT_TRUE(with_blocks ? add(id) : pin(id));
    const auto sent = *http::query::parse(cluster.options);
    EXPECT_EQ(sent.get("expire-at"), "2099-01-02T03:04:05+01:00");
    EXPECT_EQ(sent.get("shard-size"), "7");
    EXPECT_EQ(sent.get("user-allocations"), "p1,p2");
    EXPECT_EQ(sent.get("origins"), "/dns4/a/p2p/p1,/dns4/b/p2p/p2");
    EXPECT_EQ(sent.get("meta-team"), "x y");
  }
  change([&] { cluster.more_members = R"("expire_at":"0001-01-01T00:00:00Z","origins":[],"user_allocations":null,)"; });
  ASSERT_TRUE(pin(id));
  EXPECT_EQ(cluster.options, "replication-min=2&replication-max=3&name=mine");
}

TEST_F(cluster_layer, s3_answers_that_aws_sdks_retry_are_retried) {
  start(true, true);
  const std::string empty = "<?xml version=\"1.0\"?>\n  ", timeout = "<Error><Code>RequestTimeout</Code></Error>";
  change([&] {
    s3.faults = {{"POST uploads=", {200, empty}},
                 {"PUT partNumber=1&uploadId=u1", {400, timeout}},
                 {"PUT partNumber=2&uploadId=u1", {200, ""}},
                 {"POST uploadId=u1", {200, empty}},
                 {"POST uploadId=u1", {200, "<Error><Code>InternalError</Code></Error>"}},
                 {"PUT ", {200, ""}}};
  });
  for (const auto& id : {make_file(2'500'000), make_file(1000, 3)}) {
    const auto added = add(id);
    ASSERT_TRUE(added) << to_string(added.error());
    EXPECT_TRUE(test::same(to_bytes(as_bytes(s3.objects[id.text() + ".car"])), test::car_of(blocks, id)));
  }
  EXPECT_TRUE(s3.faults.empty());
}

TEST_F(cluster_layer, an_upload_that_s3_never_confirms_fails) {
  start(true, true);
  change([&] {
    for (int i = 0; i < 100; ++i)
      s3.faults.insert({"POST uploadId=u1", {200, " "}});
  });
  const auto added = add(make_file(1'500'000));
  ASSERT_FALSE(added);
  EXPECT_NE(added.error().message.find("without a result"), std::string::npos) << added.error().message;
  EXPECT_TRUE(s3.uploads.empty());
}

TEST_F(cluster_layer, requests_are_signed_with_the_clock_of_an_s3_server_that_refuses_ours) {
  clock_is_unset = true;
  server_fixture::options.date = [] { return std::string{"Fri, 01 Jun 2001 12:00:00 GMT"}; };
  start(true, true);
  EXPECT_TRUE(add(make_file(1000)));
}

TEST_F(cluster_layer, parts_that_a_stop_left_in_the_bucket_are_dropped_at_the_next_start) {
  start(true, true);
  change([&] { s3.silent = true; });
  caf::anon_send(layer, ffs::hot_add{instance_id{"a"}, make_file(5'000'000), 0});
  ASSERT_TRUE(eventually([&] { return !s3.uploads.empty() && !s3.uploads.begin()->second.empty(); }));
  for (const auto& ends : {caf::actor_cast<caf::actor>(layer), caf::actor_cast<caf::actor>(retriever)})
    caf::anon_send_exit(ends, caf::exit_reason::user_shutdown);
  change([&] {
    EXPECT_FALSE(s3.uploads.empty());
    s3.silent = false;
  });
  layer_at(make);
  EXPECT_TRUE(eventually([&] { return s3.uploads.empty(); }));
}

TEST_F(cluster_layer, a_bucket_that_says_503_or_cuts_bodies_off_is_asked_again) {
  start(true, true);
  auto id = make_file(5'000'000);
  change([&] { s3.busy = 3; });
  ASSERT_TRUE(add(id));
  change([&] {
    s3.busy = 3;
    s3.short_ = 2;
  });
  EXPECT_TRUE(test::same(read(id), test::car_of(blocks, id)));
  change([&] { s3.short_ = 1000; });
  EXPECT_EQ(check(id).error().code, errc::unreachable);
  change([&] {
    s3.short_ = 0;
    s3.busy = 1000;
  });
  EXPECT_EQ(add(make_file(10, 7)).error().code, errc::overloaded);
}

TEST_F(cluster_layer, a_bucket_that_does_not_exist_is_no_lost_data) {
  start(false, true);
  auto id = make_file(1000);
  ASSERT_TRUE(add(id));
  change([&] { s3.gone = true; });
  for (const auto& refused : {check(id).error(), add(id).error(), add(make_file(1000, 2)).error(), read(id).error()}) {
    EXPECT_EQ(refused.code, errc::precondition);
    EXPECT_NE(refused.message.find("'bucket' does not exist"), std::string::npos) << refused.message;
  }
  EXPECT_TRUE(remove(id)) << "there is nothing left to let go of";
}

TEST_F(cluster_layer, what_the_bucket_has_wrong_is_not_there) {
  start(true, true);
  auto id = make_file(3'000'000);
  ASSERT_TRUE(add(id));
  change([&] { s3.objects[id.text() + ".car"][2'000'000] ^= 1; });
  EXPECT_FALSE(check(id)->enabled);
  EXPECT_EQ(read(id).error().code, errc::corrupt);
  change([&] { s3.objects.clear(); });
  EXPECT_FALSE(check(id)->enabled);
  ASSERT_TRUE(add(id));
  EXPECT_TRUE(check(id)->enabled);
}

TEST_F(cluster_layer, what_the_cluster_finds_goes_into_the_bucket_and_is_read_from_there) {
  start(true, true);
  auto id = make_file(3'000'000);
  auto car = test::car_of(blocks, id);
  car_parser parser{[&](const cid& c, bytes_view b, const car_position&) { return kubo.blocks.put(c, b); }};
  ASSERT_TRUE(parser.feed(car));
  auto info = pin(id);
  ASSERT_TRUE(info) << to_string(info.error());
  EXPECT_GT(info->size, 3'000'000u);
  EXPECT_TRUE(s3.objects.at(id.text() + ".car") == as_text(car));
  change([&] { s3.objects.clear(); });
  EXPECT_TRUE(test::same(read(id), car)); // from the cluster
  kubo.flip_export = true;
  EXPECT_EQ(pin(id, "b").error().code, errc::corrupt);
  EXPECT_TRUE(s3.objects.empty());
}

TEST_F(cluster_layer, layers_of_one_cluster_share_its_pins_and_not_the_bucket) {
  start(true, true);
  auto with_bucket = layer;
  layer_at([this] { return backend(false, false); }, "wide", {"test"});
  auto wide = std::exchange(layer, with_bucket);
  auto id = make_file(1000);
  ASSERT_TRUE(add(id));
  layer = wide;
  ASSERT_TRUE(add(id));
  layer_at(make, "test", {"wide"});
  ASSERT_TRUE(remove(id)); // its instance has moved
  EXPECT_TRUE(s3.objects.empty());
  layer = wide;
  EXPECT_TRUE(check(id)->enabled);
  ASSERT_TRUE(remove(id));
  EXPECT_TRUE(cluster.pins.empty());
}
