#include "storage/datasets/index_writer.hpp"

#include "storage/datasets/index_format.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_cbor.hpp"

#include <algorithm>
#include <chrono>
#include <map>

namespace weir::datasets {

namespace {

// Upper bounds of encoded sizes, without the names and paths in them.
constexpr std::size_t encoded_link = 44, encoded_source = 240, encoded_entry = 64, encoded_attributes = 40;

/// Values with a bound of their encoded size.
template <class Items>
struct sized_items {
  Items items{};
  std::size_t size = 0;
  std::string first_name{};
};

struct open_index_folder {
  std::string path;
  unixfs::attributes attributes{};
  std::uint64_t bytes = 0;
  std::map<std::size_t, std::uint64_t> bytes_by_car{};
  std::optional<std::size_t> stand_in{}; ///< the CAR of its only source, if no CAR has anything of it
  sized_items<ipld::map> entries{};
  std::vector<sized_items<ipld::list>> shard_levels{}; ///< the right edge of a B-tree, lowest level first
};

class index_writer {
public:
  index_writer(const std::vector<catalog_car>& cars, block_sink& sink, std::size_t target, mtime_precision mtimes)
      : cars_{cars}, sink_{sink}, target_{target}, mtimes_{mtimes} {}

  status add(const std::vector<catalog_part>& parts) {
    const auto& entry = parts.front();
    while (!is_below(entry.path, open_.back().path))
      WEIR_CHECK(close_folder());
    for (auto end = next_slash(entry.path); end != std::string::npos; end = next_slash(entry.path))
      open_.push_back({entry.path.substr(0, end)});
    if (entry.kind == entry_kind::folder)
      open_.push_back({entry.path, attributes_of(entry)});
    auto& folder = open_.back();
    folder.bytes += entry.size;
    if (entry.kind == entry_kind::folder && !entry.has_car)
      folder.stand_in = entry.car;
    else
      for (const auto& part : parts)
        folder.bytes_by_car[part.car] += part.length;
    return entry.kind == entry_kind::folder ? status{} : add_leaf(parts);
  }

  /// The root goes on listing the CAR of a dropped path. A recovery then keeps it, and can tell which index is newer.
  /// A lost CAR has no copy to keep.
  void add_dropped(const catalog_part& part) {
    if (part.has_car && !cars_[part.car].waiting && !cars_[part.car].lost)
      open_.front().bytes_by_car.try_emplace(part.car);
  }

  result<written_index> finish() {
    while (open_.size() > 1)
      WEIR_CHECK(close_folder());
    written_.bytes = open_.back().bytes;
    for (const auto& [car, length] : open_.back().bytes_by_car)
      written_.cars.insert(car);
    WEIR_TRY(written_.root, write_folder(open_.back()));
    return written_;
  }

private:
  std::size_t next_slash(const std::string& path) const { return path.find('/', open_.back().path.size() + 1); }

  unixfs::attributes attributes_of(const list_entry& entry) const {
    unixfs::attributes kept;
    if (entry.mode != 0)
      kept.mode = entry.mode & 07777U;
    if (mtimes_ != mtime_precision::omitted && (entry.kind == entry_kind::file || entry.mtime != 0)) {
      const std::chrono::nanoseconds time{entry.mtime};
      const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
      const auto rest = (time % std::chrono::seconds{1} + std::chrono::seconds{1}) % std::chrono::seconds{1};
      kept.mtime = {seconds.count(),
                    mtimes_ == mtime_precision::seconds ? 0 : static_cast<std::uint32_t>(rest.count())};
    }
    return kept;
  }

  result<cid> put(const ipld::value& value) {
    WEIR_TRY(const auto block, ipld::encode_dag_cbor(value));
    WEIR_TRY(auto id, cid_of({.codec = codec::dag_cbor}, block));
    WEIR_CHECK(sink_.put(id, block));
    ++written_.blocks;
    written_.dag_size += block.size();
    return id;
  }

  /// Makes a node without entries. A long list of sources becomes a list of links to shorter ones.
  result<sized_items<ipld::map>> make_node(const char* type, std::uint64_t size, ipld::list sources,
                                           std::size_t path_size, const unixfs::attributes& attributes) {
    if (!sources.empty())
      add_attributes(sources.front(), attributes);
    auto item_size = encoded_source + path_size;
    for (; sources.size() > 1 && sources.size() * item_size > target_ / 2; item_size = encoded_link) {
      ipld::list links, group;
      for (std::size_t i = 0; i < sources.size(); ++i) {
        group.push_back(std::move(sources[i]));
        if (i + 1 == sources.size() || (group.size() + 1) * item_size > target_) {
          WEIR_TRY(auto id, put({std::exchange(group, {})}));
          links.push_back({std::move(id)});
        }
      }
      sources = std::move(links);
    }
    sized_items<ipld::map> node{.size = encoded_entry + (attributes.empty() ? 0 : encoded_attributes)
                                        + sources.size() * item_size};
    node.items.reserve(3);
    node.items.emplace_back(index_key::type, ipld::value{std::string{type}});
    node.items.emplace_back(index_key::size, ipld::from_unsigned(size));
    node.items.emplace_back(index_key::source, ipld::value{std::move(sources)});
    return node;
  }

