using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>A group gets the newest feature level only when all members and the whole standby agree, and never lowers it.</summary>
[Hazard(60)]
public sealed class FeatureLevelTests
{
    private const string Key = "akka.smr-upgrade.hold-feature-level";
    private const string Hold = $"{Key} = \"2.0.0\"";

    // The cuts of a standby would keep the group awake.
    private const string Quiescing = "akka.smr.site.local-groups = [notes]\nakka.smr.group.raft.sleep-after = 3 s";

    private static readonly Feature Newest = new("This command", FeatureLevels.Newest);

    [Fact]
    public void New_group_runs_its_first_command_at_the_newest_level() => Run("", sites =>
    {
        sites.Start([.. East, .. West]);

        Assert.Equal(1, Execute(sites, new NewCommand()).Value);
        AwaitLevel(sites, [.. East, .. West], FeatureLevels.Newest);
    });

    [Theory]
    [InlineData(Quiescing, "e3", "e3")]
    [InlineData("", "w3", "w3 (standby)")]
    public void One_held_node_keeps_a_group_back_until_it_is_released(string config, string last, string shown) =>
        Run($"{Hold}\n{config}", sites =>
        {
            sites.Start([.. East, .. West]);
            Assert.Equal(0, Execute(sites, "old").Value);
            AssertRefused(sites, $"needs feature level 11 (2.1.0). The group stays at feature level 10 (2.0.0), because {Key} holds it.");

            Restart(sites, [.. East.Concat(West).Except([last])], $"{Key} = off");
            sites.Until(() => sites["e1"].TransferLeadership("e1"), static result => result.IsDone);
            sites.World.RunFor(TimeSpan.FromSeconds(2));
            AssertRefused(sites, $"remove their {Key}: {shown}.");
            sites.Until(() => sites["e1"].Status(), status => status.IsAsleep == (config == Quiescing) && status.FormatWarning is not null);

            Restart(sites, [last], $"{Key} = off");
            AwaitLevel(sites, East, FeatureLevels.Newest);
            Assert.Equal(1, Execute(sites, new NewCommand()).Value);

            // The failure replays the commands from before the raise, which must still see the old level.
            Assert.Equal(SmrOutcome.Failed, Execute(sites, "throw").Outcome);
            Assert.Equal(2, Execute(sites, "new").Value);
        });

    [Theory]
    [InlineData("e3", "e3")]
    [InlineData("w3", "w3 (standby)")]
    public void One_leader_logs_the_previous_level_and_then_the_newest(string holder, string shown) => Run("", sites =>
    {
        sites.World[holder].Reconfigure(ConfigurationFactory.ParseString(Hold));
        sites.Start([.. East, .. West]);
        sites.Until(() => sites["e1"].TransferLeadership("e1"), static result => result.IsDone);
        var term = sites.Await(sites["e1"].Status()).Term;

        sites.Until(() => sites["e1"].Status(), static status => status.FeatureLevel == FeatureLevels.Previous);
        Assert.Equal(0, Execute(sites, "old").Value);
        Assert.EndsWith($"remove their {Key}: {shown}.", Execute(sites, new NewCommand()).Detail, StringComparison.Ordinal);

        Restart(sites, [holder], $"{Key} = off");
        AwaitLevel(sites, [.. East, .. West], FeatureLevels.Newest);
        Assert.Equal(1, Execute(sites, new NewCommand()).Value);
        Assert.Equal(term, sites.Await(sites["e1"].Status()).Term);
    });

    [Fact]
    public void Level_waits_for_a_silent_standby_node_and_then_survives_a_snapshot_a_hold_and_a_promotion() =>
        Run("akka.smr.site.retain-for = 0 s\nakka.smr.group.raft.trailing-entries = 0", sites =>
        {
            sites.Start([.. East, "w1", "w2"]);
            Assert.Equal(0, Execute(sites, "old").Value);
            AssertRefused(sites, "have not announced their level: w3 (standby).");

            sites.Start("w3");
            AwaitLevel(sites, [.. East, .. West], FeatureLevels.Newest);
            Assert.All(East, node => Assert.True(sites.Await(sites[node].TakeSnapshot()).IsDone));
            Restart(sites, [.. East, .. West], Hold);
            Assert.Equal(1, Execute(sites, new NewCommand()).Value);

            sites.AwaitCaughtUp("w1");
            sites.Crash(East);
            sites.Await(sites.Site("w1").Promote(Confirmed));
            Assert.True(Execute(sites, new NewCommand(), "w1").IsDone);
        });

