#include "node/api/rpc/generated_schema.hpp"

#include <capnp/generated-header-support.h>

// The generated source file defines these.
namespace capnp::schemas {
CAPNP_DECLARE_SCHEMA(e3b76c0d48a1f925);
CAPNP_DECLARE_SCHEMA(d7283f5e91c6b40a);
} // namespace capnp::schemas

namespace weir::rpc {

// These have what `Schema::from` needs of a generated class.
struct bootstrap_stand_in {
  struct _capnpPrivate {
    CAPNP_DECLARE_INTERFACE_HEADER(e3b76c0d48a1f925)
    static constexpr const capnp::_::RawBrandedSchema* brand() { return &schema->defaultBrand; }
  };
};
struct record_stand_in {
  struct _capnpPrivate {
    CAPNP_DECLARE_STRUCT_HEADER(d7283f5e91c6b40a, 1, 1)
    static constexpr const capnp::_::RawBrandedSchema* brand() { return &schema->defaultBrand; }
  };
};

capnp::InterfaceSchema bootstrap_schema() {
  return capnp::Schema::from<bootstrap_stand_in>();
}

capnp::StructSchema record_schema() {
  return capnp::Schema::from<record_stand_in>();
}

} // namespace weir::rpc
