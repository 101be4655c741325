#include "messages/types/text.hpp"

#include "messages/types/cid_text.hpp"
#include "messages/types/safe_text.hpp"
#include "messages/types/token_amount.hpp"

#include <gtest/gtest.h>

namespace weir {
namespace {

using namespace std::string_literals;

std::string as_utf16(std::u16string_view text, bool little_endian) {
  std::string out;
  for (char16_t unit : text)
    for (bool low : {little_endian, !little_endian})
      out += static_cast<char>(low ? unit & 0xFFU : unit >> 8U);
  return out;
}

TEST(text_decoder, every_encoding_and_line_end_gives_the_same_text_in_parts_of_any_size) {
  const std::string clean = "a é\n🚀\n\nz\n";
  for (const auto& raw : {clean, "\xEF\xBB\xBF" + clean, "a é\r\n🚀\r\n\r\nz\r\n"s, "a é\r🚀\r\rz\r"s,
                          as_utf16(u"\uFEFFa é\r\n🚀\r\n\r\nz\r\n", true), as_utf16(u"\uFEFFa é\n🚀\n\nz\n", false),
                          as_utf16(u"a é\n🚀\n\nz\n", true), as_utf16(u"a é\n🚀\n\nz\n", false)})
    for (std::size_t part = 1; part <= raw.size(); ++part) {
      text_decoder decoder;
      std::string out;
      for (std::size_t at = 0; at < raw.size(); at += part)
        ASSERT_TRUE(decoder.feed(std::string_view{raw}.substr(at, part), out));
      ASSERT_TRUE(decoder.finish(out));
      EXPECT_EQ(out, clean) << to_hex(as_bytes(raw)) << " in parts of " << part;
    }
}

TEST(text_decoder, names_the_cause_and_the_line) {
  EXPECT_TRUE(decode_text("one\r\ntw\0o"s).error().message.starts_with("Line 2 contains a NUL"));
  EXPECT_TRUE(
      decode_text(as_utf16(u"\uFEFFa\n\xDC00xy", true)).error().message.starts_with("Line 2 contains an invalid"));
  EXPECT_FALSE(decode_text("\xFF\xFEx\0y"s));
  EXPECT_NE(decode_text("\xFF\xFE\0\0x\0\0\0"s).error().message.find("UTF-32"), std::string::npos);
  EXPECT_NE(single_line("\none\n\ntwo\n", "A key").error().message.find("line 4"), std::string::npos);
}

TEST(bearer_token, is_cleaned_or_refused) {
  for (const auto& raw : {"ab.c\r"s, "\xEF\xBB\xBF ab.c \r\n\r\n"s, "Bearer ab.c"s,
                          "\xFF\xFE"
                          "ab.c\r"s,
                          as_utf16(u"\uFEFFab.c\r\n", true)})
    EXPECT_EQ(parse_bearer_token(raw).value_or("refused"), "ab.c");
  for (const char* raw : {"", "\r", "a\rb", "a b", "\"ab\""})
    EXPECT_FALSE(parse_bearer_token(raw)) << raw;
}

TEST(safe_text, escapes_what_a_terminal_acts_on) {
  EXPECT_EQ(escape_controls("a\x1b[\r\n\u009b\u202e\x9b\té🚀\u2026"),
            "a\\x1b[\\x0d\\x0a\\xc2\\x9b\\xe2\\x80\\xae\\x9b\té🚀\u2026");
  EXPECT_EQ(escape_controls_in_json("\"é\u009b\u202e\x7f\""), R"("é\u009b\u202e\u007f")");
}

TEST(safe_text, redacts_what_looks_like_a_secret) {
  const std::string hex = "8f2a55949038a9610f50fb23b5883af3b4ecb3c3bb792cbcefbd1542c692be63";
  for (const auto& secret : {hex, "0x" + hex, hex.substr(2), "weir_Zm9vYmFy-Zm9vYmFy_Zm9vYmFyZm9vYmFyZm9vYmFyZ"s,
                             "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"s, "eyJhbGciOiJIUzI1NiJ9.eyJBbGxvdyI6W119.c2ln-_"s,
                             "/ypVlJA4qWEPUPsjtYg687Tss8O7eSy8770VQsaSvmM="s,
                             "legal winner thank year wave sausage worth useful legal winner thank yellow"s})
    EXPECT_EQ(redact_secrets("No such file (value: " + secret + ")"), "No such file (value: [redacted])");
  EXPECT_EQ(redact_secrets("at https://joe:pw@host/rpc?key=1 failed"),
            "at https://[redacted]@host/rpc?[redacted] failed");
  for (const auto& harmless :
       {"f01551220" + hex, hex + ".jpg", "0x52963ef50e27e06d72d59fcb4f3c2a687be3cfef"s,
        "bafybeigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi"s, "http://lotus.example/rpc/v1"s,
        "The provider refused the proposal because the piece was larger than any sector that they can seal."s})
    EXPECT_EQ(redact_secrets(harmless), harmless);
}

// The raw block "x".
constexpr const char* base32_x = "bafkreibnoelefnzgwbcacyt4vh52ymxvzbjq7mmqhtcnwarfq4lzegsiqe";

TEST(cid_text, reads_every_multibase_of_kubo) {
  for (const auto& text : {
           "bafkreibnoelefnzgwbcACYT4VH52YMXVZBJQ7MMQHTCNWARFQ4LZEGSIQE"s,
           "Bafkreibnoelefnzgwbcacyt4vh52ymxvzbjq7mmqhtcnwarfq4lzegsiqe"s,
           "cafkreibnoelefnzgwbcacyt4vh52ymxvzbjq7mmqhtcnwarfq4lzegsiqe======"s,
           "CAFKREIBNOELEFNZGWBCACYT4VH52YMXVZBJQ7MMQHTCNWARFQ4LZEGSIQE======"s,
           "t05ah481de4b45dp6m1202ojsl7tqocnlp19gvccg7j2dm0h5gsbp46i8g4======"s,
           "V05ah481de4b45dp6m1202ojsl7tqocnlp19gvccg7j2dm0h5gsbp46i8g4"s,
           "F015512202d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881"s,
           "K2cwue9s6dV2BFBGDNCK8Y7V4JRIU1J7JB1XJ9VG8ZWTBHY7HURMPBI9"s,
           "ZA2RGyGEy71ue6U6bw78BLznjSkLdCD9exYRx9CSqukivR9Nv"s,
           "MAVUSIC1xFkK3JrBEAWJ8qfusMvXIUw+xkDzE2wIlhxeSGkiB"s,
           "UAVUSIC1xFkK3JrBEAWJ8qfusMvXIUw-xkDzE2wIlhxeSGkiB"s,
           "🚀🪐👀💻😅😉✅😂💚✈💖🍓💛🪐👉🎊👋🍊😶"
           "😔🤐🌚😜🌎💢🔴😱💎🤑☄💔🙊❤🌼😊😄🌺"s,
           "0101010101000100100010000000101101011100010001011001000010101101110010011010110000010001000000000101"
           "1000100111110010101001111110111010110000110010111101011100100001010011000011111011000110010000001111"
           "0011000100110110110000001000100101100001110001011110010010000110100100100010000001"s,
           "\0"s + std::string{as_text(decode_cid(base32_x)->data())},
       })
    EXPECT_EQ(decode_cid(text).value_or({}).text(), base32_x) << text;
  EXPECT_FALSE(decode_cid("c"s + (base32_x + 1))) << "padding is missing";
}

TEST(cid_text, reads_a_cid_as_it_is_pasted) {
  const std::string id = base32_x;
  for (const auto& text :
       {" " + id + "\r\n", "/ipfs/" + id, "ipfs://" + id + "/", "https://gateway.example/ipfs/" + id}) {
    EXPECT_EQ(cid::parse(text).value_or({}).text(), id) << text;
    EXPECT_FALSE(decode_cid(text)) << text;
  }
  EXPECT_NE(cid::parse("/ipfs/" + id + "/a").error().message.find("a path follows"), std::string::npos);
  EXPECT_EQ(strip_ipfs_prefix(" ipfs://" + id + "/name "), id + "/name ");
}

TEST(amount_text, has_the_units_of_lotus) {
  for (const char* text : {"0.5 FIL", ".5fil", " 0.5  Fil ", "500 mFIL", "500milliFIL", "500000 μFIL", "500000000nFIL",
                           "500000000000 picoFIL", "500000000000000 fFIL", "500000000000000000 aFIL",
                           "500000000000000000", "0.50000000000000000000FIL"})
    EXPECT_EQ(token_amount::parse_fil(text).value_or({}).fil(), "0.5 FIL") << text;
  for (auto [text, cause] : {std::pair{"1,5FIL", "comma"},
                             {"1.5", "needs a unit"},
                             {"1MFIL", "unit of an amount"},
                             {"0.5aFIL", "whole number"}})
    EXPECT_NE(token_amount::parse_fil(text).error().message.find(cause), std::string::npos) << text;
}

} // namespace
} // namespace weir
