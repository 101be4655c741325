// The TypeScript types and the Markdown references. The API reference shows response types in TypeScript too.
#include "messages/support/log.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/reference/reference.hpp"
#include "node/operations/schema/input.hpp"
#include "node/support/shared_rows.hpp"

#include <algorithm>

namespace weir::api {

namespace {

std::string typescript_members(const schema::type& of, const std::string& indent);

std::string typescript(const schema::field& f, const schema::type& of, const std::string& indent, bool define = false) {
  using kind = schema::type::kind;
  if (!of.name.empty() && !define)
    return std::string{of.name};
  switch (of.is) {
  case kind::boolean:
    return "boolean";
  case kind::integer:
    return "number";
  case kind::text:
  case kind::enumeration:
    return allowed_values(f, of).empty() ? "string" : "'" + schema::join_names(allowed_values(f, of), "' | '") + "'";
  case kind::object:
    return "{\n" + typescript_members(of, indent + "  ") + indent + "}";
  case kind::list: {
    const auto item = typescript(f, *of.item, indent);
    return item.starts_with('\'') ? "(" + item + ")[]" : item + "[]";
  }
  case kind::map:
    return "Record<string, " + typescript({}, *of.item->fields[1].of, indent) + ">";
  case kind::optional:
  case kind::patch:
    return typescript(f, *of.item, indent);
  default:
    return of.is == kind::boxed ? "Record<string, unknown> | null" : "unknown";
  }
}

std::string typescript_members(const schema::type& of, const std::string& indent) {
  std::string text;
  for (const auto& f : of.fields) {
    if (f.is_rpc_only)
      continue;
    const bool nullable =
        f.is_null_when_empty || (f.of->is == schema::type::kind::optional && !f.is_omitted_when_empty);
    text += fmt::format("{}{}{}: {}{}{}{}\n", indent, f.name, f.is_omitted_when_empty ? "?" : "",
                        typescript(f, *f.of, indent), nullable ? " | null" : "", f.help.empty() ? "" : " // ", f.help);
  }
  return text;
}

std::string typescript_definitions(std::string_view keyword) {
  std::string text;
  for (const auto& [name, of] : named_types())
    text += fmt::format("\n{} {} = {}\n", keyword, name, typescript({}, *of, "", true));
  return text;
}

shared_rows::rows request_rows(const operation& op) {
  shared_rows::rows rows;
  for (const auto& f : op.request->fields) {
    constexpr std::array places{"path", "query", "body"};
    if (const auto place = op.place_of(f); place != field_place::none) {
      auto type = typescript(f, *f.of, "");
      std::ranges::replace(type, '|', '/');
      rows.emplace_back(f.is_whole_body ? "(all)" : f.name,
                        fmt::format("{} | `{}` | {}{}", places.at(static_cast<std::size_t>(place)), type,
                                    f.is_required && place != field_place::path ? "Required. " : "",
                                    field_description(f)));
    }
  }
  return rows;
}

std::string field_table(const shared_rows::rows& rows) {
  std::string text = rows.empty() ? "" : "\n| Field | In | Type | Meaning |\n|---|---|---|---|\n";
  for (const auto& [name, cells] : rows)
    text += fmt::format("| `{}` | {} |\n", name, cells);
  return text;
}

std::string operation_section(const operation& op, const shared_rows& shared) {
  auto text = fmt::format("\n### `{} {}{}`\n\n{}{}{}\n\n`{}`{}. {}\n", op.verb, op.prefix, op.path, op.summary,
                          op.description.empty() ? "" : " ", op.description, op.name,
                          op.listener == "api" ? "" : ", on the " + std::string{op.listener} + " listener",
                          access_text(op.allowed));
  auto rows = request_rows(op);
  const auto names = shared.extract(rows);
  text += field_table(rows) + (names.empty() ? "" : "\nShared fields: " + names + "\n");
  if (!op.consumes.empty())
    text += fmt::format("\nThe body is `{}`.\n", op.consumes);
  const auto* page_items =
      op.response != nullptr && op.response->fields.size() == 3 ? op.response->find("items") : nullptr;
  const auto body = op.response == nullptr  ? std::string{op.produces}
                    : page_items != nullptr ? "Page<" + typescript({}, *page_items->of->item, "") + ">"
                                            : typescript({}, *op.response, "");
  return text + fmt::format("\nResponds {}", op.status)
         + (body.empty()                           ? ".\n"
            : body.find('\n') == std::string::npos ? " with `" + body + "`.\n"
                                                   : " with:\n\n```ts\n" + body + "\n```\n");
}

constexpr std::string_view page_type = "type Page<T> = { items: T[]; next: string | null; revision: number }\n";

} // namespace

std::string access_text(access rule) {
  const auto scope = rule.scope == 0 || rule.needs == access::role::account
                         ? ""
                         : " An FFS token needs the scope `" + ffs::scopes_text(rule.scope) + "`.";
  constexpr std::array roles{"No API token is needed.", "For any caller.", "For the instance and the operator.",
                             "For the operator.", "For a user and the operator."};
  return roles.at(static_cast<std::size_t>(rule.needs)) + scope
         + (rule.is_append ? " An append-only key is enough." : "")
         + (rule.is_metrics ? " A token for metrics is enough." : "");
}

const std::vector<std::string_view>& allowed_values(const schema::field& f, const schema::type& of) {
  return of.is == schema::type::kind::enumeration ? of.values : f.choices;
}

std::string field_description(const schema::field& f) {
  constexpr std::array units{"",
                             " Bytes, or a size such as 8GiB.",
                             " Seconds, or a duration such as 15m.",
                             " Epochs of 30 seconds, or a duration such as 180d.",
                             " A duration such as 12h or 30d.",
                             " Milliseconds since 1970, RFC 3339, or an age such as 2h."};
  auto text = std::string{f.help} + units.at(static_cast<std::size_t>(f.counts));
  if (f.bounds && f.bounds->second <= 100'000)
    text += fmt::format(" From {} to {}.", f.bounds->first, f.bounds->second);
  if (f.max_items != schema::field{}.max_items)
    text += fmt::format(" At most {} values.", f.max_items);
  return text.starts_with(' ') ? text.substr(1) : text;
}

std::string typescript_types() {
  return "// Generated from the operation table by `./dev docs`. Do not edit.\n\nexport " + std::string{page_type}
         + typescript_definitions("export type");
}

std::string api_reference() {
  std::string page =
      "# HTTP API reference\n\nThis page is generated from the program by `./dev docs`. Do not edit it.\n\n"
      "[The HTTP API](../api.md) explains tokens, paging, errors and event "
      "streams. `GET /api/v1/openapi.json` has this page as OpenAPI 3.1.\n";
  shared_rows::rows fields;
  for (const auto& op : all_operations())
    std::ranges::copy(request_rows(op), std::back_inserter(fields));
  const shared_rows shared{fields};
  page +=
      "\n## Shared fields\n\nA request has one of these only if its section names it.\n" + field_table(shared.list());
  auto group_of = [](const operation& op) { return op.name.substr(0, op.name.find('.')); };
  std::vector<std::string_view> groups;
  for (const auto& op : all_operations())
    if (std::ranges::find(groups, group_of(op)) == groups.end())
      groups.push_back(group_of(op));
  for (const auto group : groups) {
    page += fmt::format("\n## {}\n", group);
    for (const auto& op : all_operations())
      if (group_of(op) == group)
        page += operation_section(op, shared);
  }
  return page + "\n## Types\n\n```ts\n" + std::string{page_type} + typescript_definitions("type") + "```\n";
}

std::string error_reference() {
  std::string page = "# Error codes\n\nThis page is generated from the program by `./dev docs`. Do not edit it.\n\n"
                     "Every error of the command line, the HTTP API and the Cap'n Proto API has one of "
                     "these codes. Programs should match the code, because messages can change. Retry says whether the "
                     "same request can succeed later.\n\n"
                     "| Code | HTTP status | Exit status | Retry | Meaning |\n|---|---|---|---|---|\n";
  for (const auto& e : error_catalogue().subspan(1))
    page += fmt::format("| `{}` | {} | {} | {} | {} |\n", e.name, e.http, unsigned{e.exit}, e.retry ? "yes" : "no",
                        e.title);
  return page;
}

} // namespace weir::api
