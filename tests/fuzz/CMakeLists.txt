# Where WEIR_FUZZ is on, each NAME_fuzz.cpp is the libFuzzer program fuzz_NAME. Otherwise all are linked into fuzz_replay,
# and each has a quick test that replays corpus/NAME.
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
    elseif(name MATCHES "^catalog_")
      target_link_libraries(fuzz_${name} PRIVATE weir_actors)
    elseif(name MATCHES "^node_")
      target_link_libraries(fuzz_${name} PRIVATE weir_node)
    endif()
    target_link_libraries(fuzz_${name} PRIVATE weir_storage)
  endforeach()
  return()
endif()

add_executable(fuzz_replay replay_main.cpp "${CMAKE_CURRENT_BINARY_DIR}/fuzzers.cpp")
target_link_libraries(fuzz_replay PRIVATE weir_node)
weir_precompile(fuzz_replay "${PROJECT_SOURCE_DIR}/storage/support/pch.hpp")
set(declarations)
set(rows)
foreach(name ${fuzzers})
  target_sources(fuzz_replay PRIVATE ${name}_fuzz.cpp)
  set_source_files_properties(${name}_fuzz.cpp PROPERTIES COMPILE_DEFINITIONS LLVMFuzzerTestOneInput=fuzz_${name})
  string(APPEND declarations "extern \"C\" int fuzz_${name}(const std::uint8_t*, std::size_t);\n")
  string(APPEND rows "  if (name == \"${name}\") return fuzz_${name};\n")
  add_test(NAME fuzz_${name} COMMAND fuzz_replay ${name} "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}")
  set_tests_properties(fuzz_${name} PROPERTIES LABELS quick TIMEOUT 120)
endforeach()
file(CONFIGURE OUTPUT fuzzers.cpp CONTENT "#include \"tests/fuzz/fuzz.hpp\"
${declarations}weir::fuzz::entry_point weir::fuzz::find_fuzzer(std::string_view name) {
${rows}  return nullptr;
}
" @ONLY)
set_tests_properties(fuzz_hamt PROPERTIES COST 1000 TIMEOUT 600) # the only long replay, so it starts early
