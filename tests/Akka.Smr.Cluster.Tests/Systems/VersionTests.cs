using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>Tests members that run two versions of a state machine. The newer version also supports subtraction.</summary>
[Collection(TestCollections.Systems)]
[Hazard(65)]
public sealed class VersionTests
{
    private static readonly Props Newer = Props.Create<NewerTally>();
    private static readonly Props Older = Props.Create<Tally>();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Command_is_rejected_until_every_member_supports_it(bool doesOlderLead)
    {
        await using var nodes = new TestNodes("remote", isDurable: true);
        foreach (var node in nodes.Members)
            node.StartReplica(node == nodes.All[2] ? Older : Newer);
        await nodes.AwaitLeader(nodes.Members);
        Assert.True((await nodes.All[0].Client.Execute<Sum>(new Add(10))).IsDone);
        if (doesOlderLead)
        {
            await Polling.Until(
                "the older member leads",
                async () =>
                {
                    await nodes.All[0].Client.TransferLeadership("n3");
                    return await nodes.AwaitLeader(nodes.Members);
                },
                leader => leader == nodes.All[2]);
        }

        var refused = await Take(nodes.All[0], 3);
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotYetHandled), (refused.Outcome, refused.Rejection));
        Assert.Contains("n3", refused.Detail!, StringComparison.Ordinal);
        await AllRead(nodes, 10);

        await nodes.All[2].System.Terminate();
        nodes.All[2].StartReplica(Newer);
        await nodes.AwaitLeader(nodes.Members);
        await Polling.Until("it is done once all are updated", () => Take(nodes.All[0], 3), result => result.IsDone);
        await AllRead(nodes, 7);
    }

    [Fact]
    public async Task Downgraded_member_stops_at_an_unknown_command_and_recovers_after_an_upgrade()
    {
        // Without a snapshot at the stop, the downgraded member has to replay the command.
        await using var nodes = new TestNodes("remote", isDurable: true, extraConfig: "akka.smr.stop-snapshot-timeout = 0 s");
        foreach (var node in nodes.Members)
            node.StartReplica(Newer);
        await nodes.AwaitLeader(nodes.Members);
        Assert.True((await nodes.All[0].Client.Execute<Sum>(new Add(10))).IsDone);
        Assert.Equal(new Sum(7), (await Take(nodes.All[0], 3)).Value);

        await nodes.All[2].System.Terminate();
        nodes.All[2].StartReplica(Older);
        var stopped = await Polling.Until("n3 stops", nodes.All[2].Status, status => status is { FaultKind: ReplicaFault.MachineFailed });
        Assert.Equal("Stopped", stopped!.Role);
        Assert.Contains(typeof(Take).FullName!, stopped.Fault!, StringComparison.Ordinal);
        Assert.Contains("Install a version that knows it", stopped.Fault!, StringComparison.Ordinal);

        // The other members serve the stopped member's requests and are not blocked by it.
        Assert.Equal(new Sum(8), (await nodes.All[0].Client.Execute<Sum>(new Add(1))).Value);
        await AllRead(nodes, 8);

        await nodes.All[2].System.Terminate();
        nodes.All[2].StartReplica(Newer);
        await nodes.AwaitLeader(nodes.Members);
        await AllRead(nodes, 8);
        await Polling.Until("all states are the same", () => Task.WhenAll(nodes.Members.Select(node => node.Client.Digest())), digests =>
            digests.Distinct().Count() == 1);
    }

    [Fact]
    public async Task Transient_out_of_memory_error_restarts_the_replica_without_skipping_a_command()
    {
        await using var nodes = new TestNodes("remote", isDurable: true);
        foreach (var node in nodes.Members)
            node.StartReplica(Newer);
        await nodes.AwaitLeader(nodes.Members);

        // The leader deserializes the command, and the two followers check that they support it. The next deserialization is for applying
        // it.
        Hiccup.FailsAt = 4;
        Assert.Equal(new Sum(1), (await nodes.All[0].Client.Execute<Sum>(new Hiccup(1))).Value);

        await AllRead(nodes, 1);
        await nodes.AwaitLeader(nodes.Members);
        Assert.True(Hiccup.Read > 5, $"It was read {Hiccup.Read} times.");
        await Polling.Until("all states are the same", () => Task.WhenAll(nodes.Members.Select(node => node.Client.Digest())), digests =>
            digests.Distinct().Count() == 1);
    }

    /// <summary>
    /// A proxy's list of supported commands depends on which member replied last. Retries until the proxy forwards the command.
    /// </summary>
    private static Task<SmrResult<Sum>> Take(TestNode node, long number) => Polling.Until(
        "the proxy has heard of the command",
        () => node.Client.Execute<Sum>(new Take(number)),
        result => result.Detail is not { } detail || !detail.Contains("declares no handler", StringComparison.Ordinal));

    private static async Task AllRead(TestNodes nodes, long sum)
    {
        foreach (var node in nodes.Members)
            await Polling.Until($"{node.Name} reads {sum}", () => node.Client.Query<Sum>(new GetSum()), result =>
                result.IsDone && result.Value == new Sum(sum));
    }
}

/// <summary>Subtracts from the sum.</summary>
public sealed record Take(long Number);

/// <summary>Adds to the sum. One of its deserializations fails with an out-of-memory error.</summary>
public sealed class Hiccup
{
    private static int _read;

    public Hiccup(long number)
    {
        if (FailsAt > 0 && Interlocked.Increment(ref _read) == FailsAt + 1)
            throw new InsufficientMemoryException("There is no memory for a moment.");
        Number = number;
    }

    /// <summary>The number of the deserialization that fails. Constructing the original command does not count.</summary>
    public static int FailsAt { get; set; }

    public static int Read => _read;

    public long Number { get; }
}

/// <summary>A later version of <see cref="Tally"/> that can restore its snapshots.</summary>
public sealed class NewerTally : StateMachineActor
{
    private long _sum;

    public NewerTally()
    {
        Command<Add>(add => new Sum(_sum += add.Number));
        Command<Take>(take => new Sum(_sum -= take.Number));
        Command<Hiccup>(add => new Sum(_sum += add.Number));
        Query<GetSum>(_ => new Sum(_sum));
        Snapshot(() => new Sum(_sum), saved => _sum = saved.Value);
    }
}
