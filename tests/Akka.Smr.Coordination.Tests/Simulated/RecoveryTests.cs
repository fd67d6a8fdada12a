using Akka.Configuration;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.Tests.Support;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Simulated;

/// <summary>Revisions, sessions and watches after a recovery or a restore of the coordination group.</summary>
[Trait("Category", "Slow")]
[Hazard(94)]
public sealed class RecoveryTests : IDisposable
{
    private const string Guest = "guest";

    private static readonly string[] Members = ["n1", "n2", "n3"];

    private readonly string _file = Path.Combine(Directory.CreateTempSubdirectory("akka-smr-store-").FullName, "store.backup");

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_file)!, recursive: true);

    [Fact]
    public void Recovery_raises_tokens_above_lost_ones_and_ends_sessions_and_watches() => SimulatedWorld.Run(1, world =>
    {
        var nodes = new SimulatedNodes(world, Guest);
        var session = nodes.Await(nodes[Guest].OpenSession(new SessionOptions { TimeToLive = TimeSpan.FromMinutes(1) }));
        nodes.Await(nodes[Guest].Keys.Put("owned", "1", session));
        nodes.Await(nodes[Guest].Keys.Put("kept", "1"));
        var watch = nodes[Guest].Keys.Watch(KeyRange.Prefix("watched")).GetAsyncEnumerator().MoveNextAsync().AsTask();
        world.RunFor(TimeSpan.FromSeconds(3));
        world["n3"].Crash();
        var lost = nodes.Await(nodes[Guest].Lock("printer").Acquire()).Token;
        world["n1"].Crash();
        world["n2"].Crash();
        nodes.Start("n3");

        var client = Smr.Get(world["n3"].System).Client("coordination");
        var plan = nodes.Await(client.InspectSurvivors());
        nodes.Await(client.Recover(plan, new RecoveryOptions { MissingMembersAreStopped = true }));

        Assert.NotNull(nodes.Await(nodes["n3"].Keys.Get("owned")));
        var next = nodes["n3"].Lock("printer").Acquire();
        Assert.Throws<RevisionCompactedException>(() => nodes.Await(watch));
        world.RunUntil(() => session.Ended.IsCancellationRequested, TimeSpan.FromSeconds(25));
        world.RunFor(TimeSpan.FromMinutes(2));
        Assert.Null(nodes.Await(nodes[Guest].Keys.Get("owned")));
        Assert.True(nodes.Await(next).Token > lost);

        // The history that begins with the jump survives a snapshot.
        var first = nodes.Await(nodes[Guest].Keys.Put("kept", "2"));
        nodes.Await(nodes[Guest].Keys.Put("kept", "3"));
        Assert.True(nodes.Await(client.TakeSnapshot()).IsDone);
        world["n3"].Crash();
        nodes.Start("n3");
        var changes = nodes[Guest].Keys.Watch(KeyRange.Prefix("kept"), new WatchOptions { FromRevision = first }).GetAsyncEnumerator();
        Assert.True(nodes.Await(changes.MoveNextAsync().AsTask()));
        Assert.Equal(first, changes.Current.Entry.ModRevision);
    });

    [Fact]
    public void Restoring_one_backup_twice_repeats_no_token_and_the_revision_can_be_set() => SimulatedWorld.Run(2, world =>
    {
        var nodes = new SimulatedNodes(world);
        nodes.Await(nodes["n1"].Keys.Put("kept", "1"));
        nodes.Await(Smr.Get(world["n1"].System).Client("coordination").Backup(_file));
        var tokens = new List<long> { Token() };
        foreach (var revision in new[] { 0, 0, 1L << 60 })
        {
            Array.ForEach(Members, node => world[node].Crash());
            foreach (var node in Members)
            {
                world[node].Disk.Wipe();
                world[node].Reconfigure(ConfigurationFactory.ParseString(
                    $"akka.smr.groups.coordination {{ restore-from = \"{_file.Replace('\\', '/')}\", restore-revision = {revision} }}"));
                nodes.Start(node);
            }

            world.RunFor(TimeSpan.FromSeconds(5));
            Assert.NotNull(nodes.Await(nodes["n2"].Keys.Get("kept")));
            tokens.Add(Token());
            Assert.True(tokens[^1] > tokens[^2] + 1000, string.Join(", ", tokens));
        }

        Assert.Equal((1L << 60) + 1, tokens[^1]);

        // The clock no longer shows which revisions were issued, so a recovery waits for the operator to name one.
        world["n2"].Crash();
        world["n3"].Crash();
        world.RunFor(TimeSpan.FromSeconds(5));
        var client = Smr.Get(world["n1"].System).Client("coordination");
        var (plan, options) = (nodes.Await(client.InspectSurvivors()), new RecoveryOptions { MissingMembersAreStopped = true });
        var refused = Assert.Throws<SmrRejectedException>(() => nodes.Await(client.Recover(plan, options)));
        Assert.Contains("RecoveryOptions.Revision", refused.Message, StringComparison.Ordinal);
        nodes.Await(client.Recover(plan, options with { Revision = 1L << 61 }));
        Assert.Equal((1L << 61) + 1, nodes.Await(nodes["n1"].Keys.Put("kept", "2")));

        long Token() => nodes.Await(nodes["n1"].Lock("printer").Acquire()).Token;
    });
}
