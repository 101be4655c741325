#pragma once
// An installed path of storage/records/state_copy.hpp.
#include "storage/records/state_copy.hpp"
