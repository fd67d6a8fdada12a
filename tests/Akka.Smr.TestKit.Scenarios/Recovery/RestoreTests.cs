using Akka.Configuration;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Founding a group from a backup, on simulated nodes.</summary>
public sealed class RestoreTests : IDisposable
{
    // The member whose name has the lowest hash founds the group.
    private const string Founder = "n3";

    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    private readonly string _file = Path.Combine(Directory.CreateTempSubdirectory("akka-smr-restore-").FullName, "notes.backup");

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_file)!, recursive: true);

    [Fact]
    public void Backup_larger_than_the_log_is_restored_with_its_events_despite_a_power_loss_at_any_write() => Run(1, 3, group =>
    {
        group.Write("n1", 1, 40, padding: 60_000);
        Assert.True(group.Await(group["n1"].TakeSnapshot()).IsDone);
        group.Write("n1", 41, 2, padding: 60_000);
        group.Await(group["n1"].Backup(_file));
        group.Wipe(Nodes);
        Configure(group, "raft { max-log-bytes = 2 MiB, snapshot-after-bytes = 512 KiB, max-uncommitted-bytes = 1 MiB }");
        group.Start(Nodes);

        // Nothing is durable before the founder's first record, so each attempt starts over and gets further than the one before.
        var step = 0;
        while (true)
        {
            var read = group[Nodes.First(node => node != Founder)].Query<int[]>(new GetNotes());
            if (!group.RunToDiskStep(Founder, step += Soak.Seeds(regular: 29, soak: 1), () => read.IsCompleted))
                break;
            group.Crash(Founder);
            group.Start(Founder);
        }

        Assert.True(step > 100, $"The restore took only {step} steps.");
        foreach (var node in Nodes)
            group.AwaitStatus(node, static s => s is { IsHealthy: true, AppliedIndex: > 0, MissingEvents: 0, IsCountingEvents: false });
        group.Crash(Founder);
        var other = Nodes.First(node => node != Founder);
        group.Write(other, 43, 1);
        Assert.Equal(Enumerable.Range(1, 43), group.Read(other));
        Assert.Equal(Enumerable.Range(1, 43), group.Events(other, 43));
    });

    [Fact]
    public void Restore_stores_the_events_of_its_snapshot_and_its_log_in_bundles() => Run(6, 3, group =>
    {
        group.Write("n1", 1, 17, padding: 40_000);
        Assert.True(group.Await(group["n1"].TakeSnapshot()).IsDone);
        group.Write("n1", 18, 8, padding: 40_000);
        group.Await(group["n1"].Backup(_file));
        group.Wipe(Nodes);
        Configure(group, "");
        group.Start(Nodes);

        Assert.Equal(Enumerable.Range(1, 25), group.Events(Founder, 25));
        Assert.Equal(Enumerable.Range(1, 25).Select(static chunk => (long)chunk), StoredChunks.On(group.World[Founder]).Order());
        Assert.InRange(StoredChunks.RecordsOn(group.World[Founder]), 4, 6);
    });

    [Fact]
    public void Index_outside_the_backup_is_reported_and_no_group_is_founded() => Run(2, 3, group =>
    {
        group.Write("n1", 1, 1);
        group.Await(group["n1"].Backup(_file));
        group.Wipe(Nodes);
        Configure(group, "restore-at = 1000");
        group.Start(Nodes);

        var status = group.AwaitStatus(Founder, static status => status.Fault is not null);
        Assert.Contains("Set restore-at to an index in that range", status.Fault, StringComparison.Ordinal);
        Assert.False(group.Await(group["n2"].Query<int[]>(new GetNotes())).IsDone);
    });

    [Fact]
    public void Founder_without_the_setting_reports_a_fault_instead_of_founding_an_empty_group() => Run(3, 3, group =>
    {
        group.Write("n1", 1, 2);
        group.Await(group["n1"].Backup(_file));
        group.Wipe(Nodes);
        Configure(group, "", ["n1"]);
        group.Start(Nodes);

        var status = group.AwaitStatus(Founder, static status => status.FaultKind == ReplicaFault.RestoreFailed);
        Assert.Contains("n1 has restore-from, but n3 does not", status.Fault, StringComparison.Ordinal);

        group.Crash(Founder);
        Configure(group, "", [Founder]);
        group.Start(Founder);
        Assert.Equal([1, 2], group.Read("n2"));
    });

    [Fact]
    public void Member_that_only_waits_to_be_added_is_named_as_the_obstacle_to_a_restore() => Run(5, 3, group =>
    {
        group.Write("n1", 1, 2);
        group.Await(group["n1"].Backup(_file));
        group.Wipe(Nodes);
        Configure(group, "");
        Configure(group, "bootstrap = join", ["n2"]);
        group.Start(Nodes);

        var status = group.AwaitStatus("n1", static status => status.FaultKind == ReplicaFault.RestoreFailed);
        Assert.Contains("only wait to be added to it: n2.", status.Fault, StringComparison.Ordinal);

        group.Crash("n2");
        Configure(group, "bootstrap = new", ["n2"]);
        group.Start("n2");
        Assert.Equal([1, 2], group.Read("n1"));
    });

    [Theory]
    [InlineData(100)]
    [InlineData(-40)]
    public void Corrupt_file_is_reported_and_the_restore_completes_when_it_is_replaced(int offset) => Run(4, 3, group =>
    {
        group.Write("n1", 1, 2);
        group.Await(group["n1"].Backup(_file));
        var (good, corrupt) = (File.ReadAllBytes(_file), File.ReadAllBytes(_file));
        corrupt[offset < 0 ? corrupt.Length + offset : offset] ^= 1;
        File.WriteAllBytes(_file, corrupt);
        group.Wipe(Nodes);
        Configure(group, "");
        group.Start(Nodes);

        var status = group.AwaitStatus(Founder, static status => status.FaultKind == ReplicaFault.RestoreFailed);
        Assert.Contains("The backup is corrupt", status.Fault, StringComparison.Ordinal);

        File.WriteAllBytes(_file, good);
        Assert.Equal([1, 2], group.Read("n2"));
        group.AwaitStatus(Founder, static status => status.IsHealthy);
    });

    private void Configure(RecoveryWorld group, string more, string[]? nodes = null)
    {
        var config = ConfigurationFactory.ParseString(
            $"akka.smr.groups.{Name} {{\n restore-from = \"{_file.Replace('\\', '/')}\"\n {more}\n }}");
        Array.ForEach(nodes ?? Nodes, node => group.World[node].Reconfigure(config));
    }
}
