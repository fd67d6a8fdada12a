using Akka.Actor;
using Akka.Smr.Raft.Tests;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>Tests members that run two versions of a state machine. The newer version also supports subtraction.</summary>
[Collection(Lanes.Systems)]
[Hazard(65)]
public sealed class VersionTests
{
    private static readonly Props Newer = Props.Create<NewerTally>();
    private static readonly Props Older = Props.Create<Tally>();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_command_that_one_member_does_not_know_yet_is_in_no_log_until_it_is_updated(bool doesOlderLead)
    {
        await using var nodes = new TestNodes("remote", isDurable: true);
        foreach (var node in nodes.Members)
            node.StartReplica(node == nodes.All[2] ? Older : Newer);
        await nodes.Agree(nodes.Members);
        Assert.True((await nodes.All[0].Client.Execute<Sum>(new Add(10))).IsDone);
        if (doesOlderLead)
        {
            await Patience.Until(
                "the older member leads",
                async () =>
                {
                    await nodes.All[0].Client.TransferLeadership("n3");
                    return await nodes.Agree(nodes.Members);
                },
                leader => leader == nodes.All[2]);
        }

        var refused = await Take(nodes.All[0], 3);
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotYetHandled), (refused.Outcome, refused.Rejection));
        Assert.Contains("n3", refused.Detail!, StringComparison.Ordinal);
        await AllRead(nodes, 10);

        await nodes.All[2].System.Terminate();
        nodes.All[2].StartReplica(Newer);
        await nodes.Agree(nodes.Members);
        await Patience.Until("it is done once all are updated", () => Take(nodes.All[0], 3), result => result.IsDone);
        await AllRead(nodes, 7);
    }

    [Fact]
    public async Task A_member_that_comes_back_without_a_command_of_the_log_stops_and_names_it_and_goes_on_with_the_version_that_knows_it()
    {
        await using var nodes = new TestNodes("remote", isDurable: true);
        foreach (var node in nodes.Members)
            node.StartReplica(Newer);
        await nodes.Agree(nodes.Members);
        Assert.True((await nodes.All[0].Client.Execute<Sum>(new Add(10))).IsDone);
        Assert.Equal(new Sum(7), (await Take(nodes.All[0], 3)).Value);

        await nodes.All[2].System.Terminate();
        nodes.All[2].StartReplica(Older);
        var stopped = await Patience.Until("n3 stops", nodes.All[2].Status, status => status is { FaultKind: ReplicaFault.MachineFailed });
        Assert.Equal("Stopped", stopped!.Role);
        Assert.Contains(typeof(Take).FullName!, stopped.Fault!, StringComparison.Ordinal);
        Assert.Contains("Install a version that knows it", stopped.Fault!, StringComparison.Ordinal);

        // The other members serve the stopped member's requests and are not blocked by it.
        Assert.Equal(new Sum(8), (await nodes.All[0].Client.Execute<Sum>(new Add(1))).Value);
        await AllRead(nodes, 8);

        await nodes.All[2].System.Terminate();
        nodes.All[2].StartReplica(Newer);
        await nodes.Agree(nodes.Members);
        await AllRead(nodes, 8);
        await Patience.Until("all states are the same", () => Task.WhenAll(nodes.Members.Select(node => node.Client.Digest())), digests => digests.Distinct().Count() == 1);
    }

    [Fact]
    public async Task A_replica_without_memory_for_a_moment_begins_anew_and_passes_over_nothing()
    {
        await using var nodes = new TestNodes("remote", isDurable: true);
        foreach (var node in nodes.Members)
            node.StartReplica(Newer);
        await nodes.Agree(nodes.Members);

        // The leader deserializes the command, and the two followers check that they support it. The next deserialization is for applying
        // it.
        Hiccup.FailsAt = 4;
        Assert.Equal(new Sum(1), (await nodes.All[0].Client.Execute<Sum>(new Hiccup(1))).Value);

        await AllRead(nodes, 1);
        await nodes.Agree(nodes.Members);
        Assert.True(Hiccup.Read > 5, $"It was read {Hiccup.Read} times.");
        await Patience.Until("all states are the same", () => Task.WhenAll(nodes.Members.Select(node => node.Client.Digest())), digests => digests.Distinct().Count() == 1);
    }

    /// <summary>
    /// A proxy's list of supported commands depends on which member replied last. Retries until the proxy forwards the command.
    /// </summary>
    private static Task<SmrResult<Sum>> Take(TestNode node, long number) => Patience.Until(
        "the proxy has heard of the command",
        () => node.Client.Execute<Sum>(new Take(number)),
        result => result.Detail is not { } detail || !detail.Contains("declares no handler", StringComparison.Ordinal));

    private static async Task AllRead(TestNodes nodes, long sum)
    {
        foreach (var node in nodes.Members)
            await Patience.Until($"{node.Name} reads {sum}", () => node.Client.Query<Sum>(new GetSum()), result => result.IsDone && result.Value == new Sum(sum));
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
