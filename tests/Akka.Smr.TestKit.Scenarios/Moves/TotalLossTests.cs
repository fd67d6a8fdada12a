using Akka.Configuration;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Moves;

/// <summary>Tests a group with <c>follow-cluster</c> on folders after all its nodes have stopped.</summary>
public sealed class TotalLossTests
{
    [Fact]
    public void Full_stop_removes_no_member_and_the_nodes_continue_on_their_folders() => MoveWorld.Run(1, moves =>
    {
        MoveTests.Founded(moves).Write("a");
        List<string> names = [.. moves.Staying.Select(moves.NameOf)];

        Assert.True(moves.Leave("a", "b", "c"));
        Array.ForEach(["a", "b", "c"], node => moves.Start(node));

        moves.AwaitVoters("a", "b", "c").Verify();
        Assert.Equal(names, moves.Staying.Select(moves.NameOf));
        Assert.DoesNotContain(moves.Log, static line => line.Contains("is being removed", StringComparison.Ordinal));
    });

    [Fact]
    public void Empty_folders_are_refused_until_a_restore_which_applies_only_once() => MoveWorld.Run(2, moves =>
    {
        const string NoArchive = $"{MoveWorld.Section}.backup.archive-interval = 0 s\n";
        moves.Settings = NoArchive;
        MoveTests.Founded(moves).Write("a");
        var backup = moves.PathOf("notes-20260101T010000Z.backup");
        moves.Await(moves["a"].Backup(backup));
        moves.Leave("a", "b", "c");

        moves.Add("d", "e", "f").RunFor(14);
        Assert.All(moves.Staying, node => AssertRefused(moves, node, "was bootstrapped before", Path.GetFileName(backup)));
        moves.Leave("d", "e", "f");

        moves.Settings = $"{NoArchive}{MoveWorld.Section}.restore-from = \"{backup}\"";
        moves.Add("g", "h", "i").AwaitVoters("g", "h", "i").Verify();
        moves.Leave("g", "h", "i");

        moves.Add("j", "k", "l").RunFor(14);
        Assert.All(moves.Staying, node => AssertRefused(moves, node, "was already restored", "notes.restored-"));
        Array.ForEach(Directory.GetFiles(moves.PathOf(""), "notes.restored-*"), File.Delete);
        moves.AwaitVoters("j", "k", "l").Verify();
    });

    [Fact]
    public void Nothing_is_bootstrapped_while_the_marker_cannot_be_checked() => MoveWorld.Run(3, moves =>
    {
        var blocked = Directory.CreateDirectory(moves.PathOf("notes.founded"));

        moves.Add("a", "b", "c").RunFor(14);

        AssertRefused(moves, "a", "cannot be checked", "notes.founded");
        blocked.Delete();
        moves.AwaitVoters("a", "b", "c");
    });

    [Fact]
    public void Folders_need_the_backup_directory_of_the_group_or_of_the_cluster() => MoveWorld.Run(4, moves =>
    {
        moves.Settings = $"{MoveWorld.Section} {{ backup.directory = \"\", bootstrap-expect = 1 }}";
        var refusal = Assert.Throws<ConfigurationException>(() => moves.Add("a"));
        Assert.Contains($"set {MoveWorld.Section}.backup.directory", refusal.Message, StringComparison.Ordinal);
        moves.World["a"].Kill();

        moves.Start("a", $"akka.smr.backup.directory = \"{moves.PathOf("cluster")}\"");

        moves.AwaitVoters("a");
        Assert.True(File.Exists(moves.PathOf("cluster/notes.founded")));
    });

    private static void AssertRefused(MoveWorld moves, string node, params string[] parts)
    {
        var fault = moves.StatusAt(node).Fault;
        Assert.All(parts, part => Assert.Contains(part, fault, StringComparison.Ordinal));
    }
}
