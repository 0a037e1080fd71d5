// A set on UDP, with tasks, timers and the thread pool of .NET: node PEER...
using System;
using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

var held = new ConcurrentDictionary<string, bool>();
using var socket = new UdpClient(7000);

void Store(string item) {
  if (held.TryAdd(item, true)) Console.WriteLine($"has {item}");
}

async Task Listen() {
  for (;;) {
    var packet = await socket.ReceiveAsync();
    foreach (var item in Encoding.UTF8.GetString(packet.Buffer).Split(',', StringSplitOptions.RemoveEmptyEntries)) Store(item);
  }
}

async Task Gossip() {
  using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
  while (await timer.WaitForNextTickAsync())
    foreach (var peer in args) await socket.SendAsync(Encoding.UTF8.GetBytes(string.Join(',', held.Keys)), peer, 7000);
}

_ = Listen();
_ = Gossip();
Console.WriteLine($"ready, with diagnostics {Environment.GetEnvironmentVariable("DOTNET_EnableDiagnostics")}");
while (Console.ReadLine() is { } line) Store(line);
