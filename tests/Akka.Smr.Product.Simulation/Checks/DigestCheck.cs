using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.TestKit.Regions;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>Checks that the replicas of each group and shard, at both sites, have equal digests at equal indexes.</summary>
internal static class DigestCheck
{
    public static void Verify(ProductRun run)
    {
        foreach (var group in run.Health.AwaitPrimary())
        {
            var hosts = run.Health.FullReplicasOf(group);
            foreach (var host in group.Name == "actor" ? hosts : [])
            {
                var hasFile = host.Node.Disk.Tables.List().Any(static name => name.StartsWith("actor-", StringComparison.Ordinal));
                run.Count(hasFile ? "actor's keys in a file" : "actor's keys in memory");
            }

            var digests = run.Admin.Call(
                "read digests",
                _ => Task.WhenAll(hosts.Select(host => host.Smr.Client(group.Name).Digest())),
                read => Digests.AreComparable(read) ? null : $"No two replicas of {group.Name} are at one index.");
            run.Require(Digests.Agree(digests), "digests differ", $"{group.Name}: {string.Join("; ", hosts.Zip(digests))}");
        }
    }
}
