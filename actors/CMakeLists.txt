# The domain: actors over messages/ and storage/, no sockets, no HTTP, no JSON.
# tree.cpp includes the header of every actor. Alone, it keeps the rebuild after a change of one small.
set_source_files_properties(tree.cpp PROPERTIES COMPILE_OPTIONS "${WEIR_COLD_OPTIONS}")
weir_library(weir_actors BATCH 28 FOLDERS . LIBS weir_messages weir_storage CAF::core spdlog::spdlog)
pkg_check_modules(WEIR_UTF8PROC REQUIRED IMPORTED_TARGET libutf8proc)
pkg_check_modules(WEIR_PSL REQUIRED IMPORTED_TARGET libpsl)
find_package(ZLIB REQUIRED)
target_link_libraries(weir_actors PRIVATE PkgConfig::WEIR_ARGON2 PkgConfig::WEIR_UTF8PROC PkgConfig::WEIR_PSL ZLIB::ZLIB)
weir_precompile(weir_actors support/pch.hpp)
