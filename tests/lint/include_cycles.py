#!/usr/bin/env python3
"""No include cycle passes through a folder that was added after the released commit.

A subfolder is a folder of its own. For each group of folders that include each other, the rule names a small set of
includes whose removal frees the new folders. To remove one, move what it needs to a lower folder, or pass a function in.
"""
import collections
import itertools
import posixpath
import random
import re

from common import RELEASED, finish, git, relative, tracked

INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.M)
ATTEMPTS, PASSES = 200, 6
Edge = tuple[str, str]


def includes_by_folders() -> dict[Edge, list[str]]:
    found = collections.defaultdict(list)
    for path in tracked(".hpp", ".cpp"):
        name = relative(path)
        if name.startswith(("tests/", "docs/")) or path.name == "pch.hpp":  # only the build includes those
            continue
        for target in INCLUDE.findall(path.read_text()):
            if posixpath.dirname(target) != posixpath.dirname(name):
                found[posixpath.dirname(name), posixpath.dirname(target)].append(f"{name} includes {target}")
    return found


def cycles(edges: set[Edge]) -> set[frozenset[str]]:
    """The groups of folders in which each one reaches all others."""
    reach = {folder: {to for source, to in edges if source == folder} for edge in edges for folder in edge}
    for middle, beyond in reach.items():
        for reached in reach.values():
            if middle in reached:
                reached.update(beyond)
    return {frozenset(other for other in reached if folder in reach[other])
            for folder, reached in reach.items() if folder in reached}


def upward(order: list[str], weights: dict[Edge, int]) -> set[Edge]:
    rank = {folder: number for number, folder in enumerate(order)}
    return {(source, to) for source, to in weights if rank[source] < rank[to]}


def improved(order: list[str], weights: dict[Edge, int]) -> list[str]:
    """Moves one folder at a time to the place where the fewest of its includes run upward."""
    for folder in order * PASSES:
        order = [other for other in order if other != folder]
        steps = (weights.get((other, folder), 0) - weights.get((folder, other), 0) for other in order)
        costs = list(itertools.accumulate(steps, initial=0))
        order.insert(costs.index(min(costs)), folder)
    return order


def best_order(folders: frozenset[str], weights: dict[Edge, int]) -> list[str]:
    """Lowest first. The exact problem is hard, so this takes the best of several seeded attempts."""
    attempts = (improved(random.Random(seed).sample(sorted(folders), len(folders)), weights) for seed in range(ATTEMPTS))
    return min(attempts, key=lambda order: sum(weights[edge] for edge in upward(order, weights)))


def closing_edges(order: list[str], weights: dict[Edge, int], old: set[str]) -> set[Edge]:
    """The upward edges, without those that close a cycle of old folders only."""
    closing = upward(order, weights)
    for edge in sorted(closing, key=lambda edge: (-weights[edge], edge)):
        if all(group <= old for group in cycles(weights.keys() - closing | {edge})):
            closing.remove(edge)
    return closing


def main() -> None:
    old = set(git("ls-tree", "-r", "-d", "--name-only", RELEASED))
    includes = includes_by_folders()
    complaints = []
    for group in sorted(cycles(set(includes)), key=sorted):
        if group <= old:
            continue
        weights = {edge: len(lines) for edge, lines in includes.items() if set(edge) <= group}
        order = best_order(group, weights)
        complaints.append(f"these folders, lowest first, include each other: {', '.join(order)}. The cycles are closed by:")
        complaints += [f"  {line}" for edge in sorted(closing_edges(order, weights, old)) for line in includes[edge]]
    finish("include_cycles", complaints)


main()
