#include "storage/export/path_resolver.hpp"

#include "storage/ipld/path.hpp"
#include "storage/unixfs/any_node.hpp"

#include <algorithm>
#include <iterator>

namespace weir {

namespace {

class path_recorder : public block_source {
public:
  explicit path_recorder(block_source& source) : source_{source} {}
  std::vector<cid> ids;

private:
  status read(const cid& id, bytes& out) override {
    if (ids.empty() || ids.back() != id)
      ids.push_back(id);
    return source_.get(id, out);
  }

  block_source& source_;
};

} // namespace

status path_resolver::run(block_source& source) {
  const auto max_links = unixfs::tree_limits{}.depth;
  for (;;) {
    const auto rest = std::string_view{path_}.substr(resolved_);
    auto after_name = rest;
    const auto name = ipld::take_name(after_name);
    if (name.empty())
      return {};
    if (roots_.size() > max_links)
      return fail(errc::too_large, "The path has too many names.", roots_.front().text(), std::to_string(max_links));
    const auto from = target();
    path_recorder recorder{source};
    auto end = ipld::follow_path(recorder, from, rest);
    if (!end && end.error().code == errc::invalid_path)
      return fail(errc::unsupported, "The path ends inside a block. Request the block by its CID.", end.error().value);
    if (!end)
      return end.error();
    if (end->rest.size() == rest.size()) { // The block is neither CBOR nor JSON.
      WEIR_TRY(end->id, unixfs::named_link(recorder, from, name));
      end->rest = after_name;
    } else {
      std::ranges::remove_copy(recorder.ids, std::back_inserter(roots_), from);
    }
    roots_.push_back(end->id);
    blocks_.insert(blocks_.end(), recorder.ids.begin(), recorder.ids.end());
    resolved_ = path_.size() - end->rest.size();
  }
}

} // namespace weir
