using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.TestKit.Scenarios.Sites;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Restore settings that have no effect, and the origin in a group's status.</summary>
public sealed class RestoreSettingTests : IDisposable
{
    // The member whose name has the lowest hash founds the group.
    private const string Founder = "n3";
    private const string Own = "akka.smr.groups.notes.restore-from = FILE";

    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-restore-");

    private string BackupPath => Path.Combine(_folder.FullName, "notes.backup").Replace('\\', '/');

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("akka.smr.groups.accounts.restore-from = FILE", "akka.smr.groups.accounts.restore-from")]
    [InlineData("akka.smr.groups.Note.restore-from = missing", "akka.smr.groups.Note.restore-from")]
    [InlineData("akka.smr.regions.notes.restore-from = FILE", "akka.smr.regions.notes.restore-from")]
    [InlineData("akka.smr.region.restore-from = FILE", "akka.smr.region.restore-from")]
    [InlineData("akka.smr.groups.notes.restore-at = 3", "akka.smr.groups.notes.restore-at")]
    [InlineData("akka.smr.group.restore-revision = 9", "akka.smr.group.restore-revision")]
    [Hazard(102)]
    public void Setting_without_effect_on_one_member_prevents_an_empty_group(string setting, string key) => Run(1, 3, group =>
    {
        BackUpAndWipe(group);
        Configure(group, setting, "n1");
        group.Start(Nodes);

        var fault = group.AwaitStatus("n1", static status => status.FaultKind == ReplicaFault.RestoreFailed).Fault;
        Assert.Contains($"{key} = ", fault, StringComparison.Ordinal);
        Assert.Contains("set akka.smr.groups.notes.restore-from", fault, StringComparison.Ordinal);
        Assert.False(group.Await(group[Founder].Query<int[]>(new GetNotes())).IsDone);

        group.Crash(Nodes);
        Configure(group, $"{Own}\nakka.smr.groups.notes {{ restore-at = 0, restore-revision = 0 }}", Nodes);
        group.Start(Nodes);
        Assert.Equal([1, 2], group.Read("n2"));
    });

    [Theory]
    [InlineData("akka.smr.groups.archive.restore-from = missing")]
    [InlineData("akka.smr.groups.archive.restore-from = missing\nakka.smr.group.restore-at = 3")]
    [InlineData("akka.smr.groups.archive.restore-from = FILE\nakka.smr.groups.notes.restore-from = \"\"")]
    public void Setting_of_a_group_that_starts_later_does_not_stop_a_new_group(string setting) => Run(2, 3, group =>
    {
        BackUpAndWipe(group);
        Configure(group, setting, Nodes);
        group.Start(Nodes);

        Assert.Empty(group.Read("n1"));
    });

    [Fact]
    public void New_group_starts_once_its_backup_is_used_under_another_name() => Run(3, 1, group =>
    {
        group.Write("n1", 1, 2);
        group.Await(group["n1"].Backup(BackupPath));
        group.Wipe("n1");
        Configure(group, "akka.smr.groups.archive.restore-from = FILE", "n1");
        group.Start("n1");
        group.AwaitStatus("n1", static status => status.FaultKind == ReplicaFault.RestoreFailed);

        var system = group.World["n1"].System;
        var members = GroupSettings.Create(Name, system.Settings.Config).Members;
        Smr.Get(system).Start(GroupSettings.Create("archive", system.Settings.Config) with { Members = members }, Props.Create<Notebook>());

        Assert.Empty(group.Read("n1"));
    });

    [Fact]
    public void Backup_of_one_group_in_the_defaults_is_not_restored_into_another_group() => Run(9, 1, group =>
    {
        group.Write("n1", 1, 2);
        group.Await(group["n1"].Backup(BackupPath));
        group.Wipe("n1");
        Configure(group, "akka.smr.group.restore-from = FILE", "n1");
        group.Start("n1");
        var system = group.World["n1"].System;
        var members = GroupSettings.Create(Name, system.Settings.Config).Members;
        Smr.Get(system).Start(GroupSettings.Create("archive", system.Settings.Config) with { Members = members }, Props.Create<Notebook>());

        Assert.Equal([1, 2], group.Read("n1"));
        var status = group.Until(() => Smr.Get(system).Status("archive"), static status => status.Fault is not null || status.IsHealthy);
        Assert.Contains("would get a copy of its state", status.Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Section_that_settings_from_code_do_not_read_prevents_an_empty_group() => Run(4, 1, group =>
    {
        var members = GroupSettings.Create(Name, group.World["n1"].System.Settings.Config).Members;
        group.Crash("n1");
        Configure(group, "akka.smr.groups.archive.restore-from = FILE", "n1");
        group.Start("n1");
        var system = group.World["n1"].System;
        var settings = GroupSettings.Create(Name, system.Settings.Config) with { Name = "archive", Members = members };
        Smr.Get(system).Start(settings, Props.Create<Notebook>());

        var status = group.Until(() => Smr.Get(system).Status("archive"), static status => status.Fault is not null);
        Assert.Contains("were created in code", status.Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Setting_without_effect_stops_neither_used_storage_nor_a_member_that_has_lost_its_disk() => Run(5, 3, group =>
    {
        group.Write("n1", 1, 2);
        group.Await(group["n1"].Backup(BackupPath));
        group.Crash(Nodes);
        group.Wipe("n2");
        Configure(group, "akka.smr.groups.note.restore-from = FILE\nakka.smr.groups.notes.restore-at = 3", Nodes);
        group.Start(Nodes);

        Assert.Equal([1, 2], group.Read("n1"));
        group.AwaitStatus("n2", static status => status.FaultKind == ReplicaFault.NotAMember);
    });

    [Theory]
    [InlineData("akka.smr.groups.notes.restore-at = 3", "n1 has restore-at = 3, but n3")]
    [InlineData("akka.smr.groups.notes.restore-revision = 3", "n1 has restore-revision = 3, but n3")]
    [InlineData("akka.smr.groups.notes.restore-from = OLD", "Give all members a copy of the same file")]
    public void Member_that_expects_another_restore_than_the_founder_prevents_it(string setting, string words) => Run(6, 3, group =>
    {
        group.Write("n1", 1, 1);
        group.Await(group["n1"].Backup($"{BackupPath}.old"));
        BackUpAndWipe(group);
        Configure(group, Own, Nodes);
        Configure(group, setting.Replace("OLD", $"\"{BackupPath}.old\"", StringComparison.Ordinal), "n1");
        group.Start(Nodes);

        var status = group.AwaitStatus(Founder, static status => status.Fault is not null || status.IsHealthy);
        Assert.Contains(words, status.Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Status_of_every_member_tells_a_bootstrap_from_a_restore_and_a_recovery() => Run(7, 3, group =>
    {
        group.Write("n1", 1, 1);
        Assert.Equal((GroupOriginKind.Bootstrap, 0, null, null), OriginAt("n2"));
        group.Await(group["n1"].Backup($"{BackupPath}.old"));
        var backup = BackUpAndWipe(group);
        Configure(group, Own, Nodes);
        group.Start(Nodes);
        group.Write("n1", 3, 1);
        Assert.All(Nodes, node => Assert.Equal((GroupOriginKind.Restore, backup.Groups[0].Index, backup.Id[..8], null), OriginAt(node)));

        // Both backups are of the same group and epoch.
        group.Crash("n2");
        Configure(group, $"akka.smr.groups.notes.restore-from = \"{BackupPath}.old\"", "n2");
        group.Start("n2");
        Assert.Contains(".old\" is ignored", OriginAt("n2").Warning, StringComparison.Ordinal);

        group.Wipe("n2", "n3");
        var recovered = group.Recover("n1").RecoveredIndex;
        Assert.Equal((GroupOriginKind.Recovery, recovered, backup.Id[..8], null), OriginAt("n1"));

        (GroupOriginKind Kind, long Index, string? Backup, string? Warning) OriginAt(string node)
        {
            group.Until(() => group[node].Query<int[]>(new GetNotes(), ReadConsistency.Local), static read => read.Value is [_, ..]);
            var member = new GroupMember(node, SimulatedGroup.AddressOf(node), "voter");
            var status = group.Until(() => group["n1"].StatusOf(member), static status => status is { IsHealthy: true, AppliedIndex: > 0 });
            return (status.Origin, status.OriginIndex, status.RestoredFrom, status.RestoreWarning);
        }
    });

    [Fact]
    public void Empty_standby_with_a_backup_follows_only_a_primary_that_was_restored_from_it() => SiteWorld.Run(8, sites =>
    {
        sites.Write("e1", 1, 2);
        sites.Await(sites["e1"].Backup(BackupPath));
        string[] all = [.. SiteWorld.East, .. SiteWorld.West];
        sites.Crash(SiteWorld.East);
        sites.Wipe(SiteWorld.West);
        Array.ForEach(all, node => sites.World[node].Reconfigure(ConfigOf(Own)));
        sites.Start(SiteWorld.West);
        AwaitFault("it has not found the data there");

        sites.Start(SiteWorld.East);
        AwaitFault("the primary was not restored from that backup");

        sites.Wipe(all);
        sites.Start(all);
        sites.AwaitNotes(SiteWorld.West, [1, 2]);

        void AwaitFault(string words) =>
            sites.Until(() => sites["w1"].Status(), status => status.Fault?.Contains(words, StringComparison.Ordinal) == true);
    });

    private BackupInfo BackUpAndWipe(RecoveryWorld group)
    {
        group.Write("n1", 1, 2);
        group.Await(group["n1"].Backup(BackupPath));
        group.Wipe(Nodes);
        return SmrBackups.Describe(BackupPath);
    }

    private Config ConfigOf(string hocon) =>
        ConfigurationFactory.ParseString(hocon.Replace("FILE", $"\"{BackupPath}\"", StringComparison.Ordinal));

    private void Configure(RecoveryWorld group, string hocon, params string[] nodes) =>
        Array.ForEach(nodes, node => group.World[node].Reconfigure(ConfigOf(hocon)));
}
