# weir::ipfs: the libp2p host and its protocols. It does not depend on CAF.
weir_library(weir_ipfs BATCH 28 FOLDERS . LIBS weir_net weir_storage)
target_link_libraries(weir_ipfs PRIVATE OpenSSL::SSL PkgConfig::WEIR_QUIC resolv)
add_library(weir::ipfs ALIAS weir_ipfs)
