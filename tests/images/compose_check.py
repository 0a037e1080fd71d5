#!/usr/bin/env python3
"""Checks that Hearsay reads compose files as Docker Compose does.

    compose_check.py HEARSAY DOCKER_COMPOSE

DOCKER_COMPOSE is the program of conda-forge's package docker-compose. It needs no engine, since it only says what each
file means. Hearsay then runs the file, and each container prints what it got. The exit code is 1 if the two differ.
"""
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

Facts = dict[str, object]

# Each container runs this script. It prints in hexadecimal, so that no blank and no line break gets lost.
SHOW = r"""#!/bin/sh
say() { echo "fact $1 $(od -An -v -tx1 | tr -d ' \n') end"; }
say arguments </proc/$$/cmdline
say variables </proc/$$/environ
printf %s "$(id -u):$(id -g)" | say user
printf %s "$(pwd)" | say folder
printf %s "$(hostname)" | say hostname
exec httpd -f -p 8000
"""
DESCRIPTION = """extends = "compose.yaml"
run.length = "1s"
nodes.invariants.up = { run = "true" }
nodes.logs = "logs"
"""
# Every file begins with this anchor.
HEAD = "x-base: &base { image: ../busybox.tar, entrypoint: /show, volumes: ['../show:/show'] }\n"
# Both programs get only these variables of the caller.
CALLER = {"OUTER": "from the caller", "EMPTY": "", "BOTH": "caller"}
# The image of image.py has these users and this path.
USERS = {"root": ("0", "0", "/root"), "app": ("4100", "4100", "/data")}
PATH_OF_IMAGE = "/bin"
# Hearsay gives these variables to every node. They count only if the file sets them.
ADDED = {"$ANTITHESIS_SDK_LOCAL_OUTPUT", "$LSAN_OPTIONS", "$NODE_DIR", "$NO_PROXY", "$no_proxy", "$PYTHONUNBUFFERED",
         "$RUST_BACKTRACE", "$RUST_LIB_BACKTRACE", "$UBSAN_OPTIONS"}

