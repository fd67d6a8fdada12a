using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Smr.Runtime;

namespace Akka.Smr.Node;

/// <summary>
/// Records the owner of each group name on this node: a region, or the group itself. A name identifies actors and storage, so it has one
/// owner. Its form proves nothing, because an application may call a group <c>orders.2026</c>. Thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class GroupNames
{
    // The region is empty for a replica outside regions.
    private readonly ConcurrentDictionary<string, string> _regions = new(StringComparer.Ordinal);

    /// <summary>Returns the region of a shard or a coordinator group; null for any other name.</summary>
    public string? RegionOf(string group) => _regions.GetValueOrDefault(group) is { Length: > 0 } region ? region : null;

    /// <summary>Assigns a name to a region, or to no region if that is empty. Returns false if the name has another owner.</summary>
    public bool TryClaim(string group, string region) => _regions.GetOrAdd(group, region) == region;

    /// <summary>Like <see cref="TryClaim"/>, but throws a <see cref="ConfigurationException"/>.</summary>
    public void Claim(string group, string region)
    {
        if (!TryClaim(group, region))
        {
            throw new ConfigurationException(
                $"{DescribeConflict(group, RegionOf(group) ?? region)} If the region exists and has no such shard, set its key \"shards\" "
                + "to the number with which it was bootstrapped.");
        }
    }

    /// <summary>Frees the name of a group outside regions that has failed to start.</summary>
    public void Release(string group) => _regions.TryRemove(KeyValuePair.Create(group, ""));

    public static string DescribeConflict(string group, string region) =>
        $"The group \"{group}\" has the name of a shard or the coordinator group of the region \"{region}\", so both would use the same "
        + $"storage. Give the newer of the two another name, such as \"{group.Replace('.', '-')}\".";
}
