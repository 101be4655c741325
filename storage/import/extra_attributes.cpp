#include "storage/import/extra_attributes.hpp"

#include "messages/types/base64.hpp"
#include "storage/support/file.hpp"

#include <charconv>
#include <set>
#include <tuple>

#include <fcntl.h>
#include <linux/limits.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace weir {

namespace attribute_text {

template <class Number>
bool parse_number(std::string_view text, Number& out) {
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), out);
  return code == std::errc{} && end == text.data() + text.size();
}

/// Removes the text up to the next separator, and returns it.
std::string_view take_until(std::string_view& text, char separator) {
  const auto word = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), word.size() + 1));
  return word;
}

bool parse_xattr(std::string_view text, extra_attributes& out) {
  const auto name = base64_decode(take_until(text, ':'));
  const auto value = base64_decode(text);
  return name && value && !name->empty() && as_text(*name).find('\0') == std::string_view::npos
         && out.xattrs.emplace(as_text(*name), as_text(*value)).second;
}

bool parse_word(char kind, std::string_view rest, extra_attributes& out) {
  switch (kind) {
  case 'u': // chown takes the highest number as "unchanged"
    return parse_number(rest, out.uid.emplace()) && out.uid != UINT32_MAX;
  case 'g':
    return parse_number(rest, out.gid.emplace()) && out.gid != UINT32_MAX;
  case 'i':
    return parse_number(rest, out.inode.emplace());
  case 'v':
    return parse_number(rest, out.volume.emplace());
  case 's':
    out.is_sparse = true;
    return rest.empty();
  case 'm':
    return parse_number(rest, out.top.mode.emplace()) && *out.top.mode <= 07777;
  case 't': {
    auto& time = out.top.mtime.emplace();
    return parse_number(take_until(rest, ':'), time.seconds) && parse_number(rest, time.nanoseconds)
           && time.nanoseconds < 1'000'000'000;
  }
  case 'x':
    return parse_xattr(rest, out);
  default:
    return true;
  }
}

/// A compressed file also has fewer blocks than bytes, so the file system is asked.
bool has_hole(const std::string& path, const struct stat& about) {
  if (!S_ISREG(about.st_mode) || about.st_blocks * 512 >= about.st_size)
    return false;
  const auto file = open_descriptor(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  const auto hole = file ? ::lseek(file->get(), 0, SEEK_HOLE) : -1;
  return hole >= 0 && hole < about.st_size;
}

/// Sorted, so that the same ones fit in each run, and ACLs come before `user.` attributes.
std::set<std::string> xattr_names(const std::string& path, found_attributes& found) {
  std::string list;
  auto size = ::llistxattr(path.c_str(), nullptr, 0);
  if (size > 0) {
    list.resize(XATTR_LIST_MAX);
    size = ::llistxattr(path.c_str(), list.data(), list.size());
  }
  if (size < 0 && errno != ENOTSUP && errno != ENOENT)
    found.dropped.emplace_back("*");
  std::set<std::string> names;
  for (std::string_view rest{list.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))}; !rest.empty();)
    names.emplace(take_until(rest, '\0'));
  return names;
}

found_attributes read(const std::string& path, const struct stat& about, const unixfs::attributes& top,
                      std::optional<std::uint32_t> volume = {}) {
  extra_attributes made{.uid = about.st_uid, .gid = about.st_gid, .is_sparse = has_hole(path, about), .top = top};
  if (!S_ISDIR(about.st_mode) && about.st_nlink > 1)
    std::tie(made.inode, made.volume) = std::tie(about.st_ino, volume);
  found_attributes found;
  for (const auto& name : xattr_names(path, found)) {
    auto& value = made.xattrs[name];
    value.resize(max_extra_attributes_size);
    const auto size = ::lgetxattr(path.c_str(), name.c_str(), value.data(), value.size());
    value.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    if (size < 0 || made.text().size() > max_extra_attributes_size) {
      made.xattrs.erase(name);
      found.dropped.push_back(name);
    }
  }
  found.text = made.text();
  found.has_xattrs = !made.xattrs.empty();
  return found;
}

} // namespace attribute_text

std::string extra_attributes::text() const {
  std::string out;
  const auto add = [&out](const char* kind, const auto& number) {
    if (number)
      out.append(kind).append(std::to_string(*number));
  };
  add(" u", uid);
  add(" g", gid);
  add(" i", inode);
  add(" v", volume);
  add(" m", top.mode);
  if (top.mtime)
    out += " t" + std::to_string(top.mtime->seconds) + ":" + std::to_string(top.mtime->nanoseconds);
  if (is_sparse)
    out += " s";
  for (const auto& [name, value] : xattrs)
    out.append(" x").append(base64_encode(as_bytes(name))).append(":").append(base64_encode(as_bytes(value)));
  return out.erase(0, 1);
}

result<extra_attributes> extra_attributes::parse(std::string_view text) {
  extra_attributes made;
  while (!text.empty())
    if (const auto word = attribute_text::take_until(text, ' ');
        word.empty() || !attribute_text::parse_word(word[0], word.substr(1), made))
      return fail(errc::invalid_argument, "The recorded attributes are malformed.");
  return made;
}

found_attributes read_extra_attributes(const std::string& path, const struct stat& about,
                                       std::optional<std::uint32_t> volume) {
  return attribute_text::read(path, about, {}, volume);
}

found_attributes read_top_attributes(const std::string& folder) {
  const auto path = folder + "/.";
  struct stat about {};
  if (::lstat(path.c_str(), &about) != 0)
    return {};
  const unixfs::timestamp time{about.st_mtim.tv_sec, static_cast<std::uint32_t>(about.st_mtim.tv_nsec)};
  return attribute_text::read(path, about, {about.st_mode & 07777, time});
}

} // namespace weir
