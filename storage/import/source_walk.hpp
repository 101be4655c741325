#pragma once
// The way through the folders of a source, depth first and in the order of their
// names (internal to storage/import). It holds no descriptors, and a copy goes on
// by itself. Memory: the names of the folders that it is in.
#include "storage/import/tree_import.hpp"

#include <memory>

namespace weir {

class source_walk {
public:
  enum class kind { file, folder, other };

  /// At the source itself. `options` outlive it.
  source_walk(std::string source, const tree_import_options& options);

  /// Into the folder at which it is, before the first name; false for the one that is passed over. errc::io.
  result<bool> enter();
  /// To the next name. Behind the last one it is at the folder again, has left it, and says false.
  bool next();

  /// Folders that it is in.
  std::size_t depth() const { return way_.size(); }
  /// Names that it has come to.
  std::uint64_t position() const { return position_; }
  /// Of where it is, as its folder listed it.
  kind type() const { return type_; }
  /// Beginning with the source.
  const std::string& path() const { return path_; }
  /// Of such a path, what is below the source.
  std::string_view inside(std::string_view path) const { return path.substr(source_size_ + 1); }
  /// The last name of `path`, and the folder that has it.
  const char* name() const { return path_.c_str() + way_.back().path_size + 1; }
  std::string folder() const { return path_.substr(0, way_.back().path_size); }

private:
  using listing = std::vector<std::pair<std::string, kind>>;
  struct level {
    std::shared_ptr<const listing> names;
    std::size_t next = 0, path_size = 0;
  };

  const tree_import_options* options_;
  std::string path_;
  std::size_t source_size_;
  std::vector<level> way_;
  kind type_ = kind::folder;
  std::uint64_t position_ = 0;
};

} // namespace weir
