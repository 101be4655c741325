# One program a room: what a change of that room has to rebuild.

add_custom_target(quick_tests) # what the tests with the label `quick` need
add_dependencies(quick_tests weir)

# Only who needs it gets the folder's path: with it in the command, ccache knows no file again in another checkout.
set_source_files_properties(node/api/conformance_test.cpp storage/unixfs/golden_test.cpp storage/blocks/flatfs_test.cpp
  storage/records/lasting_test.cpp node/cluster/formats_test.cpp
  PROPERTIES COMPILE_DEFINITIONS WEIR_TEST_DATA="${CMAKE_CURRENT_SOURCE_DIR}/data")
# A precompiled header is only taken where the same macros are defined: so all tests have those of its libraries.
add_library(weir_test_base INTERFACE)
target_link_libraries(weir_test_base INTERFACE GTest::gmock leveldb::leveldb spdlog::spdlog weir_llhttp)
add_library(weir_test_pch OBJECT support/pch.cpp)
target_link_libraries(weir_test_pch PRIVATE weir_test_base weir_actors weir_adapters)
target_compile_options(weir_test_pch PRIVATE $<$<CONFIG:Release>:-O0>)
weir_precompile(weir_test_pch support/pch.hpp)
add_library(weir_test_templates OBJECT optimized_templates.cpp)
weir_test(types_test FOLDERS types LIBS weir_types)
weir_test(messages_test FOLDERS messages LIBS weir_messages)
weir_test(storage_test SHARDS 3 FOLDERS storage support LIBS weir_storage)
# lasting_test.cpp checks every table that the sources declare.
file(GLOB_RECURSE _record_headers CONFIGURE_DEPENDS ../actors/*.hpp ../storage/records/*.hpp)
add_custom_command(OUTPUT tables/all_tables.hpp DEPENDS storage/records/list_tables.py ${_record_headers}
  COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/storage/records/list_tables.py" tables/all_tables.hpp)
target_sources(storage_test PRIVATE tables/all_tables.hpp)
set_source_files_properties(storage/records/lasting_test.cpp PROPERTIES INCLUDE_DIRECTORIES "${CMAKE_CURRENT_BINARY_DIR}/tables")
if(TARGET weir_adapters)
  weir_test(adapters_test FOLDERS adapters LIBS weir_adapters weir_storage OpenSSL::SSL)
  target_sources(adapters_test PRIVATE actors/support/ask.cpp)
  add_executable(warm_driver EXCLUDE_FROM_ALL interop/warm_driver.cpp) # for interop/ethereum_test.py
  target_compile_options(warm_driver PRIVATE $<$<CONFIG:Release>:-O0>)
  target_link_libraries(warm_driver PRIVATE weir_adapters)
endif()
if(TARGET weir_actors)
  weir_test(actors_test SHARDS 3 FOLDERS actors LIBS weir_actors weir_storage)
endif()
if(TARGET weir_node)
  weir_test(node_test FOLDERS node LIBS weir_node)
endif()
if(TARGET weir_node)
  weir_test(rpc_test FOLDERS rpc LIBS weir_node weir_wire weir_client OpenSSL::Crypto)
  target_sources(rpc_test PRIVATE node/runtime/node_fixture.cpp actors/support/ask.cpp)
  target_link_options(rpc_test PRIVATE "LINKER:--wrap=_ZN4weir10wall_clockEv") # rpc/paused_clock.cpp
endif()
foreach(name adapters_test actors_test node_test rpc_test) # storage_test has the whole folder
  if(TARGET ${name})
    target_sources(${name} PRIVATE support/no_sync.cpp)
  endif()
endforeach()
if(TARGET weir_node)
  add_library(weir_invariant_listener OBJECT invariant_listener.cpp)
  target_link_libraries(weir_invariant_listener PRIVATE weir_test_base weir_actors weir_adapters)
  target_compile_options(weir_invariant_listener PRIVATE $<$<CONFIG:Release>:-O0>)
  weir_precompile(weir_invariant_listener REUSE_FROM weir_test_pch)
  foreach(name actors_test node_test rpc_test)
    target_link_libraries(${name} PRIVATE weir_invariant_listener)
  endforeach()
endif()
add_subdirectory(libp2p)
if(TARGET weir_node AND NOT WEIR_SANITIZE) # the sanitizers replace the same functions of the C library
  add_subdirectory(sim)
endif()
if(TARGET weir_webui)
  find_package(ZLIB REQUIRED)
  weir_test(webui_test FOLDERS webui LIBS weir_webui ZLIB::ZLIB)
  add_test(NAME webui_quick COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/webui/run.sh" "${CMAKE_BINARY_DIR}" quick)
  add_test(NAME webui_browser COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/webui/run.sh" "${CMAKE_BINARY_DIR}" rest)
  weir_slow_cases(slow webui_browser)
  set_tests_properties(webui_quick webui_browser PROPERTIES LABELS full TIMEOUT 2400 COST 2000 SKIP_RETURN_CODE 77
    RESOURCE_LOCK node_modules # either may install them
    ENVIRONMENT "WEIR_SLOW_CASES=${slow}")
endif()
if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/fuzz/CMakeLists.txt")
  add_subdirectory(fuzz)
endif()
if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/bench/http/CMakeLists.txt")
  add_subdirectory(bench/http)
endif()
if(TARGET weir_actors)
  add_subdirectory(bench)
endif()
# Whole processes: the main job by the command line, the buckets' rules, a quick selection of kills.
if(TARGET weir)
  # The program as it is without libraft and ngtcp2. These objects come first, so the linker leaves out the real adapters.
  add_executable(weir_minimal ../node/main.cpp ../adapters/raft/unavailable/raft_log.cpp
    ../adapters/libp2p/quic/unavailable/endpoint.cpp)
  target_link_libraries(weir_minimal PRIVATE weir_node)
  # The interpreter that .python-version chooses, without a version manager's wrapper, which would slow each start.
  execute_process(COMMAND python3 -c "import sys; print(sys.executable, end='')" WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}"
    OUTPUT_VARIABLE WEIR_TEST_PYTHON COMMAND_ERROR_IS_FATAL ANY)
  file(GLOB e2e_tests CONFIGURE_DEPENDS e2e/*_test.py e2e/*/*_test.py)
  list(FILTER e2e_tests EXCLUDE REGEX "/(kill|ffs_kill|years)_test\\.py$") # `./dev test long` runs these in full
  foreach(program ${e2e_tests})
    cmake_path(GET program STEM name)
    add_test(NAME e2e_${name} COMMAND "${WEIR_TEST_PYTHON}" "${program}")
    weir_slow_cases(slow e2e_${name})
    set_tests_properties(e2e_${name} PROPERTIES LABELS full TIMEOUT 1500 SKIP_RETURN_CODE 77
      ENVIRONMENT "WEIR_BINARY=$<TARGET_FILE:weir>;WEIR_SLOW_CASES=${slow}")
  endforeach()
  add_test(NAME e2e_kill_test COMMAND "${WEIR_TEST_PYTHON}" "${CMAKE_CURRENT_SOURCE_DIR}/e2e/model/kill_test.py" --quick)
  add_test(NAME e2e_ffs_kill_test COMMAND "${WEIR_TEST_PYTHON}" "${CMAKE_CURRENT_SOURCE_DIR}/e2e/ffs/ffs_kill_test.py" --quick)
  set_tests_properties(e2e_kill_test e2e_ffs_kill_test
    PROPERTIES LABELS full TIMEOUT 600 ENVIRONMENT "WEIR_BINARY=$<TARGET_FILE:weir>")
endif()
add_test(NAME limits_test COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/scripts/limits_test.sh")
add_test(NAME platform_test COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/scripts/platform_test.sh")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS quick_tests.txt)
file(STRINGS quick_tests.txt quick_tests REGEX "^[^#]")
set_tests_properties(limits_test platform_test ${quick_tests} PROPERTIES LABELS quick)
# CTest starts the tests with the highest cost first, and has no timings of its own in a new build folder.
foreach(name adapters_test rpc_test node_test e2e_install_test e2e_released_test e2e_guides_test
    e2e_recover_lists_test e2e_ordinary_year_test e2e_conditions_test e2e_recover_faults_test e2e_recover_choices_test
    e2e_model_progress_test e2e_encrypted_reads_test e2e_repair_test e2e_piece_reader_test e2e_tour_test
    e2e_encryption_test e2e_warm_test e2e_warm_recover_test e2e_warm_choices_test e2e_wallet_test e2e_kill_test e2e_ffs_kill_test)
  if(TEST ${name})
    set_tests_properties(${name} PROPERTIES COST 1000)
  endif()
endforeach()
