#include "node/api/s3/settings/cors_rules.hpp"

#include "messages/types/text.hpp"
#include "node/api/s3/signature.hpp"

#include <algorithm>

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

constexpr std::size_t max_cors_request_headers = 100;

std::vector<std::string> cors_values(const pugi::xml_node& rule, const char* name) {
  std::vector<std::string> values;
  for (const auto& element : rule.children(name))
    values.emplace_back(trim_spaces(element.child_value()));
  return values;
}

bool is_cors_pattern(const std::string& pattern) {
  return !pattern.empty() && std::ranges::count(pattern, '*') <= 1 && representable_in_xml(pattern) == pattern;
}

bool is_cors_method(const std::string& method) {
  return method == "GET" || method == "PUT" || method == "POST" || method == "DELETE" || method == "HEAD";
}

result<cors_rule> parse_cors_rule(const pugi::xml_node& element, refusal& refuse_as) {
  cors_rule rule{representable_in_xml(element.child_value("ID")),
                 cors_values(element, "AllowedOrigin"),
                 cors_values(element, "AllowedMethod"),
                 cors_values(element, "AllowedHeader"),
                 cors_values(element, "ExposeHeader"),
                 parse_unsigned(trim_spaces(element.child_value("MaxAgeSeconds")))};
  if (rule.origins.empty() || rule.methods.empty() || (element.child("MaxAgeSeconds") && !rule.max_age_s))
    return refuse_as(errors::malformed_xml,
                     "A CORS rule must have an AllowedOrigin and an AllowedMethod, and MaxAgeSeconds is a number.");
  if (!std::ranges::all_of(rule.methods, is_cors_method))
    return refuse_as(errors::invalid_request, "AllowedMethod must be GET, PUT, POST, DELETE or HEAD.");
  if (!std::ranges::all_of(rule.origins, is_cors_pattern) || !std::ranges::all_of(rule.headers, is_cors_pattern))
    return refuse_as(errors::invalid_request, "An AllowedOrigin or AllowedHeader must be a text with at most one `*`.");
  if (!std::ranges::all_of(rule.exposed_headers, http::is_field_name))
    return refuse_as(errors::invalid_request, "ExposeHeader must be the name of a header.");
  return rule;
}

bool matches_cors_pattern(std::string_view pattern, std::string_view text) {
  const auto star = pattern.find('*');
  if (star == std::string_view::npos)
    return http::same_name(pattern, text);
  const auto end = pattern.substr(star + 1);
  return text.size() >= pattern.size() - 1 && http::same_name(pattern.substr(0, star), text.substr(0, star))
         && http::same_name(end, text.substr(text.size() - end.size()));
}

bool matches_any_cors_pattern(const std::vector<std::string>& patterns, std::string_view text) {
  return std::ranges::any_of(patterns, [text](const std::string& one) { return matches_cors_pattern(one, text); });
}

} // namespace

result<std::vector<cors_rule>> parse_cors_rules(const pugi::xml_node& root, refusal& refuse_as) {
  std::vector<cors_rule> rules;
  for (const auto& element : root.children("CORSRule")) {
    WEIR_TRY(rules.emplace_back(), parse_cors_rule(element, refuse_as));
  }
  if (rules.empty() || rules.size() > max_cors_rules)
    return refuse_as(errors::malformed_xml, "A CORS configuration must have between 1 and 100 rules.");
  return rules;
}

xml_writer write_cors_rules(const std::vector<cors_rule>& rules) {
  xml_writer out{"CORSConfiguration"};
  auto write_all = [&out](std::string_view name, const std::vector<std::string>& values) {
    for (const auto& value : values)
      out.text(name, value);
  };
  for (const auto& rule : rules) {
    out.open("CORSRule").optional("ID", rule.id);
    write_all("AllowedOrigin", rule.origins);
    write_all("AllowedMethod", rule.methods);
    write_all("AllowedHeader", rule.headers);
    write_all("ExposeHeader", rule.exposed_headers);
    if (rule.max_age_s)
      out.number("MaxAgeSeconds", *rule.max_age_s);
    out.close();
  }
  return out;
}

std::vector<cors_rule> stored_cors_rules(std::string_view text) {
  pugi::xml_document document;
  refusal ignored;
  if (!document.load_buffer(text.data(), text.size(), pugi::parse_default | pugi::parse_ws_pcdata_single))
    return {};
  return parse_cors_rules(document.document_element(), ignored).value_or({});
}

http::headers cors_headers(const std::vector<cors_rule>& rules, const cors_request& request) {
  const auto names = split_at(request.headers, ',');
  if (names.size() > max_cors_request_headers)
    return {};
  for (const auto& rule : rules) {
    auto is_allowed = [&rule](const std::string& name) {
      return matches_any_cors_pattern(rule.headers, http::trimmed(name));
    };
    if (!matches_any_cors_pattern(rule.origins, request.origin) || std::ranges::count(rule.methods, request.method) == 0
        || !std::ranges::all_of(names, is_allowed))
      continue;
    const bool any_origin = std::ranges::count(rule.origins, "*") != 0;
    http::headers fields{{"Access-Control-Allow-Origin", any_origin ? "*" : request.origin},
                         {"Access-Control-Allow-Methods", join_with(rule.methods, ", ")}};
    if (!any_origin)
      fields.add("Access-Control-Allow-Credentials", "true");
    if (!names.empty())
      fields.add("Access-Control-Allow-Headers", request.headers);
    if (!rule.exposed_headers.empty())
      fields.add("Access-Control-Expose-Headers", join_with(rule.exposed_headers, ", "));
    if (rule.max_age_s)
      fields.add("Access-Control-Max-Age", std::to_string(*rule.max_age_s));
    return fields;
  }
  return {};
}

} // namespace weir::api::s3
