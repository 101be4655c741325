# Install rules. The component `runtime` is the program and its support files; `development` is the libraries.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

set(cmake_dir "${CMAKE_INSTALL_LIBDIR}/cmake/weir")
set(include_dir "${CMAKE_INSTALL_INCLUDEDIR}/weir")

# One export set for each component, so that find_package needs only that component's dependencies.
function(weir_install_libraries component)
  foreach(name ${ARGN})
    set_target_properties(weir_${name} PROPERTIES EXPORT_NAME ${name})
    install(TARGETS weir_${name} EXPORT weir-${component} ARCHIVE COMPONENT development INCLUDES DESTINATION "${include_dir}")
  endforeach()
  install(EXPORT weir-${component} NAMESPACE weir:: DESTINATION "${cmake_dir}" COMPONENT development)
endfunction()
weir_install_libraries(types types)
weir_install_libraries(storage storage)
weir_install_libraries(client client wire)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS installed_headers.txt)
file(STRINGS installed_headers.txt headers REGEX "^[^#]")
if(TARGET weir_ipfs)
  weir_install_libraries(ipfs ipfs net)
else()
  list(FILTER headers EXCLUDE REGEX "^adapters/(libp2p|loop)/")
endif()
foreach(header ${headers})
  cmake_path(GET header PARENT_PATH folder)
  install(FILES "${PROJECT_SOURCE_DIR}/${header}" DESTINATION "${include_dir}/${folder}" COMPONENT development)
endforeach()
install(FILES "${PROJECT_SOURCE_DIR}/messages/rpc/weir.capnp" "${PROJECT_BINARY_DIR}/generated/messages/rpc/weir.capnp.h"
  "${PROJECT_SOURCE_DIR}/messages/rpc/operations.capnp" "${PROJECT_BINARY_DIR}/generated/messages/rpc/operations.capnp.h"
  DESTINATION "${include_dir}/messages/rpc" COMPONENT development)
install(FILES ../capnp_0_9.hpp DESTINATION "${include_dir}/cmake" COMPONENT development)
write_basic_package_version_file(weirConfigVersion.cmake COMPATIBILITY AnyNewerVersion)
install(FILES weirConfig.cmake "${CMAKE_CURRENT_BINARY_DIR}/weirConfigVersion.cmake" DESTINATION "${cmake_dir}" COMPONENT development)

if(NOT WEIR_BUILD_NODE)
  return()
endif()
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME runtime)
set(share "${CMAKE_INSTALL_DATADIR}")
install(TARGETS weir)
install(FILES weir.toml grafana.json prometheus-rules.yml nginx.conf Caddyfile DESTINATION "${share}/weir")
install(FILES sysusers.conf DESTINATION lib/sysusers.d RENAME weir.conf)
install(FILES ../../LICENSE ../../LICENSE-APACHE ../../LICENSE-MIT ../../README.md ../../CONTRIBUTING.md ../../SECURITY.md
  ../../CHANGELOG.md TYPE DOC)
install(DIRECTORY ../../docs TYPE DOC)

# These files are generated while installing: the unit needs the final prefix, the completions and man pages the
# built program.
install(CODE "
  set(run_weir \"${CMAKE_CROSSCOMPILING_EMULATOR}\" \"$<TARGET_FILE:weir>\")
  set(weir_program \"${CMAKE_INSTALL_BINDIR}/weir\")
  cmake_path(ABSOLUTE_PATH weir_program BASE_DIRECTORY \"\${CMAKE_INSTALL_PREFIX}\")
  configure_file(\"${CMAKE_CURRENT_SOURCE_DIR}/weir.service.in\" \"${CMAKE_CURRENT_BINARY_DIR}/weir.service\" @ONLY)
  foreach(shell bash zsh fish)
    set(script \"${CMAKE_CURRENT_BINARY_DIR}/weir.\${shell}\")
    file(REMOVE \"\${script}\") # an earlier install as root may own it
    execute_process(COMMAND \${run_weir} completion \${shell} OUTPUT_FILE \"\${script}\" COMMAND_ERROR_IS_FATAL ANY)
  endforeach()
  file(GLOB old_pages \"${CMAKE_CURRENT_BINARY_DIR}/man/*/*\")
  file(REMOVE \"${CMAKE_CURRENT_BINARY_DIR}/man/man1/weir.1\" \${old_pages})
  execute_process(COMMAND \${run_weir} reference --man \"${CMAKE_CURRENT_BINARY_DIR}/man\" OUTPUT_QUIET
    COMMAND_ERROR_IS_FATAL ANY)")
# Made here so that they belong to the user who builds, who can then replace what an install as root wrote.
file(MAKE_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}/man/man1" "${CMAKE_CURRENT_BINARY_DIR}/man/man5")
install(DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}/man/" TYPE MAN)
install(FILES "${CMAKE_CURRENT_BINARY_DIR}/weir.service" DESTINATION lib/systemd/system)
install(FILES "${CMAKE_CURRENT_BINARY_DIR}/weir.bash" DESTINATION "${share}/bash-completion/completions" RENAME weir)
install(FILES "${CMAKE_CURRENT_BINARY_DIR}/weir.zsh" DESTINATION "${share}/zsh/site-functions" RENAME _weir)
install(FILES "${CMAKE_CURRENT_BINARY_DIR}/weir.fish" DESTINATION "${share}/fish/vendor_completions.d")
