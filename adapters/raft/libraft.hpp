#pragma once
// libraft's header. Its assertions define types inside `sizeof`, which C allows and C++ does not, so they are left out.
#pragma GCC system_header

#include <cstddef>
#include <cstdint>
#include <cstdio>

#define static_assert(...) static_assert(true)
extern "C" {
#include <raft.h>
}
#undef static_assert
