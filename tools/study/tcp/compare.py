#!/usr/bin/env python3
"""compare.py HEARSAY: runs probe.py in Hearsay, and prints each figure that differs from Linux's in linux.tsv.

A median differs by more than 5 ms, and a share by more than 5 points.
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


def measure(hearsay: pathlib.Path, loss: int) -> dict[tuple[str, str], float]:
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "probe.toml").write_text(SCENARIO.format(python=sys.executable, probe=HERE / "probe.py"))
        subprocess.run([hearsay, "run", "probe.toml", "--quiet", "--loss", f"{loss}%"], cwd=folder, check=True,
                       stdout=subprocess.DEVNULL)
        lines = pathlib.Path(folder, "logs", "n1.log").read_text().splitlines()
        return figures.figures_of([line.split(maxsplit=1)[1] for line in lines], loss)


def main() -> int:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    ours = {loss: measure(pathlib.Path(sys.argv[1]).resolve(), loss) for loss in figures.LOSSES}
    rows = [line.split("\t") for line in (HERE / "linux.tsv").read_text().splitlines() if not line.startswith("#")]
    different = 0
    for loss, test, figure, linux in rows:
        if abs((value := ours[int(loss)][test, figure]) - float(linux)) > TOLERANCE:
            different += 1
            print(f"{test}, at a loss of {loss}%, {figure}: {value:.1f} in Hearsay, and {linux} on Linux")
    print(f"{different} of {len(rows)} figures differ")
    return 0


if __name__ == "__main__":
    sys.exit(main())
