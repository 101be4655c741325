#include "node/api/streams/file_read.hpp"

#include "adapters/gateway/body.hpp"
#include "storage/unixfs/any_node.hpp"

namespace weir::api {

namespace {

/// The reads of all listeners. The one that has not advanced for longest is first.
thread_local const auto open_file_reads = std::make_shared<std::list<file_read*>>();

result<gateway::sized_content> open_any_file(block_source& blocks, const cid& id) {
  if (id.codec() != codec::raw) {
    WEIR_TRY(auto node, unixfs::stat_any(blocks, id));
    if (node.kind == unixfs::node_kind::directory)
      return fail(errc::invalid_path, "The path is a folder. Name a file inside it.", id.text());
    if (node.kind == unixfs::node_kind::symlink)
      return gateway::memory_content(std::move(node.target));
    if (node.unixfs)
      return gateway::file_content(blocks, id);
  }
  WEIR_TRY(auto block, blocks.get(id));
  return gateway::memory_content(std::move(block));
}

} // namespace

struct file_read::cursor {
  std::shared_ptr<step_reader> blocks;
  cid file;
  std::uint64_t at = 0, end = 0;
  gateway::sized_content content{};
  bytes gathered{}; ///< small leaves, for which a copy is cheaper than a step each
  http::owned_bytes part{};

  status step() {
    constexpr std::size_t min_shared = 32 << 10;
    if (!content.read) {
      WEIR_TRY(content, open_any_file(*blocks, file));
    }
    if (content.size < end)
      return fail(errc::corrupt, "The file has fewer bytes than its recorded size.", file.text());
    while (at < end && gathered.size() < gateway::part_size) {
      WEIR_TRY(part, content.read(at, end - at));
      at += part.view.size();
      if (gathered.empty() && (at == end || part.view.size() >= min_shared))
        return {};
      gathered.insert(gathered.end(), part.view.begin(), part.view.end());
    }
    part = std::exchange(gathered, {});
    return {};
  }
};

file_read::file_read(services& node, const http::exchange_ptr& to, std::shared_ptr<step_reader> blocks, const cid& file,
                     std::uint64_t offset, std::uint64_t length)
    : node_{node}, to_{to}, cursor_{std::make_shared<cursor>(cursor{std::move(blocks), file, offset, offset + length})},
      left_{length}, all_{open_file_reads}, place_{all_->insert(all_->end(), this)} {
  constexpr std::int64_t min_stall_ms = 1000;
  if (all_->size() <= max_stalled)
    return;
  const auto oldest = std::ranges::find_if(*all_, [](auto* read) { return read->idle_since_.has_value(); });
  if (oldest == all_->end() || node.clock().value - (*oldest)->idle_since_->value < min_stall_ms)
    return;
  (*oldest)->idle_since_.reset();
  if (const auto x = (*oldest)->to_.lock())
    x->abort();
}

file_read::~file_read() {
  all_->erase(place_);
}

task<http::owned_bytes> file_read::next() {
  idle_since_.reset();
  return cursor_->blocks->run([state = cursor_](block_source&) { return state->step(); }).map([this](nothing) {
    idle_since_ = node_.clock();
    all_->splice(all_->end(), *all_, place_);
    left_ -= cursor_->part.view.size();
    return std::exchange(cursor_->part, {});
  });
}

std::shared_ptr<step_reader> reader_for(const context& c, const open_read& wanted) {
  const auto root = wanted.root.empty() ? c.newest()->get<content>(wanted.content).value_or({}).value.cid : wanted.root;
  return std::make_shared<step_reader>(*c.node, c.node->self, c.who.owner, wanted.from, root);
}

std::function<void(const error&)> errors_to(const http_call& c) {
  return [c](const error& why) { c.x->begun() ? c.x->abort() : c.fail(why); };
}

} // namespace weir::api
