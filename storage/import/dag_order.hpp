#pragma once
// A CAR whose bytes are those of `ipfs dag export`: depth first, each block
// once, the root first. The root is known last, so the source is read twice:
// raw leaves of large files stay where they are until they are written. All
// other blocks wait in a file without a name beside the output. Memory: 12 MiB,
// and about 100 bytes for each different block.
#include "storage/car/car_writer.hpp"
#include "storage/import/car_builder.hpp"
#include "storage/import/tree_import.hpp"

namespace weir {

/// Blocks of an import until they are read back, each checked. For one thread.
/// As `memory` of the import it learns which of them are in the source's files;
/// one that changes until then is errc::changed, with its path.
class spilled_blocks : public block_sink, public block_source, public leaf_memory {
public:
  /// In `folder`; nothing is left of it whatever happens. errc::disk_full, errc::io.
  static result<std::unique_ptr<spilled_blocks>> create(const std::filesystem::path& folder);
  ~spilled_blocks() override;
  /// After the last `put`, before the first `get`.
  status finish();
  std::uint64_t count() const;
  /// Of all blocks, wherever they are.
  std::uint64_t bytes_held() const;

  result<std::optional<unixfs::child>> recall(const std::string&, const struct stat&, std::uint64_t) override {
    return std::optional<unixfs::child>{};
  }
  void begin(const std::string& file, const struct stat& info, std::uint64_t at) override;
  void learn(const unixfs::child& leaf) override;

private:
  struct state;
  explicit spilled_blocks(std::unique_ptr<state> s);
  status write(const cid& id, bytes_view block) override;
  status read(const cid& id, bytes& out) override;
  result<std::uint64_t> measure(const cid& id) override;

  std::unique_ptr<state> state_;
};

/// The DAG below `root` into a new file, and its commP on the way. The file is
/// durable, its name is not; on an error it is removed. `go_on` is asked after
/// every block, with the bytes so far.
result<built_car> export_car(const cid& root, block_source& source, const std::filesystem::path& car,
                             const std::function<status(std::uint64_t)>& go_on = {});

} // namespace weir
