#include "storage/import/dag_order.hpp"

#include "storage/hash/block_cid.hpp"
#include "storage/support/stream_file.hpp"

#include <unordered_map>

#include <fcntl.h>
#include <unistd.h>

namespace weir {

namespace fs = std::filesystem;

struct spilled_blocks::state {
  struct position {
    std::size_t file; ///< 0: the spill; else the place in `sources`, from 1
    std::uint64_t offset, size;
  };
  fs::path path;
  file_descriptor fd;
  std::unique_ptr<stream_file> file;
  std::unordered_map<std::string, position> by_multihash;
  std::uint64_t held = 0;

  std::vector<std::string> sources;       ///< that have blocks
  std::string newest;                     ///< that was begun last
  std::uint64_t learnt = 0, expected = 0; ///< bytes of it
  std::size_t open = 0;                   ///< source that `source_fd` is
  file_descriptor source_fd;

  bool in_source() const { return learnt < expected; }

  result<std::size_t> read(const position& at, bytes& out) {
    if (at.file == 0)
      return read_at(fd.get(), out, at.offset, path);
    const auto& source = sources[at.file - 1];
    if (open != at.file) {
      WEIR_TRY(source_fd, open_descriptor(source, O_RDONLY | O_NOFOLLOW));
      open = at.file;
    }
    return read_at(source_fd.get(), out, at.offset, source);
  }
};

spilled_blocks::spilled_blocks(std::unique_ptr<state> s) : state_{std::move(s)} {}

spilled_blocks::~spilled_blocks() = default;

result<std::unique_ptr<spilled_blocks>> spilled_blocks::create(const fs::path& folder) {
  auto made = std::make_unique<state>();
  made->path = folder / (".weir-blocks-" + std::to_string(::getpid()));
  WEIR_TRY(made->file, stream_file::create(made->path, [](std::uint64_t, bytes_view) {}));
  auto fd = open_descriptor(made->path, O_RDONLY);
  WEIR_CHECK(remove_file(made->path)); // the descriptors keep it
  if (!fd)
    return fd.error();
  made->fd = std::move(*fd);
  return std::unique_ptr<spilled_blocks>{new spilled_blocks{std::move(made)}};
}

/// Leaves of a large file are told by `learn` after this.
status spilled_blocks::write(const cid& id, bytes_view block) {
  if (id.codec() == codec::raw && state_->in_source())
    return {};
  auto [at, fresh] = state_->by_multihash.try_emplace(std::string{as_text(id.multihash())},
                                                      state::position{0, state_->file->size(), block.size()});
  if (!fresh)
    return {};
  state_->held += block.size();
  return state_->file->append(block);
}

/// Small files are put before they are begun: their leaves are here already.
void spilled_blocks::begin(const std::string& file, const struct stat& info, std::uint64_t at) {
  state_->learnt = at;
  state_->expected = static_cast<std::uint64_t>(info.st_size);
  state_->newest = file;
}

void spilled_blocks::learn(const unixfs::child& leaf) {
  auto& s = *state_;
  const auto at = std::exchange(s.learnt, s.learnt + leaf.file_size);
  if (leaf.id.codec() != codec::raw || leaf.id.hash_code() == hash_code::identity)
    return;
  auto [place, fresh] = s.by_multihash.try_emplace(std::string{as_text(leaf.id.multihash())});
  if (!fresh)
    return;
  if (s.sources.empty() || s.sources.back() != s.newest)
    s.sources.push_back(s.newest);
  place->second = {s.sources.size(), at, leaf.file_size};
  s.held += leaf.file_size;
}

status spilled_blocks::finish() {
  return state_->file->finish();
}

std::uint64_t spilled_blocks::count() const {
  return state_->by_multihash.size();
}

std::uint64_t spilled_blocks::bytes_held() const {
  return state_->held;
}

result<std::uint64_t> spilled_blocks::measure(const cid& id) {
  auto at = state_->by_multihash.find(std::string{as_text(id.multihash())});
  if (at == state_->by_multihash.end())
    return block_not_found(id);
  return at->second.size;
}

status spilled_blocks::read(const cid& id, bytes& out) {
  auto at = state_->by_multihash.find(std::string{as_text(id.multihash())});
  if (at == state_->by_multihash.end())
    return block_not_found(id);
  out.resize(at->second.size);
  WEIR_TRY(auto n, state_->read(at->second, out));
  out.resize(n);
  auto good = verify_block(id, out);
  if (!good && at->second.file != 0)
    return changed_while_read(state_->sources[at->second.file - 1]);
  return good;
}

result<built_car> export_car(const cid& root, block_source& source, const fs::path& path,
                             const std::function<status(std::uint64_t)>& go_on) {
  commp_stream commp;
  auto written = [&]() -> result<built_car> {
    WEIR_TRY(auto file, stream_file::create(path, [&](std::uint64_t, bytes_view data) { commp.update(data); }));
    car_writer car{[&](bytes_view data) -> status {
      WEIR_CHECK(file->append(data));
      return go_on ? go_on(file->size()) : status{};
    }};
    WEIR_CHECK(write_car(root, source, car));
    WEIR_CHECK(file->finish());
    return built_car{root, car.size(), car.blocks(), commp.finish()};
  };
  auto done = written();
  if (!done)
    (void)remove_file(path);
  return done;
}

} // namespace weir
