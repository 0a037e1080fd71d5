#!/usr/bin/env python3
"""Puts one mistake at a time into the source of a module, and tells which ones its tests do not notice.

    tools/study/mutants.py faults build/debug [HOW_MANY]

Every mistake is built and tried by the tests of the module; the source is put back after each.
"""
import pathlib
import random
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
MISTAKES = {" < ": " <= ", " <= ": " < ", " > ": " >= ", " >= ": " > ", " == ": " != ", " != ": " == ", " && ": " || ",
            " || ": " && ", " + ": " - ", " - ": " + ", " * ": " / ", "true": "false", "false": "true", "min(": "max(",
            "max(": "min(", "!": ""}


def places(folder):
    """Every spot where a mistake can be made; not in comments, texts, includes and templates."""
    for path in sorted(folder.glob("*.cpp")):
        offset = 0
        for line in path.read_text().splitlines(keepends=True):
            code = re.sub(r'"(\\.|[^"\\])*"', lambda m: " " * len(m[0]), line.split("//")[0])
            if not re.match(r"\s*(#|template|using|static_assert|HEARSAY_CHECK)", code):
                for right, wrong in MISTAKES.items():
                    for found in re.finditer(re.escape(right), code):
                        if right != "!" or code[found.end() : found.end() + 1] != "=":
                            yield path, offset + found.start(), right, wrong
            offset += len(line)


def ends_well(words):
    try:
        return subprocess.run(words, cwd=ROOT, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, timeout=120).returncode == 0
    except subprocess.TimeoutExpired:
        return False


def main():
    module, build = sys.argv[1], sys.argv[2]
    folder = next((ROOT / "src").glob(f"**/{module}"), ROOT / module)
    make = ["cmake", "--build", build, "--target", f"{module}_tests"]
    test = [f"{build}/bin/{module}_tests", "--gtest_brief=1", "--gtest_fail_fast"]
    if not ends_well(make) or not ends_well(test):
        sys.exit("the tests fail without any mistake")
    chosen = list(places(folder))
    random.Random(1).shuffle(chosen)
    noticed, missed = 0, 0
    for path, at, right, wrong in chosen[: int((sys.argv[3:] or ["100"])[0])]:
        whole = path.read_text()
        try:
            path.write_text(whole[:at] + wrong + whole[at + len(right) :])
            if not ends_well(make):
                continue  # the compiler notices it
            if not ends_well(test):
                noticed += 1
                continue
            missed += 1
            line = whole.count("\n", 0, at) + 1
            print(f"{path.relative_to(ROOT)}:{line}: \"{right}\" as \"{wrong}\": {whole.splitlines()[line - 1].strip()}", flush=True)
        finally:
            path.write_text(whole)
    print(f"{module}: {noticed} of {noticed + missed} mistakes noticed")


if __name__ == "__main__":
    main()
