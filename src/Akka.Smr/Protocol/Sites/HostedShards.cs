namespace Akka.Smr.Protocol.Sites;

/// <summary>
/// The shards of a region of which a node runs replicas. A site that is halted or is changing its role may be unable to read the plan, so
/// after a restart it finds them here. A promotion forks only the groups that it finds, and a switch-over needs them to go back.
/// </summary>
/// <param name="Region">The region's name.</param>
/// <param name="InitialShards">The region's initial shard count.</param>
/// <param name="Numbers">The numbers of the groups, sorted. They can include group 0.</param>
internal sealed record HostedShards(string Region, int InitialShards, IReadOnlyList<int> Numbers)
{
    public bool Equals(HostedShards? other) =>
        Region == other?.Region && InitialShards == other.InitialShards && Numbers.SequenceEqual(other.Numbers);

    public override int GetHashCode() => Numbers.Count;
}
