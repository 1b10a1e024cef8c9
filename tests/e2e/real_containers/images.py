"""Packs programs of this machine as images that containerd can import, without a builder or a registry."""
import hashlib
import io
import json
import platform
import re
import subprocess
import tarfile
from collections.abc import Sequence
from pathlib import Path

# The domain is reserved for tests, and the nodes cannot pull from it.
DOMAIN = "local.test"


def archive(files: dict[str, bytes]) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as tar:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(content), 0o755
            tar.addfile(entry, io.BytesIO(content))
    return buffer.getvalue()


def libraries(program: Path) -> list[str]:
    """None for a static program, on which ldd fails."""
    listed = subprocess.run(["ldd", program], capture_output=True, text=True, check=False).stdout
    return re.findall(r"(/\S+) \(0x", listed)


def pack(name: str, programs: dict[str, Path], copies: Sequence[Path] = (), **config: object) -> bytes:
    """An image with the programs in /usr/bin, the `copies` at their own paths, and the libraries of both.

    `config` has fields such as Entrypoint."""
    files = {f"usr/bin/{command}": path for command, path in programs.items()}
    files |= {str(path)[1:]: path for path in copies}
    files |= {library[1:]: Path(library) for path in files.values() for library in libraries(path)}
    layer = archive({target: path.read_bytes() for target, path in files.items()})
    image = {"os": "linux", "architecture": {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()],
             "config": {"Env": ["PATH=/usr/bin"], **config},
             "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}}
    manifest = [{"Config": "config.json", "RepoTags": [f"{DOMAIN}/{name}"], "Layers": ["layer.tar"]}]
    return archive({"manifest.json": json.dumps(manifest).encode(), "config.json": json.dumps(image).encode(),
                    "layer.tar": layer})
