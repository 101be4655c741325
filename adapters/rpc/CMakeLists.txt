# Cap'n Proto: the schema's code (generated below the build folder), and the
# server on its KJ thread. Nobody else sees capnp/ or kj/.
set(CAPNPC_SRC_PREFIX "${PROJECT_SOURCE_DIR}")
set(CAPNPC_OUTPUT_DIR "${PROJECT_BINARY_DIR}/generated")
file(MAKE_DIRECTORY "${CAPNPC_OUTPUT_DIR}/messages/rpc")
capnp_generate_cpp(_schema_sources _schema_headers "${PROJECT_SOURCE_DIR}/messages/rpc/weir.capnp")
# With how errors travel, which both ends need.
add_library(weir_wire STATIC ${_schema_sources} ${_schema_headers} errors.cpp)
target_include_directories(weir_wire PUBLIC "$<BUILD_INTERFACE:${CAPNPC_OUTPUT_DIR}>")
target_link_libraries(weir_wire PUBLIC weir_types CapnProto::capnp-rpc)

# The client library, for programs outside of the node: only the schema and messages/types.
file(GLOB _client_sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/client/*.cpp")
weir_batch(_client_sources weir_client 8 ${_client_sources})
add_library(weir_client STATIC ${_client_sources})
target_link_libraries(weir_client PUBLIC weir_wire weir_types PRIVATE CapnProto::kj-tls)
if(NOT WEIR_BUILD_NODE)
  return()
endif()

file(GLOB _server_sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
list(FILTER _server_sources EXCLUDE REGEX "/errors.cpp$")
# GCC 12 believes that the destructor of an empty kj::Maybe looks at its value.
set_source_files_properties(instance_storing.cpp PROPERTIES COMPILE_OPTIONS -Wno-maybe-uninitialized)
weir_batch(_server_sources weir_rpc 8 ${_server_sources})
add_library(weir_rpc STATIC ${_server_sources})
target_link_libraries(weir_rpc PUBLIC weir_adapters weir_messages weir_storage CAF::core spdlog::spdlog
  PRIVATE weir_wire CapnProto::kj-tls)
weir_precompile(weir_rpc REUSE_FROM weir_messages)
