#include "storage/ipld/node_value.hpp"

#include "storage/ipld/dag_cbor.hpp"
#include "storage/ipld/dag_json.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/ipld/plain_codecs.hpp"

namespace weir::ipld {

namespace {

value value_of(const pb_link& link) {
  map out{{"Hash", {link.hash}}};
  if (link.name)
    out.emplace_back("Name", value{*link.name});
  if (link.tsize)
    out.emplace_back("Tsize", from_unsigned(*link.tsize));
  return {std::move(out)};
}

/// Replaces each link with the byte string that its CBOR tag encloses.
void links_to_bytes(value& v) {
  if (const auto* link = std::get_if<cid>(&v.is)) {
    auto tagged = to_bytes(link->data());
    tagged.insert(tagged.begin(), 0);
    v = value{std::move(tagged)};
  } else if (auto* items = std::get_if<list>(&v.is)) {
    for (auto& item : *items)
      links_to_bytes(item);
  } else if (auto* members = std::get_if<map>(&v.is)) {
    for (auto& member : *members)
      links_to_bytes(member.second);
  }
}

result<value> decode_by_codec(const cid& id, bytes_view block) {
  switch (id.codec()) {
  case codec::raw:
    return value{to_bytes(block)};
  case codec::dag_cbor:
  case codec::cbor:
    return decode_lenient_cbor(block);
  case codec::dag_json:
    return decode_dag_json(as_text(block), json_dialect::lenient);
  case codec::json:
    return decode_dag_json(as_text(block), json_dialect::plain);
  case codec::dag_pb: {
    WEIR_TRY(auto node, decode_dag_pb(block));
    map out;
    if (node.data)
      out.emplace_back("Data", value{std::move(*node.data)});
    list links;
    for (const auto& link : node.links)
      links.push_back(value_of(link));
    out.emplace_back("Links", value{std::move(links)});
    return value{std::move(out)};
  }
  default:
    return fail(errc::unsupported, "The codec of the block is not supported.", id.text());
  }
}

} // namespace

result<value> decode_node(const cid& id, bytes_view block) {
  auto node = decode_by_codec(id, block);
  if (node && codec::is_leaf(id.codec()))
    links_to_bytes(*node);
  return node;
}

} // namespace weir::ipld
