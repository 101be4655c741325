#include "node/cli/manual.hpp"

#include "node/cli/context.hpp"
#include "node/cli/help.hpp"
#include "node/config/options.hpp"
#include "node/config/singularity.hpp"
#include "node/config/values.hpp"
#include "node/support/shared_rows.hpp"
#include "node/support/version.hpp"

namespace weir::cli {

namespace {

std::string with_replacements(std::string text, const definitions& replacements) {
  for (const auto& [from, to] : replacements)
    for (auto at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
      text.replace(at, from.size(), to);
  return text;
}

/// Writes one document as Markdown or as roff.
struct manual_page {
  bool roff = false;
  std::string out;

  static manual_page markdown(const std::string& title) {
    return {false, "# " + title + "\n\nThis page is generated from the program by `./dev docs`. Do not edit it.\n"};
  }
  static manual_page man(const std::string& name, const std::string& section, const std::string& summary) {
    return {true, ".TH " + name + " " + section + R"( "" "Weir )" + std::string{version()}
                      + "\"\n.nh\n.ad l\n.SH NAME\n" + name + " \\- " + summary + "\n"};
  }
  /// "\&" keeps a line that begins with a dot from being a request.
  static std::string roff_line(const std::string& text) {
    return "\\&" + with_replacements(text, {{"\\", "\\e"}, {"-", "\\-"}, {"…", "..."}, {"'", "\\(aq"}, {"`", "\""}})
           + "\n";
  }

  void heading(const std::string& text, bool minor = false) {
    out += roff ? (minor ? ".SS " : ".SH ") + roff_line(text) : (minor ? "\n### " : "\n## ") + text + "\n";
  }
  void paragraph(const std::string& text) { out += roff ? ".PP\n" + roff_line(text) : "\n" + text + "\n"; }
  void code(const std::string& label, const std::string& text) {
    out += roff ? ".PP\n" + label + ":\n.B " + roff_line(text) : "\n" + label + ": `" + text + "`\n";
  }
  void table(const std::string& head, const definitions& rows) {
    if (!roff && !rows.empty())
      out += "\n| " + head + " | Description |\n|---|---|\n";
    const definitions in_cell{{"|", "\\|"}};
    for (const auto& [term, text] : rows)
      out += roff ? ".TP\n.B " + roff_line(term) + roff_line(text)
                  : "| `" + with_replacements(term, in_cell) + "` | " + with_replacements(text, in_cell) + " |\n";
  }
};

/// The command of this one word, if there is one, and those below it.
std::vector<command> command_family(const std::string& word) {
  auto family = commands_below(word);
  if (const auto own = std::ranges::find(commands(), word, &command::name); own != commands().end())
    family.insert(family.begin(), *own);
  return family;
}

/// Calls `visit` with the first word of each family, in the order of `commands_by_task`, and `begin` before each task.
void each_family(const std::function<void(const std::string&)>& begin,
                 const std::function<void(const std::string&)>& visit) {
  for (const auto& [task, rows] : commands_by_task()) {
    begin(task);
    for (const auto& row : rows)
      for (const auto& word : split_at(with_replacements(row.first, {{",", ""}}), ' '))
        visit(word);
  }
}

void write_commands(manual_page& page, std::span<const command> family, const shared_rows& shared = {}) {
  for (const auto& c : family) {
    page.heading("weir " + c.name, true);
    page.paragraph(c.summary);
    page.code("Usage", c.usage());
    page.code("Example", c.example);
    auto options = describe_options(c.options);
    const auto names = shared.extract(options);
    page.table("Option", options);
    if (!names.empty())
      page.paragraph("Shared options: " + names);
  }
}

void write_conventions(manual_page& page, std::span<const command> covered) {
  page.heading("Common options and values");
  page.code("Usage", general_usage);
  page.table("Option", describe_options(common_options()));
  page.table("Value", describe_values(covered));
  page.paragraph(exit_statuses);
}

void write_settings(manual_page& page) {
  page.paragraph(
      "Every setting is a key in the TOML or JSON file given with `weir node --config FILE`, and an option of "
      "`weir node`. An option overrides the file. A switch is true or false in the file. Hot layers and "
      "schedulers can be defined only in the file.");
  page.heading("Settings");
  definitions rows;
  for (const auto& s : settings())
    rows.emplace_back(std::string{s.name} + " = " + std::string{s.argument.empty() ? "true|false" : s.argument},
                      setting_help(s));
  page.table("Setting", rows);
  page.table("Value", describe_values(command_family("node")));
  page.heading("Hot layers");
  page.paragraph("Each section `[hot-layers.NAME]` defines an external store for the hot data of FFS instances.");
  page.table("Key", hot_layer_keys());
  page.heading("Schedulers");
  page.paragraph("Each section `[schedulers.NAME]` defines an FFS scheduler. The one named `default` always exists.");
  page.table("Key", scheduler_keys());
  page.heading("Data sets");
  page.paragraph("These sections follow Singularity's design. Every service is enabled by default.");
  page.table("Section and key", singularity_keys());
}

} // namespace

std::string command_reference() {
  auto page = manual_page::markdown("Command reference");
  write_conventions(page, commands());
  definitions options;
  for (const auto& c : commands())
    std::ranges::copy(describe_options(c.options), std::back_inserter(options));
  const shared_rows shared{options};
  page.heading("Shared options");
  page.paragraph("A command has one of these only if its section names it.");
  page.table("Option", shared.list());
  each_family([&](const std::string& task) { page.heading(task); },
              [&](const std::string& word) { write_commands(page, command_family(word), shared); });
  return page.out;
}

std::string configuration_reference() {
  auto page = manual_page::markdown("Configuration reference");
  write_settings(page);
  return page.out;
}

std::map<std::string, std::string> man_pages() {
  std::map<std::string, std::string> pages;
  auto index = manual_page::man("weir", "1", "storage node for IPFS formats and Filecoin");
  index.paragraph(about_weir + " The configuration file is described in weir.toml(5).");
  write_conventions(index, commands());
  each_family([&](const std::string& task) { index.heading(task); },
              [&](const std::string& word) {
                const auto family = command_family(word);
                if (family.empty())
                  return;
                std::vector<std::string> names;
                std::ranges::transform(family, std::back_inserter(names), &command::name);
                const auto& first = family[0].summary;
                const auto summary = names[0] == word ? first.substr(0, first.find(". ")) : join_with(names, ", ");
                index.table("", {{"weir-" + word + "(1)", summary}});
                auto page = manual_page::man("weir-" + word, "1", summary);
                page.heading("Commands");
                write_commands(page, family);
                write_conventions(page, family);
                pages["man1/weir-" + word + ".1"] = page.out;
              });
  auto configuration = manual_page::man("weir.toml", "5", "configuration file of a Weir node");
  write_settings(configuration);
  pages["man1/weir.1"] = index.out;
  pages["man5/weir.toml.5"] = configuration.out;
  return pages;
}

} // namespace weir::cli
