#pragma once
// An installed path of storage/ipld/block_io.hpp.
#include "storage/ipld/block_io.hpp"
