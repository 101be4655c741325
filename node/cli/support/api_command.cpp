#include "node/cli/support/api_command.hpp"

#include "adapters/json/writer.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/cli/local_dates.hpp"
#include "node/operations/resolve/name_syntax.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>

namespace weir::cli {

namespace {

/// "exclude-providers" becomes "excludeProviders".
std::string field_name(std::string name) {
  for (auto dash = name.find('-'); dash != name.npos; dash = name.find('-'))
    name.replace(dash, 2, 1, static_cast<char>(name[dash + 1] - 'a' + 'A'));
  return name;
}

/// Converts what the user typed to the value that the API expects.
result<json::value> api_value(const std::string& placeholder, const std::string& text) {
  constexpr std::size_t max_signed_bytes = 64 << 10;
  json::writer w;
  if (placeholder.empty()) {
    w.value(true);
  } else if (placeholder == "SIZE" || placeholder == "N" || placeholder == "SECONDS" || placeholder == "DEAL_ID") {
    WEIR_TRY(auto number, placeholder == "SIZE" ? parse_size(text) : parse_number(text));
    w.value(number);
  } else if (placeholder == "TIME"
             || (placeholder == "TIME|REVISION" && !is_decimal(trim_spaces(text))
                 && !api::day_of_name_time(text).empty())) {
    WEIR_TRY(auto time, parse_local_time(text));
    w.value(time);
  } else if (placeholder == "HEX" && text == "-") {
    WEIR_TRY(auto message, read_user_file("-", max_signed_bytes));
    w.value(to_hex(as_bytes(message)));
  } else if (placeholder == "JSON" || placeholder == "true|false") {
    w.raw(text);
  } else if (placeholder == "ID,…") {
    auto ids = split_provider_list(text);
    ids.resize(std::max<std::size_t>(ids.size(), 1)); // an unset shell variable must be refused, not read as "any"
    w.begin_array();
    for (const auto& id : ids)
      w.value(id);
    w.end_array();
  } else {
    return json_string(text);
  }
  return json::parse(w.take());
}

status set_field(api_request& request, const option& o, const std::string& text) {
  const auto parts = split_at(o.field.empty() ? field_name(o.name) : o.field, '=');
  WEIR_TRY(auto value, parts.size() > 1 ? api_value("TEXT", parts[1]) : api_value(o.argument, text));
  if (request.body.is_null()) {
    request.parameters.emplace_back(parts[0], value.is_array() ? text : value.boolean() ? "1" : value.string());
  } else if (auto& member = member_at(request.body, parts[0]); o.repeated) {
    member.type = json::value::kind::array;
    member.items.push_back(std::move(value));
  } else {
    member = std::move(value);
  }
  return {};
}

} // namespace

json::value& member_at(json::value& object, std::string_view path) {
  auto* at = &object;
  for (const auto& name : split_at(path, '.')) {
    at->type = json::value::kind::object;
    auto found = std::ranges::find(at->members, name, [](const auto& member) { return member.first; });
    at = found != at->members.end() ? &found->second : &at->members.emplace_back(name, json::value{}).second;
  }
  return *at;
}

result<json::value> api_request::send(context& c) const {
  const auto target = path + query_text(parameters);
  return verb == "GET" ? c.node().get(target) : c.node().send(verb, target, body.is_null() ? "" : body.dump());
}

result<api_request> request_for(context& c, std::string_view route) {
  const auto words = split_at(route, ' ');
  const auto& given = c.given();
  if (given.has("encrypt") && given.has("no-encrypt"))
    return fail(errc::usage, "Give only one of --encrypt and --no-encrypt.");
  api_request request{words[0], {}, {}, {}};
  if (request.verb != "GET" && request.verb != "DELETE")
    request.body.type = json::value::kind::object;
  std::size_t next = 0;
  for (auto segment : split_at(words[1], '/')) {
    const bool is_rest = segment.ends_with("*}");
    if (segment == "{instance}" && c.which().find_option("instance") != nullptr) {
      segment = given.get("instance", "me");
    } else if (segment == "{addr}" && c.which().find_option("wallet") != nullptr) {
      WEIR_TRY(segment, given.has("wallet") ? given.get("wallet") : default_address(c, request.path));
    } else if (segment.starts_with('{')) {
      segment = next < given.arguments.size() ? c.argument(next++) : "";
    }
    request.path += "/" + coded(segment, is_rest);
  }
  for (std::size_t word = 2; next < given.arguments.size() && words.back() != not_sent; ++next, ++word) {
    const auto placeholder = c.which().placeholder(next);
    WEIR_CHECK(set_field(request, {word < words.size() ? words[word] : ascii_lower(placeholder), placeholder, ""},
                         c.argument(next)));
  }
  for (const auto& o : c.which().options)
    if (o.field != not_sent)
      for (const auto& text : given.all(o.name))
        WEIR_CHECK(set_field(request, o, text));
  return request;
}

api_output with_printer(std::function<void(context&, const json::value&)> print) {
  return [print = std::move(print)](context& c, const api_request& request) -> result<int> {
    WEIR_TRY(const auto answer, request.send(c));
    c.json() ? void(c.print(answer, "")) : print(c, answer);
    return 0;
  };
}

api_output as_line(std::string pattern, std::string note) {
  return with_printer([pattern = std::move(pattern), note = std::move(note)](context& c, const json::value& answer) {
    c.line(fill(pattern, answer, c.given().arguments));
    if (!note.empty())
      c.note(fill(note, answer, c.given().arguments));
  });
}

api_output as_table(std::vector<column> columns) {
  return [columns = std::move(columns)](context& c, const api_request& request) {
    return list_all(c, {{request.path, request.parameters}}, columns);
  };
}

result<int> as_fields(context& c, const api_request& request) {
  return with_printer([](context& c, const json::value& answer) { show_members(c, answer, chain_began(c)); })(c,
                                                                                                              request);
}

api_output as_removal(std::string noun, std::string key) {
  return [noun = std::move(noun), key = std::move(key)](context& c, const api_request& request) -> result<int> {
    const auto& id = c.argument(0);
    std::size_t others = 0;
    bool exists = false;
    const auto listed =
        c.node().each(request.path.substr(0, request.path.rfind('/')), {}, [&](const json::value& item) {
          exists = exists || item[key].text == id;
          others += item[key].text == id ? 0 : 1;
          return true;
        });
    if (!c.given().has("dry-run"))
      WEIR_CHECK(request.send(c)); // a token may be allowed to remove what it may not list
    else if (!exists)
      return listed ? fail(errc::not_found, "There is no such " + noun + ".", id) : listed.error();
    return report_removal(c, id, "the " + noun,
                          listed ? std::vector{counted(others, "other " + noun)} : std::vector<std::string>{});
  };
}

} // namespace weir::cli
