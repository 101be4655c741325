// Lists of folders, from any name on.
#include "storage/unixfs/directory_node.hpp"
#include "storage/unixfs/folder_node.hpp"
#include "storage/unixfs/murmur3.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace weir::unixfs {

namespace {

/// How a shard was reached: what the names in it must hash to.
struct shard_place {
  const shard_place* above;
  std::size_t slot;
  std::size_t fanout;
  std::size_t depth;

  /// Follows the hash down to this place.
  static bool fits(const shard_place* place, hamt_path& path) {
    if (place == nullptr)
      return true;
    return fits(place->above, path) && path.next() == place->slot;
  }
};

/// Counts the links of a folder while it is open.
class open_links {
public:
  open_links(std::size_t& all, std::size_t mine) : all_{all}, mine_{mine} { all_ += mine_; }
  open_links(const open_links&) = delete;
  open_links& operator=(const open_links&) = delete;
  ~open_links() { all_ -= mine_; }

private:
  std::size_t& all_;
  std::size_t mine_;
};

/// False: no more.
using link_visitor = std::function<result<bool>(const directory_link&)>;

/// Lists what stands behind a name, or all.
class folder_list {
public:
  folder_list(block_source& source, const tree_limits& limits, std::size_t& open, std::string_view after,
              std::size_t limit, const link_visitor& visit, std::function<status(const error&)> lost_shard = {})
      : source_{source}, limits_{limits}, open_{open}, after_{after}, limit_{limit}, visit_{visit},
        lost_shard_{std::move(lost_shard)} {}

  status run(const cid& folder) {
    auto all = list(folder, nullptr, {});
    return all ? status{} : all.error();
  }

private:
  /// `way` leads to the name after which the list begins, if that belongs below this shard.
  result<bool> list(const cid& id, const shard_place* above, std::optional<hamt_path> way) {
    auto loaded = load_node(source_, id, {.after = after_, .limit = limit_});
    if (!loaded && above != nullptr && lost_shard_) {
      WEIR_CHECK(lost_shard_(loaded.error()));
      return true;
    }
    WEIR_TRY(auto n, std::move(loaded));
    auto& links = n.pb.links;
    if (!n.is_folder() || (above != nullptr && n.message.type != data_type::hamt_shard))
      return fail(above ? errc::malformed : errc::precondition, "The CID or path is not a folder.", id.text());
    const open_links open{open_, links.size()};
    if (open_ > limits_.open_links)
      return fail(errc::too_large, "The folder tree is too deep or too wide.", id.text(),
                  std::to_string(limits_.open_links) + " links");
    if (!std::ranges::is_sorted(links, {}, name_in))
      std::ranges::stable_sort(links, {}, name_in);
    if (n.message.type == data_type::directory)
      return list_flat(links);
    WEIR_TRY(auto fanout, fanout_of(id, n.message));
    if (above != nullptr && (above->fanout != fanout || links.empty()))
      return bad_folder(id, "a shard is empty or has a different fanout than its parent");
    if (above == nullptr && !after_.empty())
      way.emplace(after_, fanout);
    return list_shard(id, links, {above, 0, fanout, above ? above->depth + 1 : 0}, way);
  }

  result<bool> list_flat(const std::vector<pb_link>& links) {
    auto from = after_.empty() ? links.begin() : std::ranges::upper_bound(links, after_, {}, name_in);
    for (; from != links.end(); ++from) {
      WEIR_TRY(const bool more, visit_(link_of(*from, name_in(*from))));
      if (!more)
        return false;
    }
    return true;
  }

  result<bool> list_shard(const cid& id, const std::vector<pb_link>& links, shard_place here,
                          std::optional<hamt_path> way) {
    const std::size_t first = way ? way->next().value_or(0) : 0;
    std::optional<std::size_t> last;
    for (const auto& link : links) {
      auto slot = slot_of(name_in(link), here.fanout);
      if (!slot)
        return bad_folder(id, "a link name has no shard index");
      if (std::exchange(last, slot) == slot)
        return bad_folder(id, "two links have the same shard index");
      if (*slot < first)
        continue;
      here.slot = *slot;
      WEIR_TRY(const bool more, list_slot(id, link, here, *slot == first ? way : std::nullopt));
      if (!more)
        return false;
    }
    return true;
  }

  /// A name, or the shard of several.
  result<bool> list_slot(const cid& id, const pb_link& link, const shard_place& here, std::optional<hamt_path> way) {
    auto name = name_in(link).substr(hamt_prefix_size(here.fanout));
    if (name.empty()) {
      if ((here.depth + 2) * static_cast<std::size_t>(std::countr_zero(here.fanout)) > 64)
        return bad_folder(id, "its shards are nested deeper than the hash function allows");
      return list(link.hash, &here, way);
    }
    hamt_path path{name, here.fanout};
    if (!shard_place::fits(&here, path))
      return bad_folder(id, "an entry is in the wrong shard");
    return way && !is_behind(name) ? result<bool>{true} : visit_(link_of(link, name));
  }

  /// In the order of shards.
  bool is_behind(std::string_view name) const {
    auto place = [](std::string_view text) { return std::pair{murmur3_64(as_bytes(text)), text}; };
    return place(name) > place(after_);
  }

  block_source& source_;
  const tree_limits& limits_;
  std::size_t& open_;
  std::string_view after_;
  std::size_t limit_;
  const link_visitor& visit_;
  std::function<status(const error&)> lost_shard_;
};

} // namespace

status tree_reader::list(const cid& folder, const std::function<status(const directory_link&)>& visit,
                         const std::function<status(const error&)>& lost_shard) {
  const link_visitor take = [&](const directory_link& link) -> result<bool> {
    WEIR_CHECK(visit(link));
    return true;
  };
  return folder_list{source_, limits_, open_links_, {}, std::size_t(-1), take, lost_shard}.run(folder);
}

status tree_reader::page(const cid& folder, std::string_view after, std::size_t limit,
                         std::vector<directory_link>& found) {
  if (limit == 0)
    return {};
  const link_visitor take = [&](const directory_link& link) -> result<bool> {
    found.push_back(link);
    return --limit > 0;
  };
  return folder_list{source_, limits_, open_links_, after, limit, take}.run(folder);
}

} // namespace weir::unixfs
