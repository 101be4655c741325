"""The API's own description (/openapi.json) against what it really answers."""
import functools
import json
import re
import urllib.request

KINDS = {"string": str, "integer": int, "boolean": bool, "array": list, "object": dict}
programs = {}  # The program behind the URL of each API that the harness has started.
documents = {}


def document(base):
    """Fetches the document once for each program, because it is large and the same on all of that program's nodes."""
    key = programs.get(base, base)
    if key not in documents:
        with urllib.request.urlopen(base + "/api/v1/openapi.json") as reply:
            documents[key] = parse(reply.read().decode())
    return documents[key]


@functools.lru_cache
def parse(text):
    whole = json.loads(text)
    strange = set(re.findall(r'#/components/schemas/([^"]*)', text)) - set(whole["components"]["schemas"])
    assert not strange, f"shapes that there are not: {strange}"
    # the names in braces that take more than one part of a path are the last ones
    forms = [(path.partition("{")[0], re.sub(r"\{[^}]*\}", "[^/]+", re.sub(r"\{path\}$", ".*", path)) + "$", operations)
             for path, operations in whole["paths"].items()]
    return whole["components"]["schemas"], sorted(forms, key=lambda form: "[^/]+" in form[1])


def schema_of(base, method, path, status):
    for prefix, form, operations in document(base)[1]:
        # The prefix comes first, so that only the patterns that a test needs are compiled.
        if path.startswith(prefix) and method.lower() in operations and re.match(form, path):
            content = operations[method.lower()]["responses"][str(status)].get("content", {})
            return content.get("application/json", {}).get("schema", {})
    return {}


def wrong(schemas, schema, value, at="answer"):
    """As JSON Schema has it, but that nothing may be there that the schema does not name."""
    if "$ref" in schema:
        return wrong(schemas, schemas[schema["$ref"].rsplit("/", 1)[1]], value, at)
    if "anyOf" in schema:  # a shape or null
        return None if value is None else wrong(schemas, schema["anyOf"][0], value, at)
    if "type" not in schema:
        return None
    kinds = schema["type"] if isinstance(schema["type"], list) else [schema["type"]]
    if type(value) not in [KINDS[kind] for kind in kinds]:
        return f"{at} is no {schema['type']}: {value!r}"
    if value not in schema.get("enum", [value]) or ("pattern" in schema and not re.search(schema["pattern"], str(value))):
        return f"{at} has another form: {value!r}"
    if isinstance(value, list):
        return next(filter(None, (wrong(schemas, schema["items"], v, f"{at}[{i}]") for i, v in enumerate(value))), None)
    if isinstance(value, dict):
        missing = set(schema.get("required", ())) - set(value)
        known, others = schema.get("properties", {}), schema.get("additionalProperties")
        strange = set(value) - set(known) if others is None else set()
        if missing or strange:
            return f"{at} lacks {missing or None}, and has {strange or None} that is not described"
        return next(filter(None, (wrong(schemas, known.get(k, others), v, f"{at}.{k}") for k, v in value.items())), None)
    return None


def not_as_described(base, method, path, status, answer):
    if not path.startswith("/api/"):  # a devnet's own control
        return None
    return wrong(document(base)[0], schema_of(base, method, path.partition("?")[0], status), answer)
