# Flags that every target of Weir is built with.
#
# One configuration (release) serves ./dev run and ./dev test, so that a
# newcomer's two cores build everything once. The actor, adapter and node code
# of hot_sources.txt is compiled at -O1: it is message passing, and -O2 costs a third more compile
# time for nothing that can be measured. Hotter code (storage/) asks for -O2 or
# -O3 in its own CMakeLists. No debug information: it saves a third again;
# the dev preset has it.
option(WEIR_FUZZ "build the fuzzers of tests/fuzz with libFuzzer" OFF)
set(WEIR_SANITIZE "" CACHE STRING "value of -fsanitize, empty for none")

add_compile_definitions(CAF_ENABLE_TYPE_ID_CHECKS)
# libstdc++ checks preconditions in unoptimized code, and CAF 0.17.6 breaks one: it dereferences a null shared_ptr when it
# spawns an actor without arguments.
add_compile_definitions(_GLIBCXX_NO_ASSERTIONS)
# Otherwise a libstdc++ that was built for an old glibc times the waits of condition variables by the wall clock, and a
# clock that is set back would prolong them by as much.
add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  # As on x86-64, where all tests run, `char` is signed and a product is rounded before it is added.
  add_compile_options("$<$<COMPILE_LANGUAGE:C,CXX>:-fsigned-char;-ffp-contract=off>")
  # Many NAS have a Cortex-A53. Unlike Debian's GCC, Clang does not ask the linker to avoid its erratum.
  add_link_options(LINKER:--fix-cortex-a53-843419)
endif()
if(NOT PROJECT_IS_TOP_LEVEL) # the including project chooses warnings, linker and build type
  return()
endif()

set(CMAKE_CXX_FLAGS_RELEASE "-O1")
set(CMAKE_C_FLAGS_RELEASE "-O2")
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g1")
if(WEIR_FUZZ) # optimised: executions are what counts; every file tells libFuzzer where it has been
  set(CMAKE_CXX_FLAGS_DEBUG "-O1 -g1")
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

# Warnings are errors only on the tested toolchains: Clang 22 or GCC 16 with the libraries of Debian 12. A newer
# compiler or library must not fail a user's build.
cmake_host_system_information(RESULT _system QUERY DISTRIB_VERSION_CODENAME)
set(_is_tested OFF)
if("${_system} ${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^bookworm (Clang 22|GNU 16)\\.")
  set(_is_tested ON)
endif()
option(WEIR_WERROR "treat warnings as errors" ${_is_tested})
add_compile_options(
  $<$<COMPILE_LANGUAGE:CXX>:-Wall> $<$<COMPILE_LANGUAGE:CXX>:-Wextra>
  $<$<AND:$<COMPILE_LANGUAGE:CXX>,$<BOOL:${WEIR_WERROR}>>:-Werror>
  $<$<COMPILE_LANGUAGE:CXX>:-Wno-missing-field-initializers>)
if(WEIR_FUZZ) # the release build enforces the warnings
  add_compile_options(-w)
endif()
# A capture can be there only to keep an object alive.
add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,Clang>:-Wno-unused-lambda-capture>)
add_link_options(-fuse-ld=lld)

# Cold code (all that hot_sources.txt leaves out) shares the precompiled header of -O1. GCC accepts that at -Og, where its
# -Wmaybe-uninitialized is unreliable. Clang's -Og is its -O1, so it gets -O0.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(WEIR_COLD_OPTIONS $<$<CONFIG:Release>:-O0>)
  # Otherwise Clang refuses the header at -O0. Ninja and ./dev keep it current.
  add_compile_options("$<$<COMPILE_LANGUAGE:CXX>:SHELL:-Xclang -fno-validate-pch>")
else()
  set(WEIR_COLD_OPTIONS $<$<CONFIG:Release>:-Og> $<$<CONFIG:Release>:-Wno-maybe-uninitialized>)
endif()

# A compile takes up to a GB: so the compiler looks for garbage among its templates seldom, which saves it a tenth of its time.
add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:--param=ggc-min-heapsize=1000000>)
# ccache can only cache what includes a precompiled header with this.
add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fpch-preprocess>)

if(WEIR_SANITIZE)
  # null: CAF 0.17.6 forms a null reference when it spawns without arguments.
  add_compile_options(-fsanitize=${WEIR_SANITIZE} -fno-sanitize=null -fno-sanitize-recover=undefined -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${WEIR_SANITIZE})
endif()
