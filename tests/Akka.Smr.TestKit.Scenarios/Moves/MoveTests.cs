using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Moves;

/// <summary>Tests a group whose members move between folders while the nodes of its cluster come and go.</summary>
public sealed class MoveTests
{
    private const string Small = $"{MoveWorld.Section}.raft {{ snapshot-after-entries = 20, trailing-entries = 2 }}";

    // A stalled disk then stands for a long copy, and not for a fault.
    private const string Patient = $"""
        {MoveWorld.Section}.journal-stall-timeout = 40 s
        {MoveWorld.Section}.journal-write-timeout = 50 s
        akka.persistence.journal.simulated.circuit-breaker.call-timeout = 1 m
        akka.persistence.snapshot-store.simulated.circuit-breaker.call-timeout = 1 m
        """;

    [Fact]
    public void Surge_rollout_replaces_every_node_and_keeps_all_commands_and_events() => MoveWorld.Run(1, moves =>
    {
        moves.Settings = Small;
        Founded(moves).StartWriting().RunFor(10);
        string[] nodes = ["a", "b", "c", "d", "e", "f"];

        for (var old = 0; old < 3; old++)
        {
            moves.Add(nodes[old + 3]).RunFor(2);
            Assert.True(Smr.IsSpare(moves.StatusAt(nodes[old + 3])));
            Assert.Equal([SimulatedGroup.AddressOf(nodes[old + 3])], moves.ReportOf(moves.Leader).Spares);
            Assert.True(moves.Leave(nodes[old]));
            Assert.Equal(3, moves.StatusAt(moves.Leader).Members.Count);
            moves.AwaitVoters(nodes[(old + 1)..(old + 4)]);
        }

        moves.Verify();
        Assert.All(moves.Staying, node => Assert.Equal(0, moves.StatusAt(node).MissingEvents));
        Assert.DoesNotContain(moves.Log, IsAlarm);
    });

    [Fact]
    public void Old_member_whose_log_a_recovery_has_kept_becomes_a_voter_again_by_itself() => MoveWorld.Run(21, moves =>
    {
        Founded(moves).Write("c");
        moves.RunFor(2);
        moves.World["a"].Kill();
        moves.KillAndDown("b");
        moves.ClusterOf("c").Down(Address.Parse(SimulatedGroup.AddressOf("a")));
        moves.RunFor(10);
        moves.Await(moves["c"].Recover(moves.Await(moves["c"].InspectSurvivors()), RecoveryWorld.Confirmed));

        moves.Start("a");

        moves.AwaitVoters("a", "c").Verify();
    });

    [Fact]
    public void Blue_green_deployment_moves_a_quiesced_group_and_an_idle_spare_finds_it() => MoveWorld.Run(2, moves =>
    {
        // The first cuts of the archive would wake the group.
        moves.Settings = $"{MoveWorld.Section} {{ raft.sleep-after = 2 s, backup.archive-interval = 0 s }}";
        Founded(moves).Add("idle").Write("idle");
        moves.Add("d", "e", "f").RunFor(6);
        Assert.True(moves.StatusAt("a").IsAsleep);

        Assert.True(moves.Leave("a", "b", "c"));

        moves.AwaitVoters("d", "e", "f");
        Assert.Equal([0], moves.Await(moves["idle"].Query<int[]>(new GetNotes(), ReadConsistency.Local)).Value!);
        moves.Write("idle");
        moves.Verify();
    });

    [Fact]
    public void Idle_proxy_without_the_setting_finds_the_group_after_all_its_members_are_replaced() => MoveWorld.Run(14, moves =>
    {
        var common = $"{MoveWorld.Section} {{ bootstrap-expect = 1, role = data }}\n";
        moves.Settings = common + "akka.cluster.roles = [data]";
        moves.Add("a", "b").Settings = $"{common}{MoveWorld.Section}.follow-cluster = off";
        moves.Add(MoveWorld.Proxy).Write(MoveWorld.Proxy);

        Assert.True(moves.Leave("a"));
        moves.RunFor(5);

        moves.Write(MoveWorld.Proxy);
    });

    [Fact]
    public void State_on_disk_moves_with_its_only_member() => MoveWorld.Run(
        11,
        moves =>
        {
            moves.Settings = $"{Small}\n{MoveWorld.Section}.bootstrap-expect = 1";
            moves.Add("a").AwaitVoters("a").StartWriting().RunFor(10);

            Assert.True(moves.Add("b").Leave("a"));

            moves.AwaitVoters("b").Verify();
        },
        Props.Create<Rows>());

    [Fact]
    public void Scale_in_to_one_node_keeps_serving_and_scale_out_restores_the_size() => MoveWorld.Run(3, moves =>
    {
        Founded(moves).StartWriting();
        var last = moves.Staying.First(node => node != moves.Leader);

        Assert.True(moves.Leave([.. moves.Staying.Except([last])]));

        moves.AwaitVoters(last).Add("d").AwaitVoters(last, "d").Add("e").AwaitVoters(last, "d", "e").Verify();
    });

