// A server that cannot start says why, instead of never a word.
#include "node/api/rpc/server.hpp"
#include "tests/support/temp_dir.hpp"

#include <caf/actor_system_config.hpp>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

namespace weir {
namespace {

/// As long as it lives, the process may open no file.
class no_more_files {
public:
  no_more_files() {
    ::getrlimit(RLIMIT_NOFILE, &before_);
    int next = ::open("/dev/null", O_RDONLY | O_CLOEXEC); // the lowest that is free
    ::close(next);
    auto now = before_;
    now.rlim_cur = static_cast<rlim_t>(next);
    ::setrlimit(RLIMIT_NOFILE, &now);
  }
  no_more_files(const no_more_files&) = delete;
  no_more_files& operator=(const no_more_files&) = delete;
  ~no_more_files() { ::setrlimit(RLIMIT_NOFILE, &before_); }

private:
  rlimit before_{};
};

TEST(starting, without_a_file_to_open_ends_with_a_sentence) {
  test::temp_dir folder;
  caf::actor_system_config config;
  caf::actor_system system{config};
  rpc::server_options wish;
  wish.socket = folder / "rpc.sock";
  api::services node;
  no_more_files none;
  auto started = rpc::server::start(system, wish, node, {});
  ASSERT_FALSE(started);
  EXPECT_EQ(started.error().code, errc::io);
  EXPECT_NE(started.error().message.find("open more files"), std::string::npos) << started.error().message;
}

} // namespace
} // namespace weir