    [Theory]
    [InlineData(Quiescing, "e3", "e3")]
    [InlineData("", "w3", "w3 (standby)")]
    public void Announcement_of_a_stopped_node_expires(string config, string stopped, string shown) =>
        Run(config, sites =>
        {
            sites.World["e2"].Reconfigure(ConfigurationFactory.ParseString(Hold));
            sites.Start([.. East, .. West]);
            sites.Until(() => sites["e1"].TransferLeadership("e1"), static result => result.IsDone);
            sites.Until(() => sites["e1"].Status(), seen => seen.IsAsleep == (config == Quiescing));
            sites.Crash(stopped);
            sites.World.RunFor(TimeSpan.FromSeconds(15));

            Restart(sites, ["e2"], $"{Key} = off");
            sites.World.RunFor(TimeSpan.FromSeconds(15));

            var status = sites.Await(sites["e1"].Status());
            Assert.Equal(FeatureLevels.Previous, status.FeatureLevel);
            Assert.EndsWith($"have not announced their level: {shown}.", status.FormatWarning, StringComparison.Ordinal);
        });

    [Fact]
    public void Promoted_site_raises_the_level_without_the_site_that_it_has_replaced() => Run(Hold, sites =>
    {
        sites.Start([.. East, .. West]);
        Execute(sites, "old");
        sites.AwaitCaughtUp("w1");
        sites.Crash(East);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        Assert.Equal(0, Execute(sites, "old", "w1").Value);

        Restart(sites, West, $"{Key} = off");

        AwaitLevel(sites, West, FeatureLevels.Newest);
    });

    [Fact]
    public void Restore_waits_for_the_upgrade_of_members_that_cannot_read_the_level_of_its_backup() => Run(Quiescing, sites =>
    {
        using var folder = new TemporaryFolder();
        using var backup = new MemoryStream();
        var file = Path.Combine(folder.Path, "backup").Replace('\\', '/');
        sites.Start(East);
        Execute(sites, new NewCommand());
        sites.Await(sites["e1"].Backup(backup));
        File.WriteAllBytes(file, backup.ToArray());
        sites.Wipe(East);
        Array.ForEach(East, node => sites.World[node].Reconfigure(OutdatedNodeSerializer.Previous));

        Restart(sites, East, $"akka.smr.groups.notes.restore-from = \"{file}\"");

        sites.Until(
            () => Task.WhenAll(East.Select(node => sites[node].Status())),
            static all => all.Any(static one => one.Fault?.Contains("is at feature level 11 (2.1.0)", StringComparison.Ordinal) == true));
        Restart(sites, East, $"level = {FeatureLevels.Newest}");
        Assert.Equal(2, Execute(sites, new NewCommand()).Value);
    });

    private static void Run(string config, Action<SiteWorld> script) => RunStopped(
        1,
        sites =>
        {
            sites.Machine = Props.Create<Machine>();
            script(sites);
        },
        config);

    private static void Restart(SiteWorld sites, string[] nodes, string config)
    {
        sites.Crash(nodes);
        foreach (var node in nodes)
            sites.World[node].Reconfigure(ConfigurationFactory.ParseString(config));
        sites.Start(nodes);
    }

    private static SmrResult<int> Execute(SiteWorld sites, object command, string node = "e1") => sites.Until(
        () => sites[node].Execute<int>(command),
        static result => result.Outcome != SmrOutcome.Rejected || result.Rejection == SmrRejection.NotYetHandled);

    private static void AssertRefused(SiteWorld sites, string reason) =>
        Assert.Contains(reason, Execute(sites, new NewCommand()).Detail, StringComparison.Ordinal);

    private static void AwaitLevel(SiteWorld sites, string[] nodes, int level)
    {
        foreach (var node in nodes)
            sites.Until(() => sites[node].Status(), status => status.FeatureLevel == level && status.FormatWarning is null);
    }

    public sealed record NewCommand : IVersionedCommand
    {
        Feature? IVersionedCommand.RequiredFeature => Newest;
    }

    /// <summary>Counts the commands that have run at the newest level.</summary>
    public sealed class Machine : StateMachineActor
    {
        private int _count;

        public Machine()
        {
            var api = new StateMachineApi(this);
            Command<string>(text => text == "throw" ? throw new InvalidOperationException(text) : Count());
            Command<NewCommand>(_ => Count());
            Snapshot(() => _count, count => _count = count);

            int Count() => _count += api.CommandHas(Newest) ? 1 : 0;
        }
    }
}
