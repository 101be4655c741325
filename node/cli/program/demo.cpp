// weir demo: runs a temporary node with a devnet and takes one file or folder to six deals and back.
// With --cluster there are three nodes, and the leader is killed on the way. With --recover the node is deleted and
// recovered from its seed words.
// Every step is an ordinary command line, which is printed before it runs.
#include "adapters/json/writer.hpp"
#include "adapters/raft/raft_log.hpp"
#include "messages/support/log.hpp"
#include "node/cli/child_process.hpp"
#include "node/cli/interrupt.hpp"
#include "node/cli/program/run.hpp"
#include "node/cli/recovery/recovery_report.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/await_event.hpp"
#include "node/cli/support/node_log.hpp"
#include "node/cli/support/shared.hpp"
#include "node/cli/tree_compare.hpp"
#include "node/runtime/open_files.hpp"
#include "node/runtime/recovery/node_recovery.hpp"
#include "node/runtime/runtime.hpp"
#include "storage/support/file.hpp"

#include <csignal>
#include <cstdlib>
#include <ostream>
#include <unistd.h>

namespace weir::cli {

namespace {

/// Whether the folder is readable throughout and large enough to be interesting, yet quick to store.
bool suits_demo(const std::filesystem::path& folder) {
  constexpr std::uint64_t min_bytes = 4 << 20, max_bytes = 256 << 20, max_entries = 5000;
  std::uint64_t size = 0, entries = 0;
  try {
    for (const auto& entry : std::filesystem::recursive_directory_iterator{folder}) {
      if (entry.is_symlink())
        continue;
      if (++entries > max_entries || ::access(entry.path().c_str(), R_OK) != 0)
        return false;
      size += entry.is_regular_file() ? entry.file_size() : 0;
    }
  } catch (const std::filesystem::filesystem_error&) {
    return false;
  }
  return size >= min_bytes && size <= max_bytes;
}

/// The path that was given, else a folder of the system, else this program.
result<std::filesystem::path> demo_input(const parsed& given) {
  if (given.arguments.empty())
    for (const char* folder : {"/usr/lib/python3.11", "/usr/share/perl", "/usr/share/doc"})
      if (suits_demo(folder))
        return std::filesystem::path{folder};
  const std::string named = given.arguments.empty() ? "/proc/self/exe" : given.arguments.front();
  std::error_code failed;
  auto path = std::filesystem::canonical(named, failed);
  if (failed)
    return os_error(failed.value(), "The input cannot be read", named);
  return path;
}

/// A devnet node, or a cluster of three, in a temporary folder. `close` stops the nodes and removes the folder.
class demo_node {
public:
  demo_node() = default;
  demo_node(const demo_node&) = delete;
  demo_node& operator=(const demo_node&) = delete;
  ~demo_node() { close(); }

  status open(bool clustered, bool recoverable, bool is_warm) {
    is_warm_ = is_warm;
    std::error_code failed;
    auto pattern = (std::filesystem::temp_directory_path(failed) / "weir-demo-XXXXXX").string();
    if (failed || ::mkdtemp(pattern.data()) == nullptr)
      return os_error(failed ? failed.value() : errno, "No temporary folder can be created (check TMPDIR)", pattern);
    folder_ = pattern;
    if (clustered)
      return start_cluster();
    if (recoverable) {
      WEIR_CHECK(start_devnet());
      WEIR_CHECK(start_member(0, {"--encrypt", "--catalog", "--catalog-interval", "10m"}));
      return fund_wallet();
    }
    node_options options;
    options.data = folder_ / "node";
    options.devnet = true;
    if (is_warm)
      options.archive.storage = storage_choice::warm;
    options.api = options.gateway = options.pieces = "127.0.0.1:0";
    WEIR_TRY(node_, runtime::start(std::move(options)));
    api_ = node_->addresses().at("api");
    return {};
  }

  /// Returns the leader's name. `api` is that of a surviving member afterwards.
  result<std::string> kill_leader() {
    WEIR_TRY(const auto peers, client(api_, "").get("/cluster/peers"));
    for (const auto& peer : peers["items"].items)
      for (std::size_t i = 0; i < members_.size(); ++i)
        if (peer["leader"].boolean() && peer["name"].text == member_name(i)) {
          members_.at(i).kill();
          api_ = member_apis_.at((i + 1) % members_.size());
          return member_name(i);
        }
    return fail(errc::no_quorum, "The cluster has no leader.");
  }

  /// Moves the devnet's clock, because the catalog and its retrieval check are due by epochs.
  status await_catalog() {
    constexpr int max_rounds = 300;
    client node{api_, ""};
    for (int round = 0; round < max_rounds; ++round) {
      WEIR_TRY(const auto about, node.get("/node"));
      WEIR_TRY(const auto catalog, node.get("/catalog"));
      if (catalog.has("recoverableAsOf") && catalog["upToDate"].boolean())
        return {};
      WEIR_CHECK(client(control_, "", "").send("POST", "/devnet/advance", R"({"epochs":20})"));
      const query filter{{"kind", "deal.checked"}, {"from", about["revision"].string()}};
      WEIR_CHECK(await_event(node, filter, std::chrono::seconds{1}, [](const json::value&) { return true; }));
    }
    return fail(errc::timeout, "The catalog did not reach its providers.");
  }

