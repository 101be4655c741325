#pragma once
// The uploads in parts that a hot layer has begun in its bucket. Parts cost
// money until they are put together or dropped, and for that their upload has
// to be known. In a local table of the record store; each write is durable when
// it returns.
//
// Survives a restart: all of it, and what is left then is dropped.
#include "storage/records/store.hpp"

namespace weir::clients {

struct begun_parts {
  std::string key; ///< of the object
  std::string upload;
};

class parts_book {
public:
  /// `layer`: the name that the configuration gives it.
  parts_book(std::shared_ptr<records::record_store> records, std::string layer)
      : records_{std::move(records)}, layer_{std::move(layer)} {}

  status put(const begun_parts& what);
  status remove(const begun_parts& what);
  result<std::vector<begun_parts>> all() const;

private:
  std::string key(const begun_parts& what) const { return layer_ + '\n' + what.upload; }

  std::shared_ptr<records::record_store> records_;
  std::string layer_;
};

} // namespace weir::clients
