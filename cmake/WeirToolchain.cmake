# Weir needs the C++ library of GCC 16, with either compiler.

# Clang looks for that library only below /usr, so it is shown the one of the g++ on the PATH.
if(PROJECT_IS_TOP_LEVEL AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT CMAKE_CXX_FLAGS MATCHES "--gcc-install-dir")
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE _libgcc COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET _libgcc PARENT_PATH _gcc_folder)
  string(APPEND CMAKE_CXX_FLAGS " --gcc-install-dir=${_gcc_folder}")
endif()

include(CheckCXXSourceCompiles)
check_cxx_source_compiles("#include <version>\nstatic_assert(_GLIBCXX_RELEASE >= 16);\nint main() {}" WEIR_HAS_LIBSTDCXX_16)
if(NOT WEIR_HAS_LIBSTDCXX_16)
  unset(WEIR_HAS_LIBSTDCXX_16 CACHE) # check again after an upgrade
  message(FATAL_ERROR "Weir needs GCC 16 or later, or Clang with its libstdc++. See docs/reference/installation.md.")
endif()
