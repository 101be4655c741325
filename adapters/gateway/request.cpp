#include "adapters/gateway/request.hpp"

#include "adapters/routing/paths.hpp"
#include "messages/types/text.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace weir::gateway {

namespace {

struct format_names {
  format value;
  std::string_view name, media_type;
};

/// In the order of the enumeration.
constexpr std::array formats{
    format_names{format::automatic, "", ""},
    format_names{format::raw, "raw", "application/vnd.ipld.raw"},
    format_names{format::car, "car", "application/vnd.ipld.car"},
    format_names{format::tar, "tar", "application/x-tar"},
    format_names{format::dag_json, "dag-json", "application/vnd.ipld.dag-json"},
    format_names{format::dag_cbor, "dag-cbor", "application/vnd.ipld.dag-cbor"},
    format_names{format::json, "json", "application/json"},
    format_names{format::cbor, "cbor", "application/cbor"},
    format_names{format::ipns_record, "ipns-record", "application/vnd.ipfs.ipns-record"},
};
constexpr const char* format_list = "raw, car, tar, dag-json, dag-cbor, json, cbor or ipns-record";

/// One item of an Accept header.
struct media_range {
  std::string_view type, version, order, dups;
  double quality = 1;

  bool is_supported_car() const {
    return (version.empty() || version == "1") && (order.empty() || order == "dfs" || order == "unk")
           && (dups.empty() || dups == "y" || dups == "n");
  }
};

template <class Number>
bool parse_whole_number(std::string_view text, Number& out) {
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), out);
  return problem == std::errc{} && end == text.data() + text.size();
}

/// The best first. At equal quality a wildcard comes after the types that are named.
std::vector<media_range> parse_accept(std::string_view header) {
  std::vector<media_range> ranges;
  for (const auto item : split_list(header, ',')) {
    media_range range;
    range.type = http::trimmed(item.substr(0, item.find(';')));
    for (const auto parameter : split_list(item, ';')) {
      const auto equals = parameter.find('=');
      if (equals == parameter.npos)
        continue;
      const auto name = parameter.substr(0, equals);
      auto value = parameter.substr(equals + 1);
      if (value.size() >= 2 && value.starts_with('"') && value.ends_with('"'))
        value = value.substr(1, value.size() - 2);
      if (http::same_name(name, "q"))
        parse_whole_number(value, range.quality);
      else if (http::same_name(name, "version"))
        range.version = value;
      else if (http::same_name(name, "order"))
        range.order = value;
      else if (http::same_name(name, "dups"))
        range.dups = value;
    }
    if (range.quality > 0)
      ranges.push_back(range);
  }
  std::ranges::stable_sort(ranges, {}, [](const media_range& r) { return std::pair{-r.quality, r.type == "*/*"}; });
  return ranges;
}

/// A client that verifies data would take any other format for damage, so an unknown IPFS type is refused.
status choose_by_accept(const std::vector<media_range>& accepted, request& out) {
  std::string_view refused;
  for (const auto& range : accepted) {
    out.wants_html = http::same_name(range.type, "text/html");
    if (out.wants_html || range.type == "*/*")
      return {};
    const auto known = std::ranges::find_if(formats, [&](const format_names& f) {
      return f.value != format::automatic && http::same_name(f.media_type, range.type);
    });
    if (known != formats.end() && (known->value != format::car || range.is_supported_car())) {
      out.wanted = known->value;
      return {};
    }
    if (range.type.starts_with("application/vnd.ip"))
      refused = range.type;
  }
  if (refused.empty())
    return {};
  return fail(errc::unsupported, "The gateway has none of the accepted formats.", std::string{refused}, format_list);
}

