#pragma once
// An installed path of storage/ipld/memory_blocks.hpp.
#include "storage/ipld/memory_blocks.hpp"
