#include "node/api/s3/settings/lifecycle_rules.hpp"

#include "actors/collections/policy_requests.hpp"
#include "messages/types/text.hpp"
#include "node/api/s3/signature.hpp"

#include <algorithm>
#include <limits>
#include <set>

#include <pugixml.hpp>

namespace weir::api::s3 {

namespace {

/// Fills one rule from its element.
class lifecycle_rule_reader {
public:
  lifecycle_rule_reader(lifecycle_rule& rule, refusal& refuse_as) : rule_{rule}, refuse_as_{refuse_as} {}

  status read_rule(const pugi::xml_node& element) {
    if (element.child("Transition") || element.child("NoncurrentVersionTransition"))
      return refuse_as_({"InvalidStorageClass", 400}, "Objects have one storage class, so a rule has no transitions.");
    WEIR_CHECK(check_children(element, {"ID", "Status", "Prefix", "Filter", "Expiration", "NoncurrentVersionExpiration",
                                        "AbortIncompleteMultipartUpload"}));
    const std::string_view state = element.child_value("Status");
    if (state != "Enabled" && state != "Disabled")
      return refuse_as_(errors::malformed_xml, "The Status of a rule must be Enabled or Disabled.");
    rule_.id = element.child_value("ID");
    rule_.enabled = state == "Enabled";
    rule_.prefix = element.child_value("Prefix");
    WEIR_CHECK(read_filter(element.child("Filter"), "And"));
    WEIR_CHECK(read_filter(element.child("Filter").child("And"), "Tag"));
    WEIR_CHECK(read_expiration(element.child("Expiration")));
    const auto old = element.child("NoncurrentVersionExpiration");
    WEIR_CHECK(check_children(old, {"NoncurrentDays", "NewerNoncurrentVersions"}));
    WEIR_CHECK(read_positive(old.child("NoncurrentDays"), rule_.noncurrent_days));
    WEIR_CHECK(read_positive(old.child("NewerNoncurrentVersions"), rule_.newer_noncurrent));
    const auto uploads = element.child("AbortIncompleteMultipartUpload");
    WEIR_CHECK(check_children(uploads, {"DaysAfterInitiation"}));
    return read_positive(uploads.child("DaysAfterInitiation"), rule_.abort_upload_days);
  }

private:
  /// Only Tag can be repeated.
  status check_children(const pugi::xml_node& parent, std::initializer_list<std::string_view> known) {
    for (const auto& child : parent.children()) {
      const std::string_view name = child.name();
      if (child.type() != pugi::node_element && trim_spaces(child.value()).empty())
        continue;
      if (std::ranges::find(known, name) == known.end() || (name != "Tag" && child.next_sibling(child.name())))
        return refuse_as_(errors::malformed_xml, std::string{parent.name()} + " has text, or an unknown or repeated "
                                                     + "element: " + std::string{name.substr(0, 64)});
    }
    return {};
  }

  /// Leaves `into` as it is if there is no element.
  template <class Number>
  status read_positive(const pugi::xml_node& element, Number& into) {
    if (!element)
      return {};
    const auto number = parse_unsigned(trim_spaces(element.child_value())).value_or(0);
    if (number == 0 || number > std::numeric_limits<Number>::max() / 2 || into != 0)
      return fail(errc::invalid_argument, std::string{element.name()} + " must be one positive number.");
    into = static_cast<Number>(number);
    return {};
  }

  status read_filter(const pugi::xml_node& filter, std::string_view also_known) {
    WEIR_CHECK(check_children(filter, {"Prefix", "Tag", "ObjectSizeGreaterThan", "ObjectSizeLessThan", also_known}));
    const std::string_view prefix = filter.child_value("Prefix");
    if (!prefix.empty() && !rule_.prefix.empty())
      return refuse_as_(errors::malformed_xml, "A rule can have only one Prefix.");
    rule_.prefix += prefix;
    for (const auto& tag : filter.children("Tag"))
      rule_.tags.push_back({tag.child_value("Key"), tag.child_value("Value")});
    WEIR_CHECK(read_positive(filter.child("ObjectSizeGreaterThan"), rule_.larger_than));
    return read_positive(filter.child("ObjectSizeLessThan"), rule_.smaller_than);
  }

