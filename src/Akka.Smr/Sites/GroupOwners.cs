using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites;

/// <summary>Splits groups into the names of those outside regions, and the names of their regions.</summary>
internal static class GroupOwners
{
    public static (string[] Groups, string[] Regions) Of(IEnumerable<(string Name, string Owner)> groups)
    {
        var owners = groups.ToLookup(static group => group.Name == group.Owner, static group => group.Owner);
        return ([.. owners[true].Order(StringComparer.Ordinal)], [.. owners[false].Distinct().Order(StringComparer.Ordinal)]);
    }

    public static (string[] Groups, string[] Regions) Of(IEnumerable<ReplicaProgress> replicas) =>
        Of(replicas.Select(static replica => (replica.Name, replica.Owner)));
}