CASES: dict[str, dict[str, str]] = {
    "anchors": {"compose.yaml": """
x-first: &first { A: first, B: first }
x-second: &second { B: second, C: second, D: second }
x-deep: &deep { <<: *base, user: app, command: &words [one, "${OUTER}"] }
services:
  a:
    <<: *deep
    environment: { D: own, <<: [*first, *second] }
  b: { user: root, <<: *deep, environment: *second }
  c: { <<: *base, command: *words }
"""},
    "interpolation": {"compose.yaml": """
services:
  a:
    <<: *base
    command: ["$OUTER", "${OUTER}s", "$$OUTER", "$$$OUTER", "$UNSET", "5$", "$1", "$ x", "$${OUTER}"]
  b:
    <<: *base
    environment:
      A: ${EMPTY-a}|${EMPTY:-b}|${UNSET-c}|${OUTER:-d}
      B: ${EMPTY+a}|${EMPTY:+b}|${UNSET+c}|${OUTER:+d}
      C: ${UNSET:-${EMPTY:-${OUTER}}}|${OUTER:?needed}|${EMPTY?needed}
      D: '${UNSET:-{"a": 1}}'
      E: ${UNSET:-a:-b c}
      F: ${UNSET:-$$x}
"""},
    "dotenv": {".env": """# This is a comment.
BOTH=file
export EXPORTED=yes
SPACED = a b  # This is one, too.
HASH=a#b
SINGLE='$OUTER \\n'
DOUBLE="$OUTER\\t\\"\\$x\\" \\\\ \\d"
LINES="one
two"
CHAIN=${EXPORTED}-${BOTH}-${UNSET:-none}
COLON: value
""", "compose.yaml": """
services:
  a: { <<: *base, environment: [BOTH, EXPORTED, SPACED, HASH, SINGLE, DOUBLE, LINES, CHAIN, COLON, UNSET] }
  b: { <<: *base, command: "${SPACED} '${SPACED}'" }
"""},
    "env_file": {
        "one.env": "A=one\nB=one\nC=one\nOUTER\nUNSET\nBOTH=one\nD=${BOTH}\nE=\n",
        "two.env": "B=two\r\nF=${A}\r\nG=\"two words\"\r\n",
        "compose.yaml": """
services:
  a: { <<: *base, env_file: [one.env, two.env], environment: { C: own } }
  b: { <<: *base, env_file: [{ path: missing.env, required: false }, { path: one.env }], environment: [A, B=] }
  c: { <<: *base, env_file: one.env }
"""},
    "values": {"compose.yaml": """
services:
  a:
    <<: *base
    environment: { A: 1, B: true, C: yes, D: "", E: null, OUTER: , F: "null", G: "{id} {dir}", a.b: x, H: ü }
  b:
    <<: *base
    environment: [A=b=c, "B= x ", C="quoted", A2, PATH=/bin:/opt, HOME=/tmp, C2=1, C2=2]
  c: { <<: *base, environment: { NODE_DIR: /data/node, RUST_BACKTRACE: full, PYTHONUNBUFFERED: "0" } }
"""},
    "numbers": {"compose.yaml": """
services:
  a: { <<: *base, environment: { A: 1.10, B: 010, C: 0x1F, D: 1e3, E: True, F: 1_000, G: +1 } }
  b: { <<: *base, environment: { A: "1.10", B: '010', C: !!str 0x1F, D: 1.5, E: -3 } }
"""},
    "texts": {
        ".env": "RELEASE=1.10\nCOMMIT=0123456\nMASK=0xff\nDEBUG=True\n",
        "own.env": "SEED=${CLUSTER}.local\nPREFIX='a\\\\'\nNEXT='b'\nLATER=${CLUSTER}\n",
        "compose.yaml": """
services:
  a:
    <<: *base
    environment:
      A: ${RELEASE}
      B: $COMMIT
      C: ${MASK}
      D: ${DEBUG}
      E: ${UNSET:-010}
  b: { <<: *base, env_file: own.env, environment: { CLUSTER: blue, NEXT: } }
  c: { <<: *base, image: ../mode.tar, environment: [MODE] }
  d: { <<: *base, restart: "on-failure:2", stop_signal: sigrtmin, volumes: ['../show:/show:ro,z', 'data:/data:nocopy'] }
volumes: { data: {} }
"""},
    "commands": {"compose.yaml": r"""
services:
  a:
    <<: *base
    command: one "two  three" 'four "five"' six\ seven "" --x="a b" {id} * ~
  b:
    <<: *base
    command: >
      sh -c "echo $$HOME;
      echo \"b\" | cat"
  c:
    <<: *base
    command: |
      one
      'a\nb' "a\nb" a\\b
  d: { <<: *base, command: ["", " ", "a;b", "{address}", "it's", "line\nbreak"] }
  e: { <<: *base, command: [] }
"""},
    "entrypoints": {"compose.yaml": """
services:
  a: { <<: *base, entrypoint: "/show 'one two'", command: three }
  b: { <<: *base, entrypoint: [/show, one two] }
  c: { <<: *base, entrypoint: [], command: /show one }
  d: { <<: *base, entrypoint: "", command: [/show] }
  e: { <<: *base, entrypoint: null, command: /show two }
"""},
    "settings": {"compose.yaml": """
services:
  a: { <<: *base, user: app, working_dir: /data, hostname: first }
  b: { <<: *base, user: "1234:77", working_dir: /not/there, hostname: b.example.test }
  c: { <<: *base, user: "4100", hostname: "${UNSET:-Third}" }
  d: { <<: *base, user: "1234", working_dir: /tmp/ }
  e: { <<: *base, user: "root:app", profiles: [] }
  f: { <<: *base, profiles: [other] }
"""},
}


