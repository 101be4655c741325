#include "actors/model/encryption/archive_keys.hpp"

#include "actors/model/encryption/encryption_rules.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "tests/support/temp_dir.hpp"

#include <gtest/gtest.h>

namespace weir::test {
namespace {

/// The test vectors of BIP 39 have one word 23 times, and a checksum word.
seed_keys keys_of_vector(const std::string& word, const std::string& last) {
  std::string words;
  for (int i = 0; i < 23; ++i)
    words += word + " ";
  return *keys_from_words(words + last);
}

struct archive_keys_test : testing::Test {
  temp_dir folder;
  std::shared_ptr<records::record_store> store = *records::record_store::open(folder / "records");
  seed_keys first = keys_of_vector("abandon", "art"), second = keys_of_vector("zoo", "vote");

  template <class Record>
  void put(const Record& record) {
    records::transaction_builder t;
    t.put(record);
    ASSERT_TRUE(store->commit(t.take(), {}));
  }
};

// The expected values are HKDF-SHA-256 of the BIP 39 seed, computed with Python's hashlib and hmac.
TEST_F(archive_keys_test, the_identities_of_a_seed_never_change) {
  EXPECT_EQ(to_hex(first.pieces.reveal()), "05f8c17e61f2eeed4de9364907cd6bfd26183a1cfa9967cd609e84cbe25c6786");
  EXPECT_EQ(to_hex(first.catalog.reveal()), "b625c8fac320b998a85c117a5f6ec1b616df05d4204d041825b70af0ba306a69");
}

TEST_F(archive_keys_test, a_seed_opens_a_chain_of_replaced_seeds_and_none_of_its_successors) {
  const auto third =
      *keys_from_words("letter advice cage absurd amount doctor acoustic avoid letter advice cage absurd "
                       "amount doctor acoustic avoid letter advice cage absurd amount doctor acoustic bless");
  put(*retire_seed(first, second));
  put(*retire_seed(second, third));
  const auto all = with_retired_keys(*store->snapshot(), third);
  ASSERT_TRUE(all) << to_string(all.error());
  ASSERT_EQ(all->size(), 3U);
  EXPECT_EQ(all->back().seed, first.seed);
  EXPECT_EQ(all->back().pieces.reveal_text(), first.pieces.reveal_text());
  EXPECT_EQ(all->back().catalog.reveal_text(), first.catalog.reveal_text());
  EXPECT_EQ(with_retired_keys(*store->snapshot(), first)->size(), 1U);
}

TEST_F(archive_keys_test, going_back_to_an_earlier_seed_keeps_both) {
  put(*retire_seed(first, second));
  put(*retire_seed(second, first));
  EXPECT_EQ(with_retired_keys(*store->snapshot(), first)->size(), 2U);
}

TEST_F(archive_keys_test, damaged_keys_of_a_replaced_seed_are_an_error) {
  auto retired = *retire_seed(first, second);
  retired.wrapped_keys.back() ^= 1;
  put(retired);
  const auto all = with_retired_keys(*store->snapshot(), second);
  ASSERT_FALSE(all);
  EXPECT_EQ(all.error().code, errc::corrupt);
}

TEST_F(archive_keys_test, the_nearest_choice_of_encryption_applies) {
  using enum encryption_choice;
  const auto encrypts = [this](encryption_choice of_content, encryption_choice of_bucket) {
    content c;
    c.encryption = of_content;
    return *should_encrypt(*store->snapshot(), nullptr, c, of_bucket);
  };
  EXPECT_FALSE(encrypts(inherit, inherit));
  EXPECT_TRUE(encrypts(inherit, on));
  EXPECT_FALSE(encrypts(off, on));
  put(archive_settings{.encrypt = true});
  EXPECT_TRUE(encrypts(inherit, inherit));
  EXPECT_FALSE(encrypts(inherit, off));
  EXPECT_TRUE(encrypts(on, off));
}

} // namespace
} // namespace weir::test
