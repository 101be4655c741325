#include "node/cli/help.hpp"

#include "node/cli/context.hpp"
#include "node/cli/table.hpp"

#include <algorithm>
#include <set>

namespace weir::cli {

namespace {

constexpr std::size_t screen_width = 80;

/// Appends the words of `text` to the last line of `out`, and indents further lines by `indent`.
void append_wrapped(std::string& out, const std::string& text, std::size_t indent) {
  std::size_t used = indent;
  for (const auto& word : split_at(text, ' ')) {
    const bool fits = used + 1 + width(word) <= screen_width;
    if (used > indent)
      out += fits ? " " : "\n" + std::string(indent, ' ');
    used = (used > indent && fits ? used + 1 : indent) + width(word);
    out += word;
  }
  out += '\n';
}

/// Two columns. A description goes on the next line when its term is wider than the first column.
std::string two_columns(const definitions& rows, std::size_t indent = 26) {
  std::string out;
  for (const auto& [term, text] : rows) {
    const auto used = 2 + width(term);
    out.append("  ").append(term).append(used + 2 > indent ? "\n" : "");
    out.append(used + 2 > indent ? indent : indent - used, ' ');
    append_wrapped(out, text, indent);
  }
  return out;
}

} // namespace

std::vector<std::pair<std::string, definitions>> commands_by_task() {
  std::vector<std::pair<std::string, definitions>> tasks{
      {"Run a node",
       {{"init, node, cluster", "Set up and start a node, manage a cluster"},
        {"demo, devnet, doctor", "Try Weir, simulate a network, check the set-up"},
        {"user, token, ffs, s3", "Manage users, tokens, tenants and S3 keys"},
        {"swarm, peering, public", "Manage IPFS peers, and choose what they may fetch"}}},
      {"Store and read files",
       {{"add, rm, collection, pin", "Add, remove, organize and pin files and folders"},
        {"ls, find, get, verify", "List, search, download or compare them"},
        {"backup, sync, snapshots", "Back up a folder daily or once, list its runs"},
        {"du, forget", "Show what takes room, remove a path from history"},
        {"prep, rep, retrieve", "Prepare, replicate and download a large data set"},
        {"dag, cid, car, offline", "Work with DAGs and CARs, mostly without a node"}}},
      {"Manage deals and funds",
       {{"status, explain, watch", "Show whether data is safe and why, follow events"},
        {"offload, restore, store", "Delete, retrieve or check the local copy"},
        {"deal, provider, piece", "Inspect deals, storage providers and pieces"},
        {"wallet, estimate, bucket", "Manage keys, estimate costs, group data for deals"},
        {"recover, resume, queue", "Rebuild a lost node, schedule backups and jobs"}}}};
  std::set<std::string> others;
  for (const auto& c : commands())
    others.insert(c.name.substr(0, c.name.find(' ')));
  for (const auto& task : tasks)
    for (const auto& row : task.second)
      for (const auto& word : split_at(row.first + ",", ' '))
        others.erase(word.substr(0, word.size() - 1));
  tasks.push_back({"Other commands", {{join_with(others, ", "), ""}}});
  return tasks;
}

std::vector<command> commands_below(const std::string& words) {
  std::vector<command> out;
  std::ranges::copy_if(commands(), std::back_inserter(out),
                       [&](const command& c) { return words.empty() || c.name.starts_with(words + " "); });
  return out;
}

definitions describe_options(std::span<const option> options) {
  definitions out;
  for (const auto& o : options) {
    const char letter = short_option(o.name);
    out.emplace_back((letter != 0 ? std::string{'-', letter, ',', ' '} : "") + "--" + o.name
                         + (o.argument.empty() ? "" : " ") + o.argument,
                     o.help + (o.choices.empty() ? "" : "; one of: ") + join_with(o.choices, ", ")
                         + (o.repeated ? "; can be repeated" : ""));
  }
  return out;
}

definitions describe_values(std::span<const command> commands) {
  definitions forms{
      {"SIZE", "bytes, or a number with a unit: 4096, 64MiB, 1.5GiB, 2TB"},
      {"RATE", "bytes per second (2MiB, 500kB/s), or bits per second (20Mbit, 20Mbps)"},
      {"DURATION", "a number with a unit: 90s, 1h30m, 2d, 1y, 10epochs (an epoch is 30 seconds)"},
      {"AMOUNT", "a number with a unit: 2FIL, 20milliFIL, 500attoFIL; for warm storage, 10USDFC"},
      {"TIME",
       "a local date (2026-11-21), RFC 3339, Unix seconds or milliseconds, an age (2h), yesterday or latest; after @ "
       "also whole, the newest whole run, or previous, the run before the latest"},
      {"REV", "a revision number, as `weir watch` prints it"},
      {"CID", "a CID; for data on the node, also a content's name or a CID prefix"},
      {"CONTENT", "a content's CID, id or name, or a prefix of its CID or id"},
      {"INSTANCE", "an FFS instance's id or name, or a prefix of its id"},
      {"BUCKET", "a bucket's id or name, or a prefix of its id; `global` is the shared bucket"},
      {"WALLET", "an address whose key the node holds, its name, or a prefix"},
      {"PIECE", "a piece CID, or a prefix"},
      {"DEAL", "a deal's UUID, or a prefix"},
      {"JOB", "a job's id, or a prefix"},
      {"WEBHOOK", "a webhook's id or URL, or a prefix of its id"},
      {"PATTERN", "a pattern as in .gitignore: *.tmp, build/, /docs/**/*.pdf, !keep.tmp"},
  };
  forms.emplace_back("NAME[@TIME][/PATH]",
                     "a content, collection or data set by its name or id, or a CID; as it was at TIME; a path in it");
  std::string used = " ";
  for (const auto& c : commands) {
    used += c.arguments + " ";
    for (const auto& o : c.options)
      used += o.argument + " ";
  }
  const bool takes_name = used.find(forms.back().first) != used.npos;
  std::ranges::replace_if(
      used, [](char c) { return c != '_' && (c < 'A' || c > 'Z'); }, ' ');
  std::erase_if(forms, [&](const auto& form) {
    return form.first.starts_with("NAME[") ? !takes_name : used.find(" " + form.first + " ") == used.npos;
  });
  return forms;
}

std::string command_help(const command& c) {
  std::string out;
  append_wrapped(out, c.summary, 0);
  auto options = c.options;
  std::ranges::copy_if(common_options(), std::back_inserter(options),
                       [&](const option& o) { return c.find_option(o.name) == &o; });
  out += "\nUsage: " + c.usage() + " [OPTION…]\n\nExample:\n  " + c.example + "\n\nOptions:\n"
         + two_columns(describe_options(options));
  if (const auto values = describe_values({&c, 1}); !values.empty())
    out += "\nValues:\n" + two_columns(values, 12);
  if (c.find_option("dry-run") != nullptr)
    out += "\nThis command removes data, so it accepts no prefixes.\n";
  if (const auto below = commands_below(c.name); !below.empty())
    out += "\n" + command_list(below);
  return out + "\n" + exit_statuses + "\n";
}

std::string command_list(std::span<const command> commands) {
  definitions rows;
  for (const auto& c : commands)
    rows.emplace_back(c.name + (c.arguments.empty() ? "" : " ") + c.arguments,
                      c.summary.substr(0, c.summary.find(". ")));
  for (auto& row : rows)
    row.second.resize(row.second.find_last_not_of('.') + 1);
  return "Commands:\n" + two_columns(rows, 30);
}

std::string overview() {
  const definitions everyday{{"init", "Set up a node"},
                             {"backup DIR", "Back up a folder every day"},
                             {"sync DIR NAME", "Store the changes of a folder once"},
                             {"add PATH", "Store a file or folder"},
                             {"status [NAME]", "Show whether data is safe, and what needs attention"},
                             {"ls [NAME]", "List what is stored"},
                             {"find PATTERN", "Search for a file, also a deleted one"},
                             {"snapshots NAME", "List the runs of a backup"},
                             {"get NAME -o OUT", "Get a file or folder back"},
                             {"dashboard", "Print the link to the dashboard"}};
  std::set<std::string> others;
  for (const auto& c : commands())
    others.insert(c.name.substr(0, c.name.find(' ')));
  for (const auto& row : everyday)
    others.erase(row.first.substr(0, row.first.find(' ')));
  auto out = about_weir + "\nUsage: " + general_usage + "\n\nEveryday commands:\n" + two_columns(everyday, 20) + "\n";
  append_wrapped(out, "Other commands: " + join_with(others, ", "), 0);
  return out + "\nRun `weir COMMAND --help` for details, or `weir help --all` for every command.\n";
}

} // namespace weir::cli