  status add_leaf(const std::vector<catalog_part>& parts) {
    const auto& entry = parts.front();
    const bool is_file = entry.kind == entry_kind::file;
    ipld::list sources;
    auto path_size = entry.path.size();
    for (const auto& p : parts) {
      const auto& selector = p.is_listed ? p.stored_as : p.path;
      path_size = std::max(path_size, selector.size());
      sources.push_back(
          to_value({cars_[p.car].root, selector, p.offset, p.length, p.node, p.car_offset, p.car_length}));
    }
    WEIR_TRY(auto node,
             make_node(is_file ? "file" : "symlink", entry.size, std::move(sources), path_size, attributes_of(entry)));
    if (is_file)
      ++written_.files;
    else
      node.items.emplace_back(index_key::target, ipld::value{entry.target});
    return add_entry(name_of(entry.path), {std::move(node.items)}, node.size + entry.target.size());
  }

  status add_entry(std::string_view name, ipld::value value, std::size_t size) {
    auto& folder = open_.back();
    size += name.size() + 4;
    if (folder.entries.size + size > target_)
      WEIR_CHECK(write_entry_shard(folder));
    if (folder.entries.items.empty())
      folder.entries.first_name = name;
    folder.entries.items.emplace_back(key_of_name(name), std::move(value));
    folder.entries.size += size;
    return {};
  }

  status write_entry_shard(open_index_folder& folder) {
    auto shard = std::exchange(folder.entries, {});
    if (shard.items.empty())
      return {};
    WEIR_TRY(const auto id, put({std::move(shard.items)}));
    return link_shard(folder, 0, shard.first_name, id);
  }

  status write_shard_level(open_index_folder& folder, std::size_t level) {
    auto shard = std::exchange(folder.shard_levels[level], {});
    ipld::map node;
    node.emplace_back(index_key::shards, ipld::value{std::move(shard.items)});
    WEIR_TRY(const auto id, put({std::move(node)}));
    return link_shard(folder, level + 1, shard.first_name, id);
  }

  status link_shard(open_index_folder& folder, std::size_t level, const std::string& first_name, const cid& id) {
    const auto size = first_name.size() + encoded_link + 16;
    if (level == folder.shard_levels.size())
      folder.shard_levels.emplace_back();
    else if (folder.shard_levels[level].size + size > target_)
      WEIR_CHECK(write_shard_level(folder, level));
    auto& links = folder.shard_levels[level];
    if (links.items.empty())
      links.first_name = first_name;
    links.items.push_back({ipld::map{{"first", ipld::value{first_name}}, {"link", ipld::value{id}}}});
    links.size += size;
    return {};
  }

  result<cid> write_folder(open_index_folder& folder) {
    ipld::list sources;
    for (const auto& [car, length] : folder.bytes_by_car)
      sources.push_back(to_value({.car = cars_[car].root,
                                  .selector = folder.path,
                                  .length = length,
                                  .piece = folder.path.empty() ? cars_[car].piece : cid{},
                                  .piece_size = cars_[car].piece_size}));
    WEIR_TRY(auto node, make_node("dir", folder.bytes, std::move(sources), folder.path.size(), folder.attributes));
    if (folder.shard_levels.empty()) {
      std::ranges::move(folder.entries.items, std::back_inserter(node.items));
    } else {
      WEIR_CHECK(write_entry_shard(folder));
      for (std::size_t level = 0; level + 1 < folder.shard_levels.size(); ++level)
        WEIR_CHECK(write_shard_level(folder, level));
      node.items.emplace_back(index_key::shards, ipld::value{std::move(folder.shard_levels.back().items)});
    }
    return put({std::move(node.items)});
  }

  status close_folder() {
    auto folder = std::move(open_.back());
    open_.pop_back();
    if (folder.stand_in && folder.bytes_by_car.empty())
      folder.bytes_by_car.try_emplace(*folder.stand_in);
    WEIR_TRY(auto id, write_folder(folder));
    open_.back().bytes += folder.bytes;
    for (const auto& [car, length] : folder.bytes_by_car)
      open_.back().bytes_by_car[car] += length;
    return add_entry(name_of(folder.path), {std::move(id)}, encoded_link);
  }

  const std::vector<catalog_car>& cars_;
  block_sink& sink_;
  std::size_t target_;
  mtime_precision mtimes_;
  std::vector<open_index_folder> open_ = std::vector<open_index_folder>(1);
  written_index written_;
};

} // namespace

result<written_index> write_index(catalog& entries, block_sink& sink, std::size_t block_target,
                                  const interruption& check, mtime_precision mtimes) {
  index_writer writer{entries.cars(), sink, block_target, mtimes};
  for (;;) {
    WEIR_CHECK(check());
    WEIR_TRY(const auto item, entries.next());
    if (!item)
      return writer.finish();
    if (!item->current.empty())
      WEIR_CHECK(writer.add(item->current));
    for (const auto& part : item->all)
      if (part.dropped)
        writer.add_dropped(part);
  }
}

} // namespace weir::datasets
