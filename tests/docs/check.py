#!/usr/bin/env python3
"""Runs the commands of pages, compares their output with the pages, and checks their links.

    tests/docs/check.py [--update] PROGRAM PAGE...

A page belongs to the manual, or to tests/outputs. A block that begins with a comment such as "# node.py" is that file.

Each block of ```sh is run as a script, all in one folder. Each command must exit with 0, unless its comment ends with
"exits with 1" or the like. Blocks of ```bash, which build or take long, are not run.

A block without a language that follows a block of ```sh is what its commands print in 100 columns. It must be exact,
apart from ports, wall times, and the versions of programs. A line with only "…" stands for any lines that the page
leaves out. --update writes the real output into each block that differs, unless the block has such a line.
"""
import argparse
import dataclasses
import difflib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
CUT = "…"

# What differs from one machine or one moment to the next, and what stands in its place for the comparison.
VARYING = [
    (r"^program: .*(\n  .*)*", lambda line: re.sub(r"\s*\([^()]*\)", "", " ".join(line[0].split()))),
    (r"\b(port |127\.0\.0\.1:)\d+", r"\1PORT"),
    (r" \(\d+\.\ds\)\.$", "."),
    (r" +$", ""),
]

# A cluster that runs until ^C ends with its block. It takes free ports. So
# curl replaces the ports of the page by them: 8000 and up for nodes, 9000 for control.
PRELUDE = r"""
set -eo pipefail
shopt -s expand_aliases
export TOKEN=secret HEARSAY_CONTROL_TOKEN=secret
port_of() { sed -n "s/^$1 //p" up.log | grep -o '[0-9]*$' | head -n 1; }
hearsay() {
  (($#)) || { command hearsay || true; return 0; }
  [[ $1 == try && -z ${EXPECTED:-} ]] && set -- try --runs 1 "${@:2}"
  [[ " $* " == *" --against "* ]] && set -- "$@" --repeat 18  # not 50, which is slow
  if [[ $1 != up ]]; then
    local code=0
    command hearsay "$@" || code=$?
    ((code == ${EXPECTED:-0})) || { echo "hearsay $*: exit code $code, not ${EXPECTED:-0}" >&2 && exit 1; }
    return 0
  fi
  local words=("${@/:9000/:0}")
  words=("${words[@]/#8000/0}")
  rm --force up.log  # else an old log looks as if this cluster were ready
  START_PORT=0 command hearsay "${words[@]}" >up.log &
  trap "kill $!; wait $!" EXIT
  until grep --quiet 'Committed version 1' up.log; do kill -0 $! && sleep 0.02; done
  cat up.log
}
curl() {
  local words=("$@") node
  for node in 0 1 2 3 4; do words=("${words[@]//:800$node/:$(port_of "Starting server $node on port")}"); done
  words=("${words[@]//:9000/:$(sed -n 's/^Control on .*://p' up.log)}")
  command curl --silent --show-error --fail --max-time 20 "${words[@]}"
}
"""


@dataclasses.dataclass
class Example:
    line: int
    script: str
    output: re.Match | None  # the block that shows what the script prints; its group "text" has that


def examples(page):
    blocks = list(re.finditer(r"^```(?P<language>\w*)\n(?P<text>.*?)^```$", page, re.M | re.S))
    for block, following in zip(blocks, blocks[1:] + [None]):
        if block["language"] == "sh":
            script = re.sub(r"^hearsay .*#.*exits with (\d+)$", r"EXPECTED=\1 \g<0>", block["text"], flags=re.M)
            shows_output = following and not following["language"]
            yield Example(page.count("\n", 0, block.start()) + 1, script, following if shows_output else None)


def comparable_lines(text):
    for pattern, replacement in VARYING:
        text = re.sub(pattern, replacement, text, flags=re.M)
    return text.strip("\n").splitlines()


def matches(printed, shown):
    pattern = "".join(r"(?:.*\n)*?" if line == CUT else re.escape(line) + "\n" for line in comparable_lines(shown))
    return re.fullmatch(pattern, "".join(line + "\n" for line in comparable_lines(printed))) is not None


def difference(printed, shown):
    return "\n".join(difflib.unified_diff(comparable_lines(shown), comparable_lines(printed), "the page", "the program",
                                          lineterm=""))


def prepare(folder, page):
    """Makes the files that a reader has: the repository's examples, and their own programs and files."""
    for name in ("examples", "scenarios", "tools"):
        shutil.copytree(ROOT / name, folder / name)
    shutil.copytree(ROOT / "tests/programs", folder / "programs")
    run = folder / "tools/run"
    run.write_text('#!/bin/sh\nexec hearsay "$@"\n')
    for name in ("my-node", "old-node"):
        shutil.copy(ROOT / "examples/broadcast.py", folder / name)
        (folder / name).chmod(0o755)
    (folder / "production.json").write_text('{"fanout": 3}')
    block_of_a_file = r"^```(?:toml|python|c|yaml)\n(?:#|//) (\S+\.(?:toml|py|c|yaml))\n(.*?)^```$"
    for name, text in re.findall(block_of_a_file, page, re.M | re.S):
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)


def prose_of(path):
    return re.sub(r"(?ms)^```.*?^```", "", path.read_text())


def broken_links(page):
    """Links to files of the repository that are not there, or that lack the heading."""
    for path, heading in re.findall(r"\]\(([^):#]*)(?:#([^)]*))?\)", prose_of(page)):
        target = page.parent / path if path else page
        if not target.exists():
            yield path
        elif heading:
            headings = re.findall(r"^#+ (.*)$", prose_of(target), re.M)
            anchors = [re.sub(r"[^\w -]", "", each.lower()).replace(" ", "-") for each in headings]
            if heading not in anchors + re.findall(r'<a id="(.*?)">', prose_of(target)):
                yield f"{path}#{heading}"


def run(script, folder, program):
    programs = program.resolve().parent
    python = programs.parent / "tests/python"
    environment = dict(os.environ, PATH=f"{programs}:{python}:{os.environ['PATH']}", COLUMNS="100")
    return subprocess.run(["bash", "-c", PRELUDE + script], cwd=folder, env=environment, text=True, timeout=900,
                          stdin=subprocess.DEVNULL, capture_output=True)


def problems_of(path, program, update):
    page = path.read_text()
    problems = [f"{path}: there is no {link}" for link in broken_links(path)]
    updates = []
    with tempfile.TemporaryDirectory() as folder:
        prepare(pathlib.Path(folder), page)
        for example in examples(page):
            ended = run(example.script, folder, program)
            place = f"{path}:{example.line}:\n{example.script}"
            if ended.returncode != 0:
                problems.append(f"{place}exits with {ended.returncode}, and prints\n{ended.stdout}{ended.stderr}")
            elif example.output and not matches(ended.stdout, shown := example.output["text"]):
                if update and CUT not in shown.splitlines():
                    updates.append((example.output.span("text"), ended.stdout.strip("\n") + "\n"))
                else:
                    problems.append(f"{place}prints something else:\n{difference(ended.stdout, shown)}")
    for (start, end), printed in reversed(updates):
        page = page[:start] + printed + page[end:]
    if updates:
        path.write_text(page)
    return problems


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--update", action="store_true")
    parser.add_argument("program", type=pathlib.Path)
    parser.add_argument("pages", type=pathlib.Path, nargs="+")
    options = parser.parse_args()
    problems = [problem for page in options.pages for problem in problems_of(page, options.program, options.update)]
    sys.exit("\n\n".join(problems) or 0)


if __name__ == "__main__":
    main()
