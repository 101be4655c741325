"""Checks of values, and of requests that must be refused."""
import json
import urllib.error

from support.harness import Failure, check


def same(found: object, expected: object) -> None:
    check(found == expected, f"{str(found)[:4000]} is not {str(expected)[:4000]}")


def failure(call, *arguments):
    """The status and the problem document of a call that must fail."""
    try:
        answer = call(*arguments)
    except urllib.error.HTTPError as error:
        return error.code, {**json.load(error), "retry": error.headers.get("Retry-After")}
    return check(False, f"{arguments} succeeded: {answer}")


def refused(status, api, method, path, body=None):
    got, problem = failure(api.request, method, "/api/v1" + path, body)
    check(got == status, f"{method} {path}: {got} {problem}")
    return problem


def problem_of(action):
    """Returns the problem document of a request that must fail."""
    try:
        answer = action()
    except urllib.error.HTTPError as refusal:
        return json.loads(refusal.read())
    raise Failure(f"the request succeeded: {answer}")
