#include "storage/car/car_graph.hpp"

#include "storage/ipld/links.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <set>

namespace weir {

namespace {

bool is_inlined(const cid& id) {
  return id.hash_code() == hash_code::identity;
}

} // namespace

std::string list_cids(const std::vector<cid>& ids) {
  constexpr std::size_t max_listed = 10;
  std::string text;
  for (std::size_t i = 0; i < std::min(ids.size(), max_listed); ++i)
    text += (i == 0 ? "" : " ") + ids[i].text();
  if (ids.size() > max_listed)
    text += " and " + std::to_string(ids.size() - max_listed) + " more";
  return text;
}

car_graph::key car_graph::key_of(const cid& id) {
  if (is_inlined(id))
    return {std::hash<std::string_view>{}(as_text(id.data())), 0};
  std::array<std::uint64_t, 2> words{};
  const auto digest = id.digest();
  std::memcpy(words.data(), digest.data(), std::min(digest.size(), sizeof words));
  return {words[0], words[1]};
}

void car_graph::add_block(const cid& id, bytes_view block) {
  if (!is_inlined(id))
    return add_node(id, block);
  has_empty_frame_ = has_empty_frame_ || block.empty(); // an inlined block counts when a link or a header names it
}

void car_graph::add_node(const cid& id, bytes_view block) {
  const auto k = key_of(id);
  const bool is_new = present_.insert(k).second;
  if (!is_new && is_inlined(id))
    return;
  // A repeated block is decoded again, because the same bytes may have links under another codec.
  std::vector<cid> links;
  if (auto decoded = links_of(id, block, links); !decoded && is_new && undecodable_++ == 0)
    decode_error_ = fail(decoded.error().code, decoded.error().message, id.text());
  if (is_new && missing_.erase(k) == 0)
    tops_.emplace(k, top_block{id, present_.size(), !links.empty()});
  blocks_ += is_new && !is_inlined(id) ? 1 : 0;
  for (const auto& link : links)
    add_link(link);
}

void car_graph::add_link(const cid& target) {
  if (is_inlined(target))
    add_node(target, target.digest()); // the recursion ends because each nested CID is shorter
  const auto k = key_of(target);
  if (present_.contains(k))
    tops_.erase(k);
  else
    missing_.try_emplace(k, missing_block{target, cars_});
}

void car_graph::end_car(const std::vector<cid>& roots) {
  for (const auto& root : roots) {
    header_roots_.push_back(root);
    if (is_inlined(root))
      add_node(root, root.digest());
  }
  ++cars_;
}

bool car_graph::has(const cid& id) const {
  return is_inlined(id) || present_.contains(key_of(id));
}

std::optional<car_graph::missing_block> car_graph::any_missing() const {
  return missing_.empty() ? std::nullopt : std::optional{missing_.begin()->second};
}

/// A frame may name the block under another codec than the header does. Its links are unknown then.
bool car_graph::is_leaf_top(const cid& root) const {
  const auto top = tops_.find(key_of(root));
  return top != tops_.end() && !top->second.has_links && top->second.id.codec() == root.codec();
}

/// A writer that streams does not know its root when it writes the header, and puts an identity CID there.
bool car_graph::is_placeholder(const cid& root) const {
  if (!is_inlined(root))
    return false;
  if (root.digest().empty())
    return !has_empty_frame_ || (blocks_ > 0 && header_roots_.size() == cars_);
  return blocks_ > 0 && header_roots_.size() == 1 && is_leaf_top(root);
}

std::vector<cid> car_graph::header_roots() const {
  std::vector<cid> roots;
  std::set<cid> seen;
  for (const auto& root : header_roots_)
    if (!is_placeholder(root) && seen.insert(root).second)
      roots.push_back(root);
  return roots;
}

std::vector<cid> car_graph::top_blocks() const {
  std::vector<cid> found;
  std::set<key> named;
  for (const auto& root : header_roots_)
    if (const auto k = key_of(root); tops_.contains(k) && named.insert(k).second && !is_placeholder(root))
      found.push_back(root);
  std::vector<const top_block*> others;
  for (const auto& [k, top] : tops_)
    if (!named.contains(k))
      others.push_back(&top);
  std::ranges::sort(others, {}, &top_block::order);
  for (const auto* top : others)
    found.push_back(top->id);
  return found;
}

std::vector<cid> car_graph::all_roots() const {
  auto roots = top_blocks();
  const std::set<cid> tops{roots.begin(), roots.end()};
  for (const auto& root : header_roots())
    if (!tops.contains(root) && (cars_ == 1 || !has(root)))
      roots.push_back(root);
  return roots;
}

std::optional<cid> car_graph::determined_root(const std::vector<cid>& tops) const {
  std::vector<cid> named_tops;
  bool names_inner_block = false, names_absent_block = false;
  for (const auto& root : header_roots()) {
    if (tops_.contains(key_of(root)))
      named_tops.push_back(root);
    else
      (has(root) ? names_inner_block : names_absent_block) = true;
  }
  if (tops.size() == 1) {
    // The pieces of a set name their first blocks, and the last piece names the root.
    const bool lacks_last_piece = names_inner_block && (cars_ > 1 || !missing_.empty());
    // A CAR that ends with its root and is cut early keeps only its first leaf.
    const bool is_stub = names_absent_block && is_leaf_top(tops[0]);
    return named_tops.empty() && (lacks_last_piece || is_stub) ? std::nullopt : std::optional{tops[0]};
  }
  if (!missing_.empty()) // the first block of a piece looks like a top block when its parent is lost
    std::erase_if(named_tops, [this](const cid& root) { return is_leaf_top(root); });
  return named_tops.size() == 1 && !is_leaf_top(named_tops[0]) ? std::optional{named_tops[0]} : std::nullopt;
}

result<root_choice> car_graph::choose_root(const cid& wanted) const {
  if (!wanted.empty() && has(wanted))
    return root_choice{wanted, {}};
  const auto tops = top_blocks();
  if (tops.empty())
    return fail(errc::not_found, "The CAR contains no blocks, not even its root.", list_cids(header_roots_));
  if (!wanted.empty())
    return fail(errc::not_found,
                "The CAR does not contain the root " + wanted.text()
                    + ". The error's value lists the roots that it does contain.",
                list_cids(tops));
  const auto root = determined_root(tops);
  if (!root) {
    auto candidates = all_roots();
    std::erase_if(candidates, [this](const cid& id) { return !has(id); });
    return fail(errc::usage,
                "The blocks do not determine one root: there are several DAGs, or a part of one is missing. Add the "
                "missing CARs, or choose a candidate with --root.",
                list_cids(candidates));
  }
  root_choice choice{*root, {}};
  if (std::ranges::find(header_roots_, *root) == header_roots_.end())
    choice.warnings.push_back("The CAR's header names " + (header_roots_.empty() ? "no root" : list_cids(header_roots_))
                              + ", but the root of its blocks is " + root->text() + ", which is used instead.");
  return choice;
}

result<root_choice> car_graph::select_root(block_source& blocks, const cid& wanted) const {
  WEIR_TRY(auto choice, choose_root(wanted));
  auto others = top_blocks();
  std::erase_if(others, [&](const cid& top) { return key_of(top) == key_of(choice.root); });
  if (others.empty())
    return choice;
  std::unordered_set<key, key_hash> reached;
  bytes block;
  WEIR_CHECK(walk_dag(choice.root, [&](const cid& id, std::vector<cid>& links) {
    if (!is_inlined(id) && has(id))
      reached.insert(key_of(id));
    if (id.codec() != codec::raw && has(id) && blocks.get(id, block))
      (void)links_of(id, block, links); // the caller meets a damaged block when it reads the DAG
    return status{};
  }));
  choice.unreachable = blocks_ - reached.size();
  if (choice.unreachable > 0)
    choice.warnings.push_back(std::to_string(choice.unreachable) + " of " + std::to_string(blocks_)
                              + " blocks are not reachable from " + choice.root.text()
                              + " and are left out. Other roots: " + list_cids(others) + ".");
  return choice;
}

} // namespace weir
