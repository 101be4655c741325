#include "storage/ipld/path.hpp"

#include "storage/ipld/node_value.hpp"
#include "storage/ipld/plain_codecs.hpp"

#include <charconv>

namespace weir::ipld {

namespace {

constexpr std::size_t most_blocks_of_path = 256;

bool is_tree_of_values(const cid& id) {
  return id.codec() == codec::dag_cbor || id.codec() == codec::dag_json || id.codec() == codec::cbor
         || id.codec() == codec::json;
}

/// The next link on the way.
result<cid> find_link(const value& block, std::string_view& rest, const cid& id) {
  const auto* here = &block;
  while (!std::holds_alternative<cid>(here->is)) {
    auto name = take_name(rest);
    if (name.empty())
      return fail(errc::invalid_path, "The path ends inside this block instead of at a link.", id.text());
    here = child_of(*here, name);
    if (here == nullptr)
      return fail(errc::not_found, "The block has no entry for the next path segment.", id.text());
  }
  return std::get<cid>(here->is);
}

} // namespace

std::string_view take_name(std::string_view& rest) {
  rest.remove_prefix(std::min(rest.find_first_not_of('/'), rest.size()));
  auto name = rest.substr(0, rest.find('/'));
  rest.remove_prefix(name.size());
  return name;
}

const value* child_of(const value& v, std::string_view name) {
  const auto* items = std::get_if<list>(&v.is);
  if (items == nullptr)
    return v.find(name);
  std::size_t index = 0;
  auto [end, problem] = std::from_chars(name.data(), name.data() + name.size(), index);
  bool good = problem == std::errc{} && end == name.data() + name.size() && index < items->size();
  return good ? &(*items)[index] : nullptr;
}

result<path_end> follow_path(block_source& source, const cid& root, std::string_view path) {
  path_end at{root, path};
  bytes block;
  for (std::size_t blocks = 0; is_tree_of_values(at.id); ++blocks) {
    if (auto rest = at.rest; take_name(rest).empty())
      return path_end{at.id, {}};
    if (blocks == most_blocks_of_path)
      return fail(errc::too_large, "The path is too long.", root.text(),
                  std::to_string(most_blocks_of_path) + " blocks");
    WEIR_CHECK(source.get(at.id, block));
    WEIR_TRY(auto value, decode_node(at.id, block));
    WEIR_TRY(at.id, find_link(value, at.rest, at.id));
  }
  return at;
}

} // namespace weir::ipld
