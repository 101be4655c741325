#include "adapters/ipfs/denylist.hpp"

#include "adapters/http/url.hpp"
#include "adapters/loop/tcp_stream.hpp"
#include "messages/support/log.hpp"
#include "messages/types/text.hpp"
#include "storage/ipld/plain_codecs.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>
#include <cstring>
#include <filesystem>

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir::ipfs {

namespace {

sha256_digest multihash_rule(const cid& block, const std::string& path) {
  return sha2_256(as_bytes(base_encode(multibase::base58btc, block.multihash()) + (path.empty() ? "" : "/") + path));
}

std::string denied_path(std::string_view path) {
  return join_with(split_at(path, '/'), "/");
}

/// Hints and a comment may follow a rule. Any other word is probably the rest of a path, or a second rule.
result<std::string_view> rule_in_line(std::string_view line) {
  const auto rule = line.substr(0, line.find_first_of(" \t"));
  const auto rest = trim_spaces(line.substr(rule.size()));
  const auto next = rest.substr(0, rest.find_first_of(" \t"));
  if (!next.empty() && !next.starts_with('#') && next.find_first_of(":=") == std::string_view::npos)
    return fail(errc::invalid_argument,
                "Only hints such as reason:abuse, or a comment after #, may follow a rule. Write one rule on each "
                "line, and a space in a path as %20.",
                std::string{next});
  return rule;
}

/// Changes when the file is written or replaced. A pipe can be read only once, so it never changes.
std::string denylist_version(const std::string& file) {
  struct stat info {};
  if (::stat(file.c_str(), &info) != 0)
    return "missing";
  if (!S_ISREG(info.st_mode))
    return "pipe";
  return fmt::format("{} {} {} {}", info.st_ino, info.st_size, info.st_ctim.tv_sec, info.st_ctim.tv_nsec);
}

/// Waits for the changes of one file with inotify. The file may be a symbolic link.
class file_changes {
public:
  explicit file_changes(const std::string& file) {
    std::error_code ignored;
    file_ = std::filesystem::absolute(file, ignored);
  }

  /// Watches what the path leads to now. Sets errno if it fails.
  bool subscribe() {
    constexpr std::uint32_t of_folder = IN_CLOSE_WRITE | IN_MOVED_TO | IN_CREATE;
    std::error_code missing;
    if (auto target = std::filesystem::canonical(file_, missing); !missing)
      target_ = std::move(target);
    return events_.get() >= 0 && stop_.get() >= 0 && add(file_.parent_path(), of_folder)
           && add(target_.parent_path(), of_folder)
           && add(file_, IN_CLOSE_WRITE | IN_ATTRIB | IN_DELETE_SELF | IN_MOVE_SELF);
  }

  /// Returns false after `stop`.
  bool wait() const {
    for (;;) {
      std::array<pollfd, 2> ready{{{events_.get(), POLLIN, 0}, {stop_.get(), POLLIN, 0}}};
      if ((::poll(ready.data(), ready.size(), -1) < 0 && errno != EINTR) || ready[1].revents != 0)
        return false;
      if (read_events())
        return true;
    }
  }

  void stop() const { ::eventfd_write(stop_.get(), 1); }

private:
  bool add(const std::filesystem::path& path, std::uint32_t mask) const {
    return ::inotify_add_watch(events_.get(), path.c_str(), mask) >= 0;
  }

  /// Returns whether one of them concerns the file.
  bool read_events() const {
    std::array<char, 4096> buffer{};
    const auto size = std::max<ssize_t>(::read(events_.get(), buffer.data(), buffer.size()), 0);
    inotify_event event{};
    for (std::size_t at = 0; at < static_cast<std::size_t>(size); at += sizeof event + event.len) {
      std::memcpy(&event, &buffer.at(at), sizeof event);
      if (event.len == 0 || concerns_file(&buffer.at(at + sizeof event), event.mask))
        return true;
    }
    return false;
  }

  /// A new link is complete at once, and a new file when it is closed.
  bool concerns_file(const char* name, std::uint32_t mask) const {
    struct stat info {};
    if ((mask & IN_CREATE) == 0)
      return name == file_.filename() || name == target_.filename();
    return name == file_.filename() && ::lstat(file_.c_str(), &info) == 0
           && (S_ISLNK(info.st_mode) || info.st_nlink > 1);
  }

  std::filesystem::path file_, target_;
  loop::owned_fd events_{::inotify_init1(IN_CLOEXEC | IN_NONBLOCK)}, stop_{::eventfd(0, EFD_CLOEXEC)};
};

} // namespace

result<denylist> denylist::load(const std::string& file, const std::stop_token& stop) {
  denylist list;
  WEIR_CHECK(each_text_line(file, max_line, [&](std::string_view line, std::size_t number) {
    return stop.stop_requested() ? status{fail(errc::cancelled)} : list.add_line(line, number);
  }));
  WEIR_CHECK(list.finish());
  return list;
}

status denylist::add_line(std::string_view line, std::size_t number) {
  line = trim_spaces(line);
  may_be_in_header_ = may_be_in_header_ && number <= max_header_lines;
  if (line == "---" && std::exchange(may_be_in_header_, false)) {
    header_problem_.reset();
    return {};
  }
  if (line.empty() || line.starts_with('#'))
    return {};
  const auto rule = rule_in_line(line);
  const auto added = rule ? add_rule(*rule) : rule.error();
  if (!added && (!may_be_in_header_ || line.starts_with('/') || line.starts_with('!')))
    return header_problem_.value_or(at_line(added.error(), number, "denylist"));
  if (!added && !header_problem_)
    header_problem_ = at_line(added.error(), number, "denylist");
  return {};
}

status denylist::finish() {
  if (header_problem_)
    return *header_problem_;
  std::ranges::sort(by_multihash_);
  std::ranges::sort(by_cid_);
  return {};
}

status denylist::add_rule(std::string_view rule) {
  if (size() >= max_rules)
    return fail(errc::too_large, "The list has too many rules.", {}, std::to_string(max_rules));
  if (rule.starts_with("//"))
    return add_double_hash(rule.substr(2));
  auto rest = rule.substr(rule.starts_with("/ipfs/") ? 6 : 0);
  const auto root = cid::parse(rest.substr(0, rest.find('/')));
  rest.remove_prefix(std::min(rest.find('/'), rest.size()));
  const auto path = http::percent_decode(rest == "/*" ? "" : rest);
  if (!root || !path || (rest != "/*" && rest.ends_with('*')))
    return fail(errc::invalid_argument,
                "A rule must be a CID, /ipfs/CID, /ipfs/CID/PATH or //HASH. Names, path prefixes and exceptions are "
                "not supported.",
                std::string{rule});
  by_multihash_.push_back(multihash_rule(*root, denied_path(*path)));
  return {};
}

status denylist::add_double_hash(std::string_view text) {
  sha256_digest digest{};
  if (const auto plain = from_hex(text); plain && plain->size() == digest.size()) {
    std::ranges::copy(*plain, digest.begin());
    by_cid_.push_back(digest);
    return {};
  }
  const auto multihash = cid::parse(text); // A SHA-256 multihash in base58 reads as a CID of version 0.
  if (!multihash || multihash->version() != 0)
    return fail(errc::invalid_argument, "A double hash must be SHA-256, as hexadecimal digits or as Qm….",
                std::string{text});
  std::ranges::copy(multihash->digest(), digest.begin());
  by_multihash_.push_back(digest);
  return {};
}

bool denylist::contains(const cid& block, std::string_view path) const {
  const auto names = denied_path(path);
  if (!by_multihash_.empty() && std::ranges::binary_search(by_multihash_, multihash_rule(block, names)))
    return true;
  // These hashes cover the codec, but a peer can ask for the same bytes under another one.
  const auto is_listed = [&](std::uint64_t format) {
    return std::ranges::binary_search(by_cid_,
                                      sha2_256(as_bytes(cid::v1(format, block.multihash()).text() + "/" + names)));
  };
  constexpr std::array common{codec::dag_pb, codec::raw, codec::dag_cbor, codec::dag_json, codec::cbor, codec::json};
  return !by_cid_.empty()
         && (std::ranges::any_of(common, is_listed)
             || (std::ranges::count(common, block.codec()) == 0 && is_listed(block.codec())));
}

status watched_denylist::open(const std::string& file) {
  file_ = file;
  read_version_ = denylist_version(file);
  WEIR_TRY(auto rules, denylist::load(file));
  if (std::error_code ignored; std::filesystem::file_size(file, ignored) == 0) // as a failed download leaves it
    spdlog::warn("the denylist {} is empty, so nothing is denied", file);
  rules_ = std::make_shared<const denylist>(std::move(rules));
  return {};
}

status watched_denylist::watch() {
  if (read_version_ == "pipe")
    return {};
  const auto changes = std::make_shared<file_changes>(file_);
  if (!changes->subscribe())
    return fail(errc::io,
                "The denylist cannot be watched for changes: " + std::generic_category().message(errno)
                    + ". Its folder must be readable, and the limits in fs.inotify must not be used up.",
                file_);
  watcher_ = std::jthread{[this, changes](const std::stop_token& stop) {
    const std::stop_callback wake{stop, [&changes] { changes->stop(); }};
    do {
      changes->subscribe(); // It fails while the file is missing, and the folder then reports the new one.
      if (const auto loaded = reload(stop); !loaded && !stop.stop_requested())
        spdlog::error("cannot read the changed denylist, so its earlier rules stay: {}", to_string(loaded.error()));
    } while (changes->wait());
  }};
  return {};
}

status watched_denylist::reload(const std::stop_token& stop) {
  const auto version = denylist_version(file_);
  if (std::exchange(read_version_, version) == version)
    return {};
  if (std::error_code ignored; std::filesystem::file_size(file_, ignored) == 0) // as a failed download leaves it
    return fail(errc::malformed, "The file is empty. To remove all rules, leave a line that begins with #.", file_);
  WEIR_TRY(auto rules, denylist::load(file_, stop));
  if (denylist_version(file_) != version) // It was changed meanwhile, and the event of that reads it again.
    return {};
  spdlog::info("the denylist has changed, and has {} rules", rules.size());
  rules_ = std::make_shared<const denylist>(std::move(rules));
  return {};
}

bool watched_denylist::contains(const cid& block, std::string_view path) const {
  const auto rules = rules_.load();
  return rules && rules->contains(block, path);
}

} // namespace weir::ipfs
