"""A command notices the end of the last answer on an HTTP/2 connection, after which nothing more arrives.

libcurl 7.88 and 8.0 miss it if another request has read that answer, and its last frame has filled the buffer.
"""

import json
import os
import select
import socket
import ssl
import subprocess
import tempfile
import threading
import unittest
from pathlib import Path

DATA, HEADERS, SETTINGS = 0, 1, 4
END_STREAM, ACK, END_HEADERS = 1, 1, 4
EMPTY = b'{"kind": "List", "apiVersion": "v1", "items": []}'
BUFFER, PIECE = 65536, 4000


def frame(kind, flags, stream, payload=b""):
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


def status_200(stream):
    return frame(HEADERS, END_HEADERS, stream, b"\x88")


def read(peer, count):
    data = b""
    while len(data) < count:
        part = peer.recv(count - len(data))
        if not part:
            raise ConnectionError
        data += part
    return data


def is_silent(peer):
    return not peer.pending() and not select.select([peer], [], [], 0.5)[0]


def answer_last(peer, small, large):
    """The last record has all of the small answer, and the frame of the large one that overflows the buffer."""
    body = EMPTY.ljust(BUFFER + PIECE // 2)
    pieces = [body[i:i + PIECE] for i in range(0, BUFFER - PIECE, PIECE)]
    rest = body[len(pieces) * PIECE:]
    peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
    peer.sendall(b"".join(frame(DATA, 0, large, piece) for piece in pieces))
    peer.sendall(frame(DATA, END_STREAM, small, EMPTY) + frame(DATA, END_STREAM, large, rest))
    peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 0)


def converse(peer, order):
    """Answers each request with an empty list, and the second and third only after all others."""
    held, count = [], 0
    read(peer, len("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"))
    peer.sendall(frame(SETTINGS, 0, 0))
    while True:
        if len(held) == 2 and is_silent(peer):
            answer_last(peer, *held[::order])
            held = []
        head = read(peer, 9)
        read(peer, int.from_bytes(head[:3], "big"))
        stream = int.from_bytes(head[5:], "big")
        if head[3] == SETTINGS and not head[4] & ACK:
            peer.sendall(frame(SETTINGS, ACK, 0))
        if head[3] != HEADERS:
            continue
        count += 1
        peer.sendall(status_200(stream))
        if count in (2, 3):
            held.append(stream)
        else:
            peer.sendall(frame(DATA, END_STREAM, stream, EMPTY))


def serve(listener, order):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("server.pem", "server.key")
    context.set_alpn_protocols(["h2"])
    with context.wrap_socket(listener.accept()[0], server_side=True) as peer:
        try:
            converse(peer, order)
        except (ConnectionError, ssl.SSLError):
            pass  # The command has ended.


def write_kubeconfig(port):
    cluster = {"server": f"https://127.0.0.1:{port}", "insecure-skip-tls-verify": True}
    config = {"clusters": [{"name": "c", "cluster": cluster}], "users": [{"name": "c", "user": {}}],
              "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}], "current-context": "c"}
    Path("kubeconfig").write_text(json.dumps(config))


class LastAnswer(unittest.TestCase):
    def test_no_request_waits_for_its_timeout_of_a_minute(self):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=test", "-keyout", "server.key", "-out", "server.pem"],
                       check=True, capture_output=True)
        for order in (1, -1) * 2:  # libcurl decides which request reads first.
            with socket.create_server(("127.0.0.1", 0)) as listener:
                write_kubeconfig(listener.getsockname()[1])
                threading.Thread(target=serve, args=(listener, order), daemon=True).start()
                done = subprocess.run([os.environ["MUSTER"], "snapshot", "--kubeconfig", "kubeconfig"],
                                      capture_output=True, text=True, timeout=30, check=False)
                self.assertEqual(done.returncode, 0, done.stderr)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        unittest.main()
