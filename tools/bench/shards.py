#!/usr/bin/env python3
"""Measures what shards add to a sweep: the start of a chunk, and merging.

    tools/bench/shards.py build/release/bin/hearsay [ROWS]

ROWS is the usual size of a sweep: a multiple of 10, by default 1,000. The second sweep has ten times as many rows.
"""
import pathlib
import subprocess
import sys
import tempfile
import time

PARTS = 10
ROUNDS = 3

# Its runs cost next to nothing, but a row is as large as a usual one: 100 versions.
SCENARIO = "cluster.nodes = 5\npublish.versions = 100\n"


def seconds_of(words: list[str], folder: pathlib.Path, store: str, rounds: int = ROUNDS) -> float:
    """The lowest time of a command that writes a new store."""
    times = []
    for _ in range(rounds):
        (folder / store).unlink(missing_ok=True)
        begin = time.monotonic()
        ended = subprocess.run([*words, "--store", store], cwd=folder, stdout=subprocess.DEVNULL, check=False)
        times.append(time.monotonic() - begin)
        if ended.returncode != 0:
            sys.exit(f"{words[1]} ended with exit code {ended.returncode}")
    return min(times)


def measure(hearsay: str, rows: int, folder: pathlib.Path) -> str:
    (folder / "it.toml").write_text(SCENARIO)
    sweep = [hearsay, "sweep", "it.toml", "--loss", "0..45%:5%", "--vary", f"seed=1..{rows // 10}:1", "--jobs", "1"]
    chunk = seconds_of([*sweep, "--shard", f"1/{rows}"], folder, "one-row.db")
    parts = [f"{number}.db" for number in range(1, PARTS + 1)]
    for number, part in enumerate(parts, 1):
        seconds_of([*sweep, "--shard", f"{number}/{PARTS}"], folder, part, rounds=1)
    merge = seconds_of([hearsay, "merge", *parts], folder, "all.db", rounds=2)
    again = ["one-row.db"] * 50  # each is opened and checked, but brings no row
    of_part = (seconds_of([hearsay, "merge", *parts, *again], folder, "all.db", rounds=2) - merge) / len(again)
    of_row = (merge - PARTS * of_part) / rows
    return f"| {rows:,} | {chunk * 1e3:.0f} ms | {merge:.2f} s | {of_part * 1e3:.1f} ms | {of_row * 1e3:.2f} ms |"


def main() -> None:
    rows = sys.argv[2] if len(sys.argv) == 3 else "1000"
    if len(sys.argv) not in (2, 3) or rows not in [str(each) for each in range(10, 1001, 10)]:
        sys.exit(__doc__)
    hearsay = str(pathlib.Path(sys.argv[1]).resolve())
    print(f"| rows | a chunk, *c* | `merge` of {PARTS} parts | for each part, *p* | for each row, *r* |")
    print("| ---: | ---: | ---: | ---: | ---: |")
    for size in (int(rows), 10 * int(rows)):
        with tempfile.TemporaryDirectory() as folder:
            print(measure(hearsay, size, pathlib.Path(folder)), flush=True)


if __name__ == "__main__":
    main()
