#include "node/cli/store/offline/stand_in.hpp"

#include "node/cli/store/downloads/output.hpp"
#include "storage/blocks/pack_manifest.hpp"

#include <cerrno>
#include <set>
#include <unistd.h>

namespace weir::cli {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t largest_list = 64 << 20; ///< of the CARs in a pack

/// Tables of LevelDB and CARs are never changed; of the journal only the newest file is.
bool is_for_ever(const fs::path& file, const fs::path& newest_journal) {
  const auto kind = file.extension();
  return kind == ".ldb" || kind == ".sst" || kind == ".data" || kind == ".car" || kind == ".piece" || kind == ".plain"
         || kind == ".refs" || (kind == ".journal" && file != newest_journal);
}

fs::path newest_journal_in(const fs::path& folder) {
  fs::path newest;
  std::error_code wrong;
  for (fs::directory_iterator at{folder, wrong}, end; !wrong && at != end; at.increment(wrong))
    if (at->path().extension() == ".journal")
      newest = std::max(newest, at->path());
  return newest;
}

class copying {
public:
  copying(fs::path from, fs::path to) : from_{std::move(from)}, to_{std::move(to)} {}

  status folder(const fs::path& name) {
    std::error_code wrong;
    fs::create_directories(to_ / name, wrong);
    const auto newest = newest_journal_in(from_ / name);
    for (fs::directory_iterator at{from_ / name, wrong}, end; !wrong && at != end; at.increment(wrong)) {
      const auto inside = name / at->path().filename();
      if (at->is_directory(wrong))
        WEIR_CHECK(folder(inside));
      else if (is_for_ever(at->path(), newest))
        fs::create_symlink(at->path(), to_ / inside, wrong);
      else
        fs::copy_file(at->path(), to_ / inside, wrong);
      if (at->path().extension() == ".pack")
        note_growing(at->path());
      if (wrong)
        break;
    }
    return wrong ? status{os_error(wrong.value(), "This part of the data folder cannot be read", from_ / name)}
                 : status{};
  }

  /// A pack that was growing may have an end that has to be cut off.
  status copy_growing() {
    std::error_code wrong;
    for (const auto& file : growing_) {
      const auto name = (fs::path{"blocks"} / file).lexically_normal();
      fs::remove(to_ / name, wrong);
      fs::copy_file(from_ / name, to_ / name, wrong);
      if (wrong && wrong.value() != ENOENT)
        return os_error(wrong.value(), "This pack cannot be copied", from_ / name);
    }
    return {};
  }

private:
  void note_growing(const fs::path& list) {
    auto text = read_small_file(list, largest_list);
    auto pack = text ? decode_pack_manifest(*text) : result<pack_manifest>{text.error()};
    if (pack && pack->growing && pack->file.is_relative())
      growing_.insert(pack->file);
  }

  fs::path from_, to_;
  std::set<fs::path> growing_;
};

} // namespace

bool stand_in::is_needed(const fs::path& root) {
  return ::access(root.c_str(), W_OK) != 0 && (errno == EROFS || errno == EACCES);
}

result<std::unique_ptr<stand_in>> stand_in::of(const fs::path& root) {
  WEIR_TRY(auto below, waiting_folder("-"));
  auto name = (below / "weir-stand-in-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr)
    return os_error(errno, "A temporary folder cannot be created (check TMPDIR)", below);
  std::unique_ptr<stand_in> made{new stand_in{name}};
  copying all{fs::absolute(root), made->path_};
  for (const char* part : {"records", "blocks", "pieces"})
    WEIR_CHECK(all.folder(part));
  WEIR_CHECK(all.copy_growing());
  std::error_code wrong;
  fs::copy_file(root / "version", made->path_ / "version", wrong);
  return made;
}

stand_in::~stand_in() {
  std::error_code ignored;
  fs::remove_all(path_, ignored);
}

} // namespace weir::cli
