#!/usr/bin/env python3
"""Runs the commands of a page, compares their output with the page, and checks its links.

    tests/docs/check.py PROGRAM PAGE

Each block of ```sh is run as a script, all in one folder. A block without a language that follows a block of commands
is what they print: "…" stands for any text, and line breaks may differ. Each command must exit with 0, unless its
comment ends with "exits with 1" or the like. Blocks of ```bash, which build or take long, are not run.
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]

# A cluster that runs until ^C ends with its block. It takes free ports. So
# curl replaces the ports of the page by them: 8000 and up for nodes, 9000 for control.
PRELUDE = r"""
set -eo pipefail
shopt -s expand_aliases
export TOKEN=secret HEARSAY_CONTROL_TOKEN=secret
port_of() { sed -n "s/^$1 //p" up.log | grep -o '[0-9]*$' | head -n 1; }
hearsay() {
  (($#)) || { command hearsay || true; return 0; }
  [[ $1 == try && -z ${EXPECTED:-} ]] && set -- try --for 1s "${@:2}"
  [[ " $* " == *" --against "* ]] && set -- "$@" --repeat 17  # not 50, which is slow
  if [[ $1 != up ]]; then
    local code=0
    command hearsay "$@" || code=$?
    ((code == ${EXPECTED:-0})) || { echo "hearsay $*: exit code $code, not ${EXPECTED:-0}" >&2 && exit 1; }
    return 0
  fi
  local words=("${@/:9000/:0}")
  words=("${words[@]/#8000/0}")
  rm --force up.log  # else an old log looks as if this cluster were ready
  START_PORT=0 command hearsay "${words[@]}" >up.log 2>&1 &
  trap "kill $!; wait $!" EXIT
  until grep --quiet 'Committed version 1' up.log; do kill -0 $! && sleep 0.02; done
}
curl() {
  local words=("$@") node
  for node in 0 1 2 3 4; do words=("${words[@]//:800$node/:$(port_of "Starting server $node on port")}"); done
  words=("${words[@]//:9000/:$(sed -n 's/^Control on .*://p' up.log)}")
  command curl --silent --show-error --fail --max-time 20 "${words[@]}"
}
"""


def blocks(text):
    """Each block of commands with the line where it begins, and what it prints, if the page shows that."""
    found = [(text[: m.start()].count("\n") + 1, m[1], m[2]) for m in re.finditer(r"^```(\w*)\n(.*?)^```$", text, re.M | re.S)]
    for (line, language, script), (_, next_language, printed) in zip(found, found[1:] + [(0, "none", "")]):
        if language == "sh":
            script = re.sub(r"^hearsay .*#.*exits with (\d+)$", r"EXPECTED=\1 \g<0>", script, flags=re.M)
            yield line, script, printed if next_language == "" else None


def matches(printed, shown):
    """Whether the parts between the "…" come one after the other, the first at the start and the last at the end."""
    text, (first, *others) = " ".join(printed.split()), [" ".join(part.split()) for part in shown.split("…")]
    if not others:
        return text == first
    if not text.startswith(first) or not text.endswith(others[-1]):
        return False
    at = len(first)
    for part in others[:-1]:
        at = text.find(part, at) + len(part)
        if at < len(part):
            return False
    return at <= len(text) - len(others[-1])


def prepare(folder, page):
    """Makes the files that a reader has: the repository's examples, and their own programs and files."""
    for name in ("examples", "scenarios", "tools"):
        shutil.copytree(ROOT / name, folder / name)
    run = folder / "tools/run"
    run.write_text('#!/bin/sh\nexec hearsay "$@"\n')
    for name in ("my-node", "old-node"):
        shutil.copy(ROOT / "examples/broadcast.py", folder / name)
        (folder / name).chmod(0o755)
    (folder / "production.json").write_text('{"fanout": 3}')
    for name, text in re.findall(r"^```toml\n# (\S+\.toml)\n(.*?)^```$", page, re.M | re.S):
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)


def broken_links(page):
    """Links to files of the repository that are not there, or that lack the heading."""
    prose = re.sub(r"(?ms)^```.*?^```", "", page.read_text())
    for path, heading in re.findall(r"\]\(([^):#]*)(?:#([^)]*))?\)", prose):
        target = page.parent / path if path else page
        if not target.exists():
            yield path
        elif heading:
            headings = re.findall(r"^#+ (.*)$", target.read_text(), re.M)
            if heading not in [re.sub(r"[^\w -]", "", each.lower()).replace(" ", "-") for each in headings]:
                yield f"{path}#{heading}"


def main():
    program, page = pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(sys.argv[2])
    environment = dict(os.environ, PATH=f"{program.parent}:{os.environ['PATH']}", COLUMNS="80")
    broken = list(broken_links(page))
    wrong = len(broken)
    print(*(f"{page}: there is no {link}" for link in broken), sep="\n")
    with tempfile.TemporaryDirectory() as name:
        prepare(pathlib.Path(name), page.read_text())
        for line, script, shown in blocks(page.read_text()):
            ended = subprocess.run(["bash", "-c", PRELUDE + script], cwd=name, env=environment, text=True, timeout=300,
                                   stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
            if ended.returncode == 0 and (shown is None or matches(ended.stdout, shown)):
                continue
            wrong += 1
            print(f"{page}:{line}: exit code {ended.returncode}\n{script}\nprints\n{ended.stdout}{ended.stderr}")
    sys.exit(wrong > 0)


if __name__ == "__main__":
    main()
