#include "adapters/gateway/index_entries.hpp"

#include "adapters/gateway/html.hpp"
#include "adapters/http/ranges.hpp"
#include "storage/datasets/index_reader.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_json.hpp"

namespace weir::gateway {

namespace {

result<response_plan> plan_index_value(const ipld::value& entry, const request& r, http::headers fields) {
  WEIR_TRY(const auto text, ipld::encode_dag_json(entry));
  WEIR_TRY(const auto id, cid_of({.codec = codec::dag_json}, as_bytes(text)));
  if (r.wants_html && !r.download && r.wanted == format::automatic)
    return plan_sized(r.conditions, memory_content(block_preview(r, id, as_bytes(text))), "text/html; charset=utf-8",
                      http::entity_tag("DagIndex-" + std::string{html_version} + "_CID-" + id.text()),
                      std::move(fields));
  const auto served = r.wanted == format::json ? format::json : format::dag_json;
  return plan_sized(r.conditions, memory_content(text), media_type_of(served),
                    http::entity_tag(id.text() + "." + std::string{name_of(served)}), std::move(fields));
}

} // namespace

std::optional<result<response_plan>> plan_index_entry(block_source& blocks, const cid& root, const std::string& path,
                                                      const request& r, http::headers fields) {
  if (root.codec() != codec::dag_cbor
      || (r.wanted != format::automatic && r.wanted != format::dag_json && r.wanted != format::json))
    return std::nullopt;
  datasets::index_cache cache;
  const auto entry = datasets::index_reader{blocks, cache, root}.find(path);
  if (!entry || entry->node->find(datasets::index_key::source) == nullptr)
    return std::nullopt;
  return plan_index_value(*entry->node, r, std::move(fields));
}

} // namespace weir::gateway
