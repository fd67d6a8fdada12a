using System.Text.Json;
using Depot;

await using var app = DepotApp.Build(JsonSerializer.Deserialize<DepotNode>(args[0])!);
await app.StartAsync();

// The input closes when the test process ends, however it ends.
await Console.In.ReadToEndAsync();
