using Akka.Configuration;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Tests.Support;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Store;

public sealed class HistorySettingsTests
{
    [Fact]
    public void Limits_of_one_member_apply_to_all_and_those_of_a_client_to_none() => SimulatedWorld.Run(1, world =>
    {
        var nodes = new SimulatedNodes(
            world,
            node => ConfigurationFactory.ParseString(node switch
            {
                "n2" => "akka.smr.coordination.history.max-revisions = 100",
                "n3" => "akka.smr.coordination.history.max-bytes = 2 MiB",
                "client" => "akka.smr.coordination.history { max-revisions = 5000, max-bytes = 5 MiB }",
                _ => "akka.smr.coordination.history.max-bytes = keep",
            }),
            "client");
        var keys = nodes["client"].Keys;
        var first = nodes.Await(keys.Put("a", "first"));
        nodes.Await(Task.WhenAll(Enumerable.Range(0, 150).Select(_ => keys.Put("a", "later"))));
        world["n1"].Crash();
        nodes.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.Throws<RevisionCompactedException>(() => nodes.Await(keys.Get("a", new ReadOptions { Revision = first })));
        foreach (var member in new[] { "n1", "n2", "n3" })
        {
            var status = nodes.Await(nodes[member].Store.Query<StoreStatus>(new GetStoreStatus(), ReadConsistency.Local));
            Assert.Equal((100, 2 << 20), (status.MaxHistoryRevisions, status.MaxHistoryBytes));
        }
    });
}
