#include "node/cli/options.hpp"

#include "messages/types/cid_text.hpp"
#include "messages/types/text.hpp"
#include "messages/types/token_amount.hpp"
#include "messages/types/units.hpp"
#include "node/config/unit_check.hpp"

#include <algorithm>
#include <array>

namespace weir::cli {

namespace {

constexpr std::pair<char, std::string_view> short_options[] = {
    {'h', "help"}, {'n', "dry-run"}, {'o', "output"}, {'q', "quiet"}, {'r', "recursive"}};

error unknown_option(const command& c, const std::string& typed) {
  std::vector<std::string_view> names;
  for (auto options : {std::span<const option>{c.options}, common_options()})
    for (const auto& o : options)
      names.push_back(o.name);
  const auto near = nearest(typed.substr(typed.starts_with("--") ? 2 : 1), names);
  const auto hint = near.empty() ? "See `weir " + c.name + " --help`." : "Did you mean --" + near + "?";
  return fail(errc::usage, "Unknown option " + typed + ". " + hint, typed);
}

/// Turns "-rq" into "--recursive" and "--quiet".
result<std::vector<std::string>> long_options(const command& c, const std::string& word) {
  std::vector<std::string> out;
  for (char letter : word.substr(1)) {
    const auto* found = std::ranges::find(short_options, letter, &std::pair<char, std::string_view>::first);
    if (found == std::end(short_options) || c.find_option(found->second) == nullptr)
      return unknown_option(c, word.substr(0, word.find('=')));
    out.push_back("--" + std::string{found->second});
  }
  return out;
}

status check_amount(std::string_view text) {
  if (text == "0" || text == "all")
    return {};
  if (ascii_lower(text).ends_with("usdfc"))
    return fail(errc::usage, "This amount must be in FIL. `weir warm budget` limits what is spent in USDFC.");
  if (!ascii_lower(text).ends_with("fil"))
    return fail(errc::usage, "An amount needs a unit, as in 2FIL or 500attoFIL.");
  WEIR_CHECK(token_amount::parse_fil(text));
  return {};
}

/// "CID" or "CID/path", so that no command has to know the other forms.
std::string bare_cid(std::string_view text) {
  const auto rest = strip_ipfs_prefix(text);
  const auto id = cid::parse(rest);
  return id && rest.find('/') != rest.npos ? id->text() : std::string{rest}; // base 64 and paths both have slashes
}

/// Checks a value by the word that the help has for it, before anything is done. Returns it as commands read it.
result<std::string> checked_form(std::string_view form, const std::string& v) {
  std::string trimmed{trim_spaces(v)};
  if (form == "N" || form == "NUMBER" || form == "REV") {
    WEIR_TRY(auto number, parse_number(v));
    return std::to_string(number);
  }
  if (form == "SECONDS") {
    WEIR_TRY(auto seconds, parse_seconds(v));
    return std::to_string(seconds);
  }
  if (form == "SIZE" || form == "BYTES") {
    WEIR_CHECK(parse_size(v));
  } else if (form == "RATE") {
    WEIR_CHECK(parse_rate(v));
  } else if (form == "DURATION") {
    WEIR_CHECK(parse_duration(v));
  } else if (form == "AMOUNT") {
    WEIR_CHECK(check_amount(trimmed));
  } else if (form.starts_with("CID") || form == "PIECE" || form == "NEW_CID" || form == "CONTENT") {
    return bare_cid(v);
  } else if (form != "ADDRESS" && form != "WALLET") {
    return v;
  }
  return trimmed;
}

result<std::string> checked_value(const option& o, const std::string& v) {
  if (!o.choices.empty() && std::ranges::find(o.choices, v) == o.choices.end())
    return fail(errc::usage, "--" + o.name + " must be one of " + join_with(o.choices, ", ") + ".", v);
  if (o.argument == "TOKEN" && v.empty()) // as from "$(cat FILE)" of a missing file
    return fail(errc::usage, "--" + o.name + " is empty. Give a token, or leave the option out.");
  auto form = checked_form(o.argument, v);
  if (!form)
    return fail(errc::usage, "--" + o.name + " " + v + ": " + form.error().message);
  const auto equals = o.name == "set" ? v.find('=') : std::string::npos; // NAME=VALUE
  WEIR_CHECK(equals == std::string::npos ? check_unit(o.name, v)
                                         : check_unit(v.substr(0, equals), v.substr(equals + 1)));
  return form;
}

/// An amount of USDFC is checked by the node, and only these commands take one.
std::string argument_form(const command& c, std::size_t index, const std::string& value) {
  const bool only_usdfc = c.name == "wallet deposit" || c.name == "warm budget";
  const bool either_token = c.name == "wallet withdraw" || c.name == "wallet send" || c.name == "devnet fund";
  auto form = c.placeholder(index);
  const bool is_all_fil = c.name == "wallet send" && ascii_lower(value) == "allfil";
  return form == "AMOUNT" && (only_usdfc || is_all_fil || (either_token && ascii_lower(value).ends_with("usdfc")))
             ? ""
             : form;
}

status check_arguments(const command& c, std::vector<std::string>& given) {
  const auto wanted = split_at(c.arguments, ' ');
  if (given.size() < wanted.size() && !wanted[given.size()].starts_with('['))
    return fail(errc::usage, "The argument " + wanted[given.size()] + " is missing. Usage: " + c.usage());
  if (!given.empty() && c.placeholder(given.size() - 1).empty())
    return fail(errc::usage, "Too many arguments. Usage: " + c.usage());
  for (std::size_t i = 0; i < given.size(); ++i) {
    auto form = checked_form(argument_form(c, i, given[i]), given[i]);
    if (!form)
      return fail(errc::usage, given[i] + ": " + form.error().message);
    given[i] = *std::move(form);
  }
  return c.name == "cluster policy set" ? check_unit(given[0], given[1]) : status{};
}

} // namespace

command::command(std::string_view usage, std::string summary, std::string example, function run,
                 std::vector<option> options)
    : summary{std::move(summary)}, run{std::move(run)}, options{std::move(options)} {
  for (const auto& word : split_at(usage, ' ')) {
    const bool in_name =
        arguments.empty() && word.find_first_not_of("abcdefghijklmnopqrstuvwxyz-0123456789") == word.npos;
    auto& part = in_name ? name : arguments;
    part += (part.empty() ? "" : " ") + word;
  }
  this->example = "weir " + name + (example.empty() ? "" : " ") + example;
}

std::string command::placeholder(std::size_t index) const {
  const auto words = split_at(arguments, ' ');
  if (index >= words.size() && arguments.find("…") == arguments.npos)
    return {};
  auto word = words[std::min(index, words.size() - 1)];
  if (word.starts_with('['))
    word = word.substr(1, word.size() - 2);
  return word.substr(0, word.find("…"));
}

const option* command::find_option(std::string_view option_name) const {
  for (auto all : {std::span<const option>{options}, common_options()})
    if (auto found = std::ranges::find(all, option_name, &option::name); found != all.end())
      return &*found;
  return nullptr;
}

char short_option(std::string_view name) {
  const auto* found = std::ranges::find(short_options, name, &std::pair<char, std::string_view>::second);
  return found == std::end(short_options) ? '\0' : found->first;
}

std::span<const option> common_options() {
  static const std::array options{
      option{"api", "HOST:PORT",
             "address of the node (default: WEIR_API, the saved login, that of `weir init`, or 127.0.0.1:3004)"},
      option{"token", "TOKEN", "access token (default: WEIR_TOKEN, the saved login, or that of a node that you run)"},
      option{"ca-file", "FILE", "trust the certificate authorities in this PEM file (default: SSL_CERT_FILE)"},
      option{"proxy", "URL|env", "send HTTP through this proxy, or that of https_proxy and http_proxy"},
      option{"json", "", "print one JSON object per line, and errors as JSON"},
      option{"help", "", "show this help"},
  };
  return options;
}

std::string parsed::get(std::string_view name, std::string otherwise) const {
  auto i = options.find(name);
  return i == options.end() || i->second.empty() ? std::move(otherwise) : i->second.back();
}

std::vector<std::string> parsed::all(std::string_view name) const {
  auto i = options.find(name);
  return i == options.end() ? std::vector<std::string>{} : i->second;
}

result<parsed> parse_arguments(const command& c, std::span<const std::string> typed) {
  parsed out;
  std::vector<std::string> words{typed.begin(), typed.end()};
  bool only_arguments = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (!only_arguments && words[i].size() > 1 && words[i][0] == '-' && words[i][1] != '-') {
      WEIR_TRY(auto names, long_options(c, words[i]));
      words.insert(words.erase(words.begin() + static_cast<std::ptrdiff_t>(i)), names.begin(), names.end());
    }
    std::string_view word = words[i];
    if (!only_arguments && word == "--") {
      only_arguments = true;
      continue;
    }
    if (only_arguments || word.size() < 2 || word[0] != '-') {
      out.arguments.push_back(words[i]);
      continue;
    }
    auto name = word.substr(2);
    auto equals = name.find('=');
    auto bare = name.substr(0, equals);
    const auto* o = c.find_option(bare);
    if (!o)
      return unknown_option(c, "--" + std::string{bare});
    auto& values = out.options[std::string{bare}];
    if (!values.empty() && !o->repeated)
      return fail(errc::usage, "--" + std::string{bare} + " can be given only once.");
    if (o->argument.empty()) {
      if (equals != name.npos)
        return fail(errc::usage, "--" + std::string{bare} + " takes no value.", std::string{name.substr(equals + 1)});
      values.emplace_back("true");
      continue;
    }
    // As `ipfs` has it: alone it is a yes.
    auto says = [&](std::size_t at) { return at < words.size() && (words[at] == "true" || words[at] == "false"); };
    if (o->argument == "true|false" && equals == name.npos && !says(i + 1)) {
      values.emplace_back("true");
      continue;
    }
    if (equals == name.npos && i + 1 == words.size())
      return fail(errc::usage, "--" + std::string{bare} + " needs a value: " + o->argument + ".");
    values.push_back(equals == name.npos ? words[++i] : std::string{name.substr(equals + 1)});
    WEIR_TRY(values.back(), checked_value(*o, values.back()));
    if (i + 1 < words.size() && !words[i + 1].starts_with('-'))
      out.preceding_options[out.arguments.size()] = o->name;
  }
  if (out.has("help"))
    return out;
  WEIR_CHECK(check_arguments(c, out.arguments));
  return out;
}

