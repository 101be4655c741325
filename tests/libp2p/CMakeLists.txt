# These tests need no CAF, so they do not use the precompiled header of the other test programs.
file(GLOB sources CONFIGURE_DEPENDS *_test.cpp)
weir_batch(sources libp2p_test 12 ${sources})
add_executable(libp2p_test ${sources})
target_compile_options(libp2p_test PRIVATE $<$<CONFIG:Release>:-O0>)
target_link_libraries(libp2p_test PRIVATE weir_ipfs GTest::gtest_main)
weir_link_optimized_first(libp2p_test weir_ipfs)
add_dependencies(quick_tests libp2p_test)
add_test(NAME libp2p_test COMMAND libp2p_test --gtest_brief=1)
set_tests_properties(libp2p_test PROPERTIES LABELS quick COST 1000 TIMEOUT 1500)

# Driven by the interop test and the install test.
add_executable(libp2p_peer ../interop/libp2p_peer.cpp)
target_compile_options(libp2p_peer PRIVATE $<$<CONFIG:Release>:-O0>)
target_link_libraries(libp2p_peer PRIVATE weir_ipfs)
weir_link_optimized_first(libp2p_peer weir_ipfs)
