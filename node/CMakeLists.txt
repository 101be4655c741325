# The only place that knows everything: configuration, the API's routes, the
# command line, and the program `weir`.
add_library(weir_node STATIC)
set_source_files_properties(support/version.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
  COMPILE_DEFINITIONS WEIR_VERSION="${PROJECT_VERSION}")
_weir_sources(_node_sources support config cli operations api runtime)
weir_batch(_node_sources weir_node 10 ${_node_sources})
target_sources(weir_node PRIVATE ${_node_sources})
target_link_libraries(weir_node PUBLIC weir_actors weir_adapters weir_storage weir_messages weir_webui spdlog::spdlog)
target_link_libraries(weir_node PRIVATE tomlplusplus::tomlplusplus weir_wire CapnProto::kj-tls)
find_package(pugixml CONFIG REQUIRED)
find_package(ZLIB REQUIRED)
pkg_check_modules(WEIR_FUSE REQUIRED IMPORTED_TARGET fuse3)
target_link_libraries(weir_node PRIVATE pugixml::pugixml ZLIB::ZLIB PkgConfig::WEIR_FUSE)
weir_precompile(weir_node REUSE_FROM weir_messages)

add_executable(weir main.cpp)
target_link_libraries(weir PRIVATE weir_node)
# What threads hand to one another is many small pieces of memory; sanitizers bring an allocator of their own.
find_library(WEIR_ALLOCATOR jemalloc)
if(WEIR_ALLOCATOR AND NOT WEIR_SANITIZE)
  target_link_libraries(weir PRIVATE ${WEIR_ALLOCATOR})
endif()
