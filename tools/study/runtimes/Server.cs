// Server ADDRESS PEER...: the gossip server that server.toml describes.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading;

const int Port = 7000, Interval = 500, Timeout = 5000;
var udp = new UdpClient(new IPEndPoint(IPAddress.Parse(args[0]), Port));
var state = new Lock();
List<byte> writes = [(byte)'.'];
Dictionary<string, long> aliveUntil = [];

void Learn(int version) {
  while (writes.Count <= version) writes.Add((byte)'.');
  if (writes[version] == 'x') return;
  writes[version] = (byte)'x';
  Console.WriteLine($"has {version}");
}

new Thread(() => {
  while (Console.ReadLine() is { } line)
    lock (state) Learn(int.Parse(line));
}).Start();

new Thread(() => {
  for (IPEndPoint sender = null; ; ) {
    var message = udp.Receive(ref sender);
    lock (state) {
      aliveUntil[sender.Address.ToString()] = Environment.TickCount64 + Timeout;
      for (var version = 0; version < message.Length; ++version)
        if (message[version] == 'x') Learn(version);
    }
  }
}).Start();

for (var shown = ""; ; Thread.Sleep(Interval)) {
  lock (state) {
    var alive = args[1..].Where(peer => aliveUntil.GetValueOrDefault(peer) > Environment.TickCount64);
    var members = string.Join(' ', alive.Prepend(args[0]));
    if (members != shown) Console.WriteLine($"members {members}");
    shown = members;
    foreach (var peer in args[1..]) {
      try {
        udp.Send([.. writes], new IPEndPoint(IPAddress.Parse(peer), Port));
      } catch (SocketException) { // The next round tries again.
      }
    }
  }
}
