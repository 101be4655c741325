#pragma once
// The precompiled header of node/. Nearly every batch includes these, so a change to one rebuilds little more than it
// would otherwise.
#include "actors/support/pch.hpp"
#include "adapters/http/client.hpp"
#include "adapters/http/exchange.hpp"
#include "adapters/json/value.hpp"
#include "adapters/json/writer.hpp"
#include "node/operations/core/operation.hpp"
