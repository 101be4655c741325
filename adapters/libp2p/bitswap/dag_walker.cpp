#include "adapters/libp2p/bitswap/dag_walker.hpp"

#include "storage/hash/digest.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>
#include <random>

namespace weir::libp2p {

namespace {

/// Assumed where a link has no size, and at most for an inner node, whose link gives the size of its whole subtree.
constexpr std::uint64_t typical_block_size = 256 << 10;
constexpr std::size_t max_steps_per_call = 1024;

std::filesystem::path scratch_file(const std::filesystem::path& folder) {
  std::error_code ignored;
  std::random_device random;
  return (folder.empty() ? std::filesystem::temp_directory_path(ignored) : folder)
         / ("weir-fetch-" + std::to_string(random()) + "-" + std::to_string(random()));
}

/// A block that the local source cannot give is requested, unless the source forbids that.
result<bool> local_miss(const error& reason) {
  if (reason.code == errc::forbidden)
    return reason;
  return false;
}

error over_limit(const char* what, const cid& at, std::uint64_t limit) {
  return fail(errc::too_large, std::string{"The DAG exceeds the limit on "} + what + ".", at.text(),
              std::to_string(limit));
}

} // namespace

bool is_verifiable(const cid& id) {
  if (id.hash_code() == hash_code::sha2_256)
    return id.digest().size() == sizeof(sha256_digest);
  auto sample = digest_of(id.hash_code(), {});
  return sample && sample->view().size() == id.digest().size();
}

error unverifiable_block(const cid& id) {
  return fail(errc::unsupported, "Weir cannot verify blocks with this hash function.", id.text());
}

dag_walker::dag_walker(const fetch_request& request)
    : sink_{request.sink}, local_{request.local}, limits_{request.limits}, recursive_{request.recursive},
      pending_{{request.root, 0, typical_block_size}}, seen_{scratch_file(request.scratch_folder)} {
  for (const auto& root : request.more_roots)
    pending_.push_back({root, 0, typical_block_size});
  std::reverse(pending_.begin(), pending_.end());
}

status dag_walker::store(const dag_link& link, bytes_view block) {
  WEIR_CHECK(count(link, block.size()));
  WEIR_CHECK(queue_links(link, block));
  WEIR_CHECK(sink_->put(link.id, block));
  ++progress_.fetched_blocks;
  progress_.fetched_bytes += block.size();
  return {};
}

status dag_walker::count(const dag_link& link, std::uint64_t size) {
  if (auto limit = std::min(limits_.max_block_bytes, max_block_size); size > limit)
    return over_limit("the size of a block", link.id, limit);
  if (size > limits_.max_bytes - progress_.bytes)
    return over_limit("its size in bytes", link.id, limits_.max_bytes);
  if (progress_.blocks >= limits_.max_blocks)
    return over_limit("its number of blocks", link.id, limits_.max_blocks);
  ++progress_.blocks;
  progress_.bytes += size;
  return {};
}

status dag_walker::queue_links(const dag_link& parent, bytes_view block) {
  if (!recursive_)
    return {};
  auto first = pending_.size();
  if (auto node = parent.id.codec() == codec::dag_pb ? decode_dag_pb(block) : error{}) {
    for (auto& link : node->links) {
      auto ceiling = link.hash.codec() == codec::raw ? max_block_size : typical_block_size;
      auto size = link.tsize.value_or(0) > 0 ? std::min(*link.tsize, ceiling) : typical_block_size;
      pending_.push_back({std::move(link.hash), parent.depth + 1, size});
    }
  } else { // also reports a dag-pb block that does not decode
    std::vector<cid> links;
    WEIR_CHECK(links_of(parent.id, block, links));
    for (auto& link : links)
      pending_.push_back({std::move(link), parent.depth + 1, typical_block_size});
  }
  std::reverse(pending_.begin() + static_cast<std::ptrdiff_t>(first), pending_.end());
  if (pending_.size() > first && parent.depth >= limits_.max_depth)
    return over_limit("its depth", parent.id, limits_.max_depth);
  if (pending_.size() > limits_.max_pending_links)
    return over_limit("links that wait to be fetched", parent.id, limits_.max_pending_links);
  return {};
}

result<bool> dag_walker::visit_local(const dag_link& link) {
  bytes block;
  if (link.id.hash_code() == hash_code::identity) {
    block = to_bytes(link.id.digest());
  } else if (local_ && link.id.codec() == codec::raw) {
    auto size = local_->size_of(link.id);
    if (!size)
      return local_miss(size.error());
    WEIR_CHECK(count(link, *size));
    return true;
  } else if (!local_) {
    return false;
  } else if (auto read = local_->get(link.id, block); !read) {
    return local_miss(read.error());
  }
  WEIR_CHECK(count(link, block.size()));
  WEIR_CHECK(queue_links(link, block));
  return true;
}

result<std::vector<dag_link>> dag_walker::next(std::size_t max_count, std::size_t max_bytes) {
  std::vector<dag_link> out;
  std::size_t expected = 0;
  for (std::size_t step = 0;
       step < max_steps_per_call && !pending_.empty() && out.size() < max_count && expected < max_bytes; ++step) {
    auto link = std::move(pending_.back());
    pending_.pop_back();
    WEIR_TRY(bool first_visit, seen_.insert(digest_table::key_of(sha2_256(link.id.data()))));
    if (!first_visit)
      continue;
    WEIR_TRY(bool local, visit_local(link));
    if (local)
      continue;
    if (!is_verifiable(link.id))
      return unverifiable_block(link.id);
    expected += link.expected_size;
    out.push_back(std::move(link));
  }
  return out;
}

} // namespace weir::libp2p
