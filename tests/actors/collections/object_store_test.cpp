// Objects of several callers on their way into one transaction.
#include "actors/collections/objects.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/store/holdings/holdings.hpp"
#include "actors/support/service/ask.hpp"
#include "storage/hash/digest.hpp"
#include "tests/actors/support/service_fixture.hpp"

namespace weir::collections {
namespace {

struct object_intake : test::service_fixture {
  const caller ann{owner_id{"ann"}};
  collection_id photos;
  std::map<std::string, errc> outcomes;

  void SetUp() override {
    start();
    photos = request(create_request{"photos"}, ann)->id;
  }

  caller with_key(const std::string& name, bool is_revoked) {
    s3_key key;
    key.access_key = name;
    key.owner = ann.owner;
    EXPECT_TRUE(is_revoked || records->commit(transaction_builder{}.create(key).take(), {}));
    return caller_of_s3_key(key);
  }
  new_object object_at(const std::string& path, const caller& who) const {
    return {ann.owner, {photos, path}, {}, std::make_shared<const caller>(who)};
  }
  /// The object's bytes are its path.
  void put(caf::scheduled_actor* sender, const std::string& path, const caller& who) {
    put_small_objects message;
    message.objects.push_back({object_at(path, who), std::make_shared<const bytes>(to_bytes(as_bytes(path)))});
    ask_actor(sender, own_timeout, domain_tree.object_store, message)
        .then([this, path](const result<object_outcomes>& answer) {
          outcomes[path] = answer->entries.at(0) ? errc::none : answer->entries.at(0).error().code;
        });
  }
  bool is_held(const std::string& path) const {
    return *is_block_held(*records, cid::v1(codec::raw, hash_code::sha2_256, sha2_256(as_bytes(path))).multihash());
  }
};

TEST_F(object_intake, a_revoked_key_fails_only_its_own_objects_of_a_batch) {
  const auto valid = with_key("valid", false), revoked = with_key("revoked", true);
  on_new_actor([&](caf::scheduled_actor* sender) {
    put(sender, "a", valid);
    put(sender, "b", revoked);
    put(sender, "c", revoked);
    put(sender, "d", valid);
  });
  run();
  const auto refused = errc::unauthenticated;
  ASSERT_EQ(outcomes, (decltype(outcomes){{"a", errc::none}, {"b", refused}, {"c", refused}, {"d", errc::none}}));
  EXPECT_TRUE(is_held("a"));
  EXPECT_FALSE(is_held("b"));
  const auto contents = all<content>();
  ASSERT_EQ(contents.size(), 2U);
  EXPECT_FALSE(contents[0].group.value.empty());
  EXPECT_EQ(contents[0].group, contents[1].group);
}

TEST_F(object_intake, a_large_object_needs_its_key_at_the_commit) {
  const finish_object finish{object_at("large", with_key("revoked", true))};
  on_new_actor([&](caf::scheduled_actor* sender) {
    open_object_writer(sender, domain_tree.object_store, ann.owner)
        .then([this, sender, &finish](const result<object_writer_ptr>& writer) {
          ask_actor(sender, own_timeout, (*writer)->actor(), finish)
              .then([this](const result<collection_entry>& entry) {
                outcomes["large"] = entry ? errc::none : entry.error().code;
              });
        });
  });
  run();
  EXPECT_EQ(outcomes["large"], errc::unauthenticated);
  EXPECT_TRUE(all<content>().empty());
}

} // namespace
} // namespace weir::collections
