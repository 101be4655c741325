#include "node/api/kubo/command.hpp"

#include "messages/types/text.hpp"
#include "messages/types/user_error.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <charconv>

namespace weir::api::kubo {

namespace {

/// Kubo's client takes text/plain for a stream of bytes. The other fields keep a browser from running them.
http::headers response_fields(const command& c, const http::headers& more = {}) {
  const bool is_bytes = c.sends_bytes;
  http::headers fields{{"Content-Type", is_bytes ? "text/plain" : "application/json"},
                       {is_bytes ? "X-Stream-Output" : "X-Chunked-Output", "1"},
                       {"Cache-Control", "no-store"},
                       {"X-Content-Type-Options", "nosniff"},
                       {"Content-Security-Policy", "sandbox; default-src 'none'"}};
  for (const auto* group : {&more, &c.extra_fields})
    for (const auto& field : *group)
      fields.add(field.name, field.value);
  return fields;
}

/// Kubo reserves 404 for an unknown command, and reports a failed one as 500.
int kubo_status(errc code) {
  const int own = info(code).http;
  return own == 400 || own == 401 || own == 403 || own == 413 || own == 429 || own == 503 ? own : 500;
}

error invalid_option(std::string_view name, const std::string& rule, const std::string& value) {
  return fail(errc::invalid_argument, "The option `" + std::string{name} + "` must be " + rule + ".", value);
}

} // namespace

std::string cid_encoder::operator()(const cid& id) const {
  if (!base || (id.version() == 0 && (keeps_version_0 || *base == multibase::base58btc)))
    return id.text();
  return cid::v1(id.codec(), id.multihash()).text(*base);
}

result<multibase> parse_base(std::string_view option_name, const std::string& text) {
  static const std::map<std::string, multibase> bases{
      {"base16", multibase::base16}, {"base32", multibase::base32},       {"base32upper", multibase::base32_upper},
      {"base36", multibase::base36}, {"base58btc", multibase::base58btc}, {"base64url", multibase::base64url}};
  for (const auto& [name, base] : bases)
    if (text == name || text == std::string(1, static_cast<char>(base)))
      return base;
  return invalid_option(option_name, "base16, base32, base32upper, base36, base58btc or base64url", text);
}

std::string json_line(const json::value& object) {
  return object.dump() + "\n";
}

json::value json_link(const std::string& id) {
  return json::object({{"/", id}});
}

std::string error_text(const error& failure) {
  const auto why = without_server_path(failure);
  auto text = why.message.empty() ? std::string{info(why.code).title} : why.message;
  if (!why.value.empty())
    text += " (" + why.value + ")";
  if (!why.limit.empty())
    text += " (limit: " + why.limit + ")";
  return text;
}

std::optional<std::string> command::option(std::string_view name, std::string_view alias) const {
  const auto& query = http.x->request().params;
  const auto found = query.get(alias.empty() || query.has(name) ? name : alias);
  return found ? std::optional{std::string{*found}} : std::nullopt;
}

result<bool> command::flag(std::string_view name, bool absent, std::string_view alias) const {
  const auto text = ascii_lower(option(name, alias).value_or(absent ? "true" : "false"));
  if (text.empty() || text == "true" || text == "t" || text == "1")
    return true;
  if (text == "false" || text == "f" || text == "0")
    return false;
  return invalid_option(name, "true or false", text);
}

result<std::int64_t> command::number(std::string_view name, std::int64_t absent, std::string_view alias) const {
  const auto text = option(name, alias).value_or(std::to_string(absent));
  std::int64_t value = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), value);
  if (parsed.ec != std::errc{} || parsed.ptr != text.data() + text.size())
    return invalid_option(name, "a whole number", text);
  return value;
}

result<std::optional<double>> command::seconds(std::string_view name, std::string_view alias) const {
  static const std::map<std::string, double> units{{"ns", 1e-9}, {"us", 1e-6}, {"µs", 1e-6}, {"ms", 1e-3},
                                                   {"s", 1},     {"m", 60},    {"h", 3600},  {"d", 86400}};
  const auto text = option(name, alias).value_or("");
  double total = 0;
  for (auto rest = text == "0" ? "" : text; !rest.empty();) {
    const auto digits = std::min(rest.find_first_not_of("0123456789."), rest.size());
    const auto end = std::min(rest.find_first_of("0123456789.", digits), rest.size());
    const auto unit = units.find(rest.substr(digits, end - digits));
    if (digits == 0 || unit == units.end())
      return invalid_option(name, "a duration such as 1h30m", text);
    total += std::strtod(rest.substr(0, digits).c_str(), nullptr) * unit->second;
    rest.erase(0, end);
  }
  return text.empty() ? std::nullopt : std::optional{std::min(total, double{UINT32_MAX})};
}

result<std::string> command::encode_key(const std::string& key, std::string_view option_name,
                                        const char* absent) const {
  const auto name = option(option_name).value_or(absent);
  WEIR_TRY(const auto multihash, filecoin::parse_peer_id(key));
  if (name == "b58mh" || name == "v0")
    return base_encode(multibase::base58btc, multihash);
  WEIR_TRY(const auto base, parse_base(option_name, name));
  return cid::v1(codec::libp2p_key, multihash).text(base);
}

http::head command::head(const http::headers& fields) const {
  http::head made{200, response_fields(*this, fields), {}};
  if (const auto length = fields.get("X-Content-Length"))
    std::from_chars(length->data(), length->data() + length->size(), made.length.emplace());
  return made;
}

void command::finish(http::owned_bytes rest) const {
  if (!http.x->begun())
    return http.x->respond({200, response_fields(*this), std::move(rest)});
  http.x->write(std::move(rest));
  http.x->end();
}

void command::finish(const json::value& object) const {
  finish(http::owned_bytes{json_line(object)});
}

void command::send(http::owned_bytes part, const http::headers& fields) const {
  if (!http.x->begun())
    http.x->begin(head(fields));
  http.x->write(std::move(part));
}

void command::fail(const error& why, int status) const {
  if (status == 0)
    status = cluster_errors ? info(why.code).http : kubo_status(why.code);
  const int kind = status == 400 || status == 404 ? 1 : 0; // Kubo's ErrClient and ErrNormal
  auto body =
      json_line(cluster_errors ? json::object({{"code", status}, {"message", error_text(why)}})
                               : json::object({{"Message", error_text(why)}, {"Code", kind}, {"Type", "error"}}));
  if (!http.x->begun()) {
    auto response = http::response::json(status, std::move(body));
    for (const auto& field : extra_fields)
      response.fields.add(field.name, field.value);
    if (status == 401)
      response.fields.add("WWW-Authenticate", "Bearer realm=\"weir\"");
    if (status == 405)
      response.fields.add("Allow", "POST");
    return http.respond(std::move(response));
  }
  // Kubo uses a trailer here, which ipfs-cluster ignores: it would take a failed pin for a finished one.
  if (!sends_bytes && !cluster_errors)
    http.x->write(std::move(body));
  http.x->on_drain([x = http.x] { x->abort(); });
}

status command::check_open() const {
  return http.x->open() ? status{} : weir::fail(errc::cancelled);
}

} // namespace weir::api::kubo
