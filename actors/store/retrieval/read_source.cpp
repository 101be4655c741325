#include "actors/store/retrieval/read_source.hpp"

#include "actors/store/retrieval/download_plan.hpp"
#include "storage/blocks/read_leases.hpp"

namespace weir {

namespace {

std::string key_of(const cid& id) {
  return std::string{as_text(id.multihash())};
}

} // namespace

void block_cache::put(const cid& id, bytes block) {
  const auto size = block.size();
  blocks_.put(key_of(id), std::move(block), size);
}

bool block_cache::get(const cid& id, bytes& out) {
  const auto* found = blocks_.find(key_of(id));
  if (found != nullptr)
    out = *found;
  return found != nullptr;
}

void read_source::expect(std::span<const cid> ids) {
  if (from_ != read_from::provider && (plan_ == nullptr || !plan_->has_started()))
    copies_.store().expect(ids);
  for (const auto& id : ids)
    if (plan_ != nullptr && !plan_->contains(id))
      plan_->append({{id}});
}

void read_source::expect_dag(const cid& root) {
  if (plan_ == nullptr || std::exchange(expected_dag_, root) == root)
    return;
  announce_blocks(*this, {{root, wanted_block::links::all}});
  if (root == last_node_id_) // the reader may have kept it, and would not read it again
    plan_->supply(root, last_node_, false);
}

bool plans_downloads(block_source& source) {
  const auto* own = dynamic_cast<read_source*>(&source);
  return own != nullptr && own->plan() != nullptr;
}

void announce_blocks(block_source& source, std::vector<wanted_block> blocks) {
  if (blocks.empty() || !plans_downloads(source))
    return;
  auto& plan = *static_cast<read_source&>(source).plan();
  if (!plan.contains(blocks.front().id) || !plan.contains(blocks.back().id))
    plan.prepend(std::move(blocks));
}

void begin_content(block_source& source, const cid& root) {
  if (auto* own = dynamic_cast<read_source*>(&source))
    own->set_current_root(root);
}

void read_source::lease(const cid& block) {
  if (!first_lease_)
    first_block_ = block;
  (first_lease_ ? latest_lease_ : first_lease_) = copies_.store().leases().acquire(block);
}

std::function<status(block_source&)> lease_step(const cid& root) {
  return [root](block_source& blocks) {
    if (auto* source = dynamic_cast<read_source*>(&blocks))
      source->lease(root);
    return status{};
  };
}

status read_source::read(const cid& id, bytes& out) {
  WEIR_CHECK(find(id, out));
  if (plan_ != nullptr && !plan_->has_started() && id.codec() != codec::raw) {
    last_node_id_ = id;
    last_node_ = out;
  }
  return {};
}

status read_source::find(const cid& id, bytes& out) {
  if (std::exchange(wants_lease_, false))
    lease(id);
  if (cache_.get(id, out)) {
    if (plan_ != nullptr)
      plan_->supply(id, out, false);
    return {};
  }
  if (plan_ != nullptr && plan_->take(id, out)) {
    if (id != current_root_ || id.codec() != codec::raw) // a step that is repeated may read it again
      cache_.put(id, out);
    return {};
  }
  auto read = from_ == read_from::provider ? status{block_not_found(id)} : copies_.get(id, out);
  if (read && plan_ != nullptr)
    plan_->supply(id, out, true);
  if (!read && (read.error().code == errc::corrupt || read.error().code == errc::not_found)) {
    missing_ = id;
    damaged_ = damaged_ || read.error().code == errc::corrupt;
  }
  return read;
}

} // namespace weir
