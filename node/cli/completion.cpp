#include "node/cli/completion.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir::cli {

namespace {

struct words {
  std::map<std::string, std::set<std::string>> next; ///< behind the words that were typed: "", "ffs", "ffs token"
  std::map<std::string, std::string> options;        ///< of each command, with dashes
};

words words_of(std::span<const command> commands) {
  words out;
  for (const auto& c : commands) {
    std::string name{c.name};
    for (std::size_t from = 0, to = 0; to != name.npos; from = to + 1) {
      to = name.find(' ', from);
      out.next[name.substr(0, from == 0 ? 0 : from - 1)].insert(name.substr(from, to == name.npos ? to : to - from));
    }
    auto& options = out.options[name];
    for (const auto& o : c.options)
      options += " --" + std::string{o.name};
    for (const auto& o : common_options())
      options += " --" + std::string{o.name};
  }
  return out;
}

/// For zsh as well, which takes a letter behind a colon for a modifier.
std::string bash_script(const words& w) {
  std::string out = "_weir() {\n  local IFS=$' \\t\\n' cur=${COMP_WORDS[COMP_CWORD]} list=\n"
                    "  local typed=\"${COMP_WORDS[*]:1:$((COMP_CWORD-1))}\"\n"
                    "  if [[ $cur == -* ]]; then\n    case \"$typed \" in\n";
  // The longer names first: "ffs token new" is no "ffs token" with an argument.
  for (auto o = w.options.rbegin(); o != w.options.rend(); ++o)
    out += "      '" + o->first + " '*) list='" + o->second + "' ;;\n";
  out += "    esac\n  else\n    case \"$typed\" in\n";
  for (const auto& [before, next] : w.next)
    out += "      '" + before + "') list='" + join_with(next, " ") + "' ;;\n";
  return out
         + "    esac\n  fi\n  [ -n \"$list\" ] && COMPREPLY=($(compgen -W \"$list\" -- \"$cur\"))\n}\n"
           "complete -o default -F _weir weir\n";
}

std::string fish_quoted(std::string_view text) {
  std::string out = "'";
  for (char c : text)
    out += c == '\'' ? std::string{"\\'"} : std::string{c};
  return out + "'";
}

/// Each word of a command is offered behind those before it; the last one says what it does.
std::string fish_words(const command& c) {
  std::string out, before;
  for (std::string_view rest = c.name; !rest.empty();) {
    auto word = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(rest.size(), word.size() + 1));
    out += "complete -c weir -n '__weir_after" + before + "' -a " + std::string{word}
           + (rest.empty() ? " -d " + fish_quoted(c.summary) : "") + "\n";
    before += " " + std::string{word};
  }
  return out;
}

std::string fish_script(std::span<const command> commands) {
  std::string out =
      "function __weir_after\n  set -l words (commandline -opc)\n  test \"$words[2..]\" = \"$argv\"\nend\n"
      "complete -c weir -f\n";
  for (const auto& c : commands) {
    auto first = std::string{c.name.substr(0, c.name.find(' '))};
    out += fish_words(c);
    for (const auto& o : c.options)
      out += "complete -c weir -n '__fish_seen_subcommand_from " + first + "' -l " + std::string{o.name}
             + (o.argument.empty() ? "" : " -r") + " -d " + fish_quoted(o.help) + "\n";
  }
  for (const auto& o : common_options())
    out += "complete -c weir -l " + std::string{o.name} + (o.argument.empty() ? "" : " -r") + " -d "
           + fish_quoted(o.help) + "\n";
  return out + "complete -c weir -n '__fish_seen_subcommand_from add' -F\n";
}

} // namespace

result<std::string> completion_script(std::string_view shell, std::span<const command> commands) {
  if (shell == "bash")
    return bash_script(words_of(commands));
  if (shell == "zsh")
    return "#compdef weir\nautoload -U +X bashcompinit && bashcompinit\n" + bash_script(words_of(commands));
  if (shell == "fish")
    return fish_script(commands);
  return fail(errc::usage, "The shell must be bash, zsh or fish.", std::string{shell});
}

} // namespace weir::cli
