using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Scenarios.Deployments;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Both sites start from logs at an earlier level, with a pending timer. Nothing new may run at that level.</summary>
[Hazard(60)]
public sealed class EarlierLevelTests
{
    private const int Previous = FeatureLevels.Previous;

    [Theory]
    [InlineData(7, null)]
    [InlineData(Previous - 1, null)]
    [InlineData(Previous - 1, "e3")]
    public void Silent_member_and_silent_standby_delay_neither_a_timer_nor_a_command(int level, string? witness) =>
        Run(level, witness, sites =>
        {
            Array.ForEach(East, node => sites.World[node].Reconfigure("akka.smr-upgrade.hold-feature-level = off"));
            sites.Start("e1", "e3");

            AssertRuns(sites, "e1", level);
            var leader = sites.Await(sites["e1"].Status()).Leader!;
            Assert.Contains("have not announced their level: e2, w1 (standby)", sites.Await(sites[leader].Status()).FormatWarning);
        });

    [Fact]
    public void Standby_stays_at_the_earlier_level_until_it_is_promoted() => Run(Previous - 1, witness: null, static sites =>
    {
        sites.Start(West);
        sites.Until(() => sites["w1"].Status(), static status => status.FeatureLevel == Previous - 1);

        sites.Await(sites.Site("w1").Promote(Confirmed));

        AssertRuns(sites, "w1", Previous - 1);
    });

    [Fact]
    public void Successor_of_a_recovery_gets_the_level_before_it_runs_anything() => Run(7, witness: null, static sites =>
    {
        sites.Start(["e1", .. West]);
        var plan = sites.Until(() => sites["e1"].InspectSurvivors(), static plan => plan is { Obstacle: null, NeedsRecovery: true });

        sites.Await(sites["e1"].Recover(plan, RecoveryWorld.Confirmed));

        AssertRuns(sites, "e1", 7);
    });

    private static void Run(int level, string? witness, Action<SiteWorld> script) => RunStopped(
        1,
        sites =>
        {
            sites.Machine = Props.Create<Machine>();
            sites.Witness = witness;
            sites.Start([.. East, .. West]);
            sites.Until(() => sites["e1"].Execute<int>("old", "session", 1), static result => result.IsDone);
            sites.World.RunFor(TimeSpan.FromSeconds(2));
            sites.AwaitCaughtUp("w1");

            // The primary can then start without its standby.
            sites.Link.Partition();
            sites.AwaitStoredSilence(East);
            EarlierLevel.Leave(level, sites.World.Nodes);
            sites.Link.Heal();
            script(sites);
        },
        $"akka.smr-upgrade.hold-feature-level = {Previous}");

    private static void AssertRuns(SiteWorld sites, string node, int level)
    {
        sites.Until(() => sites[node].Execute<int>("new", "session", 2), static result => result.IsDone);
        sites.Until(() => sites[node].ResumeAfterRestore(), static result => result.IsDone);
        var levels = sites.Until(() => sites[node].Query<int[]>(new GetLevels()), static result => result.Value?.Length == 3).Value!;
        Assert.Equal([level, Previous, Previous], levels);
    }

    public sealed record GetLevels;

    /// <summary>Records the level at which each command has run.</summary>
    public sealed class Machine : StateMachineActor
    {
        private int[] _levels = [];

        public Machine()
        {
            var api = new StateMachineApi(this);
            Command<string>(text =>
            {
                if (text == "old")
                    Timers.StartSingleTimer("timer", "timer", TimeSpan.FromSeconds(30));
                _levels = [.. _levels, api.FeatureLevel];
                return _levels.Length;
            });
            Query<GetLevels>(_ => _levels);
            Snapshot(() => _levels, levels => _levels = levels);
        }
    }
}
