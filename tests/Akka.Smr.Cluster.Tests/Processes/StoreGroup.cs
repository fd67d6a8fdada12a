using System.Diagnostics;
using System.Net;
using Xunit;
using Xunit.Sdk;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Three nodes of one store in a folder of their own. None outlives the test.</summary>
internal sealed class StoreGroup : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-tests-");
    private readonly string[] _further;

    /// <param name="further">Options that every node gets.</param>
    public StoreGroup(params string[] further)
    {
        _further = further;
        // One more than three: a place for a node that joins.
        var ports = FreePorts.Take(8);
        All = Enumerable.Range(0, 4).Select(i => new StoreNode($"n{i + 1}", ports[i], ports[i + 4], Path.Combine(_folder.FullName, $"n{i + 1}"))).ToArray();
    }

    /// <summary>The name of a founding member that keeps no data; null for none.</summary>
    public string? Witness { get; init; }

    /// <summary>Where each node has a folder of its name.</summary>
    public string Folder => _folder.FullName;

    /// <summary>The founding members.</summary>
    public IEnumerable<StoreNode> Nodes => All.Take(3);

    /// <summary>The founding members, and one that may join.</summary>
    public StoreNode[] All { get; }

    public StoreNode this[string name] => All.First(node => node.Name == name);

    /// <summary>Starts three nodes and waits until they have a leader that all know.</summary>
    public static async Task<StoreGroup> Start(params string[] further)
    {
        var group = new StoreGroup(further);
        try
        {
            await group.Found();
            return group;
        }
        catch
        {
            await group.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the founding members and waits until they have a leader that all know.</summary>
    public Task<StoreNode> Found()
    {
        foreach (var node in Nodes)
            StartNode(node);
        return Agrees(Nodes);
    }

    public void StartNode(StoreNode node, params string[] more) => node.Start(
        string.Join(",", Nodes.Select(peer => $"{peer.Name}={peer.Akka}{(peer.Name == Witness ? " witness" : "")}")), [.. _further, .. more]);

    /// <summary>Waits until a leader says that it is one and some nodes follow it, and gives it.</summary>
    public async Task<StoreNode> Agrees(IEnumerable<StoreNode> nodes, TimeSpan? patience = null)
    {
        var among = nodes.ToArray();
        try
        {
            var seen = await Patience.Until(
                $"{string.Join(", ", among.Select(node => node.Name))} follow one leader",
                () => Task.WhenAll(among.Select(StatusOf)),
                HaveOneLeader,
                patience);
            return this[seen[0]!.Leader!];
        }
        catch (FailException timeout)
        {
            var processes = among.Select(node => $"{node.Name} {node.Process.Describe()}");
            throw new XunitException(string.Join('\n', processes.Prepend(timeout.Message)));
        }

        static bool HaveOneLeader(Status?[] all) =>
            all.All(status => status is { Healthy: true, Leader: not null }
                && status.Leader == all[0]!.Leader && status.Term == all[0]!.Term)
            && all.Any(status => status!.Role == "Leader" && status.Node == status.Leader);
    }

    /// <summary>Hands leadership over until a node has it.</summary>
    public Task Lead(StoreNode node) => Patience.Until(
        $"{node.Name} leads",
        async () =>
        {
            var leader = await Agrees(Nodes);
            if (leader != node)
                await node.Post("/v1/admin/transfer", $$"""{"to":"{{node.Name}}"}""");
            return leader.Name;
        },
        leader => leader == node.Name);

    /// <summary>Has the group forget a node whose disk was lost, and take it in as a new member.</summary>
    public async Task Renew(StoreNode node, StoreNode through)
    {
        // Where the answer to a removal was lost, the repetition is told that there is nobody to remove.
        await Administer("removed", $$$"""{"remove":{"name":"{{{node.Name}}}"}}""", $"No member is called {node.Name}");
        await Administer("added", $$$"""{"add":{"name":"{{{node.Name}}}","address":"{{{node.Akka}}}"}}""");
        await Administer("promoted", $$$"""{"promote":{"name":"{{{node.Name}}}"}}""");
        await Agrees(Nodes);

        Task<Answer> Administer(string done, string change, string? wasDone = null) => Patience.Until(
            $"{node.Name} is {done}",
            () => through.Post("/v1/admin/members", change),
            answer => answer.IsDone || (wasDone is not null && answer.Text.Contains(wasDone, StringComparison.Ordinal)));
    }

    /// <summary>Waits until some nodes have the same state at the same index.</summary>
    public static Task<Digest?[]> AreEqual(params StoreNode[] nodes) => Patience.Until(
        "the nodes have one digest",
        () => Task.WhenAll(nodes.Select(node => node.Digest())),
        all => all.All(digest => digest is not null && digest == all[0]));

    /// <summary>Sends a command to a node until it is done.</summary>
    public static async Task<Answer> Done(StoreNode node, object command) =>
        await Patience.Until($"{node.Name} does {command}", () => node.Command(command), answer => answer.IsDone);

    /// <summary>Reads a key on a node until it answers.</summary>
    public static async Task<string?> Read(StoreNode node, string key) =>
        (await Patience.Until($"{node.Name} reads {key}", () => node.Get($"/v1/kv/{key}"), answer => answer.Status == HttpStatusCode.OK)).Value;

    /// <summary>How long until a node does a command again.</summary>
    public static async Task<TimeSpan> TimeUntilDone(StoreNode node, object command)
    {
        var started = Stopwatch.GetTimestamp();
        await Done(node, command);
        return Stopwatch.GetElapsedTime(started);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in All)
            await node.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    /// <summary>What a node says of the group. One that has ended never will again.</summary>
    private static Task<Status?> StatusOf(StoreNode node)
    {
        Assert.False(node.Process.HasEnded, $"{node.Name} has ended: {string.Join(Environment.NewLine, node.Process.Said)}");
        return node.Status();
    }
}
