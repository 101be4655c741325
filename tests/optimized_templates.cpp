// Tests are compiled without optimization, and the linker keeps the first copy of a template's function for the whole
// program, the libraries under test included. This file is optimized and linked first, so its copies are the ones kept.
#include <cstdint>
#include <random>
#include <string>
#include <vector>

// NOLINTBEGIN(bugprone-std-namespace-modification): instantiations, which change no behaviour
template class std::basic_string<char>;
template class std::vector<std::uint8_t>;
template class std::mersenne_twister_engine<std::uint_fast64_t, 64, 312, 156, 31, 0xb5026f5aa96619e9, 29,
                                            0x5555555555555555, 17, 0x71d67fffeda60000, 37, 0xfff7eee000000000, 43,
                                            6364136223846793005>; // mt19937_64
// NOLINTEND(bugprone-std-namespace-modification)

// Conversions between text and bytes.
using byte_vector = std::vector<std::uint8_t>;
template std::string::basic_string(byte_vector::iterator, byte_vector::iterator, const std::allocator<char>&);
template std::string::basic_string(byte_vector::const_iterator, byte_vector::const_iterator,
                                   const std::allocator<char>&);
template byte_vector::vector(std::string::iterator, std::string::iterator, const std::allocator<std::uint8_t>&);
template byte_vector::vector(std::string::const_iterator, std::string::const_iterator,
                             const std::allocator<std::uint8_t>&);
