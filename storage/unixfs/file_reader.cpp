#include "storage/unixfs/file_reader.hpp"

#include "storage/ipld/dag_pb.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

namespace weir::unixfs {

/// The buffer of a leaf that is no longer used. The next block is read into it, because a new buffer would have to be
/// zeroed first. A leaf may be released on any thread.
struct file_reader::spare_buffer {
  static constexpr std::size_t min_size = 64 << 10;

  bytes exchange(bytes replacement) {
    const std::lock_guard lock{mutex};
    return std::exchange(buffer, std::move(replacement));
  }

  std::mutex mutex;
  bytes buffer;
};

/// A file node or a leaf, checked in itself.
struct file_reader::node {
  ~node() {
    if (const auto spare = return_to.lock())
      spare->exchange(std::move(content));
  }

  std::weak_ptr<spare_buffer> return_to;
  bytes content; ///< comes before the children
  std::vector<cid> children;
  std::vector<std::uint64_t> sizes; ///< of the children
  std::uint64_t size = 0;           ///< of everything
  attributes attr;
};

namespace {

error bad_file(const cid& id, std::string why) {
  return fail(errc::malformed, "Invalid UnixFS file: " + std::move(why), id.text());
}

} // namespace

file_reader::file_reader(block_source& source) : source_{source} {}

file_reader::~file_reader() = default;

result<std::unique_ptr<file_reader>> file_reader::open(block_source& source, const cid& root) {
  std::unique_ptr<file_reader> reader{new file_reader{source}};
  WEIR_TRY(reader->root_, reader->load(root));
  WEIR_CHECK(reader->seek(0));
  return reader;
}

std::uint64_t file_reader::size() const {
  return root_->size;
}

const attributes& file_reader::attr() const {
  return root_->attr;
}

result<std::shared_ptr<const file_reader::node>> file_reader::load(const cid& id) {
  if (spare_ && block_.empty())
    block_ = spare_->exchange({});
  WEIR_CHECK(source_.get(id, block_));
  auto n = std::make_shared<node>();
  if (id.codec() == codec::raw) {
    n->size = block_.size();
    n->content = std::exchange(block_, {});
    if (!spare_ && n->size >= spare_buffer::min_size)
      spare_ = std::make_shared<spare_buffer>();
    n->return_to = spare_;
    return std::shared_ptr<const node>{n};
  }
  if (id.codec() != codec::dag_pb)
    return fail(errc::unsupported, "A UnixFS file must consist of raw and dag-pb blocks.", id.text());
  auto pb = decode_dag_pb(block_);
  if (!pb || !pb->data)
    return bad_file(id, pb ? "the node has no data field." : pb.error().message);
  auto message = decode(*pb->data);
  if (!message)
    return bad_file(id, message.error().message);
  if (message->type != data_type::file && message->type != data_type::raw)
    return fail(errc::precondition, "The CID or path is not a file.", id.text());
  if (message->block_sizes.size() != pb->links.size())
    return bad_file(id, "the number of block sizes differs from the number of links.");
  if (message->content)
    n->content = *std::move(message->content);
  n->size = n->content.size();
  for (auto size : message->block_sizes)
    if (__builtin_add_overflow(n->size, size, &n->size))
      return bad_file(id, "its size does not fit into 64 bits.");
  if (message->file_size.value_or(n->size) != n->size)
    return bad_file(id, "its block sizes do not add up to the file size.");
  n->sizes = std::move(message->block_sizes);
  for (auto& link : pb->links)
    n->children.push_back(std::move(link.hash));
  n->attr = message->attr;
  return std::shared_ptr<const node>{n};
}

void file_reader::enter(std::shared_ptr<const node> n) {
  leaf_ = n->content;
  leaf_owner_ = n;
  auto passed = std::min<std::uint64_t>(skip_, leaf_.size());
  leaf_ = leaf_.subspan(passed);
  skip_ -= passed;
  if (!n->children.empty())
    way_.push_back({std::move(n), 0});
}

status file_reader::seek(std::uint64_t offset) {
  if (offset > root_->size)
    return fail(errc::invalid_range, "The offset is beyond the end of the file.", std::to_string(offset),
                std::to_string(root_->size));
  way_.clear();
  in_a_row_ = 0;
  position_ = skip_ = offset;
  enter(root_);
  return {};
}

/// Who has read a few blocks in a row will want the next ones; a short range pays for no more than it reads.
void file_reader::expect_from(level& at, std::size_t child) {
  constexpr std::size_t few = 4;
  // The next blocks are announced before the last ones are used up, so that the source is never idle.
  if ((++in_a_row_ <= few && !end_) || child + max_expected_blocks / 2 < at.expected)
    return;
  const auto first = std::max(child, at.expected);
  const auto limit = std::min(first + max_expected_blocks, at.parent->children.size());
  auto last = child;
  for (auto offset = position_ - skip_; last < limit && offset < end_.value_or(UINT64_MAX); ++last)
    offset += at.parent->sizes[last];
  at.expected = std::max(first, last);
  if (first < at.expected)
    source_.expect(std::span{at.parent->children}.subspan(first, at.expected - first));
}

status file_reader::to_next_leaf() {
  while (leaf_.empty() && !way_.empty()) {
    auto& top = way_.back();
    if (top.next_child == top.parent->children.size()) {
      way_.pop_back();
      continue;
    }
    const auto child = top.next_child;
    const auto size = top.parent->sizes[child];
    if (size <= skip_) { // an empty one, or all of it is before the offset
      skip_ -= size;
      ++top.next_child;
      continue;
    }
    if (way_.size() >= max_file_depth)
      return fail(errc::too_large, "The DAG of the file is too deep.", top.parent->children[child].text(),
                  std::to_string(max_file_depth));
    expect_from(top, child);
    auto keep = top.parent; // `enter` may move `way_`
    WEIR_TRY(auto n, load(keep->children[child]));
    if (n->size != size)
      return bad_file(keep->children[child], "the size of a block differs from the size that its parent records.");
    ++top.next_child; // only now: after an error the same one is tried again
    enter(std::move(n));
  }
  return {};
}

result<bytes_view> file_reader::next(std::size_t max) {
  WEIR_CHECK(to_next_leaf());
  auto part = leaf_.first(std::min(max, leaf_.size()));
  leaf_ = leaf_.subspan(part.size());
  position_ += part.size();
  return part;
}

status file_reader::read(std::uint64_t offset, std::uint64_t length, const std::function<status(bytes_view)>& sink) {
  if (offset != position_)
    WEIR_CHECK(seek(offset));
  while (length > 0) {
    WEIR_TRY(auto part, next(std::min<std::uint64_t>(length, max_block_size)));
    if (part.empty())
      return {};
    WEIR_CHECK(sink(part));
    length -= part.size();
  }
  return {};
}

result<std::shared_ptr<const bytes>> file_reader::read(std::uint64_t offset, std::uint32_t length) {
  if (offset != position_)
    WEIR_CHECK(seek(offset));
  if (length > 0)
    WEIR_CHECK(to_next_leaf());
  if (leaf_.size() == length && leaf_owner_->content.size() == length) {
    leaf_ = {};
    position_ += length;
    return std::shared_ptr<const bytes>{leaf_owner_, &leaf_owner_->content};
  }
  auto copy = std::make_shared<bytes>();
  copy->reserve(std::min<std::uint64_t>(length, size() - offset));
  WEIR_CHECK(read(offset, length, [&copy](bytes_view part) {
    copy->insert(copy->end(), part.begin(), part.end());
    return status{};
  }));
  return std::shared_ptr<const bytes>{std::move(copy)};
}

status read_file(block_source& source, const cid& root, std::uint64_t offset, std::uint64_t length,
                 const std::function<status(bytes_view)>& sink) {
  WEIR_TRY(auto reader, file_reader::open(source, root));
  return reader->read(offset, length, sink);
}

} // namespace weir::unixfs
