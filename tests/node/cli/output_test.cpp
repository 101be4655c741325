// Where commands write: whole files under their names, links followed, pipes
// and devices written as they stand.
#include "node/cli/store/downloads/output.hpp"
#include "tests/node/cli/typed.hpp"
#include "tests/node/runtime/node_fixture.hpp"
#include "tests/support/temp_dir.hpp"

#include <fstream>
#include <thread>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

std::string text_of(const fs::path& path) {
  std::ifstream file{path};
  return {std::istreambuf_iterator<char>{file}, {}};
}

std::size_t names_in(const fs::path& folder) {
  return static_cast<std::size_t>(std::distance(fs::directory_iterator{folder}, {}));
}

/// What comes out of a pipe of ours while `write` runs.
template <class F>
std::string through_pipe(const fs::path& pipe, F write) {
  EXPECT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  std::string got;
  std::thread reader{[&] { got = text_of(pipe); }};
  write();
  // If nobody opened it to write, the reader would wait for ever.
  file_descriptor last{::open(pipe.c_str(), O_WRONLY | O_NONBLOCK)};
  last.close();
  reader.join();
  EXPECT_TRUE(fs::is_fifo(pipe));
  return got;
}

/// Descriptor 1 is a file for as long as it lives.
class standard_output_in {
public:
  explicit standard_output_in(const fs::path& path) : before_{::dup(STDOUT_FILENO)} {
    file_descriptor file{::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0600)};
    ::dup2(file.get(), STDOUT_FILENO);
  }
  ~standard_output_in() { ::dup2(before_.get(), STDOUT_FILENO); }

private:
  file_descriptor before_;
};

struct whole_outputs : testing::Test {
  status put(const std::string& name, std::string_view text, bool force) {
    WEIR_TRY(auto out, whole_output::open((folder / name).string(), force));
    WEIR_CHECK(out->write(as_bytes(text)));
    return out->finish();
  }
  test::temp_dir folder;
};

TEST_F(whole_outputs, a_link_leads_to_the_file_that_is_written) {
  fs::create_directory(folder / "there");
  fs::create_symlink("there/a", folder / "link");
  ASSERT_TRUE(put("link", "new", false)) << "nothing was there yet";
  EXPECT_TRUE(fs::is_symlink(folder / "link"));
  EXPECT_EQ(text_of(folder / "there/a"), "new");
  EXPECT_EQ(put("link", "again", false).error().code, errc::already_exists);
  ASSERT_TRUE(put("link", "again", true));
  EXPECT_EQ(text_of(folder / "there/a"), "again");
  EXPECT_EQ(names_in(folder / "there"), 1u);
  fs::create_symlink("loop", folder / "loop");
  EXPECT_EQ(put("loop", "x", true).error().code, errc::io);
}

TEST_F(whole_outputs, an_empty_file_is_nothing_to_lose) {
  std::ofstream{folder / "made by mktemp"};
  ASSERT_TRUE(put("made by mktemp", "bytes", false));
  EXPECT_EQ(text_of(folder / "made by mktemp"), "bytes");
  EXPECT_EQ(put("made by mktemp", "more", false).error().code, errc::already_exists);
}

TEST_F(whole_outputs, a_pipe_stays_one) {
  EXPECT_EQ(through_pipe(folder / "pipe", [&] { EXPECT_TRUE(put("pipe", "bytes", false)); }), "bytes");
}

TEST_F(whole_outputs, a_device_stays_one) {
  if (::mknod((folder / "null").c_str(), S_IFCHR | 0600, makedev(1, 3)) != 0
      || ::access((folder / "null").c_str(), W_OK))
    GTEST_SKIP() << "only root makes devices";
  auto written = put("null", "bytes", true);
  EXPECT_TRUE(fs::is_character_file(folder / "null")) << to_string(written.error());
}

TEST_F(whole_outputs, two_writers_of_one_name_and_a_strangers_part) {
  std::ofstream{folder / "film.part"} << "mine";
  auto first = *whole_output::open((folder / "film").string(), true);
  auto second = *whole_output::open((folder / "film").string(), true);
  ASSERT_TRUE(first->write(as_bytes("first")));
  ASSERT_TRUE(second->write(as_bytes("2nd")));
  ASSERT_TRUE(first->finish());
  EXPECT_EQ(text_of(folder / "film"), "first");
  ASSERT_TRUE(second->finish());
  EXPECT_EQ(text_of(folder / "film"), "2nd");
  EXPECT_EQ(text_of(folder / "film.part"), "mine");
  (*whole_output::open((folder / "other").string(), true)).reset();
  EXPECT_EQ(names_in(folder.path()), 2u) << "what was not finished left something";
}

struct getting_files : testing::Test {
  getting_files() : node{folder / "node"} { fs::create_directory(folder / "out"); }
  outcome get(const std::string& what, const std::string& out) {
    return typed({"get", what, "-o", out, "--force", "--api", node.url("api")});
  }
  test::temp_dir folder;
  test::running_node node;
};

TEST_F(getting_files, go_where_they_are_sent) {
  auto cid = node.add("one", {{"", "the bytes"}})["cid"].text;
  auto said = through_pipe(folder / "out/pipe", [&] { EXPECT_EQ(get(cid, (folder / "out/pipe").string()).status, 0); });
  EXPECT_EQ(said, "the bytes");
  {
    standard_output_in here{folder / "out/standard"};
    auto done = get(cid, "-");
    EXPECT_EQ(done.status, 0) << done.err;
    EXPECT_EQ(done.out, "");
  }
  EXPECT_EQ(text_of(folder / "out/standard"), "the bytes");
  EXPECT_FALSE(fs::exists("-"));
  std::ofstream{folder / "out/old"} << "something older and longer";
  fs::create_symlink("old", folder / "out/link");
  EXPECT_EQ(get(cid, (folder / "out/link").string()).status, 0);
  EXPECT_EQ(text_of(folder / "out/old"), "the bytes");
  EXPECT_TRUE(fs::is_symlink(folder / "out/link"));
}

TEST_F(getting_files, a_folder_with_the_longest_names_comes_back) {
  const std::string longest(255, 'n');
  auto cid = node.add("tree", {{longest, "a"}, {"b", "b"}})["cid"].text;
  std::ofstream{folder / "out/elsewhere"} << "untouched";
  fs::create_symlink("elsewhere", folder / "out/b");
  auto done = get(cid, (folder / "out").string());
  EXPECT_EQ(done.status, 0) << done.err;
  EXPECT_EQ(text_of(folder / "out" / longest), "a");
  EXPECT_EQ(text_of(folder / "out/b"), "b");
  EXPECT_EQ(text_of(folder / "out/elsewhere"), "untouched") << "a folder is not filled through links";
  EXPECT_EQ(get(cid, "-").status, 2) << "a folder is no stream";
}

} // namespace
} // namespace weir::cli
