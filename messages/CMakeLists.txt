# weir_types: plain values, std only. weir_messages: the typed actor interfaces, and the log.
weir_library(weir_types BATCH 24 FOLDERS types)
target_include_directories(weir_types INTERFACE "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>")
target_compile_features(weir_types INTERFACE cxx_std_23)
if(NOT WEIR_BUILD_NODE)
  return()
endif()
weir_library(weir_messages FOLDERS actors support LIBS weir_types CAF::core spdlog::spdlog)
weir_precompile(weir_messages support/pch.hpp) # shared with adapters/
file(GLOB _compiled actors/compiled*.cpp) # where messages are compiled for all others: they read them otherwise
set_source_files_properties(${_compiled} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