def expected_of(name: str, service: dict[str, Any]) -> Facts:
    """The JSON is a compose file again, so it has two signs for each dollar."""
    service = json.loads(json.dumps(service).replace("$$", "$"))
    user, _, group = service.get("user", "root").partition(":")
    known = (each for key, each in USERS.items() if user in (key, each[0]))
    uid, gid, home = next(known, (user, "0", "/"))
    # Docker would invent a host name, but Hearsay takes the name of the service.
    hostname = service.get("hostname", name)
    variables = {"PATH": PATH_OF_IMAGE, "HOME": home, "HOSTNAME": hostname} | service.get("environment", {})
    return {
        "arguments": (service.get("entrypoint") or []) + (service.get("command") or []),
        "user": f"{uid}:{USERS[group][1] if group in USERS else group or gid}",
        "folder": os.path.normpath(service.get("working_dir", "/")),
        "hostname": hostname,
    } | {f"${key}": value for key, value in variables.items() if value is not None}


def facts_in(log: Path) -> Facts:
    lines = (line.partition("fact ")[2].split(" ") for line in log.read_text().splitlines() if "fact " in line)
    said = {words[0]: bytes.fromhex(words[1]).decode() for words in lines}
    facts: Facts = {key: said.get(key) for key in ("user", "folder", "hostname")}
    # The kernel puts the shell before the script.
    facts["arguments"] = said.get("arguments", "").split("\0")[1:-1]
    variables = (each.partition("=") for each in said.get("variables", "").split("\0")[:-1])
    return facts | {f"${key}": value for key, _, value in variables}


def differences_in(folder: Path, hearsay: str, compose: str) -> list[str]:
    variables = CALLER | {"PATH": os.environ["PATH"], "HOME": str(folder.parent)}

    def run(*command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, cwd=folder, env=variables, capture_output=True, text=True, timeout=120)

    theirs = run(compose, "config", "--format", "json")
    if theirs.returncode != 0:
        return [f"Docker Compose refuses the file: {theirs.stderr}"]
    ours = run(hearsay, "run", "--jobs", "1", "check.toml")
    if ours.returncode != 0:
        return [f"Hearsay exits with {ours.returncode}: {ours.stdout}{ours.stderr}"]
    # Hearsay numbers the nodes in the order of the file, so each case lists its services by the alphabet.
    services = sorted(json.loads(theirs.stdout)["services"].items())
    logs = sorted((folder / "logs").rglob("*.log"))
    if len(logs) != len(services):
        return [f"Docker Compose has {len(services)} services, but Hearsay has {len(logs)} logs"]
    found = []
    for (name, service), log in zip(services, logs):
        expected, seen = expected_of(name, service), facts_in(log)
        found += [f"service {name}, {key}: Docker Compose has {expected.get(key)!r}, Hearsay {seen.get(key)!r}"
                  for key in sorted(expected.keys() | (seen.keys() - ADDED)) if expected.get(key) != seen.get(key)]
    return found


def main(hearsay: str, compose: str) -> int:
    failed = 0
    with tempfile.TemporaryDirectory() as temporary:
        top = Path(temporary)
        script = Path(__file__).with_name("image.py")
        subprocess.run([sys.executable, script, top / "busybox.tar"], check=True)
        # The service with this image takes the variable away.
        with_mode = 'config={"Env": ["PATH=/bin", "MODE=x"]}'
        subprocess.run([sys.executable, script, top / "mode.tar", with_mode], check=True)
        (top / "show").write_text(SHOW)
        (top / "show").chmod(0o755)
        for name, files in CASES.items():
            (top / name).mkdir()
            for file, text in (files | {"check.toml": DESCRIPTION}).items():
                (top / name / file).write_bytes(((HEAD if file == "compose.yaml" else "") + text).encode())
            differences = differences_in(top / name, hearsay, compose)
            print(f"{name}: {'differs' if differences else 'agrees'}", *differences, sep="\n  ", flush=True)
            failed += bool(differences)
    return 1 if failed else 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(*(os.path.abspath(shutil.which(each) or sys.exit(f"cannot run {each}")) for each in sys.argv[1:])))
