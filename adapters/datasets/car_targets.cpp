#include "adapters/datasets/car_targets.hpp"

#include "adapters/kubo/kubo_client.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::datasets {

namespace {

constexpr std::chrono::minutes ipfs_timeout{5};

status copy_car_bytes(web& net, const file_prefix& car, const std::filesystem::path& to) {
  WEIR_TRY(const auto in, open_descriptor(car.path, O_RDONLY));
  WEIR_TRY(const auto out, open_descriptor(to, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW));
  bytes buffer(4 << 20);
  for (std::uint64_t at = 0; at < car.size;) {
    const auto part = std::span{buffer}.first(std::min<std::uint64_t>(buffer.size(), car.size - at));
    WEIR_TRY(const auto got, read_at(in.get(), part, at, car.path));
    if (got == 0 || net.cancelled())
      return got == 0 ? fail(errc::corrupt, "The CAR's file is truncated.", car.path) : fail(errc::cancelled);
    WEIR_CHECK(write_all(out.get(), part.first(got), to));
    at += got;
  }
  return sync_file(out.get(), to);
}

status import_car_at_ipfs(clients::blocking_kubo_client& kubo, const file_prefix& car) {
  WEIR_TRY(const auto in, open_descriptor(car.path, O_RDONLY));
  std::uint64_t sent = 0;
  const auto feed = clients::blocking_feed([&](std::span<std::uint8_t> into) -> result<std::size_t> {
    const auto part = into.first(std::min<std::uint64_t>(into.size(), car.size - sent));
    WEIR_TRY(const auto got, read_at(in.get(), part, sent, car.path));
    if (got == 0 && sent < car.size)
      return fail(errc::corrupt, "The CAR's file is truncated.", car.path);
    sent += got;
    return got;
  });
  return kubo.read_lines({.name = "dag/import", .arguments = {{"pin-roots", "false"}}, .car = feed});
}

} // namespace

status copy_car(web& net, const file_prefix& car, const std::filesystem::path& to) {
  std::error_code ignored; // opening the file reports it
  std::filesystem::create_directories(to.parent_path(), ignored);
  const auto unfinished = to.string() + ".part";
  if (auto copied = copy_car_bytes(net, car, unfinished); !copied) {
    (void)remove_file(unfinished);
    return copied;
  }
  WEIR_CHECK(rename_file(unfinished, to));
  return sync_folder(to.parent_path());
}

status pin_at_ipfs(web& net, const std::string& url, const clients::credentials& who,
                   const std::vector<file_prefix>& cars, const cid& root, const cid& previous) {
  const auto client = net.client();
  clients::blocking_kubo_client kubo{*client, {.url = url, .who = who, .quiet = ipfs_timeout}};
  status done;
  for (auto car = cars.begin(); done && car != cars.end(); ++car)
    done = import_car_at_ipfs(kubo, *car);
  if (done && !root.empty())
    done = kubo.pin({.root = root, .timeout = ipfs_timeout, .offline = true});
  if (!done) // without the error's value, which can be a URL with a token
    return fail(done.error().code, "The node at ipfs_api did not take the index: " + done.error().message);
  if (!previous.empty())
    (void)kubo.unpin(previous);
  return {};
}

} // namespace weir::datasets
