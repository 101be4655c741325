// Derives commands from the table of operations, and `weir api`, which reaches every operation.
#include "messages/types/text.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/reference/reference.hpp"
#include "node/cli/confirmation.hpp"
#include "node/cli/store/offline/input.hpp"
#include "node/cli/support/api_command.hpp"

#include <algorithm>
#include <ostream>
#include <set>

#include <unistd.h>

namespace weir::cli {

namespace {

using schema_kind = schema::type::kind;

/// "maxCount" becomes "max-count".
std::string flag_name(std::string_view field) {
  std::string out;
  for (char c : field)
    out += c >= 'A' && c <= 'Z' ? std::string{'-', static_cast<char>(c - 'A' + 'a')} : std::string{c};
  return out;
}

/// "maxCount" becomes "MAX_COUNT".
std::string capitalized(std::string_view field) {
  auto out = flag_name(field);
  std::ranges::transform(out, out.begin(), [](char c) { return static_cast<char>(c == '-' ? '_' : std::toupper(c)); });
  return out;
}

bool is_scalar(const schema::type& t) {
  return t.is == schema_kind::boolean || t.is == schema_kind::integer || t.is == schema_kind::text
         || t.is == schema_kind::enumeration;
}

std::string placeholder_of(const schema::field& f, const schema::type& t) {
  using enum schema::unit;
  if (f.counts == seconds && t.parse != nullptr) // its spelling matters, so the node gets the text
    return "SECONDS|DURATION";
  if (f.counts != none)
    return f.counts == bytes ? "SIZE" : f.counts == seconds ? "SECONDS" : f.counts == time_ms ? "TIME" : "DURATION";
  if (t.is == schema_kind::boolean || t.is == schema_kind::integer)
    return t.is == schema_kind::boolean ? "" : "N";
  return !is_scalar(t) ? "JSON" : f.name == "q" ? "TEXT" : capitalized(f.name);
}

option option_of(const schema::field& f, const std::string& name) {
  const bool repeated = f.of->value_type().is == schema_kind::list;
  const auto& t = repeated ? *f.of->value_type().item : f.of->value_type();
  // Field help is a sentence, and option help a phrase.
  auto help = ascii_lower(f.help.substr(0, 1)).append(f.help.substr(std::min<std::size_t>(1, f.help.size())));
  help.resize(help.find_last_not_of('.') + 1);
  if (f.bounds && f.bounds->second <= 100'000) // larger bounds only guard against overflow
    help += "; " + std::to_string(f.bounds->first) + " to " + std::to_string(f.bounds->second);
  if (const auto& values = api::allowed_values(f, t); !values.empty())
    help += "; one of: " + join_with(values, ", "); // the node checks them
  return {name,
          placeholder_of(f, t),
          help + (f.is_required ? "; required" : ""),
          repeated,
          {},
          std::string{f.is_whole_body ? "." : f.name}};
}

/// The type of the items of an operation that `client::each` can read, or null.
const schema::type* listed_type(const api::operation& op) {
  const auto* items = op.verb == "GET" && op.response != nullptr ? op.response->find("items") : nullptr;
  const bool pages_by_key = op.request->find("after") != nullptr || op.request->find("limit") == nullptr;
  return items != nullptr && pages_by_key ? items->of->item : nullptr;
}

/// Passes standard input and output through, for bodies and responses that are not JSON.
result<int> as_stream(context& c, const api_request& request) {
  const auto target = request.path + query_text(request.parameters);
  if (request.verb == "GET")
    return c.done(c.node().download(target, [&](bytes_view data) {
      return c.out() << as_text(data) << std::flush ? status{} : status{fail(errc::cancelled)};
    }));
  WEIR_TRY(const auto answer,
           c.node().put(target, std::nullopt, [](auto into) { return read_some(STDIN_FILENO, into, "-"); }));
  c.json() ? void(c.print(answer, "")) : show_members(c, answer);
  return 0;
}

api_output default_output(const api::operation& op) {
  constexpr std::size_t max_columns = 6;
  const auto* item = listed_type(op);
  if (item == nullptr)
    return op.consumes.empty() && op.produces.empty() ? as_fields : as_stream;
  std::vector<column> columns;
  for (const auto& f : item->fields)
    if (!f.is_rpc_only && is_scalar(f.of->value_type()) && columns.size() < max_columns)
      columns.emplace_back(capitalized(f.name), [name = f.name](const json::value& row) {
        return value_for_people(std::string{name}, row[name]);
      });
  return as_table(std::move(columns));
}

const api::operation* api_operation(std::string_view name) {
  const auto* op = api::find_operation(api::all_operations(), name);
  return op != nullptr && op->prefix == "/api/v1" ? op : nullptr;
}

result<int> list_operations(context& c) {
  std::vector<std::string_view> names;
  std::vector<json::value> items;
  for (const auto& op : api::all_operations())
    if (api_operation(op.name) != nullptr) {
      auto& item = items.emplace_back();
      for (const auto& [member, text] : {std::pair{"name", names.emplace_back(op.name)},
                                         {"verb", op.verb},
                                         {"path", op.path},
                                         {"summary", op.summary}})
        member_at(item, member) = json_string(std::string{text});
    }
  if (!c.given().arguments.empty()) {
    const auto near = nearest(c.argument(0), names);
    return fail(errc::usage,
                "Unknown operation. " + (near.empty() ? "`weir api` lists them." : "Did you mean " + near + "?"),
                c.argument(0));
  }
  for (const auto& item : c.json() ? items : std::vector<json::value>{})
    c.object(item);
  if (!c.json())
    print_table(c, {{"OPERATION", "{name}"}, {"VERB", "{verb}"}, {"SUMMARY", "{summary}"}}, items);
  return 0;
}

} // namespace

command api_command(std::string_view usage, std::string_view call, std::string example, api_output output,
                    std::vector<option> options) {
  auto words = split_at(call, ' ');
  const auto* op = api_operation(words[0]);
  command made{usage, "", std::move(example), nullptr, {}};
  if (op != nullptr) {
    made.summary = std::string{op->summary} + (op->allowed.needs == weir::access::role::admin ? " Operator only." : "");
    output = output ? output : default_output(*op);
    if (op->path.find("{instance}") != op->path.npos && usage.find("INSTANCE") == usage.npos)
      made.options.push_back(instance_option);
    std::set<std::string, std::less<>> taken{words.begin(), words.end()};
    for (std::size_t i = 0; i < split_at(made.arguments, ' ').size(); ++i)
      taken.insert(ascii_lower(made.placeholder(i)));
    for (const auto& o : options)
      taken.insert({o.name, o.field.substr(0, o.field.find_first_of(".="))});
    if (listed_type(*op) != nullptr) {
      taken.insert({"limit", "after"});
      options.push_back(limit_option);
    }
    for (const auto& f : op->request->fields) {
      const auto renamed =
          std::ranges::find_if(words, [&](const auto& w) { return w.ends_with("=" + std::string{f.name}); });
      const auto name = renamed != words.end() ? renamed->substr(0, renamed->find('=')) : flag_name(f.name);
      const auto place = op->place_of(f);
      if ((place == api::field_place::query || place == api::field_place::body) && !taken.contains(f.name)
          && !taken.contains(name))
        made.options.push_back(option_of(f, name));
    }
    std::erase_if(words, [](const auto& word) { return word.find('=') != word.npos; });
    words[0] = std::string{op->verb} + " " + std::string{op->path};
  }
  made.options.insert(made.options.end(), options.begin(), options.end());
  made.run = [route = join_with(words, " "), output = std::move(output)](context& c) -> result<int> {
    WEIR_TRY(const auto request, request_for(c, route));
    return output(c, request);
  };
  return made;
}

std::optional<command> operation_command(const std::string& name) {
  const auto* op = api_operation(name);
  if (op == nullptr)
    return std::nullopt;
  const std::map<std::string, std::string> by_collection{
      {"contents", "CONTENT"}, {"deals", "DEAL"}, {"pieces", "PIECE"}, {"wallets", "WALLET"}, {"webhooks", "WEBHOOK"}};
  std::string usage = "api", collection;
  for (const auto& segment : split_at(op->path, '/')) {
    const auto own = capitalized(segment.substr(1, segment.find_first_of("*}") - 1));
    if (segment.ends_with("*}"))
      usage += " [" + own + "]";
    else if (segment.starts_with('{') && segment != "{instance}")
      usage += " " + (by_collection.contains(collection) ? by_collection.at(collection) : own);
    collection = segment;
  }
  auto confirmed = [output = default_output(*op)](context& c, const api_request& request) -> result<int> {
    if (c.given().has("dry-run"))
      return report_removal(c, request.path, "the data that " + request.verb + " on this path removes", {});
    WEIR_CHECK(confirm(c, "This operation removes data."));
    return output(c, request);
  };
  const bool removes =
      op->verb == "DELETE" || name.ends_with(".offload") || name.ends_with(".gc") || name.ends_with(".replace");
  auto made = removes ? api_command(usage, name, "", confirmed, {yes_option("confirm the removal"), dry_run_option})
                      : api_command(usage, name, "");
  made.name += " " + name;
  made.example = made.usage();
  made.summary += (op->description.empty() ? "" : " ") + std::string{op->description};
  return made;
}

std::vector<command> operation_commands() {
  return {
      {"api [OPERATION] [ARGUMENT…]",
       "Call any operation of the HTTP API, or list them. `weir api OPERATION --help` shows its arguments and options.",
       "contents.change photos --name holiday", list_operations}};
}

} // namespace weir::cli
