#include "actors/support/search_text.hpp"

#include "messages/types/bytes.hpp"
#include "messages/types/text.hpp"
#include "storage/datasets/index_reader.hpp"

#include <algorithm>
#include <clocale>
#include <memory>

#include <utf8proc.h>

namespace weir {

namespace search_forms {

bool is_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](unsigned char c) { return c < 0x80; });
}

std::string compose(std::string_view text, unsigned options = 0) {
  utf8proc_uint8_t* mapped = nullptr;
  const auto size = utf8proc_map(as_bytes(text).data(), static_cast<utf8proc_ssize_t>(text.size()), &mapped,
                                 static_cast<utf8proc_option_t>(options | UTF8PROC_COMPOSE | UTF8PROC_STABLE));
  const std::unique_ptr<utf8proc_uint8_t, decltype(&std::free)> owned{mapped, &std::free};
  return size < 0 ? ascii_lower(text) : std::string{mapped, mapped + size};
}

/// On a system without this locale, `?` stands for one byte.
bool matches_as_utf8(const std::string& pattern, const std::string& path) {
  static const locale_t unicode = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  const locale_t before = ::uselocale(unicode);
  const bool matches = datasets::matches_pattern(pattern, path);
  ::uselocale(before);
  return matches;
}

} // namespace search_forms

std::string fold_for_search(std::string_view text) {
  if (search_forms::is_ascii(text))
    return ascii_lower(text);
  auto folded = search_forms::compose(text, UTF8PROC_CASEFOLD);
  constexpr std::string_view dotted_i = "i\u0307"; // the folded form of Turkish U+0130, which is typed as i
  for (auto at = folded.find(dotted_i); at != std::string::npos; at = folded.find(dotted_i, at))
    folded.replace(at, dotted_i.size(), "i");
  return folded;
}

search_pattern::search_pattern(std::string_view typed)
    : composed_{search_forms::compose(typed)}, folded_{fold_for_search(typed)} {}

bool search_pattern::matches(std::string_view path) const {
  using namespace search_forms;
  const auto folded = fold_for_search(path);
  if (folded.find(folded_) != std::string::npos)
    return true;
  if (folded_.find_first_of("*?[") == std::string::npos)
    return false;
  // Folding can turn one letter into two, such as the sharp s, which `?` must still match.
  return matches_as_utf8(folded_, folded)
         || matches_as_utf8(composed_, is_ascii(path) ? std::string{path} : compose(path));
}

} // namespace weir
