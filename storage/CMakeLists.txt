# The library of bytes at rest: no actors, no network.
# Each kernel is compiled for its own processor, in its own file, so that no
# newer instruction leaks into code that everybody runs. (g++ 12 calls its own
# AVX-512 header uninitialised.)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  set_source_files_properties(commp/kernel_sha_ni.cpp PROPERTIES COMPILE_OPTIONS "-O3;-msse4.1;-msha")
  set_source_files_properties(commp/kernel_sha_ni_avx.cpp PROPERTIES COMPILE_OPTIONS "-O3;-mavx;-msha")
  set_source_files_properties(commp/kernel_sha_ni_avx512.cpp PROPERTIES COMPILE_OPTIONS "-O3;-mavx512f;-mavx512vl;-msha")
  set_source_files_properties(commp/kernel_avx2.cpp PROPERTIES COMPILE_OPTIONS
    "-O3;-mavx2;$<$<CXX_COMPILER_ID:GNU>:-fschedule-insns;-fsched-pressure>")
  set_source_files_properties(commp/kernel_avx512.cpp PROPERTIES COMPILE_OPTIONS
    "-O3;-mavx512f;-mavx512bw;-Wno-uninitialized;$<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>")
else()
  set_source_files_properties(commp/kernel_sha_ni.cpp commp/kernel_sha_ni_avx.cpp commp/kernel_sha_ni_avx512.cpp
    commp/kernel_avx2.cpp commp/kernel_avx512.cpp PROPERTIES HEADER_FILE_ONLY TRUE)
endif()
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  set_source_files_properties(commp/kernel_armv8.cpp PROPERTIES COMPILE_OPTIONS "-O3;-march=armv8-a+crypto")
endif()
set_source_files_properties(commp/kernel_portable.cpp commp/fr32.cpp PROPERTIES COMPILE_OPTIONS "-O3")
file(GLOB _kernels CONFIGURE_DEPENDS commp/kernel_*.cpp)
set_source_files_properties(${_kernels} commp/fr32.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON) # other flags, another header
weir_library(weir_storage BATCH 32 FOLDERS . LIBS weir_types leveldb::leveldb OpenSSL::Crypto PkgConfig::WEIR_B2 PkgConfig::WEIR_SECP256K1 nettle -l:libzstd.so.1 pthread)
get_target_property(_kind weir_storage TYPE)
if(NOT _kind STREQUAL "INTERFACE_LIBRARY")
  target_compile_options(weir_storage PRIVATE $<$<CONFIG:Release>:-O2>)
  weir_precompile(weir_storage support/pch.hpp)
endif()
# Debian 12 has BLAKE3's official C code only as sources, inside the package of its Rust crate.
file(GLOB _blake3_folders /usr/share/cargo/registry/blake3-*/c)
find_path(BLAKE3_SOURCE_DIR blake3_portable.c PATHS ${_blake3_folders} REQUIRED)
set(_blake3 blake3.c blake3_dispatch.c blake3_portable.c)
list(TRANSFORM _blake3 PREPEND "${BLAKE3_SOURCE_DIR}/")
set_source_files_properties(${_blake3} PROPERTIES SKIP_PRECOMPILE_HEADERS ON
  COMPILE_DEFINITIONS "BLAKE3_NO_SSE2;BLAKE3_NO_SSE41;BLAKE3_NO_AVX2;BLAKE3_NO_AVX512;BLAKE3_USE_NEON=0")
target_sources(weir_storage PRIVATE ${_blake3})
target_include_directories(weir_storage SYSTEM PRIVATE "${BLAKE3_SOURCE_DIR}" "${PROTOZERO_INCLUDE_DIR}")
# The word list of BIP-39 (filecoin/bip39_english.txt, as the BIP publishes it) becomes string literals.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS filecoin/bip39_english.txt)
file(STRINGS filecoin/bip39_english.txt _words)
list(TRANSFORM _words REPLACE "(.+)" "\"\\1\",")
list(JOIN _words "\n" _words)
file(CONFIGURE OUTPUT "${CMAKE_CURRENT_BINARY_DIR}/bip39_words.cpp" CONTENT "#include <string_view>
namespace weir::filecoin {
extern const std::string_view bip39_words[2048];
const std::string_view bip39_words[2048] = {
${_words}};
}
" @ONLY)
set_source_files_properties("${CMAKE_CURRENT_BINARY_DIR}/bip39_words.cpp" PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
target_sources(weir_storage PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/bip39_words.cpp")
# Each vault gets a copy of rescue.py.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/docs/examples/rescue.py")
file(READ "${PROJECT_SOURCE_DIR}/docs/examples/rescue.py" _rescue_script)
file(CONFIGURE OUTPUT "${CMAKE_CURRENT_BINARY_DIR}/rescue_script.cpp" CONTENT [=[#include <string_view>
namespace weir::vaults {
extern const std::string_view rescue_script;
const std::string_view rescue_script = R"rescue(@_rescue_script@)rescue";
}
]=] @ONLY)
set_source_files_properties("${CMAKE_CURRENT_BINARY_DIR}/rescue_script.cpp" PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
target_sources(weir_storage PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/rescue_script.cpp")
# The crash points of all domains become one list, so that adding one rebuilds only this file.
file(GLOB_RECURSE _crash_files CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/storage/crash_points.txt"
  "${PROJECT_SOURCE_DIR}/actors/crash_points.txt" "${PROJECT_SOURCE_DIR}/node/crash_points.txt")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${_crash_files})
set(_crash_names)
foreach(path ${_crash_files})
  file(READ "${path}" text)
  string(REGEX MATCHALL "\n[a-z_.]+" names "${text}")
  list(TRANSFORM names REPLACE "\n(.+)" "\"\\1\",\n")
  string(APPEND _crash_names ${names})
endforeach()
file(CONFIGURE OUTPUT "${CMAKE_CURRENT_BINARY_DIR}/crash_names.cpp" CONTENT "#include \"storage/support/crash_point.hpp\"
std::span<const std::string_view> weir::crash_point_names() {
static constexpr std::string_view names[] = {
${_crash_names}};
return names;
}
" @ONLY)
set_source_files_properties("${CMAKE_CURRENT_BINARY_DIR}/crash_names.cpp" PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
target_sources(weir_storage PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/crash_names.cpp")