    [Fact]
    public void Leaving_voter_is_removed_in_time_while_its_replacement_is_still_copying() => MoveWorld.Run(12, moves =>
    {
        moves.Settings = Patient;
        Founded(moves).Write("a");
        moves.Add("d").RunFor(2);
        moves.World["d"].Disk.Stall();

        Assert.True(moves.Leave("a"));

        Assert.Equal(["learner", "voter", "voter"], moves.StatusAt("b").Members.Select(static member => member.Kind).Order());
        moves.World["d"].Disk.Resume();
        moves.AwaitVoters("b", "c", "d").Verify();
    });

    [Fact]
    public void Only_member_that_cannot_hand_over_in_time_warns_and_stops() => MoveWorld.Run(13, moves =>
    {
        moves.Settings = $"{Patient}\n{MoveWorld.Section}.bootstrap-expect = 1";
        moves.Add("a").AwaitVoters("a").Add("b").RunFor(2);
        moves.World["b"].Disk.Stall();

        Assert.False(moves.Leave("a"));
    });

    [Fact]
    public void Crashed_voter_stays_until_a_spare_replaces_it() => MoveWorld.Run(4, moves =>
    {
        Founded(moves).Write("a");
        moves.KillAndDown("a");
        moves.RunFor(15);
        Assert.Equal(3, moves.StatusAt(moves.Leader).Members.Count);

        moves.Add("d").AwaitVoters("b", "c", "d").Verify();
    });

    [Fact]
    public void Healthy_voter_that_is_downed_is_removed_only_after_its_replacement_votes() => MoveWorld.Run(5, moves =>
    {
        Founded(moves).Add("d").ClusterOf("a").Down(moves.ClusterOf("c").SelfAddress);

        moves.AwaitVoters("a", "b", "d");

        var first = moves.Log.First(static line => line.Contains(" is being ", StringComparison.Ordinal));
        Assert.Contains($"{moves.NameOf("d")} is being added", first, StringComparison.Ordinal);
    });

    [Fact]
    public void Voter_that_leaves_while_another_is_dead_leaves_a_working_group() => MoveWorld.Run(6, moves =>
    {
        Founded(moves).Write("c");
        moves.KillAndDown("a");

        Assert.True(moves.Leave("b"));

        moves.AwaitVoters("c").Write("c");
        moves.Verify();
    });

    [Fact]
    public void Node_with_a_members_name_and_an_empty_folder_replaces_that_member() => MoveWorld.Run(7, moves =>
    {
        moves.Settings = "akka.smr.node-name = first";
        moves.Add("a").Settings = "";
        moves.Add("b", "c").AwaitVoters("a", "b", "c").Write("a");
        moves.KillAndDown("a");

        moves.Settings = "akka.smr.node-name = first";
        moves.Add("d").AwaitVoters("b", "c", "d").Verify();

        Assert.Equal("first", moves.NameOf("d"));
    });

    [Fact]
    public void Size_grows_with_the_first_node_and_manual_changes_that_would_be_undone_are_refused() => MoveWorld.Run(8, moves =>
    {
        Founded(moves).Add("d").RunFor(2);
        var removal = moves.Await(moves["d"].RemoveMember(moves.NameOf("a")));
        var addition = moves.Await(moves["a"].AddMember(moves.NameOf("d"), SimulatedGroup.AddressOf("d")));
        Assert.All([removal, addition], static result => Assert.Contains("would undo it", result.Detail, StringComparison.Ordinal));

        moves.Settings = $"{MoveWorld.Section}.bootstrap-expect = 5";
        moves.Add("e").AwaitVoters("a", "b", "c", "d", "e");
        moves.Leave("e");
        moves.RunFor(5);

        Assert.Equal(3, moves.StatusAt(moves.Leader).Members.Count);
    });

    [Fact]
    public void Listed_group_opts_in_and_out_by_rolling_updates_and_keeps_its_names() => MoveWorld.Run(10, moves =>
    {
        string[] nodes = ["a", "b", "c"];
        var list = string.Join(", ", nodes.Select(static node => $"\"old-{node}={SimulatedGroup.AddressOf(node)}\""));
        var listed = $"{MoveWorld.Section} {{ follow-cluster = off, bootstrap-expect = 0, members = [{list}] }}";
        moves.Settings = listed;
        Founded(moves).StartWriting().RunFor(2);

        Roll($"{MoveWorld.Section} {{ follow-cluster = on, bootstrap-expect = 3, members = [] }}");
        Assert.Equal(["old-a", "old-b", "old-c"], nodes.Select(moves.NameOf));
        Assert.True(File.Exists(moves.PathOf("notes.founded")));
        Roll(listed);

        moves.Verify();

        void Roll(string settings)
        {
            foreach (var node in nodes)
            {
                Assert.True(moves.Leave(node));
                moves.Start(node, settings);
                moves.AwaitVoters(nodes);
            }
        }
    });

    internal static MoveWorld Founded(MoveWorld moves) => moves.Add("a", "b", "c").AwaitVoters("a", "b", "c");

    private static bool IsAlarm(string line) => line.Contains("ErrorLevel", StringComparison.Ordinal)
        && line.Contains($"Group {MoveWorld.Group}", StringComparison.Ordinal);

    private sealed class Rows : TableStateMachine
    {
        public Rows()
        {
            var notes = Table<int, int>("notes");
            Command<Note>(note => notes[note.Number] = note.Number);
            Query<GetNotes>(_ => notes.Range(limit: 1000).Select(static row => row.Key).ToArray());
        }
    }
}