result<entity_range> parse_entity_bytes(std::string_view text) {
  const auto colon = text.find(':');
  entity_range range;
  const bool valid = colon != text.npos && parse_whole_number(text.substr(0, colon), range.from)
                     && (text.substr(colon + 1) == "*" || parse_whole_number(text.substr(colon + 1), range.to));
  if (!valid || ((range.from < 0) == (range.to < 0) && range.from > range.to))
    return fail(errc::invalid_argument, "`entity-bytes` must be FROM:TO, with FROM not after TO.", std::string{text},
                "such as 0:1023, 1024:* or -1024:*");
  return range;
}

result<car_selection> parse_car_selection(const http::query& params, const std::vector<media_range>& accepted) {
  const auto offered = std::ranges::find_if(accepted, [](const media_range& r) {
    return http::same_name(r.type, media_type_of(format::car)) && r.is_supported_car();
  });
  auto variant = offered == accepted.end() ? media_range{} : *offered;
  variant.version = params.get("car-version").value_or(variant.version);
  variant.order = params.get("car-order").value_or(variant.order);
  variant.dups = params.get("car-dups").value_or(variant.dups);
  if (!variant.is_supported_car())
    return fail(errc::unsupported, "The gateway does not write this variant of CAR.", {},
                "car-version=1, car-order=dfs or unk, car-dups=y or n");
  car_selection selection;
  selection.duplicates = variant.dups == "y";
  const auto scope = params.get("dag-scope").value_or("");
  if (scope == "block")
    selection.scope = dag_scope::block;
  else if (scope == "entity")
    selection.scope = dag_scope::entity;
  else if (scope != "all" && !scope.empty())
    return fail(errc::unsupported, "`dag-scope` must be block, entity or all.", std::string{scope});
  if (const auto range = params.get("entity-bytes").value_or(""); !range.empty()) {
    WEIR_TRY(selection.range, parse_entity_bytes(range));
    selection.scope = dag_scope::entity;
  }
  return selection;
}

} // namespace

std::string_view name_of(format f) {
  return formats.at(static_cast<std::size_t>(f)).name;
}

std::string_view media_type_of(format f) {
  return formats.at(static_cast<std::size_t>(f)).media_type;
}

std::vector<std::string_view> split_list(std::string_view text, char separator) {
  std::vector<std::string_view> items;
  for (const auto part : split_views(text, separator))
    if (const auto item = http::trimmed(part); !item.empty())
      items.push_back(item);
  return items;
}

std::string website_of(const http::request& r) {
  if (r.raw_path.starts_with("/ipfs/") || r.raw_path.starts_with("/ipns/") || r.raw_path == "/health")
    return {};
  const auto host = http::parse_host_port(r.host);
  return host && routing::is_domain(host->host) ? host->host : std::string{};
}

result<request> parse_request(const http::request& r, site website) {
  request out;
  out.website = std::move(website);
  out.url_path = r.path;
  out.query = r.raw_query;
  out.head = r.verb == http::method::head;
  out.cached_only = http::has_token(r.fields.joined("Cache-Control"), "only-if-cached");
  out.filename = r.params.get("filename").value_or("");
  out.download = r.params.get("download") == "true";
  for (const auto* name : {"Range", "If-Range", "If-None-Match"})
    if (const auto value = r.header(name))
      out.conditions.add(name, std::string{*value});
  if (out.website.empty() && r.header("Service-Worker") == "script" && std::ranges::count(r.path, '/') < 3)
    return fail(errc::invalid_argument, "A service worker here would control every CID. Put it in a folder.", r.path);

  const auto accept = r.fields.joined("Accept");
  const auto accepted = parse_accept(accept);
  if (const auto name = r.params.get("format").value_or(""); !name.empty()) {
    const auto known = std::ranges::find(formats, name, &format_names::name);
    if (known == formats.end())
      return fail(errc::unsupported, "The gateway does not have this format.", std::string{name}, format_list);
    out.wanted = known->value;
    out.format_in_url = true;
  } else {
    WEIR_CHECK(choose_by_accept(accepted, out));
  }
  if (out.wanted == format::car) {
    WEIR_TRY(out.car, parse_car_selection(r.params, accepted));
  }
  return out;
}

} // namespace weir::gateway
