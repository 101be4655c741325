// Deleting an instance while it works: nothing comes to be of it any more, and
// what does not go at once goes by itself.
#include "actors/ffs/hot/hot_store.hpp"
#include "actors/ffs/instances/instance_removal.hpp"
#include "actors/model/ffs/webhook_rules.hpp"
#include "actors/store/content/changes.hpp"
#include "actors/store/holdings/pins.hpp"
#include "tests/actors/ffs/layers_fixture.hpp"

#include <fstream>

namespace weir::test {
namespace {

struct ffs_deletion : ffs_layers_fixture {
  void commit(result<transaction_builder> made) {
    ASSERT_TRUE(made) << to_string(made.error());
    ASSERT_TRUE(ask<committed_ptr>(gate, atom::commit_v, made->take()));
  }
  void close(const instance_id& of) {
    commit(ffs::close_instance(*records->snapshot(), of, chain->head, unix_ms{wall}));
  }
  status drop(const instance_id& of) { return tell(domain_tree.ffs, ffs::drop_instance{of}); }
  bool known(const instance_id& of) { return records->snapshot()->find<ffs::instance>(of)->has_value(); }
  std::size_t pins() { return pins_in(*records, list_pins{})->size(); }
  std::size_t contents_of(const instance_id& of) {
    auto found = all<content>();
    return static_cast<std::size_t>(std::count_if(found.begin(), found.end(), [&](auto& c) {
      return c.owner == ffs::owner_of(of) && c.state != content_state::removed;
    }));
  }
  cid hot(const instance_id& of) {
    auto id = stage(of, random_bytes(1000));
    EXPECT_EQ(job_of(of, *push(of, id, hot_only())).state, job_state::done);
    return id;
  }
  void an_hour() {
    pass(epochs_per_day / 24);
    live(2);
  }
};

TEST_F(ffs_deletion, takes_everything_with_it) {
  auto id = hot(a);
  hot(b);
  ASSERT_TRUE(ask<pin>(domain_tree.keeper, add_pin{pins_as(ffs::owner_of(a)), id, true, {}}));
  close(a);
  ASSERT_TRUE(drop(a));
  EXPECT_FALSE(known(a));
  EXPECT_FALSE(blocks->has(id));
  EXPECT_EQ(pins(), 1u) << "b's";
}

/// Also not what the records keep of the past, nor what they have deleted and not yet written over.
TEST_F(ffs_deletion, leaves_no_name_on_the_disk) {
  instance_id of{"5f1c"};
  make(of);
  auto named = get<ffs::instance>(of);
  named.name = "ACME-Hospital";
  transaction_builder t;
  t.put(named);
  commit(std::move(t));
  (void)push(of, upload("patient-Jane-Doe", random_bytes(1000), {}, 6, ffs::owner_of(of)).cid, hot_only());
  close(of);
  ASSERT_TRUE(drop(of));
  for (auto& file : std::filesystem::recursive_directory_iterator{dir / "records"}) {
    if (!file.is_regular_file())
      continue;
    std::ifstream in{file.path(), std::ios::binary};
    std::string bytes{std::istreambuf_iterator<char>{in}, {}};
    for (auto name : {"ACME-Hospital", "patient-Jane-Doe", "patient-jane-doe"})
      EXPECT_EQ(bytes.find(name), std::string::npos) << name << " is in " << file.path();
  }
}

TEST_F(ffs_deletion, nothing_is_given_to_one_that_is_deleted) {
  auto before = records->snapshot();
  ffs::webhook hook;
  hook.instance = a;
  hook.id = "late";
  content late;
  late.id.value = "late";
  late.owner = ffs::owner_of(a);
  late.cid = cid::v1(codec::raw, hash_code::identity, as_bytes("late"));
  auto in_flight = create(*before, *records, late);
  ASSERT_TRUE(in_flight);
  close(a);
  EXPECT_EQ(ffs::create_webhook(*records->snapshot(), hook).error().code, errc::not_found);
  EXPECT_EQ(create(*records->snapshot(), *records, late).error().code, errc::not_found);
  auto made = ask<committed_ptr>(gate, atom::commit_v, in_flight->take());
  EXPECT_EQ(made.error().code, errc::conflict) << "built before, committed after";
}

TEST_F(ffs_deletion, an_upload_that_was_open_becomes_no_content) {
  auto id = ask<upload_id>(domain_tree.content, open_upload{ffs::owner_of(a), "late", {}, 6, false});
  ASSERT_TRUE(id);
  auto file = ask<file_ticket>(domain_tree.content, open_file{*id, {}});
  ASSERT_TRUE(tell(domain_tree.content, write_file{*id, file->file, std::make_shared<bytes>(random_bytes(100))}));
  ASSERT_TRUE(ask<imported_file>(domain_tree.content, close_file{*id, file->file, false}));
  close(a);
  ASSERT_TRUE(drop(a));
  EXPECT_EQ(ask<content>(domain_tree.content, atom::commit_v, *id).error().code, errc::not_found);
  EXPECT_EQ(contents_of(a), 0u);
}

/// The layer has the order already when the instance goes.
TEST_F(ffs_deletion, a_pin_that_comes_too_late_goes_again) {
  auto id = stage(a, random_bytes(1000));
  const auto data = random_bytes(1000);
  stage(a, data);
  auto kept = upload("kept", data);
  close(a);
  ASSERT_TRUE(drop(a));
  domain d;
  d.commits.records = records;
  auto layer = ffs::spawn_hot_store(sys, d, nullptr, domain_tree.keeper);
  auto late = ask<ffs::hot_info>(layer, ffs::hot_pin{a, kept.cid, 0});
  EXPECT_EQ(late.error().code, errc::not_found);
  EXPECT_EQ(pins(), 0u);
  EXPECT_FALSE(blocks->has(id));
  stop(layer);
}

/// At any moment of a push.
TEST_F(ffs_deletion, while_it_pushes_leaves_nothing) {
  for (int messages = 0; messages < 150; messages += 7) {
    instance_id of{"of " + std::to_string(messages)};
    make(of);
    auto id = stage(of, random_bytes(20'000));
    auto gate_now = gate_of(of);
    caf::anon_send(gate_now, ffs::push_config{of, id, hot_only(), true, false});
    gate_now = ffs::powergate_actor{};
    run_messages(messages);
    auto closed = ffs::close_instance(*records->snapshot(), of, chain->head, unix_ms{wall});
    ASSERT_TRUE(closed);
    caf::anon_send(gate, atom::commit_v, closed->take());
    run_messages(5);
    ASSERT_TRUE(drop(of)) << messages;
    EXPECT_FALSE(known(of)) << messages;
    EXPECT_EQ(pins(), 0u) << messages;
    EXPECT_EQ(contents_of(of), 0u) << messages;
    EXPECT_FALSE(blocks->has(id)) << messages;
  }
  EXPECT_TRUE(all<ffs::job>().empty() && all<ffs::cid_entry>().empty());
}

struct ffs_held_up_deletion : ffs_deletion {
  cid id;
  void SetUp() override {
    ffs_deletion::SetUp();
    move(a, "outside");
    id = hot(a);
    far->refuses = errc::unreachable;
    close(a);
    EXPECT_EQ(drop(a).error().code, errc::unreachable);
    ASSERT_TRUE(far->pinned(a, id));
  }
};

TEST_F(ffs_held_up_deletion, goes_on_when_the_layer_answers) {
  an_hour();
  EXPECT_TRUE(known(a)) << "it is still down";
  far->refuses = errc::none;
  an_hour();
  EXPECT_FALSE(known(a));
  EXPECT_FALSE(far->pinned(a, id));
}

TEST_F(ffs_held_up_deletion, goes_on_after_a_restart) {
  far->refuses = errc::none;
  restart();
  EXPECT_FALSE(known(a));
  EXPECT_FALSE(far->pinned(a, id));
}

} // namespace
} // namespace weir::test
