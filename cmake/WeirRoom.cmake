# weir_library(NAME FOLDER... LIBS lib...): a static library of all sources
# below the folders. weir_test(NAME FOLDER... LIBS lib...): a GoogleTest
# program of all *_test.cpp (and helpers) below the folders, registered with
# CTest under the label LABEL (default: quick).
function(_weir_sources out)
  set(found)
  foreach(folder ${ARGN})
    file(GLOB_RECURSE here CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.cpp")
    list(APPEND found ${here})
  endforeach()
  set(${out} ${found} PARENT_SCOPE)
endfunction()

# Folders, with their subfolders, whose code runs rarely or waits for the network. A release build compiles them at -Og,
# which unlike -O0 can use the precompiled header of -O1. GCC's -Wmaybe-uninitialized is unreliable at that level.
set(WEIR_COLD_FOLDERS
  "actors/(ffs_settings|providers|queue|recovery/rebuild|replication|users|wallet|warm)"
  "actors/model/providers|actors/model/queue|actors/model/warm" # CMake allows only nine groups in all
  "adapters/(chain|market|port_mapping|warm|webhooks)"
  "node/(config|runtime/(recovery|startup))"
  "node/api/(accounts|estuary|pinning|reference|s3/settings|singularity)"
  "node/cli/(cluster|commands|datasets|kubo|named|program|recovery|setup)"
  "node/operations/(accounts|datasets|deals|ffs|node|queue|replication|routing|store|wallets)")
list(JOIN WEIR_COLD_FOLDERS "|" WEIR_COLD_FOLDERS)

# Up to SIZE sources are compiled as one, so that the templates that they share are instantiated once. A batch has whole
# neighbouring folders, or an equal part of a larger one, and so the names in their anonymous namespaces must differ.
# A source with options of its own is compiled alone, and so is each one in the preset `dev`.
option(WEIR_BATCH "compile several sources as one" ON)
function(weir_batch out name size)
  if(NOT WEIR_BATCH)
    set(${out} ${ARGN} PARENT_SCOPE)
    return()
  endif()
  set(compiled)
  set(hot_folders)
  set(cold_folders)
  foreach(source ${ARGN})
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    _weir_has_options(own "${source}")
    if(own)
      list(APPEND compiled "${source}")
      continue()
    endif()
    cmake_path(GET source PARENT_PATH folder)
    cmake_path(RELATIVE_PATH folder BASE_DIRECTORY "${PROJECT_SOURCE_DIR}")
    set(kind hot)
    if(folder MATCHES "^(${WEIR_COLD_FOLDERS})(/|$)")
      set(kind cold)
    endif()
    string(MAKE_C_IDENTIFIER "${folder}" folder)
    list(APPEND ${kind}_folders ${folder})
    list(APPEND in_${folder} "${source}")
  endforeach()
  foreach(kind hot cold)
    list(REMOVE_DUPLICATES ${kind}_folders)
    list(SORT ${kind}_folders)
    set(group)
    foreach(folder ${${kind}_folders})
      set(joined ${group} ${in_${folder}})
      list(LENGTH joined count)
      if(count GREATER size)
        _weir_write_batches(compiled ${name} "${title}" ${kind} ${size} ${group})
        set(group)
      endif()
      if(NOT group)
        set(title ${folder})
      endif()
      list(APPEND group ${in_${folder}})
    endforeach()
    _weir_write_batches(compiled ${name} "${title}" ${kind} ${size} ${group})
  endforeach()
  set(${out} ${compiled} PARENT_SCOPE)
endfunction()

function(_weir_has_options out source)
  set(${out} FALSE PARENT_SCOPE)
  foreach(property COMPILE_OPTIONS COMPILE_DEFINITIONS SKIP_PRECOMPILE_HEADERS HEADER_FILE_ONLY)
    get_source_file_property(value "${source}" ${property})
    if(value)
      set(${out} TRUE PARENT_SCOPE)
    endif()
  endforeach()
endfunction()

# Equal parts of `size` sources each, or up to a third more where that spares one.
function(_weir_write_batches out name title kind size)
  list(LENGTH ARGN count)
  if(count EQUAL 0)
    return()
  endif()
  math(EXPR parts "(${count} + ${size} * 2 / 3) / ${size}")
  if(parts EQUAL 0)
    set(parts 1)
  endif()
  foreach(number RANGE 1 ${parts})
    math(EXPR first "${count} * (${number} - 1) / ${parts}")
    math(EXPR length "${count} * ${number} / ${parts} - ${first}")
    list(SUBLIST ARGN ${first} ${length} batch)
    set(text "// Written by weir_batch.\n")
    foreach(source ${batch})
      cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${PROJECT_SOURCE_DIR}")
      string(APPEND text "#include \"${source}\"\n") # relative: ccache knows it in another checkout
    endforeach()
    set(file "${CMAKE_CURRENT_BINARY_DIR}/${name}_batches/${title}_${number}.cpp")
    file(CONFIGURE OUTPUT "${file}" CONTENT "${text}" @ONLY)
    # A type with a member of an anonymous namespace is taken for one of a header.
    set_source_files_properties("${file}" PROPERTIES COMPILE_OPTIONS
      $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
    if(PROJECT_IS_TOP_LEVEL AND kind STREQUAL "cold")
      set_property(SOURCE "${file}" APPEND PROPERTY COMPILE_OPTIONS
        $<$<CONFIG:Release>:-Og> $<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:-Wno-maybe-uninitialized>)
    endif()
    list(APPEND ${out} "${file}")
  endforeach()
  set(${out} ${${out}} PARENT_SCOPE)
endfunction()

function(weir_library name)
  cmake_parse_arguments(A "" "BATCH" "FOLDERS;LIBS" ${ARGN})
  _weir_sources(sources ${A_FOLDERS})
  if(NOT sources)
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${A_LIBS})
    return()
  endif()
  if(A_BATCH)
    weir_batch(sources ${name} ${A_BATCH} ${sources})
  endif()
  add_library(${name} STATIC ${sources})
  target_link_libraries(${name} PUBLIC ${A_LIBS})
endfunction()

# The cases of a test program that tests/slow_cases.txt lists, separated by colons.
function(weir_slow_cases out name)
  set(slow_cases "${PROJECT_SOURCE_DIR}/tests/slow_cases.txt")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${slow_cases}")
  file(STRINGS "${slow_cases}" slow REGEX "^${name} " ENCODING UTF-8)
  list(TRANSFORM slow REPLACE "^${name} " "")
  list(JOIN slow ":" slow)
  set(${out} "${slow}" PARENT_SCOPE)
endfunction()

function(weir_test name)
  cmake_parse_arguments(A "" "LABEL" "FOLDERS;LIBS" ${ARGN})
  if(NOT A_LABEL)
    set(A_LABEL quick)
  endif()
  _weir_sources(sources ${A_FOLDERS})
  if(NOT sources)
    return()
  endif()
  weir_batch(sources ${name} 12 ${sources})
  add_executable(${name} $<TARGET_OBJECTS:weir_test_templates> ${sources})
  weir_precompile(${name} REUSE_FROM weir_test_pch)
  target_compile_options(${name} PRIVATE $<$<CONFIG:Release>:-O0>) # compiling tests takes longer than running them
  target_link_libraries(${name} PRIVATE ${A_LIBS} weir_test_base GTest::gtest_main)
  weir_slow_cases(slow ${name})
  add_test(NAME ${name} COMMAND ${name} --gtest_brief=1 "--gtest_filter=-${slow}")
  set_tests_properties(${name} PROPERTIES LABELS ${A_LABEL} TIMEOUT 1500) # a busy machine is slow, not broken
endfunction()

# What nearly every source of a target includes is parsed once.
# `header` is a file, or REUSE_FROM and the target that has made it already.
function(weir_precompile name header)
  if(header STREQUAL "REUSE_FROM")
    target_precompile_headers(${name} REUSE_FROM ${ARGV2})
  else()
    target_precompile_headers(${name} PRIVATE ${header})
  endif()
  if(CMAKE_CXX_COMPILER_LAUNCHER MATCHES "ccache")
    set_target_properties(${name} PROPERTIES CXX_COMPILER_LAUNCHER "${PROJECT_SOURCE_DIR}/cmake/compile_with_pch.sh")
  endif()
endfunction()
