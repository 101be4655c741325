#include "tests/storage/age/age_fixture.hpp"

namespace weir {

namespace {

using test::age_keys;
using test::collect_into;
using test::error_code_of;
using test::noise;
using test::slice_of;

constexpr std::size_t age_payload_start = age::written_header_size + age::nonce_size;

// The example of the specification, whose key is 32 bytes of 0x42.
constexpr std::string_view example_identity =
    "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX";

TEST(age_identity, has_the_texts_of_the_specification) {
  const auto key = age_keys(0x42)[0];
  EXPECT_EQ(key.reveal_text(), example_identity);
  EXPECT_EQ(key.reveal_recipient_text(), "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj");
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const auto parsed = age::identity::parse(age::identity::from_bytes(noise(32, seed))->reveal_text());
    ASSERT_TRUE(parsed);
    EXPECT_EQ(to_bytes(parsed->reveal()), noise(32, seed));
  }
}

TEST(age_identity, refuses_every_mistyped_character_without_repeating_the_key) {
  for (std::size_t i = 0; i < example_identity.size(); ++i)
    for (const char wrong : {'7', 'g', '\xff'}) {
      std::string text{example_identity};
      text[i] = wrong;
      const auto parsed = age::identity::parse(text);
      ASSERT_EQ(error_code_of(parsed), errc::malformed) << text;
      EXPECT_EQ(to_string(parsed.error()).find("YSJZ"), std::string::npos);
    }
  EXPECT_EQ(error_code_of(age::identity::parse("")), errc::malformed);
  EXPECT_EQ(error_code_of(age::identity::from_bytes(bytes(31))), errc::invalid_argument);
}

TEST(age_identity, is_derived_with_hkdf) {
  // RFC 5869, test case 3.
  EXPECT_EQ(to_hex(age::identity::derive(bytes(22, 0x0b), "")->reveal()),
            "8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d");
  EXPECT_NE(age::identity::derive(bytes(64, 1), "pieces")->reveal_text(),
            age::identity::derive(bytes(64, 1), "catalog")->reveal_text());
  EXPECT_EQ(error_code_of(age::identity::derive({}, "pieces")), errc::invalid_argument);
}

TEST(age_stream, round_trips_around_chunk_boundaries_in_any_steps) {
  const auto keys = age_keys();
  for (const std::size_t size : {0, 1, 65535, 65536, 65537, 131072, 131073})
    for (const std::size_t step : {7, 65536, 65552, 1 << 20}) {
      const auto plain = noise(size, size);
      bytes file, restored;
      auto writer = age::encryptor::create(keys[0], collect_into(file));
      for (std::size_t at = 0; at < size; at += step)
        ASSERT_TRUE(writer->write(slice_of(plain, at, std::min(step, size - at))));
      ASSERT_TRUE(writer->finish());
      EXPECT_EQ(error_code_of(writer->write(plain)), errc::precondition);
      EXPECT_EQ(error_code_of(writer->finish()), errc::precondition);
      ASSERT_EQ(file.size(), age::encrypted_size(size));
      age::decryptor reader{keys, collect_into(restored)};
      for (std::size_t at = 0; at < file.size(); at += step)
        ASSERT_TRUE(reader.write(slice_of(file, at, std::min(step, file.size() - at))));
      ASSERT_TRUE(reader.finish());
      EXPECT_TRUE(restored == plain) << size << " in steps of " << step;
    }
}

TEST(age_stream, draws_fresh_secrets_for_every_file) {
  const auto keys = age_keys();
  const auto one = *age::make_header(keys[0]), two = *age::make_header(keys[0]);
  EXPECT_NE(to_bytes(one.key.reveal()), to_bytes(two.key.reveal()));
  EXPECT_NE(slice_of(one.text, 32, 43), slice_of(two.text, 32, 43)); // the ephemeral share
  EXPECT_NE(age::payload_cipher::create(keys[0])->nonce, age::payload_cipher::create(keys[0])->nonce);
}

TEST(age_stream, opens_only_with_the_right_identity) {
  const auto file = *age::encrypt(as_bytes("text"), age_keys(1)[0]);
  auto keys = age_keys(2);
  EXPECT_EQ(error_code_of(age::decrypt(file, keys)), errc::forbidden);
  EXPECT_EQ(error_code_of(age::decrypt(file, {})), errc::forbidden);
  keys.push_back(age_keys(1)[0]);
  EXPECT_EQ(as_text(age::decrypt(file, keys).value_or({})), "text");
}

TEST(age_stream, refuses_every_changed_byte_and_every_truncation) {
  const auto keys = age_keys();
  const auto file = *age::encrypt(noise(20, 1), keys[0]);
  for (std::size_t i = 0; i < file.size(); ++i) {
    auto changed = file;
    changed[i] ^= 1;
    EXPECT_FALSE(age::decrypt(changed, keys)) << i;
    EXPECT_EQ(error_code_of(age::decrypt(slice_of(file, 0, i), keys)),
              i < age_payload_start ? errc::malformed : errc::corrupt)
        << i;
  }
}

TEST(age_stream, refuses_dropped_swapped_and_appended_chunks) {
  const auto keys = age_keys();
  const auto plain = noise(3 * age::chunk_size, 1);
  const auto file = *age::encrypt(plain, keys[0]);
  const std::vector<std::vector<std::size_t>> orders{{0, 1}, {0, 2}, {1, 0, 2}, {0, 1, 2, 2}};
  for (const auto& order : orders) {
    bytes released;
    age::decryptor reader{keys, collect_into(released)};
    ASSERT_TRUE(reader.write(slice_of(file, 0, age_payload_start)));
    for (const auto chunk : order)
      (void)reader.write(
          slice_of(file, age_payload_start + chunk * age::encrypted_chunk_size, age::encrypted_chunk_size));
    EXPECT_EQ(error_code_of(reader.finish()), errc::corrupt);
    EXPECT_TRUE(as_text(plain).starts_with(as_text(released)));
  }
}

TEST(age_payload, decrypts_and_reproduces_any_chunk) {
  const auto keys = age_keys();
  const auto plain = noise(2 * age::chunk_size + 5, 1);
  const auto file = *age::encrypt(plain, keys[0]);
  const auto cipher = age::payload_cipher::open(slice_of(file, 0, age::written_header_size),
                                                slice_of(file, age::written_header_size, age::nonce_size), keys);
  ASSERT_TRUE(cipher);
  for (const std::size_t index : {2, 0, 1}) {
    const bool last = index == 2;
    const auto chunk = slice_of(plain, index * age::chunk_size, last ? 5 : age::chunk_size);
    bytes encrypted(chunk.size() + age::tag_size), decrypted(chunk.size());
    ASSERT_TRUE(cipher->encrypt_chunk(index, last, chunk, encrypted));
    EXPECT_TRUE(encrypted == slice_of(file, age_payload_start + index * age::encrypted_chunk_size, encrypted.size()));
    ASSERT_TRUE(cipher->decrypt_chunk(index, last, encrypted, decrypted));
    EXPECT_TRUE(decrypted == chunk);
    encrypted.back() ^= 1;
    EXPECT_EQ(error_code_of(cipher->decrypt_chunk(index, last, encrypted, decrypted)), errc::corrupt);
    EXPECT_TRUE(decrypted == bytes(chunk.size()));
  }
  bytes tag(age::tag_size);
  EXPECT_EQ(error_code_of(cipher->encrypt_chunk(1, true, {}, tag)), errc::invalid_argument);
}

TEST(age_header, enforces_the_grammar_and_its_limits) {
  const auto keys = age_keys();
  const std::string header{as_text(age::make_header(keys[0])->text)};
  const auto with = [&](const std::string& stanzas) {
    return error_code_of(age::decrypt(as_bytes(std::string{header}.insert(22, stanzas) + std::string(32, 0)), keys));
  };
  // A valid stanza passes the parser, and then fails the MAC.
  EXPECT_EQ(with("-> other a b\nQQ\n"), errc::corrupt);
  EXPECT_EQ(with("-> other\n" + std::string(64, 'A') + "\n\n"), errc::corrupt);
  const std::string zeros(43, 'A');
  const std::vector<std::string> invalid{"->\n\n",
                                         "-> a  b\n\n",
                                         "-> a\r\n\n",
                                         "-> a\n",
                                         "-> a\nQQ==\n",
                                         "-> a\nQR\n",
                                         "-> a\n" + std::string(68, 'A') + "\n\n",
                                         "-> a\n" + std::string(64, 'A') + "\n",
                                         "-> X25519\n" + zeros + "\n",
                                         "-> X25519 AA\n" + zeros + "\n",
                                         "-> X25519 " + zeros + "\nAA\n",
                                         "-> X25519 " + zeros + "\n" + zeros + "\n"}; // a share of low order
  for (const auto& stanza : invalid)
    EXPECT_EQ(with(stanza), errc::malformed) << stanza;
  std::string many;
  for (std::size_t i = 1; i < age::max_stanzas; ++i)
    many += "-> a\n\n";
  EXPECT_EQ(with(many), errc::corrupt);
  EXPECT_EQ(with(many + "-> a\n\n"), errc::too_large);
  EXPECT_EQ(with("-> " + std::string(age::max_header_size, 'a') + "\n\n"), errc::too_large);
}

} // namespace

} // namespace weir
