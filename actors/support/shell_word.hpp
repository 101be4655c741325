#pragma once
#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

namespace weir {

/// Quotes the word if a shell would not pass it on as it is.
inline std::string shell_word(const std::string& word) {
  const auto is_plain = [](unsigned char x) {
    return std::isalnum(x) != 0 || x > 127
           || std::string_view{"/._-@:+,="}.find(static_cast<char>(x)) != std::string::npos;
  };
  if (std::ranges::all_of(word, is_plain))
    return word;
  std::string quoted = "'";
  for (const char x : word)
    quoted += x == '\'' ? std::string{"'\\''"} : std::string{x};
  return quoted + "'";
}

} // namespace weir
