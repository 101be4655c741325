#include "node/operations/contents/proof.hpp"

#include "messages/types/multibase.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>

namespace weir::api {

void proof_path::describe(schema::builder& f) {
  f.named("TreePath");
  f("index", index);
  f("path", nodes);
}

void proof_view::range::describe(schema::builder& f) {
  f("cid", cid);
  f("offset", offset);
  f("length", length);
}

void proof_view::excerpt::describe(schema::builder& f) {
  f("offset", offset);
  f("data", data);
}

void proof_view::position::describe(schema::builder& f) {
  f("blocks", blocks);
  f("shown", shown);
  f("nodes", nodes);
}

void proof_view::describe(schema::builder& f) {
  f("pieceCid", piece);
  f("pieceSize", piece_size);
  f("segmentCid", segment);
  f("segmentSize", segment_size);
  f("offset", offset);
  f("subtree", subtree);
  f("entry", entry).omit_empty();
  f("root", root).omit_empty();
  f("place", place).omit_empty();
}

proof_view view_of(const content_proof& proof) {
  auto in_hex = [](const std::vector<piece_node>& nodes) {
    std::vector<std::string> texts(nodes.size());
    std::ranges::transform(nodes, texts.begin(), [](const piece_node& node) { return to_hex(node); });
    return texts;
  };
  proof_view view{proof.piece,        piece_cid_v1(proof.segment.root),
                  proof.root,         proof.piece_size,
                  proof.segment.size, proof.segment.offset};
  view.subtree = {proof.subtree.index, in_hex(proof.subtree.path)};
  if (proof.entry)
    view.entry = {proof.entry->index, in_hex(proof.entry->path)};
  if (!proof.place)
    return view;
  view.place = {{}, {}, in_hex(proof.place->nodes)};
  for (const auto& block : proof.place->blocks)
    view.place->blocks.push_back({block.id, block.offset, block.length});
  for (const auto& part : proof.place->shown)
    view.place->shown.push_back({part.offset, multibase_encode(multibase::base64, part.data)});
  return view;
}

} // namespace weir::api

namespace weir::json {

namespace {

error not_a_proof(const char* what) {
  return fail(errc::malformed,
              std::string{"This is not an inclusion proof: "} + what + " is missing or has the wrong type.");
}

result<std::uint64_t> read_number(const value& v, const char* name) {
  auto n = v[name].u64();
  return n ? result<std::uint64_t>{*n} : not_a_proof(name);
}

result<std::vector<piece_node>> read_nodes(const value& v) {
  if (!v.is_array())
    return not_a_proof("a list of nodes");
  std::vector<piece_node> out;
  for (const auto& item : v.items) {
    auto node = from_hex(item.text);
    if (!node || node->size() != commp::node_size)
      return fail(errc::malformed, "A node of the proof is not 32 bytes.", item.text);
    std::copy(node->begin(), node->end(), out.emplace_back().begin());
  }
  return out;
}

result<tree_proof> read_path(const value& v) {
  tree_proof out;
  WEIR_TRY(out.index, read_number(v, "index"));
  WEIR_TRY(out.path, read_nodes(v["path"]));
  return out;
}

result<place_proof> read_place(const value& v) {
  place_proof out;
  for (const auto& item : v["blocks"].items) {
    auto& b = out.blocks.emplace_back();
    WEIR_TRY(b.id, cid::parse(item["cid"].text));
    WEIR_TRY(b.offset, read_number(item, "offset"));
    WEIR_TRY(b.length, read_number(item, "length"));
  }
  for (const auto& item : v["shown"].items) {
    auto& s = out.shown.emplace_back();
    WEIR_TRY(s.offset, read_number(item, "offset"));
    WEIR_TRY(auto decoded, multibase_decode(item["data"].text));
    s.data = std::move(decoded.data);
  }
  WEIR_TRY(out.nodes, read_nodes(v["nodes"]));
  return out;
}

} // namespace

void proof_members(writer& w, const content_proof& proof) {
  const auto view = api::view_of(proof);
  schema::write_members(w, schema::type_of<api::proof_view>(), &view);
}

result<content_proof> read_proof(const value& v) {
  if (!v.is_object())
    return not_a_proof("the enclosing object");
  content_proof out;
  WEIR_TRY(out.piece, cid::parse(v["pieceCid"].text));
  WEIR_TRY(out.piece_size, read_number(v, "pieceSize"));
  WEIR_TRY(auto segment, cid::parse(v["segmentCid"].text));
  WEIR_TRY(out.segment.root, piece_root(segment));
  WEIR_TRY(out.segment.size, read_number(v, "segmentSize"));
  WEIR_TRY(out.segment.offset, read_number(v, "offset"));
  WEIR_TRY(out.subtree, read_path(v["subtree"]));
  if (v.has("entry")) {
    WEIR_TRY(out.entry, read_path(v["entry"]));
  }
  if (v.has("root")) {
    WEIR_TRY(out.root, cid::parse(v["root"].text));
  }
  if (v.has("place")) {
    WEIR_TRY(out.place, read_place(v["place"]));
  }
  return out;
}

} // namespace weir::json
