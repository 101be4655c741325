# The only place that knows everything: configuration, the API's routes, the
# command line, and the program `weir`.
add_library(weir_node STATIC)
set_source_files_properties(support/version.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
  COMPILE_DEFINITIONS WEIR_VERSION="${PROJECT_VERSION}")
_weir_sources(_node_sources support config cli operations api runtime)
weir_batch(_node_sources weir_node 30 ${_node_sources})
target_sources(weir_node PRIVATE ${_node_sources})
target_link_libraries(weir_node PUBLIC weir_actors weir_adapters weir_storage weir_messages weir_webui spdlog::spdlog)
target_link_libraries(weir_node PRIVATE tomlplusplus::tomlplusplus weir_wire CapnProto::kj-tls)
find_package(pugixml CONFIG REQUIRED)
find_package(ZLIB REQUIRED)
pkg_check_modules(WEIR_FUSE REQUIRED IMPORTED_TARGET fuse3)
pkg_check_modules(WEIR_XXHASH REQUIRED IMPORTED_TARGET libxxhash)
target_link_libraries(weir_node PRIVATE pugixml::pugixml ZLIB::ZLIB PkgConfig::WEIR_FUSE PkgConfig::WEIR_XXHASH)
weir_precompile(weir_node support/pch.hpp)

# The commit is checked at every build. It has a library of its own, so that a new commit costs one small file and a link.
set(_commit_source "${CMAKE_CURRENT_BINARY_DIR}/source_commit.cpp")
add_custom_target(weir_check_commit BYPRODUCTS "${_commit_source}" COMMENT "Checking the commit" VERBATIM
  COMMAND "${CMAKE_COMMAND}" "-DSOURCE=${PROJECT_SOURCE_DIR}" "-DOUTPUT=${_commit_source}"
          -P "${PROJECT_SOURCE_DIR}/cmake/write_commit.cmake")
add_library(weir_commit STATIC "${_commit_source}")
add_dependencies(weir_commit weir_check_commit)
target_link_libraries(weir_node PRIVATE weir_commit)

add_executable(weir main.cpp)
target_link_libraries(weir PRIVATE weir_node)
weir_link_optimized_first(weir weir_node)
target_link_options(weir PRIVATE LINKER:--gc-sections) # the loader would relocate unused tables too
target_link_options(weir PRIVATE "LINKER:--version-script=${PROJECT_SOURCE_DIR}/cmake/local_strings.map")
# What threads hand to one another is many small pieces of memory; sanitizers bring an allocator of their own.
find_library(WEIR_ALLOCATOR jemalloc)
if(WEIR_ALLOCATOR AND NOT WEIR_SANITIZE)
  # The loader searches the libraries in this order for each of 20,000 symbols, so those that define most of them come
  # first. The allocator must precede the C and C++ libraries, whose functions it replaces.
  target_link_options(weir PRIVATE ${WEIR_ALLOCATOR} ${CAF_CORE_LIBRARY} -lstdc++ -lc ${OPENSSL_CRYPTO_LIBRARY}
    -lcapnp-rpc -lkj-async -lkj -lcapnp -lspdlog $<$<BOOL:${WEIR_HAS_QUIC}>:-lgnutls>)
endif()
