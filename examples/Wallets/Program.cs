using System.Globalization;
using Akka.Actor;
using Akka.Smr;
using Microsoft.Extensions.DependencyInjection;
using Wallets;

SmrGarbageCollection.UseLowLatency();

var defaultPorts = args is ["server"] ? "4080 4051 4052 4053" : "4080 4081 4082 4083";
int[] ports = [.. (Environment.GetEnvironmentVariable("PORTS") ?? defaultPorts).Split(' ').Select(
    port => int.Parse(port, CultureInfo.InvariantCulture))];
var node = new Node(ports, Path.GetFullPath(Environment.GetEnvironmentVariable("DATA") ?? Path.Combine("artifacts", "wallets")));

switch (args)
{
    case ["node", var name]:
        using (var host = await node.Start(name))
        {
            // The parent process stops the node by closing its input. Coordinated shutdown then hands over its shards.
            while (Console.ReadLine() == NodeProcess.IsolateCommand)
            {
                await node.Isolate(host.Services.GetRequiredService<ActorSystem>());
                Console.WriteLine(NodeProcess.IsolatedLine);
            }

            await host.StopAsync();
        }

        return 0;

    case ["server"]:
        return await ServerClient.Run(ports) ? 0 : 1;

    case []:
        return await Story.Run(node) ? 0 : 1;

    default:
        Console.Error.WriteLine("Usage: Wallets [server]");
        return 2;
}
