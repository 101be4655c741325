#pragma once
// The settings that a node keeps in its records once it was started with them. Each has a field in `archive_options`,
// one in `archive_settings`, and a row in stored_settings.cpp, from which its flag, its help and its storing derive.
#include "actors/model/encryption/archive_records.hpp"

#include <array>

namespace weir {

struct stored_setting {
  std::string_view name, argument, help, default_text;
  std::string_view listed_after; ///< the setting before it in the help
  std::string_view subject;      ///< of the event `archive.changed`
  /// Settings of one group are committed together. A cluster refuses a field until all its members know it, so a
  /// setting of a later release needs a group of its own.
  std::string_view group;
  /// A switch gets "true" or "false".
  status (*parse)(archive_options& into, const std::string& text);
  std::string (*format)(const archive_options& given);
  void (*store)(archive_settings& into, const archive_options& given);

  bool is_given(const archive_options& given) const { return format(given) != format({}); }
};

inline constexpr std::size_t stored_setting_count = 7;
const std::array<stored_setting, stored_setting_count>& stored_settings();

} // namespace weir
