# The simulator: the whole program on a simulated machine. See docs/internals/simulator.md.
#
# The sources of system/ and network/, and world/node_process.cpp, define functions that the program has too. They are
# linked first, and the linker keeps the first definition.
_weir_sources(system_sources system)
_weir_sources(network_sources network)
add_library(weir_sim_system OBJECT ${system_sources} ${network_sources} world/node_process.cpp)
target_link_libraries(weir_sim_system PRIVATE weir_node OpenSSL::Crypto)
add_executable(weir_sim $<TARGET_OBJECTS:weir_sim_system>)
weir_link_optimized_first(weir_sim weir_node)
set(spawn_tree _ZN4weir10spawn_treeERN3caf12actor_systemENS_10tree_partsENS_12tree_optionsE)
set_source_files_properties(world/node_process.cpp PROPERTIES COMPILE_DEFINITIONS WEIR_SPAWN_TREE="${spawn_tree}")
target_link_options(weir_sim PRIVATE LINKER:--allow-multiple-definition,--wrap=${spawn_tree},--gc-sections)
target_link_options(weir_sim PRIVATE "LINKER:--version-script=${PROJECT_SOURCE_DIR}/cmake/local_strings.map")

_weir_sources(model_sources model world)
list(FILTER model_sources EXCLUDE REGEX "/node_process\\.cpp$")
add_library(weir_sim_model STATIC main.cpp simulation.cpp ${model_sources})
target_link_libraries(weir_sim_model PUBLIC weir_node)
# Compiling them with optimization takes longer than running them without.
set_source_files_properties(main.cpp simulation.cpp model/faults.cpp model/site.cpp model/status_rules.cpp model/user.cpp
  model/vault_faults.cpp world/computer.cpp PROPERTIES COMPILE_OPTIONS "${WEIR_COLD_OPTIONS}")
target_link_libraries(weir_sim PRIVATE weir_sim_model)
if(WEIR_ALLOCATOR)
  target_link_options(weir_sim PRIVATE ${WEIR_ALLOCATOR})
endif()

# One seed for each site, which together reach every reason of the gate; and one that must replay through its faults.
add_test(NAME sim_seeds COMMAND weir_sim 3 4 5 --days 60 --reasons)
add_test(NAME sim_replay COMMAND weir_sim 7 --days 20 --twice)
add_test(NAME sim_replay_offloads COMMAND weir_sim 1037 --days 50 --twice) # these go by the times of files
add_test(NAME sim_vaults COMMAND weir_sim 5 7 4093 6031 --vaults --days 40)
set_tests_properties(sim_seeds sim_replay sim_replay_offloads sim_vaults PROPERTIES LABELS full TIMEOUT 1500 COST 1000)
