#include "node/api/streams/file_read.hpp"

#include "actors/store/retrieval/readable_content.hpp"
#include "adapters/gateway/body.hpp"
#include "storage/unixfs/any_node.hpp"
#include "storage/unixfs/folder_cache.hpp"

#include <mutex>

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

/// The last block that resolving reads is the first one that the download needs.
class source_with_folders : public unixfs::folder_caching_source {
public:
  source_with_folders(step_reader& blocks, unixfs::folder_cache* folders)
      : folder_caching_source{folders}, blocks_{blocks} {}

private:
  status read(const cid& id, bytes& out) override { return blocks_.peek(id, out); }

  step_reader& blocks_;
};

/// Goes without the folder cache while another thread uses it, and when the read names its source.
result<unixfs::node_info> resolve_download(step_reader& blocks, const cid& root, const open_read& wanted) {
  static std::mutex mutex;
  static unixfs::folder_cache folders;
  std::unique_lock lock{mutex, std::defer_lock};
  const bool has_cache = !wanted.path.empty() && wanted.from == read_from::local_or_provider && lock.try_lock();
  source_with_folders source{blocks, has_cache ? &folders : nullptr};
  return unixfs::resolve_any(source, root, wanted.path);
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
    x->evict();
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

result<std::shared_ptr<step_reader>> reader_for(const context& c, const open_read& wanted) {
  auto root = wanted.root;
  if (root.empty()) {
    WEIR_TRY(const auto found, c.newest()->find<content>(wanted.content));
    if (found)
      root = found->value.cid;
  }
  return std::make_shared<step_reader>(*c.node, c.node->self, c.who.owner, wanted.from, root);
}

task<opened_download> open_download(context c, open_read wanted) {
  // First, because a removal before its lease may be deleting the blocks.
  WEIR_CO_TRY(auto blocks, reader_for(c, wanted));
  WEIR_CO_TRY(const auto stored, find_readable_content(*c.newest(), wanted));
  const auto found = std::make_shared<unixfs::node_info>();
  auto resolve = [blocks, found, root = stored.cid, wanted](block_source&) -> status {
    WEIR_TRY(*found, resolve_download(*blocks, root, wanted));
    return {};
  };
  WEIR_AWAIT_CHECK(blocks->run(std::move(resolve)));
  const auto name = wanted.path.substr(wanted.path.rfind('/') + 1);
  co_return opened_download{entry_of(name.empty() ? stored.name : name, *found),
                            stored.local && wanted.from != read_from::provider, std::move(blocks)};
}

std::function<void(const error&)> errors_to(const http_call& c) {
  return [c](const error& why) { c.x->begun() ? c.x->abort() : c.fail(why); };
}

} // namespace weir::api
