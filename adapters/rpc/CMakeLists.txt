# Cap'n Proto: the schema's code (generated below the build folder) and the client library.
# The server is in node/api/rpc.
set(CAPNPC_SRC_PREFIX "${PROJECT_SOURCE_DIR}")
set(CAPNPC_OUTPUT_DIR "${PROJECT_BINARY_DIR}/generated")
file(MAKE_DIRECTORY "${CAPNPC_OUTPUT_DIR}/messages/rpc")
capnp_generate_cpp(_schema_sources _schema_headers "${PROJECT_SOURCE_DIR}/messages/rpc/weir.capnp"
  "${PROJECT_SOURCE_DIR}/messages/rpc/operations.capnp")
# This file has only tables and thin stubs, so optimizing it would only cost build time.
set_source_files_properties("${CAPNPC_OUTPUT_DIR}/messages/rpc/operations.capnp.c++" PROPERTIES COMPILE_OPTIONS "-O0;-g0")
# With how errors travel, which both ends need.
add_library(weir_wire STATIC ${_schema_sources} ${_schema_headers} errors.cpp)
target_include_directories(weir_wire PUBLIC "$<BUILD_INTERFACE:${CAPNPC_OUTPUT_DIR}>")
target_link_libraries(weir_wire PUBLIC weir_types CapnProto::capnp-rpc)
if(CapnProto_VERSION VERSION_LESS 1.0)
  # The path is relative to the include path, so that ccache finds the objects of another checkout.
  target_compile_options(weir_wire PUBLIC $<$<COMPILE_LANGUAGE:CXX>:--include=cmake/capnp_0_9.hpp>)
endif()

# The client library, for programs outside of the node: only the schema and messages/types.
file(GLOB _client_sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/client/*.cpp")
weir_batch(_client_sources weir_client 8 ${_client_sources})
add_library(weir_client STATIC ${_client_sources})
target_link_libraries(weir_client PUBLIC weir_wire weir_types PRIVATE CapnProto::kj-tls)
