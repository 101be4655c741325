#include "storage/hash/digest.hpp"

#include "storage/hash/block_cid.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

std::string hex_of(std::uint64_t code, std::string_view text) {
  auto digest = digest_of(code, as_bytes(text));
  return digest ? to_hex(digest->view()) : to_string(digest.error());
}

// FIPS 180-4, FIPS 202 and RFC 7693 examples of "abc" (BLAKE2b-256: the reference b2sum).
TEST(digest, published_vectors) {
  EXPECT_EQ(hex_of(hash_code::sha2_256, "abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  EXPECT_EQ(hex_of(hash_code::sha2_256, ""), "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  EXPECT_EQ(hex_of(hash_code::sha2_512, "abc"), "ddaf35a193617abacc417349ae20413112e6fa4e89a97ea20a9eeee64b55d39a"
                                                "2192992a274fc1a836ba3c23a3feebbd454d4423643ce80e2a9ac94fa54ca49f");
  EXPECT_EQ(hex_of(hash_code::sha3_256, "abc"), "3a985da74fe225b2045c172d6bd390bd855f086e3e9d525b46bfe24511431532");
  EXPECT_EQ(hex_of(hash_code::blake2b_256, "abc"), "bddd813c634239723171ef3fee98579b94964e3bb1cb3e427262c8c068d52319");
  EXPECT_EQ(hex_of(hash_code::identity, "abc"), "616263");
  std::array<std::uint8_t, 64> long_digest;
  blake2b(long_digest, as_bytes("abc"));
  EXPECT_EQ(to_hex(long_digest).substr(0, 32), "ba80a53f981c4d0d6a2797b69f12f6e9");
}

// From test_vectors/test_vectors.json of https://github.com/BLAKE3-team/BLAKE3. An input counts from 0 to 250,
// repeatedly.
TEST(digest, published_vectors_of_blake3) {
  const std::vector<std::pair<std::size_t, std::string>> vectors{
      {0, "af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262"},
      {1, "2d3adedff11b61f14c886e35afa036736dcd87a74d27b5c1510225d0f592e213"},
      {63, "e9bc37a594daad83be9470df7f7b3798297c3d834ce80ba85d6e207627b7db7b"},
      {64, "4eed7141ea4a5cd4b788606bd23f46e212af9cacebacdc7d1f4c6dc7f2511b98"},
      {65, "de1e5fa0be70df6d2be8fffd0e99ceaa8eb6e8c93a63f2d8d1c30ecb6b263dee"},
      {1023, "10108970eeda3eb932baac1428c7a2163b0e924c9a9e25b35bba72b28f70bd11"},
      {1024, "42214739f095a406f3fc83deb889744ac00df831c10daa55189b5d121c855af7"},
      {1025, "d00278ae47eb27b34faecf67b4fe263f82d5412916c1ffd97c8cb7fb814b8444"},
      {2048, "e776b6028c7cd22a4d0ba182a8bf62205d2ef576467e838ed6f2529b85fba24a"},
      {2049, "5f4d72f40d7a5f82b15ca2b2e44b1de3c2ef86c426c95c1af0b6879522563030"},
      {3073, "7124b49501012f81cc7f11ca069ec9226cecb8a2c850cfe644e327d22d3e1cd3"},
      {4096, "015094013f57a5277b59d8475c0501042c0b642e531b0a1c8f58d2163229e969"},
      {8193, "bab6c09cb8ce8cf459261398d2e7aef35700bf488116ceb94a36d0f5f1b7bc3b"},
      {31744, "62b6960e1a44bcc1eb1a611a8d6235b6b4b78f32e7abc4fb4c6cdcce94895c47"},
      {102400, "bc3e3d41a1146b069abffad3c0d44860cf664390afce4d9661f7902e7943e085"},
  };
  for (const auto& [size, expected] : vectors) {
    std::string input(size, '\0');
    for (std::size_t i = 0; i < size; ++i)
      input[i] = static_cast<char>(i % 251);
    EXPECT_EQ(hex_of(hash_code::blake3, input), expected) << size;
  }
}

TEST(digest, streamed_in_odd_pieces_is_the_same) {
  std::string text(10007, '\0');
  for (std::size_t i = 0; i < text.size(); ++i)
    text[i] = static_cast<char>(i * 7 % 251);
  for (auto code :
       {hash_code::sha2_256, hash_code::sha2_512, hash_code::sha3_256, hash_code::blake2b_256, hash_code::blake3})
    for (std::size_t step : {1, 63, 64, 65, 1000, 20000}) {
      auto stream = hash_stream::create(code);
      ASSERT_TRUE(stream);
      for (int round = 0; round < 2; ++round) { // finish starts it anew
        for (std::size_t at = 0; at < text.size(); at += step)
          stream->update(as_bytes(std::string_view{text}.substr(at, step)));
        EXPECT_EQ(to_hex(stream->finish().view()), hex_of(code, text));
      }
    }
}

TEST(digest, says_what_it_cannot_do) {
  EXPECT_FALSE(hash_supported(0x11));
  EXPECT_EQ(digest_of(0x11, {}).error().code, errc::unsupported);
  EXPECT_EQ(digest_of(0x11, {}).error().value, "0x11");
  EXPECT_EQ(hash_stream::create(hash_code::identity).error().code, errc::unsupported);
  bytes block(max_digest_size + 1);
  EXPECT_EQ(digest_of(hash_code::identity, block).error().code, errc::too_large);
  block.pop_back();
  EXPECT_TRUE(digest_of(hash_code::identity, block));
}

TEST(block_cid, hello_world) {
  auto hello = as_bytes("hello world");
  EXPECT_EQ(cid_of({}, hello)->text(), "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e");
  EXPECT_EQ(cid_of({1, codec::raw, hash_code::identity}, hello)->text(), "bafkqac3imvwgy3zao5xxe3de");
  EXPECT_EQ(cid_of({0, codec::raw}, hello).error().code, errc::invalid_argument);
  auto v0 = cid_of({0, codec::dag_pb}, as_bytes("\x0a\x04\x08\x01"));
  ASSERT_TRUE(v0);
  EXPECT_EQ(v0->version(), 0);
}

TEST(block_cid, a_blake3_digest_of_another_length_is_unsupported_and_not_damage) {
  auto digest = to_bytes(digest_of(hash_code::blake3, {})->view());
  for (const std::size_t size : {64, 20, 0}) {
    digest.resize(size);
    const auto verified = verify_block(cid::v1(codec::raw, hash_code::blake3, digest), {});
    ASSERT_FALSE(verified);
    EXPECT_EQ(verified.error().code, errc::unsupported);
    EXPECT_TRUE(verified.error().message.starts_with("The CID has a digest of " + std::to_string(size) + " bytes."));
  }
}

TEST(block_cid, a_flipped_bit_is_named) {
  for (auto hash : {hash_code::sha2_256, hash_code::sha2_512, hash_code::sha3_256, hash_code::blake2b_256,
                    hash_code::blake3, hash_code::identity}) {
    bytes block(100, 0x5a);
    auto id = *cid_of({1, codec::raw, hash}, block);
    EXPECT_TRUE(verify_block(id, block));
    block[57] ^= 0x10;
    auto damaged = verify_block(id, block);
    ASSERT_FALSE(damaged);
    EXPECT_EQ(damaged.error().code, errc::corrupt);
    EXPECT_EQ(damaged.error().value, id.text());
    block.resize(1000);
    EXPECT_EQ(verify_block(id, block).error().code, errc::corrupt);
  }
  EXPECT_EQ(verify_block(cid{}, {}).error().code, errc::invalid_cid);
}

} // namespace
} // namespace weir
