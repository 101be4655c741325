# Where WEIR_FUZZ is on, each NAME_fuzz.cpp is the libFuzzer program fuzz_NAME. Otherwise all are linked into fuzz_replay,
# and each has a test that replays corpus/NAME.
file(GLOB fuzzers CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *_fuzz.cpp)
list(TRANSFORM fuzzers REPLACE "_fuzz\\.cpp$" "")

if(WEIR_FUZZ)
  foreach(name ${fuzzers})
    add_executable(fuzz_${name} EXCLUDE_FROM_ALL ${name}_fuzz.cpp)
    target_compile_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    if(name MATCHES "^http_")
      target_link_libraries(fuzz_${name} PRIVATE weir_adapters)
    elseif(name MATCHES "^libp2p")
      target_link_libraries(fuzz_${name} PRIVATE weir_ipfs)
    elseif(name MATCHES "^(catalog|probe)_")
      target_link_libraries(fuzz_${name} PRIVATE weir_actors)
    elseif(name MATCHES "^node_")
      target_link_libraries(fuzz_${name} PRIVATE weir_node)
    endif()
    target_link_libraries(fuzz_${name} PRIVATE weir_storage)
  endforeach()
  return()
endif()

# One source includes all fuzzers, each in a namespace of its own. Their headers come first, outside of any namespace.
set(includes "#include \"tests/fuzz/fuzz.hpp\"")
set(bodies)
set(rows)
foreach(name ${fuzzers})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${name}_fuzz.cpp)
  file(STRINGS ${name}_fuzz.cpp own_includes REGEX "^#include ")
  list(APPEND includes ${own_includes})
  string(APPEND bodies "namespace replay_${name} {
#define LLVMFuzzerTestOneInput fuzz_${name}
#include \"tests/fuzz/${name}_fuzz.cpp\"
#undef LLVMFuzzerTestOneInput
}
")
  string(APPEND rows "  if (name == \"${name}\") return replay_${name}::fuzz_${name};\n")
  add_test(NAME fuzz_${name} COMMAND fuzz_replay ${name} "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}")
  set_tests_properties(fuzz_${name} PROPERTIES LABELS full TIMEOUT 120)
endforeach()
list(REMOVE_DUPLICATES includes)
list(JOIN includes "\n" includes)
file(CONFIGURE OUTPUT fuzzers.cpp CONTENT "${includes}
${bodies}weir::fuzz::entry_point weir::fuzz::find_fuzzer(std::string_view name) {
${rows}  return nullptr;
}
" @ONLY)
add_executable(fuzz_replay replay_main.cpp "${CMAKE_CURRENT_BINARY_DIR}/fuzzers.cpp")
set_source_files_properties("${CMAKE_CURRENT_BINARY_DIR}/fuzzers.cpp" PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O0>)
target_link_libraries(fuzz_replay PRIVATE weir_node)
weir_link_optimized_first(fuzz_replay weir_node)
set_tests_properties(fuzz_hamt PROPERTIES COST 1000 TIMEOUT 600) # the only long replay, so it starts early
