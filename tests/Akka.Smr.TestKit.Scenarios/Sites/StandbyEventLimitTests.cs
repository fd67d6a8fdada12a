using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>One cut has more events than a standby may keep in memory.</summary>
public sealed class StandbyEventLimitTests
{
    private const int Commands = 30;

    [Fact]
    public void Standby_applies_the_cut_and_serves_its_events_after_a_promotion() => RunStopped(
        1,
        static sites =>
        {
            sites.Machine = Props.Create<Publisher>();
            sites.Start([.. East, .. West]);
            sites.AwaitCaughtUp("w1");

            var results = sites.Await(Task.WhenAll(Enumerable.Range(0, Commands).Select(_ => sites["e1"].Execute<int>("publish"))));
            sites.Until(() => sites["w1"].Status(), status => status.AppliedIndex > results.Max(static result => result.Index));
            sites.Crash(East);
            sites.Await(sites.Site("w1").Promote(Confirmed));

            for (var after = 0; after < Commands; after++)
                Assert.Equal(after, ((byte[])sites.Await(sites["w1"].ReadEvents(after))[0].Event)[0]);
        },
        "akka.smr.group.raft { max-log-bytes = 1 MiB, snapshot-after-bytes = 256 KiB, max-uncommitted-bytes = 512 KiB }");

    private sealed class Publisher : StateMachineActor<int>
    {
        public Publisher()
            : base(0)
        {
            Command<string>((count, _) =>
            {
                Publish((byte[])[(byte)count, .. new byte[33_000]]);
                return (count + 1, count);
            });
            Snapshot(static count => count, static count => count);
        }
    }
}
