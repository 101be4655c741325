# The two libraries that many systems have only in an older version. Sets WEIR_HAS_QUIC and WEIR_HAS_CLUSTERS.
# A build without one of them compiles that adapter's folder `unavailable` instead.
pkg_check_modules(WEIR_QUIC IMPORTED_TARGET libngtcp2>=1.11 libngtcp2_crypto_gnutls>=1.11 gnutls)
set(WEIR_HAS_QUIC OFF CACHE INTERNAL "")
if(WEIR_QUIC_FOUND)
  set(WEIR_HAS_QUIC ON CACHE INTERNAL "")
elseif(WEIR_BUILD_NODE)
  message(STATUS "Building without QUIC, which needs ngtcp2 1.11 with GnuTLS.")
endif()

if(NOT WEIR_BUILD_NODE)
  return()
endif()
pkg_check_modules(RAFT IMPORTED_TARGET raft=0.22.1)
set(WEIR_HAS_CLUSTERS OFF CACHE INTERNAL "")
set(_released_comment)
if(RAFT_FOUND)
  # Later commits of libraft change who frees entries and configurations, and still call themselves 0.22.1.
  # None of them has this comment, which was corrected first.
  find_file(RAFT_HEADER raft.h HINTS "${RAFT_INCLUDEDIR}" REQUIRED)
  file(STRINGS "${RAFT_HEADER}" _released_comment REGEX "The @commit_index output parameter")
endif()
if(_released_comment)
  set(WEIR_HAS_CLUSTERS ON CACHE INTERNAL "")
else()
  message(STATUS "Building without clusters, which need the release 0.22.1 of libraft.")
endif()