  /// Kills the node and deletes its folder. Returns the request that recovers it into the next member's folder.
  result<recovery::recovery_request> lose() {
    WEIR_TRY(const auto seed, client(api_, "").send("POST", "/wallets/seed/show", R"({"yes":true})"));
    WEIR_CHECK(await_catalog());
    members_.front().kill();
    member_apis_.clear();
    std::error_code ignored;
    std::filesystem::remove_all(folder_ / member_name(0), ignored);
    recovery::recovery_request request;
    request.words.words = seed["words"].text;
    request.node.data = folder_ / member_name(1);
    request.node.chain = chain_;
    return request;
  }

  status start_recovered() { return start_member(1, {}); }

  void close() {
    node_.reset();
    for (auto& member : members_)
      member.kill();
    devnet_.kill();
    std::error_code ignored;
    if (!folder_.empty())
      std::filesystem::remove_all(folder_, ignored);
  }

  const std::filesystem::path& folder() const { return folder_; }
  const std::string& api() const { return api_; }
  bool is_warm() const { return is_warm_; }

private:
  static std::string member_name(std::size_t i) { return {static_cast<char>('a' + i)}; }

  status start_devnet() {
    WEIR_TRY(const auto devnet, devnet_.start({"devnet", "--data", folder_ / "devnet"}, folder_ / "devnet.log"));
    chain_ = devnet["rpc"].text;
    control_ = devnet["control"].text;
    return {};
  }

  status start_member(std::size_t i, std::vector<std::string> words) {
    const auto data = folder_ / member_name(i);
    words.insert(words.begin(), {"node", "--data", data, "--chain", chain_, "--swarm", "/ip4/127.0.0.1/tcp/0"});
    if (is_warm_ && i == 0) // the others get the setting with the records
      words.insert(words.end(), {"--storage", "warm"});
    for (const auto* listener : {"--api", "--gateway", "--pieces"})
      words.insert(words.end(), {listener, "127.0.0.1:0"});
    WEIR_TRY(const auto addresses, members_.at(i).start(words, data.string() + ".log"));
    member_apis_.push_back(addresses["api"].text);
    api_ = member_apis_.front();
    return {};
  }

  status fund_wallet() {
    WEIR_TRY(const auto wallet, client(api_, "").send("POST", "/wallets", R"({"name":"default"})"));
    WEIR_CHECK(fund(wallet["addr"].text, "100FIL"));
    if (!is_warm_)
      return {};
    WEIR_TRY(const auto account, client(api_, "").get("/warm"));
    WEIR_CHECK(fund(account["ethAddress"].text, "100FIL"));
    return fund(account["ethAddress"].text, "100USDFC");
  }

  status fund(const std::string& to, const std::string& amount) {
    WEIR_CHECK(client(control_, "", "")
                   .send("POST", "/devnet/fund", R"({"amount":")" + amount + R"(","address":")" + to + "\"}"));
    return {};
  }

  status start_cluster() {
    WEIR_CHECK(start_devnet());
    WEIR_CHECK(start_member(0, {"--cluster"}));
    for (std::size_t i = 1; i < members_.size(); ++i) {
      WEIR_TRY(const auto invitation, client(api_, "").send("POST", "/cluster/invitations", "{}"));
      WEIR_CHECK(write_file_durably(folder_ / "token", as_bytes(invitation["token"].text), 0600));
      WEIR_CHECK(start_member(i, {"--join-file", folder_ / "token"}));
    }
    return fund_wallet();
  }

