#include "tests/sim/world/node_process.hpp"

#include "actors/support/chain_view.hpp"
#include "actors/tree_setup.hpp"
#include "node/cli/interrupt.hpp"
#include "node/cli/seed_input.hpp"
#include "node/cli/support/node_log.hpp"
#include "node/runtime/remote.hpp"
#include "node/runtime/signals.hpp"
#include "tests/sim/system/threads.hpp"
#include "tests/sim/system/trace.hpp"

#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

namespace weir::sim {

namespace {

class trace_sink final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
  void sink_it_(const spdlog::details::log_msg& message) override {
    const auto level = spdlog::level::to_string_view(message.level);
    trace(trace_level::events,
          std::string{level.data(), level.size()} + ": " + std::string{message.payload.data(), message.payload.size()});
  }
  void flush_() override {}
};

} // namespace

node_process& the_process() {
  static node_process process;
  return process;
}

void node_process::request_stop() {
  is_ready = false;
  wake(this);
}

void trace_the_log() {
  spdlog::set_default_logger(std::make_shared<spdlog::logger>("weir", std::make_shared<trace_sink>()));
}

// The linker's option --wrap gives `spawn_tree` these two names.
tree real_spawn_tree(caf::actor_system& system, tree_parts parts, tree_options options) asm("__real_" WEIR_SPAWN_TREE);
tree observed_spawn_tree(caf::actor_system& system, tree_parts parts,
                         tree_options options) asm("__wrap_" WEIR_SPAWN_TREE);

tree observed_spawn_tree(caf::actor_system& system, tree_parts parts, tree_options options) {
  the_process().records = parts.records;
  return real_spawn_tree(system, std::move(parts), std::move(options));
}

} // namespace weir::sim

namespace weir {

/// The real one takes five minutes without a head for an outage. Each skip would be one, so no provider was blamed.
bool chain_view::was_offline_since(unix_ms time) const {
  const std::chrono::milliseconds age{options_.wall().value - time.value};
  return !is_receiving_heads() || age > sim::now() - sim::the_process().online_since;
}

void hold_signals() {}

void wait_for_signal() {
  auto& process = sim::the_process();
  process.is_ready = true;
  sim::wake(&process);
  while (process.is_ready)
    sim::wait_on(&process);
}

struct remote::impl {};
remote::remote(std::unique_ptr<impl> /* nothing */) {}
remote::~remote() = default;
result<std::unique_ptr<remote>> remote::start(caf::actor_system& /* system */, api::services& /* node */,
                                              const listener_memory& /* memory */,
                                              const std::filesystem::path& /* data */) {
  return std::unique_ptr<remote>{new remote{nullptr}};
}
void remote::stop() {}
void remote::know_network(const std::string& /* name */) {}
std::uint16_t remote::port() const {
  return 0;
}
std::map<std::string, std::string> remote::addresses() const {
  return {};
}

} // namespace weir

namespace weir::cli {

void log_to_stderr(const std::string& /* level */) {}

/// No loop can stall, because no time passes while one runs.
std::jthread log_stalls() {
  return {};
}

when_interrupted::when_interrupted(std::function<void()> /* undo */) {}
when_interrupted::~when_interrupted() = default; // NOLINT(performance-trivially-destructible): it replaces another

result<std::string> read_seed_words() {
  return sim::the_process().typed_words;
}

} // namespace weir::cli
