// Optimized code inlines these functions, so the program's only copies would otherwise be those of unoptimized code.
// See docs/decisions/0002-one-configuration.md.
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

// NOLINTBEGIN(bugprone-std-namespace-modification): they add no declaration, and libstdc++ allows them
template class std::basic_string<char>;
template class std::basic_string_view<char>;
template class std::span<const std::uint8_t>;
template class std::vector<std::uint8_t>;
template class std::vector<std::string>;
// NOLINTEND(bugprone-std-namespace-modification)
