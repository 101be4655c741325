#pragma once
// Owning pointers for OpenSSL objects. Internal to the library.
#include <memory>
#include <openssl/evp.h>

namespace weir::libp2p {

template <auto Free>
struct openssl_deleter {
  template <class T>
  void operator()(T* object) const {
    Free(object);
  }
};

template <class T, auto Free>
using openssl_ptr = std::unique_ptr<T, openssl_deleter<Free>>;

using pkey_ptr = openssl_ptr<EVP_PKEY, EVP_PKEY_free>;

} // namespace weir::libp2p
