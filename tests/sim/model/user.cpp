#include "tests/sim/model/user.hpp"

#include "adapters/json/build.hpp"
#include "tests/sim/system/files.hpp"
#include "tests/sim/system/trace.hpp"
#include "tests/sim/world/node_process.hpp"

namespace weir::sim {

namespace fs = std::filesystem;

namespace {

constexpr std::uint64_t reserve_file_size = 16 * mib;
constexpr std::size_t max_warm_archives = 8;

json::value printed_object(const std::string& output) {
  const auto parsed = json::parse(output);
  if (!parsed)
    fail_run("the manual's commands work", "The output is not one JSON object: " + output);
  return *parsed;
}

command_line with_owner(command_line words, const std::string& owner) {
  if (owner != operator_name)
    words.append_range(command_line{"--owner", owner});
  return words;
}

} // namespace

/// Sizes are scaled down. Every other setting has its default.
command_line user::settings() const {
  const auto& setup = site_.setup;
  command_line all{"private-providers=true", setup.is_warm() ? "max-piece=4MiB" : "max-piece=1MiB"};
  if (!setup.is_warm())
    all.emplace_back("bucket-size=900KiB");
  if (setup.offloads_by_itself)
    all.append_range(
        command_line{setup.is_warm() ? "keep-free=10MiB" : "keep-free=3MiB", "min-free=1MiB", "offload-early=true"});
  command_line words;
  for (auto& setting : all)
    words.append_range(command_line{"--set", std::move(setting)});
  return words;
}

void user::set_up() {
  auto& node = site_.node;
  const bool is_warm = site_.setup.is_warm();
  if (site_.setup.has_small_disk)
    node.hardware.disk_size = reserve_file_size + (is_warm ? 22 : 11) * mib;
  command_line init{"init", "--yes", "--json"};
  if (site_.setup.has_vaults)
    init.append_range(command_line{"--vault", site_.disks.mount_point(vault_names[0])});
  if (!site_.setup.has_network)
    init.append_range(command_line{"--network", "none"});
  else if (is_warm)
    init.append_range(
        command_line{"--network", "calibration", "--chain", site_.network.rpc_url(), "--budget", "60USDFC"});
  else
    init.append_range(
        command_line{"--network", site_.network.rpc_url(), "--storage", "market", "--budget", "10FIL/30d"});
  if (site_.setup.has_small_disk && !site_.setup.offloads_by_itself)
    init.append_range(command_line{"--keep-free", "none"});
  init.append_range(settings());
  const auto made = printed_object(node.must_run(init));
  site_.seed_words = made["words"].text;
  if (site_.setup.has_network)
    site_.network.control("fund", json::object({{"address", made["address"]}, {"amount", "100FIL"}}));
  if (is_warm && site_.setup.has_network)
    site_.network.control("fund", json::object({{"address", made["address"]}, {"amount", "1000USDFC"}}));
  sleep_exactly(9 * hour);
  node.start_node();
  if (site_.setup.has_vaults)
    node.must_run({"vault", "add", vault_names[1], site_.disks.mount_point(vault_names[1])});
  if (is_warm) {
    if (site_.setup.has_network)
      node.must_run({"wallet", "deposit", "200USDFC"});
    sleep_exactly(hour);
    if (site_.setup.has_backup())
      start_backup();
    return;
  }
  for (const std::string name : {"ann", "bob"}) {
    const auto answer = node.request("POST", "users", json::object({{"name", name}}).dump());
    const auto account = printed_object(answer ? *answer : to_string(answer.error()));
    tokens_[name] = account.has("token") ? account["token"].text : account["key"]["token"].text;
  }
}

void user::start_backup() {
  site_.node.must_run({"backup", site_.source.top(), backup_name, "--at", "02:00", "--allow-deletions"});
}

/// The records are not scaled down, and the node sets their size aside once more, with two write buffers. So on a small
/// disk they can leave no room for one piece, which the node rightly reports.
void user::make_room_for_records() {
  auto& disk = site_.node.hardware;
  if (!site_.setup.has_small_disk || site_.troubles.is_blocked())
    return;
  const auto for_records = 2 * used_bytes(site_.node.data_folder() / "records") + 2 * mib;
  const auto for_piece = (site_.setup.is_warm() ? 4 : 1) * mib;
  if (disk.disk_size >= reserve_file_size + for_records + for_piece + mib)
    return;
  disk.disk_size += mib;
  trace(trace_level::story, "the user gives the node another MiB, because its records have grown");
}

void user::spend_day(bool may_change_folder) {
  make_room_for_records();
  const bool has_backup = site_.setup.has_backup();
  if (has_backup && may_change_folder)
    site_.source.change();
  if (has_backup && may_change_folder && site_.setup.has_small_disk && dice_.one_in(10)
      && !std::exchange(has_outgrown_disk_, true))
    site_.source.add_large_files(10, 1900 * kib); // the run has to wait for room
  if (site_.setup.is_warm() && site_.archives.size() < max_warm_archives && dice_.one_in(has_backup ? 12 : 3))
    store_archive(operator_name);
  if (!site_.archives.empty() && dice_.one_in(has_backup ? 10 : site_.setup.is_warm() ? 4 : 30))
    tidy(dice_.pick(site_.archives));
  if (site_.setup.has_vaults && dice_.one_in(20))
    site_.node.run({"vault", "prune", dice_.pick(vault_names)});
  if (site_.setup.has_small_disk ? !site_.setup.offloads_by_itself : dice_.one_in(8))
    offload_safe_archives();
}

void user::store_archive(const std::string& owner) {
  auto& node = site_.node;
  const bool is_warm = site_.setup.is_warm();
  archive made{.name = "archive" + std::to_string(++archives_made_), .owner = owner};
  made.file = {is_warm ? 200 * kib + dice_.below(2 * mib) : 700 * kib + dice_.below(150 * kib), dice_.next()};
  const auto token = tokens_.contains(owner) ? tokens_.at(owner) : std::string{};
  command_line create{"collection", "create", made.name, "--copies", dice_.pick({"2", "2", "3"})};
  if (!token.empty())
    create.append_range(command_line{"--token", token});
  node.must_run(create);
  // Not with `weir sync`, which would wait for room without a limit.
  const auto entry =
      node.request("PUT", "collections/" + made.name + "/data?path=" + archive::file_name, made.file.bytes(), token);
  if (!entry && !site_.setup.has_small_disk)
    fail_run("the node answers", to_string(entry.error()));
  if (!entry) {
    trace(trace_level::story, "  the upload is refused: " + entry.error().message);
    node.must_run(with_owner({"collection", "delete", made.name, "--force"}, owner));
    return;
  }
  made.content = printed_object(*entry)["content"].text;
  site_.archives.push_back(made);
  if (!is_warm) // a market bucket would wait for weeks
    if (const auto bucket = node.get("contents/" + made.content)["bucket"].text; !bucket.empty())
      node.run({"bucket", "close", bucket});
}

void user::tidy(const archive& chosen) {
  auto& node = site_.node;
  const auto state = node.get("contents/" + chosen.content);
  const auto copies = state["copies"].i64().value();
  if (state["local"].boolean() && !dice_.one_in(4)) {
    offload(chosen, state["verdict"].text == "safe");
  } else if (copies > 1 && !dice_.one_in(4)) {
    node.run({"api", "contents.change", chosen.content, "--copies", std::to_string(copies - 1)});
  } else if (const auto name = chosen.name;
             node.run(with_owner({"collection", "delete", name, "--force"}, chosen.owner)).status == 0) {
    std::erase_if(site_.archives, [&name](const archive& each) { return each.name == name; });
  }
}

void user::offload(const archive& chosen, bool is_safe) {
  auto& copies = site_.copies;
  copies.audit();
  if (!is_safe || copies.truth_of(chosen.content).sound_remote == 0 || offloads_made_++ % 4 != 0) {
    site_.node.run(with_owner({"offload", chosen.name}, chosen.owner));
    return;
  }
  site_.node.run(with_owner({"offload", chosen.name, "--force"}, chosen.owner));
  sleep_exactly(std::chrono::seconds{1}); // too short for the pacer to audit
  copies.excuse_releases();
  copies.audit();
}

void user::offload_safe_archives() {
  for (const auto& each : site_.archives) {
    const auto pieces = site_.copies.pieces_of(each.content);
    if (pieces.empty() || !std::ranges::contains(site_.copies.holders_of(pieces.front()), local_disk))
      continue;
    if (const auto state = site_.node.get("contents/" + each.content);
        state["local"].boolean() && state["verdict"].text == "safe")
      offload(each, true);
  }
}

/// A vault that is up to date must be enough by itself.
command_line user::choose_sources() {
  command_line words;
  if (site_.setup.has_network)
    words = {"--chain", site_.network.rpc_url(), "--private-providers"};
  if (!site_.setup.is_warm())
    words.append_range(command_line{"--explorer", site_.network.control_url()});
  if (!site_.setup.has_vaults)
    return words;
  site_.disks.attach_all();
  const auto vaults = site_.node.get("vaults");
  const auto& chosen = dice_.pick(vaults["items"].items);
  for (const auto& name : vault_names)
    if (name == chosen["name"].text || !chosen["upToDate"].boolean())
      words.append_range(command_line{"--vault", site_.disks.mount_point(name)});
  return words;
}

void user::recover() {
  auto& node = site_.node;
  site_.copies.audit();
  const auto sources = choose_sources();
  if (site_.setup.has_backup())
    site_.note_partial_runs();
  std::map<std::string, std::vector<std::string>> pieces; // by archive, as the lost node had placed them
  for (const auto& each : site_.archives)
    pieces[each.name] = site_.copies.pieces_of(each.content);
  node.kill_node();
  node.lose_disk();
  fs::remove_all(site_.source.top());
  sleep_exactly(dice_.between(1, 48) * hour);
  the_process().typed_words = site_.seed_words;
  command_line words{"recover"};
  words.append_range(sources);
  words.append_range(settings());
  if (const auto outcome = node.run(words); outcome.status != 0)
    fail_run("the seed words bring everything back", outcome.errors + outcome.output);
  site_.copies.excuse_releases();
  node.start_node();
  sleep_exactly(std::chrono::minutes{5});
  if (site_.setup.has_backup())
    restore_backup();
  std::erase_if(site_.archives, [](const archive& each) { return !each.was_called_safe; });
  std::erase_if(site_.archives, [&](const archive& each) {
    const auto folder = site_.download(each.name, each.owner);
    if (folder.empty() && site_.copies.has_lapsed(each.owner, pieces.at(each.name)))
      return true;
    if (folder.empty() || !first_difference(folder, {{archive::file_name, each.file}}).empty())
      fail_run("the seed words bring everything back", each.name + " was called safe, and has not come back.");
    return false;
  });
  node.must_run({"resume"});
  if (site_.setup.has_vaults) // one that the recovery has not read may be newer
    for (const auto& name : vault_names) {
      node.run({"vault", "sync", name, "--wait"});
      node.run({"vault", "sync", name, "--wait", "--take-over"});
    }
  if (site_.setup.has_backup())
    start_backup();
}

/// A run that the model has not seen yet has stored the present files.
void user::restore_backup() {
  const auto folder = site_.download(backup_name + "@whole");
  if (folder.empty())
    fail_run("the seed words bring everything back", "No whole run can be downloaded.");
  const auto restored = site_.source.identify(folder);
  const auto is_run = [&](const auto& run) { return run.first >= site_.named_run && run.second.files == restored; };
  // A path that failed keeps its earlier version, and a renamed one its old name.
  const auto is_partial_run = [&](const auto& row) {
    const auto& [number, run] = row;
    const auto extra =
        std::ranges::count_if(restored, [&](const auto& file) { return !run.files.contains(file.first); });
    const auto lacking = std::ranges::count_if(run.files, [&](const auto& file) {
      return !restored.contains(file.first) || restored.at(file.first) != file.second;
    });
    return number >= site_.named_run && std::cmp_less_equal(std::max(extra, lacking), run.failed);
  };
  if (restored != site_.source.files() && std::ranges::none_of(site_.runs, is_run)
      && std::ranges::none_of(site_.partial_runs, is_partial_run))
    fail_run("the seed words bring everything back",
             "The status named run " + std::to_string(site_.named_run) + ". The restored folder equals no later run.");
  fs::rename(folder, site_.source.top());
  site_.source.adopt(restored);
  site_.runs.clear();
  site_.partial_runs.clear();
  site_.named_run = 0;
}

} // namespace weir::sim
