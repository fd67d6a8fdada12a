using Akka.Actor.Setup;
using Akka.Smr.Model.Settings;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

[Trait("Category", "Slow")]
public sealed class LogShareTests
{
    private const long Share = 128 << 10;

    [Fact]
    public void Commands_wait_for_slow_storage_when_the_log_has_twice_its_share_of_the_memory() => TableGroup.Run(
        group =>
        {
            group.AssertConverged();
            foreach (var node in group.Group.Members)
            {
                group.World[node].Kill();
                group.World[node].Install(overrides: null, ActorSystemSetup.Create(new TableMemory(new MemoryDefaults(16 * Share))));
                group.World[node].Disk.WriteLatency = Latency.Between(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(11));
                group.Group.Start(node);
            }

            // The next snapshot must wait until these events are stored.
            var leader = group.Leader();
            for (var i = 0; i < 4; i++)
                group.Execute<bool>(new Announce(Events: 100, Length: 8000), leader);
            var peakBytes = 0L;
            for (var i = 0; i < 30; i++)
            {
                group.Execute<string>(Edit.Of(new Step("put", "a", new string('x', 30_000))), leader);
                peakBytes = Math.Max(peakBytes, group.Status(leader).LogBytes);
            }

            Assert.InRange(peakBytes, 2 * Share, (2 * Share) + 32_000);
            group.AssertConverged();
        },
        "tables.overlay-bytes = 0, raft.snapshot-after-bytes = 1 MiB");
}
