#include "tests/sim/world/filecoin_network.hpp"

#include "adapters/devnet/chain/execute.hpp"
#include "adapters/devnet/core.hpp"
#include "adapters/http/blocking_client.hpp"
#include "adapters/json/build.hpp"
#include "storage/filecoin/address_text.hpp"
#include "tests/sim/system/trace.hpp"

namespace weir::sim {

namespace {

constexpr std::chrono::seconds epoch_length{epoch_seconds};

duration time_of(epoch height) {
  return height == no_epoch ? never : duration{height.value * epoch_length};
}

devnet::options network_options(const std::filesystem::path& folder, std::uint64_t seed) {
  const auto profile = devnet::profile::public_network;
  return {.folder = folder,
          .seed = seed,
          .limits = profile,
          .providers = filecoin_network::market_providers,
          .clock = {.mode = devnet::clock_mode::still},
          .finality = devnet::default_finality(profile),
          .genesis_time = std::chrono::duration_cast<std::chrono::seconds>(true_calendar() - now()).count(),
          .network_name = "calibrationnet"};
}

} // namespace

filecoin_network::filecoin_network(const std::filesystem::path& folder, std::uint64_t seed)
    : devnet_{std::make_unique<devnet::core>(network_options(folder, seed))} {}

filecoin_network::~filecoin_network() = default;

void filecoin_network::start() {
  if (const auto started = devnet_->start(); !started)
    fail_run("the simulator works", "The devnet does not start: " + to_string(started.error()));
  devnet_->node->on_push([this] { on_activity_(); });
  is_started_ = true;
  control("gateway", json::object({{"callsPerMinute", 0}})); // a limit is one of the faults
  control("warm", json::object({{"contracts", "1.6.0"}}));
  for (const auto& provider : devnet_->providers) // the profile's providers take nothing below 16 GiB
    set_provider(filecoin::to_text(provider->options().id), json::object({{"min-piece", 256}}));
}

std::string filecoin_network::rpc_url() const {
  return devnet_->url + "/rpc/v1";
}

std::string filecoin_network::control_url() const {
  return devnet_->url;
}

void filecoin_network::control(const std::string& path, const json::value& body) {
  const auto answer = http::blocking_client{}.fetch({.verb = "POST",
                                                     .url = control_url() + "/devnet/" + path,
                                                     .body = body.dump(),
                                                     .stall_timeout = std::chrono::minutes{10}});
  if (!answer || answer->status != 200)
    fail_run("the simulator works",
             "The devnet refuses " + path + ": " + (answer ? answer->body : to_string(answer.error())));
}

void filecoin_network::make_tipset() {
  const epoch height{now() / epoch_length};
  if (!is_started_ || height <= devnet_->node->chain().head()->height())
    return;
  trace(trace_level::traffic, "tipset " + std::to_string(height.value));
  const auto& chain = devnet_->node->chain();
  // The node reads the contracts at the parents of the head and of the final tipset. The first of these takes the pool.
  const auto final = height - chain.params().finality;
  for (const auto at : {final - 1, final, height - 1, height}) {
    if (at <= chain.head()->height())
      continue;
    if (const auto made = devnet_->node->advance(at); !made)
      fail_run("the simulator works", "The chain has halted: " + to_string(made.error()));
    if (!chain.head()->messages.empty())
      on_activity_();
  }
  for (const auto& provider : devnet_->providers)
    if (const auto activity = provider->activity();
        activity.waiting || (activity.due != no_epoch && activity.due <= height))
      provider->wake();
}

duration filecoin_network::head_time() const {
  return is_started_ ? time_of(devnet_->node->chain().head()->height()) : now();
}

duration filecoin_network::next_due() const {
  if (!is_started_)
    return never;
  auto first = time_of(devnet::next_due(devnet_->node->chain().state()));
  for (const auto& provider : devnet_->providers)
    if (const auto due = time_of(provider->activity().due); due > head_time())
      first = std::min(first, due);
  return first;
}

std::vector<provider_copy> filecoin_network::copies() const {
  std::vector<provider_copy> all;
  for (const auto& [id, set] : devnet_->node->chain().state().evm->sets) {
    const bool has_ended = set.end != 0 && std::cmp_less_equal(set.end, devnet_->node->chain().head()->height().value);
    const auto provider = devnet::contracts::provider_name(set.provider);
    for (const auto& [number, stored] : *set.pieces)
      if (const auto piece = to_piece_cid_v1(stored.piece); piece && !std::ranges::contains(set.removals, number))
        all.push_back({piece->text(), provider, set.end != 0, has_ended});
  }
  for (const auto& provider : devnet_->providers)
    for (const auto& deal : provider->active_deals())
      all.push_back({deal.piece.text(), filecoin::to_text(provider->options().id), true});
  return all;
}

std::filesystem::path filecoin_network::file_of(const std::string& piece, const std::string& provider) const {
  for (const auto& each : devnet_->providers)
    if (filecoin::to_text(each->options().id) == provider)
      return each->options().folder / "pieces" / piece;
  return devnet_->opts.folder / "warm" / provider / "pieces" / piece;
}

duration filecoin_network::first_deal_end() const {
  auto first = never;
  for (const auto& [id, deal] : devnet_->node->chain().state().deals.rows())
    if (deal.active())
      first = std::min(first, time_of(deal.proposal.end));
  return first;
}

} // namespace weir::sim
