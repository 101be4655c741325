#pragma once
// How a vault in a bucket is reached.
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

namespace weir::vaults {

/// It has no secret, because it is stored in the records and so in every catalog.
struct bucket_endpoint {
  std::string url{}, region{};
  std::string credentials_file{}, profile{}; ///< an absolute path on the node's machine, and a section of that file

  bool operator==(const bucket_endpoint&) const = default;
  bool is_set() const { return *this != bucket_endpoint{}; }

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("url", s.url);
    v("region", s.region);
    v("credentialsFile", s.credentials_file);
    v("profile", s.profile);
  }
};

/// Whether a store also has the files that were deleted or overwritten.
enum class earlier_versions : std::uint8_t {
  ignored,
  if_listed, ///< only the current files count if the server or the key cannot list versions
  required,
};

struct bucket_access {
  std::string place;          ///< s3://BUCKET/PREFIX
  bucket_endpoint endpoint{}; ///< without a URL, [dataset_s3] supplies what it lacks
  earlier_versions versions = earlier_versions::ignored;
  /// Gets the size of each slice that is sent, and returns how long that waits. May be null.
  std::function<std::chrono::milliseconds(std::size_t)> pace{};
};

} // namespace weir::vaults
