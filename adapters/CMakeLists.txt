# The outside world: one folder per foreign library or protocol. Every .cpp
# below this folder is part of the room, but for rpc/: Cap'n Proto's code costs
# a compiler much, and has targets of its own. So has libp2p/.

add_subdirectory(rpc)

# weir_net holds what the node's adapters share with the libp2p library.
set(_net_sources loop/uv_loop.cpp loop/stall_watchdog.cpp http/public_address.cpp http/ws_frames.cpp)
if(WEIR_UV_FOUND)
  add_library(weir_net STATIC ${_net_sources})
  target_link_libraries(weir_net PUBLIC weir_types PkgConfig::WEIR_UV Threads::Threads PRIVATE OpenSSL::Crypto)
  add_subdirectory(libp2p)
endif()
if(NOT WEIR_BUILD_NODE)
  return()
endif()

# llhttp: Debian 12 ships the C sources of version 8 (node-llhttp), with the headers outside /usr/include.
# Debian 13 ships version 9 as a library (libllhttp-dev), which is always strict.
find_path(LLHTTP_INCLUDE_DIR llhttp.h PATHS /usr/share/include/llhttp /usr/include/llhttp REQUIRED)
find_path(LLHTTP_SOURCE_DIR llhttp.c PATHS /usr/share/llhttp)
if(LLHTTP_SOURCE_DIR)
  add_library(weir_llhttp STATIC
    ${LLHTTP_SOURCE_DIR}/api.c ${LLHTTP_SOURCE_DIR}/http.c ${LLHTTP_SOURCE_DIR}/llhttp.c)
  target_include_directories(weir_llhttp SYSTEM PUBLIC ${LLHTTP_INCLUDE_DIR})
  target_compile_definitions(weir_llhttp PUBLIC LLHTTP_STRICT_MODE=1)
else()
  find_library(LLHTTP_LIBRARY llhttp REQUIRED)
  add_library(weir_llhttp INTERFACE)
  target_include_directories(weir_llhttp SYSTEM INTERFACE ${LLHTTP_INCLUDE_DIR})
  target_link_libraries(weir_llhttp INTERFACE ${LLHTTP_LIBRARY})
endif()

_weir_sources(_adapter_sources .)
list(JOIN _net_sources "|" _net_pattern)
list(FILTER _adapter_sources EXCLUDE REGEX "/adapters/(\\./)?(rpc/|libp2p/|raft/raft_|raft/unavailable/|${_net_pattern})")
weir_batch(_adapter_sources weir_adapters 32 ${_adapter_sources})
add_library(weir_adapters STATIC ${_adapter_sources})
if(WEIR_HAS_CLUSTERS)
  weir_batch(_raft_sources weir_raft 32 raft/raft_engine.cpp raft/raft_log.cpp raft/raft_storage.cpp)
  target_sources(weir_adapters PRIVATE ${_raft_sources})
  target_link_libraries(weir_adapters PUBLIC PkgConfig::RAFT)
else()
  target_sources(weir_adapters PRIVATE raft/unavailable/raft_log.cpp)
endif()
find_package(pugixml CONFIG REQUIRED)
target_link_libraries(weir_adapters PUBLIC weir_messages weir_storage weir_ipfs weir_net CAF::core PkgConfig::UV CURL::libcurl weir_llhttp
  nlohmann_json::nlohmann_json spdlog::spdlog pugixml::pugixml)
find_library(MINIUPNPC_LIBRARY miniupnpc REQUIRED)
find_library(NATPMP_LIBRARY natpmp REQUIRED)
target_link_libraries(weir_adapters PRIVATE "${MINIUPNPC_LIBRARY}" "${NATPMP_LIBRARY}")
weir_precompile(weir_adapters REUSE_FROM weir_messages)
