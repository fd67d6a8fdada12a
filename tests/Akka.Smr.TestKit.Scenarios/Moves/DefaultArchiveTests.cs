using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Moves;

/// <summary>Tests the archive that a group with <c>follow-cluster</c> on folders has by default.</summary>
public sealed class DefaultArchiveTests
{
    private const string GaveUp = "has not archived the last commands";

    [Theory]
    [InlineData(3, false)]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void Step_in_the_refusal_restores_every_command_before_an_orderly_stop(int atOnce, bool usesCluster) => MoveWorld.Run(1, moves =>
    {
        string[] old = ["a", "b", "c"];
        if (usesCluster)
            moves.Settings = $"{MoveWorld.Section}.backup.directory = \"\"\nakka.smr.backup.directory = \"{moves.PathOf("all")}\"\n";
        MoveTests.Founded(moves).Add(MoveWorld.Proxy).RunFor(12);
        var (sent, isWriting) = (new List<Task<SmrResult<int>>>(), true);
        Write();
        foreach (var nodes in old.Chunk(atOnce))
            moves.Leave(nodes);
        isWriting = false;
        var acknowledged = moves.Await(Task.WhenAll(sent)).Index().Where(static one => one.Item.IsDone).Select(static one => one.Index);
        moves.Leave(MoveWorld.Proxy);

        ContinueFromArchive(moves);

        Assert.NotEmpty(acknowledged);
        Assert.Empty(acknowledged.Except(moves.Await(moves["e"].Query<int[]>(new GetNotes())).Value!));

        // The node of the proxy stays, so commands arrive until the last member has stopped.
        void Write()
        {
            if (!isWriting)
                return;
            sent.Add(moves[MoveWorld.Proxy].Execute<int>(new Note(sent.Count)));
            if (sent.Count(static one => !one.IsCompleted) < 20)
                moves.World.After(TimeSpan.FromMilliseconds(moves.Staying.Count < 4 ? 3 : 50), "write", Write);
        }
    });

    [Fact]
    public void Stopping_members_outlast_an_outage_of_the_backup_directory() => MoveWorld.Run(4, moves =>
    {
        MoveTests.Founded(moves).RunFor(12);
        var archive = Assert.Single(Directory.GetDirectories(moves.PathOf("")));
        Directory.Move(archive, moves.PathOf("away"));
        File.WriteAllText(archive, "");
        moves.Write("a");
        moves.World.After(TimeSpan.FromSeconds(25), "the directory returns", () =>
        {
            File.Delete(archive);
            Directory.Move(moves.PathOf("away"), archive);
        });

        moves.Leave("a", "b", "c");

        Assert.DoesNotContain(moves.Log, static line => line.Contains(GaveUp, StringComparison.Ordinal));
        ContinueFromArchive(moves);
        moves.Verify();
    });

    [Fact]
    public void Member_without_a_majority_stops_once_the_final_segment_of_another_has_its_log() => MoveWorld.Run(5, moves =>
    {
        MoveTests.Founded(moves).RunFor(12);
        moves.Write("a");
        var last = moves.Staying.Except([moves.Leader]).First();
        var released = new TaskCompletionSource<Done>();
        CoordinatedShutdown.Get(moves.World[last].System).AddTask(CoordinatedShutdown.PhaseClusterShutdown, "slow", () => released.Task);
        var lastStop = moves.World[last].Leave();
        moves.Leave([.. moves.Staying.Except([last])]);

        released.SetResult(Done.Instance);
        moves.World.RunUntil(lastStop, TimeSpan.FromMinutes(2));

        Assert.DoesNotContain(moves.Log, static line => line.Contains(GaveUp, StringComparison.Ordinal));
    });

    [Fact]
    public void Node_that_is_no_member_does_not_wait_for_a_majority() => MoveWorld.Run(6, moves =>
    {
        MoveTests.Founded(moves).Add("spare").Write("a");
        moves.World["b"].Kill();
        moves.World["c"].Kill();

        moves.Leave("spare");

        Assert.DoesNotContain(moves.Log, static line => line.Contains(GaveUp, StringComparison.Ordinal));
    });

    [Fact]
    public void Idle_group_gets_no_cuts_and_no_warning_and_continues_without_a_gap() => MoveWorld.Run(2, moves =>
    {
        var archive = new ArchiveFolder(moves.PathOf(""), new RestoreTarget(MoveWorld.Group, IsRegion: false));
        MoveTests.Founded(moves).Add("spare").Write("a");
        moves.RunFor(45);
        var idle = archive.Segments();

        moves.RunFor(70);

        Assert.Equal(idle, archive.Segments());
        Assert.True(moves.StatusAt("a").IsAsleep);
        Assert.All(moves.Staying, node => Assert.Null(moves.StatusAt(node).ArchiveWarning));
        moves.Write("a");
        moves.RunFor(11);
        Assert.False(Assert.Single(archive.Segments().Except(idle)).FollowsGap);
    });

    [Fact]
    public void Interval_of_zero_turns_the_archive_off() => MoveWorld.Run(3, moves =>
    {
        moves.Settings = $"{MoveWorld.Section} {{ bootstrap-expect = 1, backup.archive-interval = 0 s }}";
        moves.Add("a").AwaitVoters("a").Write("a");

        moves.Leave("a");

        Assert.Empty(Directory.GetDirectories(moves.PathOf("")));
    });

    private static void ContinueFromArchive(MoveWorld moves)
    {
        moves.Add("d").RunFor(12);
        var step = Regex.Match(moves.StatusAt("d").Fault!, "start all nodes with (.*-stop.segment\")").Groups[1].Value;
        moves.Leave("d");
        moves.Settings += step;
        moves.Add("e", "f", "g").AwaitVoters("e", "f", "g");
    }
}
