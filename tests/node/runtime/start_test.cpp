// What a start does with a data folder that another one left.
#include "actors/model/credentials/tokens.hpp"
#include "adapters/devnet/devnet.hpp"
#include "node/config/listeners.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "storage/support/data_folder.hpp"
#include "storage/support/file_system.hpp"
#include "tests/node/runtime/node_fixture.hpp"

#include <cerrno>

namespace weir {
namespace {

node_options on_free_ports(const std::filesystem::path& data) {
  node_options o;
  o.data = data;
  o.api = o.gateway = o.pieces = "127.0.0.1:0";
  o.log_level = "off";
  return o;
}

std::unique_ptr<devnet::devnet> devnet_with(const std::filesystem::path& folder, std::uint64_t seed) {
  devnet::options wish;
  wish.folder = folder;
  wish.seed = seed;
  auto started = devnet::devnet::start(std::move(wish));
  EXPECT_TRUE(started) << to_string(started.error());
  return started ? std::move(*started) : nullptr;
}

TEST(a_start, on_another_chain_of_the_same_name_is_refused) {
  test::temp_dir dir;
  auto first = devnet_with(dir / "first", 1);
  auto second = devnet_with(dir / "second", 9);
  auto options = on_free_ports(dir / "data");
  options.chain = first->rpc_url();
  ASSERT_TRUE(runtime::start(options));
  options.chain = second->rpc_url();
  EXPECT_EQ(runtime::start(options).error().code, errc::wrong_network);
  options.chain = first->rpc_url();
  EXPECT_TRUE(runtime::start(options));
}

TEST(a_start, without_an_answer_of_the_chain_does_not_say_that_there_is_none) {
  test::temp_dir dir;
  auto options = on_free_ports(dir / "data");
  options.chain = "http://127.0.0.1:1/rpc/v1";
  options.require_token = false;
  auto network = [&] {
    auto node = runtime::start(options);
    EXPECT_TRUE(node) << to_string(node.error());
    http::blocking_client client;
    auto got = client.fetch({.url = (*node)->addresses().at("api") + "/api/v1/node"});
    return (*json::parse(got->body))["network"].text;
  };
  EXPECT_EQ(network(), "unknown");
  ASSERT_TRUE(data_folder::open(dir / "data")->belong_to("mainnet"));
  EXPECT_EQ(network(), "mainnet");
}

/// LevelDB makes its own calls; the end-to-end tests have a real full disk.
struct no_space : file_system {
  ssize_t write(int, const void*, std::size_t) override { return errno = ENOSPC, -1; }
  ssize_t pwrite(int, const void*, std::size_t, std::uint64_t) override { return errno = ENOSPC, -1; }
};

TEST(a_start, on_a_full_disk_succeeds_so_that_something_can_be_removed) {
  test::temp_dir dir;
  ASSERT_TRUE(runtime::start(on_free_ports(dir / "data")));
  no_space full;
  file_system_scope scope{full};
  auto again = runtime::start(on_free_ports(dir / "data"));
  EXPECT_TRUE(again) << to_string(again.error());
}

TEST(a_start, that_finds_only_an_expired_admin_token_makes_another) {
  test::temp_dir dir;
  {
    auto folder = data_folder::open(dir / "data");
    auto store = records::record_store::open(folder->records());
    ASSERT_TRUE(store);
    records::transaction_builder t;
    t.create(
        access_token{weir::token_hash("weir_old"), "boss", weir::operator_owner, true, unix_ms{1}, unix_ms{2}, false});
    ASSERT_TRUE((*store)->commit(t.take(), unix_ms{1}));
  }
  auto options = on_free_ports(dir / "data");
  options.tls_in_front = true;
  EXPECT_NE((*runtime::start(options))->admin_token_file(), "");
  EXPECT_EQ((*runtime::start(options))->admin_token_file(), "") << "that one is valid";
}

TEST(listeners, urls_that_lead_nowhere_from_outside) {
  for (auto url : {"http://127.0.0.1", "http://localhost/x", "http://[::1]:80", "https://0.0.0.0:1", "http://[::]",
                   "http://192.168.1.5:3006", "http://10.0.0.1", "http://[fd00::1]:3006"})
    EXPECT_TRUE(is_local_url(url)) << url;
  for (auto url : {"http://9.9.9.9:3006", "https://pieces.example.org", "http://[2620:fe::9]:80"})
    EXPECT_FALSE(is_local_url(url)) << url;
}

} // namespace
} // namespace weir
