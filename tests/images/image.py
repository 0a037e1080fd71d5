#!/usr/bin/env python3
"""Writes an image of Debian's BusyBox, in the format of `docker save`.

    image.py FILE [QUIRK...]

The quirk "damaged" changes a layer after its digest was taken, "foreign" names another processor, and "escapes=PATH"
adds a link to PATH with files below it. "adds=FILE" puts a program into /bin, with its libraries.
"bare" leaves out all else. "layered"
adds a hard link, and a folder that a later layer replaces. "config=JSON" sets keys of the configuration. With "folder",
FILE is the folder that skopeo writes. "odd" adds a layer that has a hard link to a device, and no padding at its end.
With "index", FILE is an OCI archive that also lists a newer variant, and a document that is no image.
"""
import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

# A text is the target of a link, and None is a folder. The target of a hard link follows "=".
Entries = dict[str, bytes | str | None]


def tar_of(entries: Entries) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as tar:
        for name, content in entries.items():
            entry = tarfile.TarInfo(name)
            entry.mode = 0o755
            if isinstance(content, bytes):
                entry.size = len(content)
            elif content and content.startswith("="):
                entry.type, entry.linkname = tarfile.LNKTYPE, content[1:]
            else:
                entry.type, entry.linkname = (tarfile.SYMTYPE, content) if content else (tarfile.DIRTYPE, "")
            tar.addfile(entry, io.BytesIO(content) if isinstance(content, bytes) else None)
    return packed.getvalue()


def values_of(name: str, quirks: list[str]) -> list[str]:
    return [quirk.partition("=")[2] for quirk in quirks if quirk.startswith(name + "=")]


def layers_for(quirks: list[str]) -> list[Entries]:
    added: Entries = {f"bin/{Path(file).name}": Path(file).read_bytes() for file in values_of("adds", quirks)}
    for file in values_of("adds", quirks):
        linked = subprocess.run(["ldd", file], check=False, capture_output=True, text=True).stdout
        # The image has no ld.so.cache. So each library goes to /lib, and only the loader keeps its path.
        for name, path in re.findall(r"(?:(\S+) => )?(/\S+) \(0x", linked):
            added[f"lib/{name}" if name else path[1:]] = Path(path).read_bytes()
    if "bare" in quirks:
        return [added]
    busybox = shutil.which("busybox") or sys.exit("install Debian's busybox-static")
    programs = subprocess.run([busybox, "--list"], check=True, capture_output=True, text=True).stdout.split()
    base: Entries = {f"bin/{name}": "busybox" for name in programs}
    base |= {
        "bin/busybox": Path(busybox).read_bytes(),
        "tmp": None,
        "etc/passwd": b"root:x:0:0::/root:/bin/sh\napp:x:4100:4100::/data:/bin/sh\n",
        "etc/group": b"root:x:0:\napp:x:4100:\n",
        "data/kept": b"shipped\n",
        "data/removed": b"",
    }
    last: Entries = {"data/.wh.removed": b""}
    if "layered" in quirks:
        base |= {"opt/first": b"linked\n", "opt/second": "=opt/first", "srv/old": b""}
        last |= {"srv/.wh..wh..opq": b"", "srv/new": b""}
    for target in values_of("escapes", quirks):
        base["link"] = target
        last |= {"link/new": b"", "link/.wh.old": b"", f"../../../../../../../../..{target}/other": b""}
    return [base, last | added]


def write_folder(folder: Path, config: bytes, layers: list[bytes]) -> None:
    def stored(blob: bytes) -> dict[str, str]:
        digits = hashlib.sha256(blob).hexdigest()
        (folder / digits).write_bytes(blob)
        return {"digest": "sha256:" + digits}

    folder.mkdir()
    manifest = {"config": stored(config), "layers": [stored(layer) for layer in layers]}
    (folder / "manifest.json").write_text(json.dumps(manifest))


def write_index(file: Path, config: bytes, layers: list[bytes]) -> None:
    blobs: Entries = {}

    def stored(blob: bytes) -> dict[str, object]:
        digits = hashlib.sha256(blob).hexdigest()
        blobs["blobs/sha256/" + digits] = blob
        return {"digest": "sha256:" + digits}

    manifest = json.dumps({"config": stored(config), "layers": [stored(layer) for layer in layers]}).encode()
    entries = [stored(b"{}") | {"platform": {"variant": "v9"}}, stored(b"<notes/>") | {"mediaType": "application/xml"},
               stored(manifest)]
    file.write_bytes(tar_of(blobs | {"index.json": json.dumps({"manifests": entries}).encode()}))


def main(file: str, quirks: list[str]) -> None:
    layers = [tar_of(entries) for entries in layers_for(quirks)]
    if "odd" in quirks:
        device = tarfile.TarInfo("opt/device")
        device.type = tarfile.CHRTYPE
        layers.append(device.tobuf() + tar_of({"opt/same": "=opt/device", "opt/last": b"unpadded\n"}).rstrip(b"\0"))
    own = "amd64" if os.uname().machine == "x86_64" else "arm64"
    settings = {"Cmd": ["sh"], "Env": ["PATH=/bin"], "Volumes": {"/data": {}}}
    for more in values_of("config", quirks):
        settings |= json.loads(more)
    config = json.dumps({
        "os": "linux",
        "architecture": "s390x" if "foreign" in quirks else own,
        "config": settings,
        "rootfs": {"diff_ids": ["sha256:" + hashlib.sha256(layer).hexdigest() for layer in layers]},
    }).encode()
    if "damaged" in quirks:
        layers[0] = layers[0].replace(b"shipped", b"spoiled")
    if "folder" in quirks:
        return write_folder(Path(file), config, layers)
    if "index" in quirks:
        return write_index(Path(file), config, layers)
    name = hashlib.sha256(config).hexdigest() + ".json"
    parts: Entries = {f"{number}/layer.tar": layer for number, layer in enumerate(layers)}
    manifest = json.dumps([{"Config": name, "Layers": list(parts)}]).encode()
    Path(file).write_bytes(tar_of(parts | {name: config, "manifest.json": manifest}))


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
