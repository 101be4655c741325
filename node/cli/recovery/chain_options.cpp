#include "node/cli/recovery/chain_options.hpp"

#include "node/cli/setup/networks.hpp"
#include "node/cli/support/node_log.hpp"
#include "node/runtime/open_files.hpp"

#include <csignal>

namespace weir::cli {

namespace {

/// Shows each stage, and within a stage a line every two seconds. A stage is known by its first words.
class recovery_progress {
public:
  explicit recovery_progress(context& c) : c_{&c} {}

  void operator()(const std::string& text) {
    const auto now = std::chrono::steady_clock::now();
    auto stage = text.substr(0, text.find(' ', text.find(' ') + 1));
    if (stage == stage_ && now - shown_ < std::chrono::seconds{2})
      return;
    stage_ = std::move(stage);
    shown_ = now;
    c_->note(text);
  }

private:
  context* c_;
  std::string stage_;
  std::chrono::steady_clock::time_point shown_;
};

} // namespace

status prepare_chain_access(context& c, recovery::recovery_request& request) {
  const auto& given = c.given();
  if (is_public_gateway(given.get("chain")))
    WEIR_CHECK(apply_setting(request.node, "chain-rate", public_gateway_rate));
  for (const char* name : {"data", "chain", "chain-token-file", "chain-rate"})
    if (given.has(name))
      WEIR_CHECK(apply_setting(request.node, name, given.get(name)));
  request.node.private_providers = given.has("private-providers");
  auto& explorer = request.listing.explorer = given.get("explorer");
  if (given.has("explorer") && !explorer.starts_with("http://") && !explorer.starts_with("https://"))
    return fail(errc::usage, "--explorer must be an http or https URL.");
  while (explorer.ends_with('/'))
    explorer.pop_back();
  request.progress = recovery_progress{c};
  std::signal(SIGPIPE, SIG_IGN);
  allow_open_files();
  log_to_stderr("error");
  return {};
}

} // namespace weir::cli
