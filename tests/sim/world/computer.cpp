#include "tests/sim/world/computer.hpp"

#include "adapters/http/blocking_client.hpp"
#include "node/cli/program/run.hpp"
#include "node/config/default_file.hpp"
#include "tests/sim/system/trace.hpp"
#include "tests/sim/world/node_process.hpp"

#include <cstdlib>
#include <sstream>

namespace weir::sim {

namespace fs = std::filesystem;

namespace {

constexpr duration max_start_time = std::chrono::hours{1}, max_stop_time = std::chrono::minutes{10};
constexpr duration max_command_time = std::chrono::hours{12};

command_outcome run_program(const command_line& words) {
  std::ostringstream output, errors;
  const int status = cli::run(words, output, errors);
  return {status, output.str(), errors.str()};
}

std::string text_of(const command_line& words) {
  std::string text = "weir";
  for (const auto& word : words)
    text += " " + word;
  return text;
}

/// The clock skips no more than `step`, so that the program's own timeouts can expire before the limit.
void await_process(const std::function<bool()>& is_done, duration limit, const char* rule, duration step = never) {
  for (const auto deadline = now() + limit; !is_done();)
    if (!wait_on(&the_process(), wakeup::exactly(now() + std::min(step, deadline - now()))) && now() >= deadline)
      fail_run(rule, "It has not ended in time.");
}

} // namespace

computer::computer(const fs::path& home) : hardware{.disk_folder = home / "disk"}, home_{home} {
  fs::create_directories(hardware.disk_folder);
  ::setenv("HOME", home.c_str(), 1);
  ::setenv("XDG_DATA_HOME", hardware.disk_folder.c_str(), 1);
}

void computer::run_here(const std::function<void()>& what) {
  bool is_done = false;
  const auto body = [&] {
    what();
    is_done = true;
    wake(&the_process());
  };
  detach(start_thread(body, hardware));
  await_process([&] { return is_done; }, max_command_time, "a command ends");
}

command_outcome computer::run(const command_line& words) {
  trace(trace_level::story, text_of(words));
  command_outcome outcome;
  run_here([&] { outcome = run_program(words); });
  if (outcome.status != 0)
    trace(trace_level::story, "  status " + std::to_string(outcome.status) + ": " + outcome.errors);
  return outcome;
}

std::string computer::must_run(const command_line& words) {
  auto outcome = run(words);
  if (outcome.status != 0)
    fail_run("the manual's commands work", text_of(words) + ": " + outcome.errors + outcome.output);
  return std::move(outcome.output);
}

result<std::string> computer::request(const std::string& verb, const std::string& path, const std::string& body,
                                      const std::string& token) {
  result<http::client_response> answer = fail(errc::cancelled);
  run_here([&] {
    answer = http::blocking_client{}.fetch({.verb = verb,
                                            .url = api_url_ + "/api/v1/" + path,
                                            .fields = {{"Authorization", "Bearer " + (token.empty() ? token_ : token)},
                                                       {"Content-Type", "application/json"}},
                                            .body = body,
                                            .stall_timeout = std::chrono::hours{1}});
  });
  if (!answer)
    return answer.error();
  if (answer->status >= 300)
    return fail(errc::protocol, answer->body, std::to_string(answer->status));
  return std::move(answer->body);
}

json::value computer::get(const std::string& path) {
  const auto text = request("GET", path);
  auto parsed = text ? json::parse(*text) : text.error();
  if (!parsed)
    fail_run("the node answers", "GET " + path + ": " + to_string(parsed.error()));
  return *std::move(parsed);
}

std::vector<json::value> computer::list(const std::string& path) {
  std::vector<json::value> all;
  for (std::string after;;) {
    const auto page = get(path + "limit=1000" + (after.empty() ? "" : "&after=" + http::percent_encode(after)));
    all.append_range(page["items"].items);
    after = page["next"].text;
    if (after.empty())
      return all;
  }
}

void computer::start_node() {
  trace(trace_level::story, "the node starts");
  node_outcome_.reset();
  the_process().online_since = now();
  const auto body = [this] {
    node_outcome_ = run_program({"node"});
    wake(&the_process());
  };
  node_ = start_thread(body, hardware);
  await_process([this] { return the_process().is_ready || node_outcome_; }, max_start_time, "the node starts",
                std::chrono::minutes{1});
  if (node_outcome_)
    fail_run("the node starts", node_outcome_->errors);
  const auto address = default_api_address();
  api_url_ = address->starts_with("http") ? *address : "http://" + *address;
  token_ = read_admin_token(data_folder());
}

void computer::stop_node() {
  trace(trace_level::story, hardware.is_online ? "the node stops" : "the node ends without a network");
  the_process().request_stop();
  await_process([this] { return node_outcome_.has_value(); }, max_stop_time, "the node stops");
  join(std::exchange(node_, nullptr));
  if (node_outcome_->status != 0)
    fail_run("the node stops", node_outcome_->errors);
}

// The node's threads must end to free its locks. They do so cut off from the network, and what they write is discarded.
void computer::kill_node() {
  const auto image = home_ / "image";
  fs::copy(data_folder(), image, fs::copy_options::recursive | fs::copy_options::copy_symlinks);
  const bool was_online = std::exchange(hardware.is_online, false);
  stop_node();
  hardware.is_online = was_online;
  fs::remove_all(data_folder());
  fs::rename(image, data_folder());
}

void computer::lose_disk() {
  fs::remove_all(data_folder());
  fs::remove_all(home_ / ".config");
}

} // namespace weir::sim
