// Weir against the age program, and against the test vectors of the specification.
#include "storage/hash/digest.hpp"
#include "tests/storage/age/age_fixture.hpp"

#include <cstdlib>
#include <map>

namespace weir {

namespace {

class age_program : public ::testing::Test {
protected:
  void SetUp() override {
    if (!run("--version >/dev/null 2>&1"))
      GTEST_SKIP() << "the package age is not installed";
    test::put_file(folder / "key", keys[0].reveal_text() + "\n");
  }

  bool run(const std::string& arguments) const {
    // NOLINTNEXTLINE(bugprone-command-processor): the arguments contain redirections
    return std::system(("cd '" + folder.path().string() + "' && age " + arguments).c_str()) == 0;
  }

  static constexpr std::size_t sizes[] = {0, 1, 65535, 65536, 65537, 131072, 300'000};
  test::temp_dir folder;
  std::vector<age::identity> keys = test::age_keys(7);
};

TEST_F(age_program, decrypts_what_weir_wrote) {
  for (const auto size : sizes) {
    test::put_file(folder / "file.age", *age::encrypt(test::noise(size, size), keys[0]));
    ASSERT_TRUE(run("-d -i key file.age >plain")) << size;
    EXPECT_TRUE(test::whole_file(folder / "plain") == test::noise(size, size)) << size;
  }
}

TEST_F(age_program, writes_what_weir_decrypts) {
  const auto recipients =
      "-r " + test::age_keys(8)[0].reveal_recipient_text() + " -r " + keys[0].reveal_recipient_text();
  for (const auto size : sizes) {
    test::put_file(folder / "plain", test::noise(size, size));
    ASSERT_TRUE(run(recipients + " plain >file.age")) << size;
    const auto plain = age::decrypt(test::whole_file(folder / "file.age"), keys);
    ASSERT_TRUE(plain) << to_string(plain.error());
    EXPECT_TRUE(*plain == test::noise(size, size)) << size;
  }
}

/// A vector is lines of `key: value`, an empty line and an age file.
void check_age_vector(std::string_view text) {
  std::map<std::string_view, std::string_view> fields;
  std::vector<age::identity> keys;
  for (; !text.starts_with('\n'); text.remove_prefix(text.find('\n') + 1)) {
    const auto line = text.substr(0, text.find('\n'));
    const auto name = line.substr(0, line.find(": ")), value = line.substr(name.size() + 2);
    fields[name] = value;
    if (name == "identity")
      keys.push_back(*age::identity::parse(value));
  }
  bytes released;
  age::decryptor reader{keys, test::collect_into(released)};
  (void)reader.write(as_bytes(text.substr(1)));
  const std::map<std::string_view, errc> codes{{"success", errc::none},
                                               {"no match", errc::forbidden},
                                               {"header failure", errc::malformed},
                                               {"HMAC failure", errc::corrupt},
                                               {"payload failure", errc::corrupt}};
  EXPECT_EQ(to_string(test::error_code_of(reader.finish())), to_string(codes.at(fields["expect"])));
  EXPECT_EQ(to_hex(sha2_256(released)),
            fields.contains("payload") ? std::string{fields["payload"]} : to_hex(sha2_256({})));
}

TEST(age_vectors, have_the_published_outcomes) {
  const char* folder = std::getenv("WEIR_AGE_VECTORS");
  if (folder == nullptr)
    GTEST_SKIP() << "tests/interop/age_vectors_test.py downloads the vectors and runs this test";
  std::size_t count = 0;
  for (const auto& entry : std::filesystem::directory_iterator{folder}) {
    SCOPED_TRACE(entry.path().filename().string());
    check_age_vector(as_text(test::whole_file(entry.path())));
    ++count;
  }
  EXPECT_GT(count, 60u);
}

} // namespace

} // namespace weir
