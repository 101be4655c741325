#include "node/cli/store/add_preserved.hpp"

#include "node/cli/store/downloads/output.hpp"
#include "node/cli/store/offline/import_options.hpp"
#include "storage/import/dag_order.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>
#include <unistd.h>

namespace weir::cli {

namespace {

/// The CAR of a DAG, made while it is read.
class car_of_dag {
public:
  car_of_dag(const cid& root, block_source& blocks) : blocks_{blocks}, walk_{root} { begun_ = car_.start({root}); }

  /// 0 at the end.
  result<std::size_t> read(std::span<std::uint8_t> into) {
    WEIR_CHECK(begun_);
    while (at_ == part_.size()) {
      const auto* id = walk_.next();
      if (id == nullptr)
        return std::size_t{0};
      WEIR_CHECK(put_next(*id));
    }
    const auto size = std::min(into.size(), part_.size() - at_);
    std::copy_n(part_.begin() + static_cast<std::ptrdiff_t>(at_), size, into.begin());
    at_ += size;
    return size;
  }

private:
  status put_next(const cid& id) {
    part_.clear();
    at_ = 0;
    WEIR_CHECK(blocks_.get(id, block_));
    WEIR_CHECK(car_.append(id, block_));
    std::vector<cid> links;
    WEIR_CHECK(links_of(id, block_, links));
    return walk_.opened(std::move(links));
  }

  block_source& blocks_;
  dag_walk walk_;
  bytes part_, block_;
  std::size_t at_ = 0; ///< in `part_`
  car_writer car_{[this](bytes_view data) {
    part_.insert(part_.end(), data.begin(), data.end());
    return status{};
  }};
  status begun_;
};

} // namespace

bool is_preserved(const parsed& given) {
  return given.has("preserve-mode") || given.has("preserve-mtime")
         || given.get("profile", "unixfs-v1-2025") != "unixfs-v1-2025";
}

status send_preserved(context& c, progress& bar, const std::string& path, const std::string& upload,
                      const ignore_rules& excluded) {
  WEIR_TRY(auto options, import_options_of(c.given()));
  options.hidden = true;
  options.excluded = excluded;
  options.go_on = [&](const import_progress& p) {
    bar.update(p.bytes);
    return status{};
  };
  WEIR_TRY(auto folder, waiting_folder("-"));
  WEIR_TRY(auto blocks, spilled_blocks::create(folder));
  WEIR_TRY(auto made,
           path == "-" ? import_stream(STDIN_FILENO, *blocks, options) : import_tree(path, *blocks, options));
  WEIR_CHECK(blocks->finish());
  bar.start("sending", blocks->bytes_held());
  car_of_dag car{made.id, *blocks};
  std::uint64_t done = 0;
  auto sent = c.node().put(upload + "/car", std::nullopt, [&](std::span<std::uint8_t> into) -> result<std::size_t> {
    WEIR_TRY(auto size, car.read(into));
    bar.update(done += size);
    return size;
  });
  return sent ? status{} : status{sent.error()};
}

} // namespace weir::cli
