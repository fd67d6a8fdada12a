using Akka.Actor;
using Akka.Smr.Byzantine.Tests.Support;
using Akka.Smr.Model.Settings;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Groups;

[Trait("Category", "Slow")]
public sealed class LevelTests
{
    [Fact]
    public void One_hold_keeps_the_level_and_its_release_raises_it_for_good() => VirtualGroup.Run(
        static group =>
        {
            Assert.Equal(1, group.Add());
            var refused = group.Execute(new NewCommand());
            Assert.Equal(SmrOutcome.Rejected, refused.Outcome);
            Assert.Contains(FeatureLevelHold.Path, refused.Detail);
            AssertIdle(group, height: 3, FeatureLevels.Previous);
            Assert.Contains($"the group is at {FeatureLevels.Previous}", group.Execute(new NewCommand()).Detail);
            Assert.Contains($"{FeatureLevelHold.Path} holds it", group.StatusOf("v0").FormatWarning);
            Assert.Contains("no higher one: v0.", group.StatusOf("v1").FormatWarning);

            // An announcement that reaches all but the next proposer causes no empty block.
            group.Network.Filter = static (from, to, frame) => (from, to) is ("v0", "v1") && frame.Heartbeat is not null ? null : frame;
            group.Hold("v0", "off");
            group.Restart("v0");
            AssertIdle(group, height: 4, FeatureLevels.Previous);
            group.Network.Filter = static (_, _, frame) => frame;
            AssertIdle(group, height: 5, FeatureLevels.Newest);
            Assert.Equal(2, group.Execute(new NewCommand()).ValueOrThrow());

            // The level survives a snapshot, a late hold, and the replay of a new validator.
            group.Await(group["v1"].Replica.TakeSnapshot());
            group.Hold("v2", FeatureLevels.ReleaseOf(FeatureLevels.Previous));
            var roster = group.RestartAll().Genesis.Roster;
            var amended = group.Genesis.Amended(roster with { Validators = [.. roster.Validators, Parties.Endpoint("v4")] });
            group.Await(group.Client("op0").Amend(amended)).ValueOrThrow();
            group.Restart("v4", amended);
            Assert.Equal(4, group.Execute(new NewCommand()).ValueOrThrow());
            AssertIdle(group, height: 8, FeatureLevels.Newest);
            Assert.Equal((FeatureLevels.Newest, 4), (group.StatusOf("v4").FeatureLevel, group.LocalTotal("v4")));
            Assert.All(group.Names, name => Assert.Null(group.StatusOf(name).FormatWarning));
        },
        machine: static _ => Props.Create<GatedCounter>(), held: "v0");

    private static void AssertIdle(VirtualGroup group, long height, int level)
    {
        group.RunFor(4);
        Assert.All(group.Names, name => Assert.Equal((height, level), (group[name].Status.Height, group.StatusOf(name).FeatureLevel)));
    }

    public sealed record NewCommand : IVersionedCommand
    {
        Feature? IVersionedCommand.RequiredFeature => new("This command", FeatureLevels.Newest);
    }

    private sealed class GatedCounter : StateMachineActor
    {
        private long _total;

        public GatedCounter()
        {
            Command<Add>(add => _total += add.Amount);
            Command<NewCommand>(_ => _total *= 2);
            Query<GetTotal>(_ => _total);
            Snapshot(() => _total, saved => _total = saved);
        }
    }
}
