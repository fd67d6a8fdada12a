using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Smr.Benchmarks.Silo;
using Akka.Smr.Benchmarks.Transactions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization;
using Orleans.Storage;

// One silo. It takes the arguments and requests of the benchmark's own node processes, and exits when its standard input ends.
if (args is not ["node", _, var name, var port, var peers, _, _, var connection])
{
    Console.Error.WriteLine("The verb \"transactions\" of Akka.Smr.Benchmarks starts this program.");
    return 2;
}

var primary = peers.Split(',')[0].Split('=');
var builder = Host.CreateEmptyApplicationBuilder(settings: null);
builder.Logging.AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace).SetMinimumLevel(LogLevel.Error);
builder.UseOrleans(silo => silo
    .UseLocalhostClustering(Port(port), gatewayPort: 0, new IPEndPoint(IPAddress.Loopback, Port(primary[1])))
    .UseTransactions()
    .AddAdoNetGrainStorage(AccountGrain.Storage, (OptionsBuilder<AdoNetGrainStorageOptions> storage) =>
        storage.Configure<Serializer>((options, serializer) =>
        {
            (options.Invariant, options.ConnectionString) = ("Npgsql", connection);
            options.GrainStorageSerializer = new OrleansGrainStorageSerializer(serializer);
        })));
using var host = builder.Build();
await host.StartAsync();

var client = ActivatorUtilities.CreateInstance<GrainClient>(host.Services);
while (await Console.In.ReadLineAsync() is { } line)
{
    object answer = JsonNode.Parse(line)!["Bank"].Deserialize<BankLoad>() is { } load
        ? await new BankClients(load, client).Run()
        : new { Role = name == primary[0] ? "Leader" : "Follower", Leader = primary[0], IsHealthy = true };
    Console.WriteLine(JsonSerializer.Serialize(answer));
}

return 0;

static int Port(string text) => int.Parse(text, CultureInfo.InvariantCulture);