  status read_expiration(const pugi::xml_node& expiration) {
    constexpr std::int64_t day_ms = 86'400'000;
    WEIR_CHECK(check_children(expiration, {"Days", "Date", "ExpiredObjectDeleteMarker"}));
    rule_.expire_markers = expiration.child("ExpiredObjectDeleteMarker").text().as_bool();
    if (const auto date = expiration.child("Date")) {
      rule_.expire_date = parse_iso_time(trim_spaces(date.child_value())).value_or(unix_ms{});
      if (rule_.expire_date.value == 0 || rule_.expire_date.value % day_ms != 0)
        return fail(errc::invalid_argument, "Date must be a midnight in UTC, such as 2030-01-01T00:00:00Z.");
    }
    return read_positive(expiration.child("Days"), rule_.expire_days);
  }

  lifecycle_rule& rule_;
  refusal& refuse_as_;
};

void name_unnamed_rules(std::vector<lifecycle_rule>& rules) {
  std::set<std::string> taken;
  for (const auto& rule : rules)
    taken.insert(rule.id);
  std::size_t number = 0;
  for (auto& rule : rules)
    while (rule.id.empty())
      if (auto id = "rule-" + std::to_string(++number); !taken.contains(id))
        rule.id = std::move(id);
}

void write_if_set(xml_writer& out, std::string_view name, std::uint64_t value) {
  if (value != 0)
    out.number(name, value);
}

void write_lifecycle_filter(xml_writer& out, const lifecycle_rule& rule, bool plain_prefix) {
  const auto others = rule.tags.size() + (rule.larger_than != 0 ? 1 : 0) + (rule.smaller_than != 0 ? 1 : 0);
  if (plain_prefix && others == 0) {
    out.text("Prefix", rule.prefix);
    return;
  }
  const bool several = others + (rule.prefix.empty() ? 0 : 1) > 1;
  out.open("Filter");
  if (several)
    out.open("And");
  if (others == 0 || !rule.prefix.empty())
    out.text("Prefix", rule.prefix);
  for (const auto& tag : rule.tags)
    out.open("Tag").text("Key", tag.name).text("Value", tag.value).close();
  write_if_set(out, "ObjectSizeGreaterThan", rule.larger_than);
  write_if_set(out, "ObjectSizeLessThan", rule.smaller_than);
  if (several)
    out.close();
  out.close();
}

void write_lifecycle_actions(xml_writer& out, const lifecycle_rule& rule) {
  if (rule.expire_days != 0 || rule.expire_date.value != 0 || rule.expire_markers) {
    write_if_set(out.open("Expiration"), "Days", rule.expire_days);
    out.optional("Date", rule.expire_date.value == 0 ? "" : iso_time(rule.expire_date));
    out.optional("ExpiredObjectDeleteMarker", rule.expire_markers ? "true" : "").close();
  }
  if (rule.noncurrent_days != 0 || rule.newer_noncurrent != 0) {
    write_if_set(out.open("NoncurrentVersionExpiration"), "NoncurrentDays", rule.noncurrent_days);
    write_if_set(out, "NewerNoncurrentVersions", rule.newer_noncurrent);
    out.close();
  }
  if (rule.abort_upload_days != 0)
    out.open("AbortIncompleteMultipartUpload").number("DaysAfterInitiation", rule.abort_upload_days).close();
}

} // namespace

result<lifecycle_configuration> parse_lifecycle(const pugi::xml_node& root, refusal& refuse_as) {
  lifecycle_configuration parsed{{}, true};
  for (const auto& element : root.children("Rule")) {
    if (parsed.rules.size() > collections::max_lifecycle_rules) // enough for the service to refuse them
      break;
    lifecycle_rule_reader reader{parsed.rules.emplace_back(), refuse_as};
    WEIR_CHECK(reader.read_rule(element));
    parsed.plain_prefixes = parsed.plain_prefixes && element.child("Prefix") && !element.child("Filter");
  }
  if (parsed.rules.empty())
    return refuse_as(errors::malformed_xml, "A lifecycle configuration must have a rule.");
  name_unnamed_rules(parsed.rules);
  return parsed;
}

xml_writer write_lifecycle(const lifecycle_configuration& configuration) {
  xml_writer out{"LifecycleConfiguration"};
  for (const auto& rule : configuration.rules) {
    out.open("Rule").text("ID", rule.id);
    write_lifecycle_filter(out, rule, configuration.plain_prefixes);
    write_lifecycle_actions(out.text("Status", rule.enabled ? "Enabled" : "Disabled"), rule);
    out.close();
  }
  return out;
}

} // namespace weir::api::s3
