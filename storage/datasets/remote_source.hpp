#pragma once
// A source that is not a local folder, such as an S3 prefix, and the walk over it.

#include "storage/datasets/file_list.hpp"

#include <functional>

namespace weir::datasets {

inline bool is_remote_source(std::string_view path) {
  return path.starts_with("s3://");
}

struct remote_item {
  std::string name;
  bool is_folder = false;
  std::uint64_t size = 0;
  std::int64_t mtime = 0, version = 0; ///< `version` changes with the content
};

/// For one thread at a time. Its calls block.
class remote_source {
public:
  virtual ~remote_source() = default;
  /// Visits what is directly in `folder`, in any order.
  virtual status list(const std::string& folder, const std::function<status(remote_item)>& visit) = 0;
  /// Passes on the part that `entry` names. errc::changed unless the object has the version `entry.ctime`; 0 accepts
  /// any.
  virtual status read(const list_entry& entry, const std::function<status(bytes_view)>& sink) = 0;

  /// Is called while a request waits to be retried. Its error ends the request. May be null.
  std::function<status()> check_cancelled;
};

/// Lists a remote source as `folder_walk` lists a folder. Memory: the items of the folders on the current path.
class remote_walk {
public:
  /// Begins at the path `from`, or at the first one after it.
  remote_walk(std::shared_ptr<remote_source> source, std::string from)
      : source_{std::move(source)}, from_{std::move(from)} {}

  void exclude(path_exclusion is_excluded) { is_excluded_ = std::move(is_excluded); }
  /// `check` is called during long listings.
  result<std::optional<list_entry>> next(const std::function<status()>& check);
  const std::string& path() const { return path_; }

private:
  struct level {
    std::size_t path_size = 0;
    std::vector<remote_item> items{};
    std::size_t next = 0;
  };

  status enter(const std::function<status()>& check);
  status check_name(const level& here) const;

  std::shared_ptr<remote_source> source_;
  std::string from_, path_;
  std::vector<level> levels_;
  path_exclusion is_excluded_{};
  bool started_ = false;
};

} // namespace weir::datasets