result<found_command> find_command(std::span<const command> commands, std::span<const std::string> words) {
  found_command best;
  std::vector<std::string_view> names, firsts, below;
  for (const auto& c : commands) {
    const auto own = split_at(c.name, ' ');
    if (own.size() > best.words && own.size() <= words.size() && std::equal(own.begin(), own.end(), words.begin()))
      best = {&c, own.size()};
    const auto name = names.emplace_back(c.name);
    if (firsts.emplace_back(name.substr(0, own[0].size())) == words[0] && own.size() > 1)
      below.push_back(name.substr(own[0].size() + 1));
  }
  if (best.which)
    return best;
  auto unknown = [](const std::string& typed, const std::string& near) {
    const auto hint = near.empty() ? "See `weir --help`." : "Did you mean 'weir " + near + "'?";
    return fail(errc::usage, "Unknown command '" + typed + "'. " + hint, typed);
  };
  if (words.size() > 1 && !words[1].starts_with("-")) {
    const auto both = words[0] + " " + words[1];
    const bool is_group = std::ranges::any_of(names, [&](auto name) { return name.starts_with(both + " "); });
    if (auto near = nearest(both, names); !near.empty() && !is_group)
      return unknown(both, near);
  }
  if (below.empty())
    return unknown(words[0], nearest(words[0], firsts));
  return fail(errc::usage, "'weir " + words[0] + "' needs a subcommand: " + join_with(below, ", ") + ".", words[0]);
}

} // namespace weir::cli
