#include "adapters/datasets/pando.hpp"

#include "adapters/http/url.hpp"
#include "adapters/libp2p/core/protobuf.hpp"
#include "storage/datasets/index_format.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/hash/digest.hpp"
#include "storage/ipld/dag_json.hpp"

#include <algorithm>
#include <map>

namespace weir::datasets {

namespace pando {

constexpr std::string_view signature_domain = "Pando", signature_type = "/Pando/metaSignature";
constexpr std::size_t max_entries = 32, max_entry_size = 32 << 20, short_digest_size = 16;

/// What a libp2p envelope signs (RFC 0002).
bytes envelope_message(bytes_view payload) {
  bytes message;
  for (const auto part : {as_bytes(signature_domain), as_bytes(signature_type), payload}) {
    put_varint(message, part.size());
    message.insert(message.end(), part.begin(), part.end());
  }
  return message;
}

status verify(const libp2p::peer_id& publisher, bytes_view key, bytes_view message, bytes_view signature) {
  const auto decoded = libp2p::public_key::decode(key);
  if (!decoded || decoded->id() != publisher || !decoded->verify(message, signature))
    return fail(errc::signature, "The feed is not signed by the peer " + publisher.text() + ".");
  return {};
}

ipld::value value_of(const std::string& text) {
  const auto parsed = ipld::decode_dag_json(text, ipld::json_dialect::plain);
  return parsed ? *parsed : ipld::value{text};
}

std::string text_of(const ipld::value* value) {
  if (value == nullptr || value->null() || value->is.index() > 4) // only booleans, numbers and strings
    return {};
  const auto* text = std::get_if<std::string>(&value->is);
  return text != nullptr ? *text : ipld::encode_dag_json(*value).value_or({});
}

// Pando's CIDs have digests that are cut to 16 bytes, which `cid` refuses. So entries are read as plain JSON, and links
// stay text.

ipld::value read_plain(std::string_view text) {
  return ipld::decode_dag_json(text, ipld::json_dialect::plain).value_or({});
}

std::string link_at(const ipld::value& map, std::string_view key) {
  const auto* member = map.find(key);
  return text_of(member != nullptr ? member->find("/") : nullptr);
}

bytes bytes_at(const ipld::value& map, std::string_view key) {
  const auto* member = map.find(key);
  const auto* inner = member != nullptr ? member->find("/") : nullptr;
  const auto text = text_of(inner != nullptr ? inner->find("bytes") : nullptr);
  return base_decode(multibase::base64, text.substr(0, text.find('='))).value_or({});
}

bytes binary_link(const std::string& link) {
  return link.starts_with('b') ? base_decode(multibase::base32, link.substr(1)).value_or({}) : bytes{};
}

result<std::string> read_head(const std::string& text, const libp2p::peer_id& publisher) {
  const auto head = read_plain(text);
  auto link = link_at(head, "head");
  if (binary_link(link).empty())
    return fail(errc::protocol, "The feed's head has no link `head`.");
  WEIR_CHECK(verify(publisher, bytes_at(head, "pubkey"), binary_link(link), bytes_at(head, "sig")));
  return link;
}

cid entry_cid(std::string_view block) {
  return cid::v1(codec::dag_json, hash_code::sha2_256, sha2_256(as_bytes(block)));
}

bool is_link_to(const std::string& link, const cid& entry) {
  for (const auto size : {short_digest_size, entry.digest().size()}) {
    bytes expected{1};
    for (const std::uint64_t number : {codec::dag_json, hash_code::sha2_256, std::uint64_t{size}})
      put_varint(expected, number);
    std::ranges::copy(entry.digest().first(size), std::back_inserter(expected));
    if (binary_link(link) == expected)
      return true;
  }
  return false;
}

/// Returns what the envelope signs, which repeats the entry. Nothing outside of it is trusted.
result<ipld::value> open_entry(const std::string& block, const libp2p::peer_id& publisher) {
  const auto envelope = bytes_at(read_plain(block), "Signature");
  std::map<std::uint32_t, bytes_view> parts;
  WEIR_CHECK(libp2p::pb::read(envelope, [&parts](const libp2p::pb::field& f) {
    parts[f.number] = f.data;
    return status{};
  }));
  WEIR_CHECK(verify(publisher, parts[1], envelope_message(parts[3]), parts[5]));
  return read_plain(as_text(parts[3]));
}

/// Keeps the values that newer entries have set. Items in another format are ignored, because a publisher can use its
/// feed for other data too.
void collect(const ipld::value& entry, std::map<address, std::map<std::string, std::string>>& into) {
  const auto* items = member_of<ipld::list>(entry, "Payload");
  for (std::size_t i = 0; items != nullptr && i < items->size() && into.size() < max_source_providers; ++i) {
    const auto& item = (*items)[i];
    const auto id = parse_provider_id(text_of(item.find("provider")));
    if (const metric m{text_of(item.find("metricName")), text_of(item.find("metricValue"))}; id && is_valid_metric(m))
      into[*id].emplace(m.name, m.value);
  }
}

} // namespace pando

bool is_valid_metric(const metric& m) {
  const auto allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  return !m.name.empty() && m.name.size() <= 64 && std::ranges::all_of(m.name, allowed) && !m.value.empty()
         && m.value.size() <= 128;
}

std::optional<address> parse_provider_id(std::string_view text) {
  const auto id = filecoin::parse_address(text);
  return id && id->kind() == address::protocol::id ? std::optional{*id} : std::nullopt;
}

result<feed_entry> sign_feed_entry(const libp2p::identity& key, const std::vector<provider_metrics>& rows,
                                   const cid& previous) {
  const auto publisher = key.id().text();
  ipld::list payload;
  for (const auto& row : rows)
    for (const auto& m : row.values)
      payload.push_back({ipld::map{{"dataProvider", {publisher}},
                                   {"metricName", {m.name}},
                                   {"metricValue", pando::value_of(m.value)},
                                   {"provider", {filecoin::to_text(row.provider)}}}});
  ipld::map members{{"Payload", {std::move(payload)}},
                    {"PreviousID", previous.empty() ? ipld::value{} : ipld::value{previous}},
                    {"Provider", {publisher}},
                    {"Signature", {bytes{}}}};
  WEIR_TRY(const auto unsigned_entry, ipld::encode_dag_json({members}));
  bytes envelope;
  libp2p::pb::put_bytes(envelope, 1, key.key().encoded());
  libp2p::pb::put_bytes(envelope, 2, as_bytes(pando::signature_type));
  libp2p::pb::put_bytes(envelope, 3, as_bytes(unsigned_entry));
  libp2p::pb::put_bytes(envelope, 5, key.sign(pando::envelope_message(as_bytes(unsigned_entry))));
  members.back().second = {std::move(envelope)};
  WEIR_TRY(const auto block, ipld::encode_dag_json({std::move(members)}));

  feed_entry made;
  made.id = pando::entry_cid(block);
  made.block = to_bytes(as_bytes(block));
  WEIR_TRY(const auto head,
           ipld::encode_dag_json({ipld::map{
               {"head", {made.id}}, {"pubkey", {key.key().encoded()}}, {"sig", {key.sign(made.id.data())}}}}));
  made.signed_head = to_bytes(as_bytes(head));
  return made;
}

result<metric_update> read_feed(web& net, const std::string& url, const libp2p::peer_id& publisher,
                                const std::vector<cid>& known) {
  const auto client = net.client();
  WEIR_TRY(const auto head, fetch_body(*client, "The feed", {.url = url + "/head", .max_body = 64 << 10}));
  WEIR_TRY(auto next, pando::read_head(head, publisher));
  metric_update update;
  std::map<address, std::map<std::string, std::string>> values;
  while (!next.empty() && update.heads.size() < pando::max_entries) {
    update.complete = std::ranges::none_of(known, [&next](const cid& id) { return pando::is_link_to(next, id); });
    if (!update.complete)
      break;
    const auto block = fetch_body(*client, "The feed",
                                  {.url = url + "/" + http::percent_encode(next), .max_body = pando::max_entry_size});
    if (!block && block.error().code == errc::not_found && !update.heads.empty())
      break; // the publisher has deleted its older entries
    if (!block)
      return block.error();
    if (!pando::is_link_to(next, update.heads.emplace_back(pando::entry_cid(*block))))
      return fail(errc::corrupt, "An entry of the feed does not match its CID.");
    WEIR_TRY(const auto entry, pando::open_entry(*block, publisher));
    pando::collect(entry, values);
    next = pando::link_at(entry, "PreviousID");
  }
  for (const auto& [id, metrics] : values) {
    auto& row = update.providers.emplace_back(provider_metrics{{}, id, {}});
    for (const auto& [name, value] : metrics)
      row.values.push_back({name, value});
  }
  return update;
}

} // namespace weir::datasets
