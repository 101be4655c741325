#include "tests/sim/model/faults.hpp"

#include "adapters/json/build.hpp"
#include "tests/sim/model/deadlines.hpp"
#include "tests/sim/system/files.hpp"
#include "tests/sim/system/trace.hpp"
#include "tests/sim/world/node_process.hpp"

namespace weir::sim {

namespace {

/// Five warm providers are approved, and an archive wants up to three.
constexpr std::size_t max_troubled_providers = 2;

std::string length_text(duration length) {
  return length == never ? "for good" : "for " + std::to_string(length / hour) + " hours";
}

/// `serve` and `approved` are the switches that are normally on.
json::value switch_settings(const std::vector<std::string>& names, bool is_faulty) {
  std::map<std::string, std::string> settings;
  for (const auto& name : names)
    settings[name] = is_faulty != (name == "serve" || name == "approved" || name == "unsealed") ? "on" : "off";
  return json::object_of(settings);
}

} // namespace

void faults::strike() {
  site_.copies.audit();
  if (site_.setup.has_vaults && (!site_.setup.has_network || dice_.one_in(2)))
    return strike_vaults();
  if (dice_.one_in(5))
    return lose_copy_before_release();
  const auto content = choose_content();
  const std::function<void()> choices[] = {[&] { stop_serving(content); },
                                           [&] { stop_serving(content); },
                                           [&] { refuse_work(content); },
                                           [&] { refuse_work(content); },
                                           [&] { leave(content); },
                                           [&] { destroy_copies(content); },
                                           [&] { destroy_copies(content); },
                                           [&] { destroy_copies(content); },
                                           [this] { disturb_endpoint(); },
                                           [this] { disturb_endpoint(); },
                                           [this] { end_money(); },
                                           [this] { fill_disk(); },
                                           [this] { set_wrong_clock(); },
                                           [this] { kill(); },
                                           [this] { kill(); },
                                           [this] { lose_node(); },
                                           [this] { switch_off(some_days(25)); }};
  dice_.pick(choices)();
  // The gate is tested hardest soon after a fault that the node cannot have noticed yet.
  if (const auto hit = std::ranges::find(site_.archives, content, &archive::content);
      hit != site_.archives.end() && dice_.one_in(2)) {
    sleep_exactly(dice_.pick({0, 1, 3, 3, 5}) * hour);
    user_.tidy(*hit);
  }
}

bool faults::begin(const std::string& name, duration length, bool blocks, std::function<void()> heal) {
  if (std::ranges::contains(open_, name, &open_fault::name))
    return false;
  trace(trace_level::story, "FAULT: " + name + " " + length_text(length));
  site_.troubles.note_fault();
  ++site_.troubles.open_faults;
  if (blocks)
    site_.troubles.begin_block();
  open_.push_back({length == never ? never : now() + length, name, blocks, std::move(heal)});
  return true;
}

void faults::heal_due() {
  heal_until(now());
}

void faults::heal_all() {
  heal_until(never - day);
}

void faults::heal_until(duration time) {
  for (auto& fault : std::exchange(open_, {})) {
    if (fault.ends > time) {
      open_.push_back(std::move(fault));
      continue;
    }
    trace(trace_level::story, "over: " + fault.name);
    site_.copies.audit();
    fault.heal();
    site_.troubles.note_fault();
    --site_.troubles.open_faults;
    if (fault.blocks) {
      site_.troubles.end_block();
      the_process().online_since = now();
    }
  }
}

duration faults::some_days(std::int64_t most) {
  return dice_.between(1, dice_.one_in(2) ? 24 : 24 * most) * hour;
}

std::string faults::choose_content() {
  if (!site_.archives.empty() && !dice_.one_in(3))
    return dice_.pick(site_.archives).content;
  const auto all = site_.copies.packed_contents();
  return all.empty() ? std::string{} : dice_.pick(all);
}

std::string faults::choose_provider(const std::string& content) {
  const auto pieces = site_.copies.pieces_of(content);
  auto holders = pieces.empty() ? pieces : site_.copies.holders_of(dice_.pick(pieces));
  std::erase_if(holders, [this](const auto& each) { return each == local_disk || troubled_providers_.contains(each); });
  return holders.empty() || troubled_providers_.size() >= max_troubled_providers ? std::string{} : dice_.pick(holders);
}

void faults::set_provider_for(const std::string& provider, const std::vector<std::string>& switches, duration length,
                              std::function<void()> after) {
  const auto faulty = switch_settings(switches, true);
  begin(provider + " has " + faulty.dump(), length, false, [this, provider, switches, after = std::move(after)] {
    after();
    site_.network.set_provider(provider, switch_settings(switches, false));
    troubled_providers_.erase(provider);
  });
  troubled_providers_.insert(provider);
  if (length == never)
    site_.troubles.lasting_provider = provider;
  site_.network.set_provider(provider, faulty);
}

void faults::stop_serving(const std::string& content) {
  using switches = std::vector<std::string>;
  const auto provider = choose_provider(content);
  if (provider.empty())
    return;
  const bool is_for_good = dice_.one_in(5) && !std::exchange(has_lasting_provider_fault_, true);
  const auto how =
      site_.setup.is_warm()
          ? dice_.pick<switches>({{"offline", "silent"}, {"offline"}, {"hang"}, {"serve"}, {"corrupt-retrieval"}})
          : dice_.pick<switches>({{"offline"}, {"hang"}, {"unsealed"}, {"faulty"}, {"corrupt-retrieval"}});
  site_.copies.begin_outage(provider);
  set_provider_for(provider, how, is_for_good ? never : some_days(20),
                   [this, provider] { site_.copies.end_outage(provider); });
}

void faults::refuse_work(const std::string& content) {
  const auto provider = choose_provider(content);
  if (provider.empty())
    return;
  const bool is_for_good = dice_.one_in(5) && !std::exchange(has_lasting_provider_fault_, true);
  const auto* how = site_.setup.is_warm()
                        ? dice_.pick({"refuse", "refuse-additions", "lose-answer", "paused", "parking", "stall-pulls"})
                        : dice_.pick({"refuse", "lose-answer", "queued", "wrong-commp", "disconnect", "fail-sealing"});
  set_provider_for(provider, {how}, is_for_good ? never : some_days(20), [] {});
}

/// A warm provider gives notice. A market provider's sectors are terminated at once.
void faults::leave(const std::string& content) {
  const auto provider = choose_provider(content);
  if (provider.empty() || std::exchange(has_lasting_provider_fault_, true))
    return;
  if (site_.setup.is_warm()) {
    set_provider_for(provider, {"approved", "refuse"}, never, {});
    return site_.network.set_provider(provider, json::object({{"terminate", "all"}}));
  }
  sleep_exactly(std::chrono::minutes{1}); // an audit must see the releases that came before, while the copy exists
  site_.copies.audit();
  site_.copies.begin_outage(provider);
  set_provider_for(provider, {"refuse", "unsealed"}, never, {});
  site_.network.set_provider(provider, json::object({{"slash-at", 1}}));
}

/// One copy, and sometimes all that providers have. Seldom is no copy left.
void faults::destroy_copies(const std::string& content) {
  const auto pieces = site_.copies.pieces_of(content);
  if (pieces.empty())
    return;
  const auto piece = dice_.pick(pieces);
  auto holders = site_.copies.holders_of(piece);
  if (holders.empty() || (site_.copies.truth_of(content).sound_remote < 2 && !dice_.one_in(4)))
    return;
  if (dice_.one_in(std::ranges::contains(holders, local_disk) ? 3 : 8))
    std::erase(holders, local_disk);
  else
    holders = {dice_.pick(holders)};
  site_.troubles.note_fault();
  for (const auto& holder : holders)
    site_.copies.destroy(piece, holder);
}

/// The node's last check of the copy has passed, and is too old to confirm it. An archive with a local file comes
/// first.
void faults::lose_copy_before_release() {
  auto& copies = site_.copies;
  auto candidates = site_.archives;
  std::erase_if(candidates, [&](const archive& each) { return copies.truth_of(each.content).sound_remote < 2; });
  if (candidates.empty())
    return;
  const auto local = std::ranges::find_if(candidates, [&](const archive& each) {
    return std::ranges::contains(copies.holders_of(copies.pieces_of(each.content).front()), local_disk);
  });
  const auto chosen = local != candidates.end() ? *local : dice_.pick(candidates);
  const auto piece = copies.pieces_of(chosen.content).front();
  auto holders = copies.holders_of(piece);
  std::erase(holders, local_disk);
  if (holders.empty())
    return;
  site_.troubles.note_fault();
  copies.destroy(piece, dice_.pick(holders));
  sleep_exactly(deadline::confirmation + hour);
  if (local != candidates.end() && !dice_.one_in(4))
    fill_disk(); // the node offloads by itself
  else
    user_.tidy(chosen);
}

void faults::disturb_endpoint() {
  auto& network = site_.network;
  const auto set_for = [&](const char* name, const char* path, const json::value& faulty, const json::value& sound) {
    if (begin(name, some_days(4), true, [&network, path, sound] { network.control(path, sound); }))
      network.control(path, faulty);
  };
  const auto on = json::object({{"on", true}}), off = json::object({{"on", false}});
  const std::function<void()> choices[] = {
      [&] { set_for("the endpoint is down", "rpc-outage", on, off); },
      [&] { set_for("the endpoint is out of sync", "out-of-sync", on, off); },
      [&] {
        set_for("the endpoint limits the calls", "gateway", json::object({{"callsPerMinute", 100}}),
                json::object({{"callsPerMinute", 0}}));
      },
      [&] {
        set_for("a backend of the endpoint lags", "gateway",
                json::object({{"lag", dice_.between(1, 900)}, {"every", dice_.between(2, 5)}}),
                json::object({{"lag", 0}}));
      },
      [&] {
        if (begin("the link is down", some_days(4), true, [this] { site_.node.hardware.is_online = true; }))
          site_.node.hardware.is_online = false;
      }};
  dice_.pick(choices)();
}

void faults::end_budget(const std::string& owner, duration length) {
  auto& node = site_.node;
  if (!begin("the budget of " + owner + " is 0", length, false, [&node, owner] {
        node.must_run({"user", "set", owner, "--budget", "none"});
      }))
    return;
  site_.troubles.unpaid_owners.insert(owner);
  node.must_run({"user", "set", owner, "--budget", "0FIL/30d"});
}

void faults::end_money() {
  auto& node = site_.node;
  const auto length = dice_.one_in(6) ? never : some_days(40);
  if (!site_.setup.is_warm())
    return end_budget("ann", length);
  if (dice_.one_in(2)) {
    if (begin("the budget is spent", length, true, [&node] { node.must_run({"warm", "budget", "60USDFC"}); }))
      node.must_run({"warm", "budget", "0.01USDFC"});
    return;
  }
  if (site_.troubles.is_blocked()) // the commands need the chain
    return;
  const auto top_up = [this] {
    if (site_.node.run({"wallet", "deposit", "100USDFC"}).status != 0)
      begin("the deposit has failed", never, true, {});
  };
  if (!begin("the funds are withdrawn", length, true, top_up))
    return;
  site_.troubles.unpaid_owners.insert(operator_name);
  node.run({"wallet", "withdraw", "allUSDFC"});
}

/// A large disk keeps room for all work, and falls below the default of `keep-free`.
void faults::fill_disk() {
  auto& disk = site_.node.hardware;
  const auto size = disk.disk_size;
  const bool is_small = site_.setup.has_small_disk;
  if (!begin("another program fills the disk", some_days(10), is_small, [&disk, size] { disk.disk_size = size; }))
    return;
  const auto used = used_bytes(disk.disk_folder);
  disk.disk_size = is_small ? std::min(size, used + dice_.below(4 * mib)) : used + 10 * kib * mib;
}

void faults::set_wrong_clock() {
  auto& error = site_.node.hardware.clock_error;
  const auto days = dice_.pick({-400, -2, 2, 45, 400});
  if (!begin("the clock is wrong", some_days(6), true, [&error] { error = {}; }))
    return;
  trace(trace_level::story, "  by " + std::to_string(days) + " days");
  site_.troubles.has_had_wrong_clock = true;
  error = days * day;
}

/// Hits the nightly run or the work that follows it, at any step.
void faults::kill() {
  constexpr auto backup_time = 2 * hour;
  if (site_.setup.has_backup())
    sleep_exactly(day - (now() + day - backup_time) % day);
  wait_for_steps(dice_.below(std::uint64_t{1} << dice_.between(6, 14)), day);
  trace(trace_level::story, "FAULT: the node is killed");
  site_.troubles.note_fault();
  site_.node.kill_node();
  site_.node.start_node();
}

void faults::switch_off(duration length) {
  trace(trace_level::story, "FAULT: the machine is off " + length_text(length));
  site_.troubles.begin_block();
  site_.node.stop_node();
  sleep_exactly(length);
  site_.node.start_node();
  site_.troubles.end_block();
}

/// Only while a recovery is possible: the chain answers, and a provider returns each piece.
void faults::lose_node() {
  const bool has_promise = site_.setup.has_backup()
                               ? site_.named_run != 0
                               : std::ranges::contains(site_.archives, true, &archive::was_called_safe);
  if (!has_promise || site_.troubles.is_blocked() || site_.troubles.has_vault_fault
      || site_.copies.has_piece_without_provider())
    return;
  trace(trace_level::story, "FAULT: the machine is lost");
  site_.troubles.begin_block();
  user_.recover();
  site_.troubles.end_block();
}

} // namespace weir::sim
