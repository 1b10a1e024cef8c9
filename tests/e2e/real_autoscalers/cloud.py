"""A cloud for Cluster Autoscaler's provider externalgrpc. Its machines are hollow nodes that register at once.

A protobuf message is a dict here, from field numbers to a value or a list of values.
"""
import collections
from concurrent.futures import ThreadPoolExecutor

import grpc
from harness import procs
from harness.hollow import node_object
from real_operators.cluster import MACHINE

from .cluster import NODES, ZONE

SERVICE = "clusterautoscaler.cloudprovider.v1.externalgrpc.CloudProvider"
GPU_LABEL = "accelerator"
Group = collections.namedtuple("Group", "labels maximum nodes")


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def encode(message):
    out = b""
    for field, values in message.items():
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, int):
                out += varint(field << 3) + varint(value)
            else:
                data = value.encode() if isinstance(value, str) else encode(value)
                out += varint(field << 3 | 2) + varint(len(data)) + data
    return out


def decode(data):
    """Each field becomes a list of integers or of bytes; the requests that are served have no other types."""
    rest, message = iter(data), collections.defaultdict(list)

    def number(first):
        return first if first < 128 else first & 127 | number(next(rest)) << 7
    for first in rest:
        tag, value = number(first), number(next(rest))
        message[tag >> 3].append(bytes(next(rest) for _ in range(value)) if tag & 7 else value)
    return message


def text(message, field):
    return message[field][0].decode()


class Cloud:
    def __init__(self, env):
        self.env, self.groups, self.bought = env, {}, 0
        self.address = f"127.0.0.1:{procs.free_port()}"
        calls = {
            "Refresh": lambda _: {}, "Cleanup": lambda _: {}, "GetAvailableGPUTypes": lambda _: {},
            "GPULabel": lambda _: {1: GPU_LABEL},
            "NodeGroups": lambda _: {1: [self._describe(name) for name in list(self.groups)]},
            "NodeGroupForNode": lambda m: {1: self._describe(text(decode(m[1][0]), 2).rpartition("-")[0])},
            "NodeGroupTargetSize": lambda m: {1: len(self.groups[text(m, 1)].nodes)},
            "NodeGroupNodes": lambda m: {1: [{1: node, 2: {1: 1}} for node in self.groups[text(m, 1)].nodes]},
            "NodeGroupTemplateNodeInfo": lambda m: {2: self._template(text(m, 1))},
            "NodeGroupIncreaseSize": lambda m: self.grow(text(m, 2), m[1][0]),
            "NodeGroupDeleteNodes": lambda m: self._delete(text(m, 2), [text(decode(node), 2) for node in m[1]])}
        self.server = grpc.server(ThreadPoolExecutor(1), [grpc.method_handlers_generic_handler(SERVICE, {
            name: grpc.unary_unary_rpc_method_handler(lambda data, _, call=call: encode(call(decode(data)) or {}))
            for name, call in calls.items()})])
        self.server.add_insecure_port(self.address)
        self.server.start()

    def add_group(self, pool, zone, maximum, size):
        self.groups[f"{pool}-{zone}"] = Group({"pool": pool, ZONE: zone, GPU_LABEL: "any"}, maximum, [])
        self.grow(f"{pool}-{zone}", size)

    def grow(self, name, count):
        group = self.groups[name]
        for _ in range(count):
            self.bought += 1
            node = f"{name}-{self.bought}"
            self.env.api.create(NODES, node_object(node, labels=group.labels, **MACHINE)
                                | {"spec": {"providerID": node}})
            group.nodes.append(node)
            self.env.hollow.nodes.append(node)

    def clear(self):
        for name, group in self.groups.items():
            self._delete(name, list(group.nodes))
        self.groups, self.bought = {}, 0

    def _delete(self, name, nodes):
        for node in nodes:
            self.groups[name].nodes.remove(node)
            self.env.hollow.nodes.remove(node)
            self.env.api.delete(f"{NODES}/{node}")

    def _describe(self, name):
        return {1: name, 3: self.groups[name].maximum} if name in self.groups else {}

    def _template(self, name):
        """Returns a Node with its name, labels, capacity, allocatable resources and condition."""
        node = node_object(name, labels=self.groups[name].labels, **MACHINE)
        resources = [{1: key, 2: {1: value}} for key, value in node["status"]["capacity"].items()]
        return {1: {1: name, 11: [{1: key, 2: value} for key, value in node["metadata"]["labels"].items()]},
                3: {1: resources, 2: resources, 4: {1: "Ready", 2: "True"}}}
