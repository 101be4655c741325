#include "adapters/datasets/car_targets.hpp"

#include "storage/support/file.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::datasets {

namespace {

constexpr std::string_view ipfs_service = "The node at ipfs_api";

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

status import_car_at_ipfs(http::blocking_client& client, const std::string& url, const file_prefix& car) {
  WEIR_TRY(const auto in, open_descriptor(car.path, O_RDONLY));
  const auto boundary = make_uuid();
  const auto head = "--" + boundary + "\r\nContent-Disposition: form-data; name=\"file\"; filename=\"index.car\"\r\n"
                    + "Content-Type: application/octet-stream\r\n\r\n";
  const auto tail = "\r\n--" + boundary + "--\r\n";
  std::uint64_t sent = 0;
  const auto read = [&](std::span<std::uint8_t> into) {
    std::size_t size = 0;
    if (const auto end = head.size() + car.size; sent >= head.size() && sent < end) {
      const auto part = into.first(std::min<std::uint64_t>(into.size(), end - sent));
      size = read_at(in.get(), part, sent - head.size(), car.path).value_or(0);
      if (size == 0)
        return http::upload_step::failed();
    } else {
      size = (sent < end ? head : tail)
                 .copy(reinterpret_cast<char*>(into.data()), into.size(), sent < end ? sent : sent - end);
    }
    sent += size;
    return size == 0 ? http::upload_step::end() : http::upload_step::bytes(size);
  };
  WEIR_CHECK(fetch_body(client, ipfs_service,
                        {.verb = "POST",
                         .url = url + "/api/v0/dag/import?pin-roots=false",
                         .fields = {{"Content-Type", "multipart/form-data; boundary=" + boundary}},
                         .source = http::upload{read, head.size() + car.size + tail.size()}}));
  return {};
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

status pin_at_ipfs(web& net, const std::string& url, const std::vector<file_prefix>& cars, const cid& root,
                   const cid& previous) {
  const auto client = net.client();
  for (const auto& car : cars)
    WEIR_CHECK(import_car_at_ipfs(*client, url, car));
  if (!root.empty())
    WEIR_CHECK(fetch_json(*client, ipfs_service,
                          {.verb = "POST",
                           .url = url + "/api/v0/pin/add?offline=true&arg=" + root.text(),
                           .stall_timeout = std::chrono::minutes{5}}));
  if (!previous.empty()) // its operator may have unpinned it already
    (void)fetch_body(*client, ipfs_service, {.verb = "POST", .url = url + "/api/v0/pin/rm?arg=" + previous.text()});
  return {};
}

} // namespace weir::datasets
