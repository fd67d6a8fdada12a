using System.CommandLine;
using Akka.Smr.Cli.Commands;
using Akka.Smr.Cli.Http;

namespace Akka.Smr.Cli.Server;

/// <summary>Runs three servers on this machine, and lets the user kill and start them.</summary>
internal sealed class DevCommand(Invocation call, DevNode[] nodes, string? configFile)
{
    private const int Count = 3;
    private const string Help = "Type kill NODE, stop NODE, start NODE, status or quit. As NODE, a group's name means its leader.";

    private static readonly string[] Groups = ["coordination", "journal", "topics"];

    public static Command Define(Verbs verbs)
    {
        var data = new Option<string?>("--data") { Description = "The folder for the data and the logs. Default: smr-dev." }.NotEmpty();
        var config = new Option<string?>("--config") { Description = "A HOCON file with settings for all nodes." }.NotEmpty();
        var peer = FirstPort("--peer-port", ServeOptions.DefaultPeerPort);
        var http = FirstPort("--http-port", ServeOptions.DefaultHttpPort);
        var etcd = FirstPort("--etcd-port", ServeOptions.DefaultEtcdPort);
        var kafka = FirstPort("--kafka-port", ServeOptions.DevKafkaPort);
        Option[] options = [data, config, peer, http, etcd, kafka];
        return verbs.Create("dev", "Runs three servers on this machine, to kill and restart.", options, call =>
        {
            var folder = Path.GetFullPath(call.Get(data) ?? "smr-dev");
            var nodes = Enumerable.Range(0, Count).Select(index => new DevNode(
                $"n{index + 1}", folder, call.Get(peer) + index, call.Get(http) + index, call.Get(etcd) + index, call.Get(kafka) + index));
            call.Printer.Note($"Starting three nodes. Their data and logs are in {folder}.");
            return new DevCommand(call, [.. nodes], call.Get(config)).Run();
        });
    }

    private static Option<long> FirstPort(string name, long first) =>
        new Option<long>(name) { Description = "The port of n1. n2 and n3 take the next two.", DefaultValueFactory = _ => first }
            .Within(1, ushort.MaxValue - Count + 1);

    private async Task Run()
    {
        try
        {
            await Task.WhenAll(nodes.Select(Start));
            await PrintStatus();
            call.Printer.Note(Help);
            while (await call.ReadLine() is { } line)
            {
                if (line.Trim() is "quit" or "exit")
                    return;
                await Execute(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
            }

            // Without an input, as in the background of a script, the nodes run until a signal arrives.
            await Task.Delay(Timeout.Infinite, call.Cancellation);
        }
        catch (OperationCanceledException) when (call.Cancellation.IsCancellationRequested)
        {
            // A signal is a normal end of this command.
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static node => node.Stop()));
        }
    }

    private async Task Execute(string[] words)
    {
        try
        {
            if (words is ["kill" or "stop" or "start", var name])
            {
                var node = await Find(name);
                await (words[0] switch { "kill" => node.Kill(), "stop" => node.Stop(), _ => Start(node) });
            }
            else if (words is not ([] or ["status"]))
            {
                throw new CommandException(ExitCode.Usage, Help);
            }

            await PrintStatus();
        }
        catch (CommandException failure)
        {
            call.Printer.Report(failure);
        }
    }

    private Task Start(DevNode node)
    {
        string[] members = ["--members", string.Join(',', nodes.Select(static one => $"{one.Name}={one.Peer}"))];
        return node.Start(configFile is null ? members : [.. members, "--config", configFile], call.Cancellation);
    }

    private async Task<DevNode> Find(string name) => Groups.Contains(name)
        ? await LeaderOf(name) ?? throw new CommandException(ExitCode.Unavailable, $"{name} has no leader. It needs two running nodes.")
        : Array.Find(nodes, node => node.Name == name)
            ?? throw new CommandException(ExitCode.Usage, $"No node is called {name}. Choose n1, n2, n3, {string.Join(" or ", Groups)}.");

    /// <summary>Waits for an election if a majority is running.</summary>
    private async Task<DevNode?> LeaderOf(string group)
    {
        if (Array.FindAll(nodes, static node => node.IsRunning) is not [var first, _, ..] running)
            return null;
        var limit = TimeSpan.FromSeconds(60);
        using var api = new NodeApi(new(first.Dashboard, call.Printer.Warn), token: "", tls: new(), limit, call.Cancellation);
        return await call.Poll(Read, static leader => leader is not null, limit);

        async Task<DevNode?> Read()
        {
            var name = (await api.Get($"{group}/status")).Text("leader");
            return Array.Find(running, node => node.Name == name);
        }
    }

    private async Task PrintStatus()
    {
        var leaders = await Task.WhenAll(Groups.Select(LeaderOf));
        var rows = Array.ConvertAll(nodes, node => new
        {
            node.Name,
            State = node.IsRunning ? "running" : "down",
            Leads = Groups.Where((_, index) => leaders[index] == node),
            node.Dashboard,
            node.Etcd,
            node.Kafka,
            node.Peer,
        });
        if (call.Printer.IsJson)
        {
            call.Printer.Line(Output.Printer.Compact(rows));
            return;
        }

        call.Printer.Table(
            ["Node", "State", "Leads", "Dashboard", "etcd", "Kafka", "Peer"],
            rows.Select(static row =>
                new object?[] { row.Name, row.State, string.Join(", ", row.Leads), row.Dashboard, row.Etcd, row.Kafka, row.Peer }));
    }
}
