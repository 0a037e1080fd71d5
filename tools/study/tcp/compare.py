#!/usr/bin/env python3
"""compare.py HEARSAY: runs probe.py in Hearsay, and prints each figure that differs from Linux's in linux.tsv.
compare.py HEARSAY flow: runs flow.py, and prints all its figures beside those in linux-flow.tsv.

A median of probe.py differs by more than 5 ms, and a share by more than 5 points.
"""
import pathlib
import subprocess
import sys
import tempfile

import figures

HERE = pathlib.Path(__file__).resolve().parent
TOLERANCE = 5
SCENARIO = r"""
cluster.nodes = 2
network.latency = "1ms..5ms"
run.length = "10m"
[nodes]
command = "{python} {probe} {{id}} {{first}}"
port    = 7000
members = {{ log = '^up (\S+)', gone = '^down (\S+)' }}
logs    = "logs"
"""


def measure(hearsay: pathlib.Path, program: str, loss: int) -> dict[tuple[str, str], float]:
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "probe.toml").write_text(SCENARIO.format(python=sys.executable, probe=HERE / program))
        subprocess.run([hearsay, "run", "probe.toml", "--quiet", "--loss", f"{loss}%"], cwd=folder, check=True,
                       stdout=subprocess.DEVNULL)
        lines = pathlib.Path(folder, "logs", "n1.log").read_text().splitlines()
        return figures.figures_of([line.split(maxsplit=1)[1] for line in lines], loss)


def rows_of(file: str) -> list[list[str]]:
    return [line.split("\t") for line in (HERE / file).read_text().splitlines() if not line.startswith("#")]


def main() -> int:
    if sys.argv[2:] == ["flow"]:
        flow = measure(pathlib.Path(sys.argv[1]).resolve(), "flow.py", 0)
        for _, test, figure, linux in rows_of("linux-flow.tsv"):
            print(f"{test}, {figure}: {flow[test, figure]:.1f} in Hearsay, and {linux} on Linux")
        return 0
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    ours = {loss: measure(pathlib.Path(sys.argv[1]).resolve(), "probe.py", loss) for loss in figures.LOSSES}
    rows = rows_of("linux.tsv")
    different = 0
    for loss, test, figure, linux in rows:
        if abs((value := ours[int(loss)][test, figure]) - float(linux)) > TOLERANCE:
            different += 1
            print(f"{test}, at a loss of {loss}%, {figure}: {value:.1f} in Hearsay, and {linux} on Linux")
    print(f"{different} of {len(rows)} figures differ")
    return 0


if __name__ == "__main__":
    sys.exit(main())