  bool is_warm_ = false;
  std::string chain_, control_;
  child_process devnet_;
  std::array<child_process, 3> members_;
  std::vector<std::string> member_apis_;
  std::filesystem::path folder_;
  std::unique_ptr<runtime> node_;
  std::string api_;
};

status demo_step(context& c, const demo_node& node, std::vector<std::string> words) {
  auto& out = c.json() ? c.err() : c.out();
  std::string shown = "weir";
  for (const auto& word : words)
    shown += " " + word;
  out << "\n$ " << printable(shown) << '\n' << std::flush;
  words.insert(words.end(), {"--api", node.api()});
  if (run(std::move(words), out, c.err()) != 0)
    return fail(errc::precondition, "The demo stopped because this step failed.", shown);
  return {};
}

status survive_failover(context& c, demo_node& node, const std::filesystem::path& input, const std::string& id) {
  WEIR_CHECK(demo_step(c, node, {"cluster", "peers"}));
  WEIR_CHECK(demo_step(c, node, {"cluster", "status", id}));
  WEIR_TRY(const auto killed, node.kill_leader());
  c.note("The leader, member " + killed + ", was killed with SIGKILL. The next commands go to " + node.api() + ".");
  const auto copy = node.folder() / "from-members";
  WEIR_CHECK(demo_step(c, node, {"get", id, "-o", copy, "--from", "local"}));
  WEIR_CHECK(compare_trees(input, copy));
  WEIR_CHECK(demo_step(c, node, {"bucket", "create", "after-failover"}));
  return demo_step(c, node, {"cluster", "peers"});
}

status lose_and_recover(context& c, demo_node& node) {
  WEIR_TRY(auto request, node.lose());
  c.note("The node was killed, and its folder was deleted. Only its 24 seed words are left.");
  (c.json() ? c.err() : c.out()) << "\n$ weir recover --data " << request.node.data << " --chain " << request.node.chain
                                 << " < words\n"
                                 << std::flush;
  request.progress = [&c](const std::string& text) { c.note(text); };
  WEIR_TRY(const auto found, recovery::recover_node(request));
  if (!c.json())
    print_recovery(c, found);
  WEIR_CHECK(node.start_recovered());
  WEIR_CHECK(demo_step(c, node, {"resume"}));
  return demo_step(c, node, {"ls"});
}

/// Returns the CID once the copy from a provider has been compared with the input.
result<std::string> store_and_retrieve(context& c, demo_node& node, const std::filesystem::path& input) {
  if (node.is_warm())
    WEIR_CHECK(demo_step(c, node, {"wallet", "deposit", "10USDFC"}));
  WEIR_CHECK(demo_step(c, node, {"bucket", "create", "demo", "--count", "1"}));
  WEIR_CHECK(demo_step(c, node, {"add", input, "--bucket", "demo", "--wait", "active"}));
  WEIR_TRY(auto contents, client(node.api(), "").get("/contents"));
  std::erase_if(member_at(contents, "items").items, [](const auto& item) { return item["bucketName"].text != "demo"; });
  if (contents["items"].items.empty())
    return fail(errc::not_found, "The content was removed while the demo was running.");
  auto id = contents["items"].items.front()["cid"].text;
  const auto copy = node.folder() / "retrieved";
  if (c.given().has("cluster"))
    WEIR_CHECK(survive_failover(c, node, input, id));
  WEIR_CHECK(c.given().has("recover") ? lose_and_recover(c, node) : demo_step(c, node, {"offload", id}));
  WEIR_CHECK(demo_step(c, node, {"get", id, "-o", copy, "--from", "provider"}));
  WEIR_CHECK(compare_trees(input, copy));
  WEIR_CHECK(demo_step(c, node, {"status", id}));
  if (node.is_warm())
    WEIR_CHECK(demo_step(c, node, {"warm"}));
  return id;
}

result<int> run_demo(context& c) {
  if (c.given().has("cluster") && c.given().has("recover"))
    return fail(errc::usage, "--cluster cannot be combined with --recover.");
  if (c.given().has("cluster"))
    WEIR_CHECK(cluster::check_cluster_support());
  const auto storage = c.given().get("storage", "market");
  if (storage != "market" && storage != "warm")
    return fail(errc::usage, "--storage must be market or warm.", storage);
  WEIR_TRY(const auto input, demo_input(c.given()));
  ::unsetenv("WEIR_TOKEN"); // it belongs to another node
  std::signal(SIGPIPE, SIG_IGN);
  allow_open_files();
  log_to_stderr("warn");
  demo_node node;
  WEIR_CHECK(node.open(c.given().has("cluster"), c.given().has("recover"), storage == "warm"));
  const when_interrupted cleanup{[&node] { node.close(); }};
  c.note(std::string{"A temporary "} + (c.given().has("cluster") ? "cluster" : "node")
         + " is running with a simulated chain and providers. Dashboard: " + node.api());
  auto id = store_and_retrieve(c, node, input);
  if (!id)
    return c.fail(id.error());
  if (c.json()) {
    json::writer w;
    c.object(w.begin_object()
                 .member("path", input.string())
                 .member("cid", *id)
                 .member("api", node.api())
                 .end_object()
                 .take());
  } else {
    c.out() << '\n';
    c.line("The copy retrieved from a provider equals " + input.string() + " byte for byte.");
    c.out() << std::flush;
  }
  if (c.given().has("once"))
    return 0;
  c.note("Open " + node.api() + " in a browser. Ctrl-C stops the node and deletes its data.");
  for (;;)
    ::pause();
}

} // namespace

std::vector<command> demo_commands() {
  return {{"demo [PATH]",
           "Store PATH (or sample files) with simulated providers, retrieve it and compare it.",
           "photos --once",
           run_demo,
           {{"once", "", "exit when done instead of keeping the dashboard running"},
            {"storage", "KIND", "market (six deals) or warm (two proven copies)"},
            {"cluster", "", "run three nodes as a cluster, and kill the leader on the way"},
            {"recover", "", "encrypt the data, delete the node, and recover it from its seed words"}}}};
}

} // namespace weir::cli
