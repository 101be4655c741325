#include "node/cli/store/downloads/local_names.hpp"

#include "actors/support/search_text.hpp"
#include "messages/types/text.hpp"
#include "node/cli/store/downloads/disk_probe.hpp"
#include "storage/hash/digest.hpp"

#include <algorithm>
#include <array>

namespace weir::cli {

namespace name_spellings {

/// eCryptfs has the shortest limit of the common file systems.
constexpr std::size_t max_portable_size = 143;
constexpr std::size_t max_stem_size = 100, max_extension_size = 12;

std::string joined(const std::string& parent, const std::string& name) {
  return parent.empty() ? name : parent + "/" + name;
}

std::string last_name(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

bool is_special(unsigned char c) {
  return c < 0x20 || c == 0x7f || std::string_view{"\"*:<>?\\|"}.find(static_cast<char>(c)) != std::string_view::npos;
}

bool is_beyond_ascii(unsigned char c) {
  return c >= 0x80;
}

/// Windows keeps these for devices, with any extension.
bool is_device_name(const std::string& name) {
  const auto stem = ascii_lower(name.substr(0, std::min<std::size_t>(name.find('.'), 5)));
  return stem == "con" || stem == "prn" || stem == "aux" || stem == "nul"
         || (stem.size() == 4 && (stem.starts_with("com") || stem.starts_with("lpt")) && is_decimal(stem.substr(3)));
}

bool has_odd_end(const std::string& name) {
  return name.ends_with('.') || name.ends_with(' ');
}

/// Writes each byte that a disk may refuse as a percent sign and two hexadecimal digits.
std::string escaped(const std::string& name, bool only_ascii) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string text;
  for (std::size_t i = 0; i < name.size(); ++i) {
    const auto c = static_cast<unsigned char>(name[i]);
    if (is_special(c) || (only_ascii && is_beyond_ascii(c)) || (i + 1 == name.size() && has_odd_end(name))
        || (i == 0 && is_device_name(name)))
      text += {'%', digits[c >> 4U], digits[c & 15U]};
    else
      text += name[i];
  }
  return text;
}

/// Puts a checksum of the stored path before the extension, so that the name is the same in every download.
std::string with_checksum(const std::string& name, const std::string& stored, std::size_t max_size) {
  auto dot = name.rfind('.');
  if (dot == 0 || dot == std::string::npos || name.size() - dot > max_extension_size)
    dot = name.size();
  const auto digest = sha2_256(as_bytes(stored));
  return name.substr(0, std::min(dot, max_size)) + "~" + to_hex(bytes_view{digest}.first(3)) + name.substr(dot);
}

/// The most readable comes first.
std::array<std::string, 3> other_spellings(const std::string& name, const std::string& stored) {
  const auto readable = escaped(name, !is_utf8(name));
  return {readable, with_checksum(readable, stored, SIZE_MAX),
          with_checksum(escaped(name, true), stored, max_stem_size)};
}

/// Equal for any two names that a disk may take for one.
std::string folded(const std::string& name) {
  return fold_for_search(std::string_view{name}.substr(0, name.find_last_not_of(". ") + 1));
}

bool folds_names(const std::filesystem::path& folder) {
  return is_same_name(folder, "a", "A") == true || is_same_name(folder, "a", "a.") == true
         || is_same_name(folder, "\u00e9", "e\u0301") == true;
}

} // namespace name_spellings

bool is_portable_name(const std::string& name) {
  using namespace name_spellings;
  return name.size() <= max_portable_size && std::ranges::none_of(name, is_special) && !has_odd_end(name)
         && !is_device_name(name) && is_utf8(name);
}

local_names::local_names(std::filesystem::path top, bool renames, listener on_change)
    : top_{std::move(top)}, renames_{renames}, on_change_{std::move(on_change)},
      can_collide_{renames || name_spellings::folds_names(top_)} {}

result<std::string> local_names::choose(const std::string& parent, const std::string& stored, bool is_folder) {
  const auto name = name_spellings::last_name(stored);
  auto chosen = claim(parent, name, stored, is_folder);
  if (!chosen && renames_)
    for (const auto& other : name_spellings::other_spellings(name, stored))
      if (auto claimed = other == name ? chosen : claim(parent, other, stored, is_folder))
        return claimed;
  has_refused_ = has_refused_ || !chosen;
  return chosen;
}

result<std::string> local_names::claim(const std::string& parent, const std::string& name, const std::string& stored,
                                       bool is_folder) {
  using namespace name_spellings;
  const bool is_doubtful = !is_portable_name(name) || (renames_ && std::ranges::any_of(name, is_beyond_ascii));
  if (is_doubtful && refuses_name(top_ / parent, name))
    return fail(errc::invalid_path, "The disk does not take the name '" + name + "'.");
  if (!can_collide_)
    return joined(parent, name);
  auto& rivals = taken_[joined(parent, folded(name))];
  if (const auto own = std::ranges::find(rivals, stored, &taken_name::stored); own != rivals.end())
    return joined(parent, own->name);
  const auto rival = std::ranges::find_if(rivals, [&](const taken_name& other) {
    return other.name == name || is_same_name(top_ / parent, other.name, name).value_or(true);
  });
  if (rival != rivals.end() && (renames_ || !is_folder || !rival->is_folder))
    return fail(errc::invalid_path, "The disk takes '" + name + "' for the same name as " + rival->stored + ".");
  const auto chosen = rival != rivals.end() ? rival->name : name;
  rivals.push_back({stored, chosen, is_folder});
  if (chosen != last_name(stored))
    on_change_(stored, joined(parent, chosen));
  return joined(parent, chosen);
}

} // namespace weir::cli
