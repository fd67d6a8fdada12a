using System.Reflection;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;

namespace Akka.Smr;

/// <summary>
/// Relates feature levels to releases. A release's level is the newest entry version that it reads, because every release announces that
/// number to its peers.
/// </summary>
[ExtensionApi]
internal static class FeatureLevels
{
    /// <summary>The lowest level that a group can have. Only validators still write it.</summary>
    public const int Oldest = EntryCodec.StrictVersion;

    /// <summary>
    /// The level of the previous release, and the lowest that a leader writes or a node can hold. A member or standby of an earlier
    /// release is refused. One of that release is not, even if it holds a lower level.
    /// </summary>
    public const int Previous = Newest - 1;

    /// <summary>The level of this release.</summary>
    public const int Newest = EntryCodec.Version;

    /// <summary>The version of this build, without build metadata.</summary>
    public static string ProductVersion { get; } = typeof(FeatureLevels).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? "";

    /// <summary>Returns the release that introduced a level.</summary>
    public static string ReleaseOf(int level) => level switch
    {
        < 4 => "the preview",
        4 => "1.0.0",
        5 or 6 => "1.1.0",
        7 => "1.2.0",
        8 => "1.3.0",
        9 => "1.4.0",
        10 => "2.0.0",
        11 => "2.1.0",
        _ => "a later release",
    };

    /// <summary>Returns a level with its release, such as "7 (1.2.0)".</summary>
    public static string Show(int level) => $"{level} ({ReleaseOf(level)})";

    /// <summary>Returns true if a status is from a release before <see cref="Previous"/>.</summary>
    public static bool IsOutdated(GroupStatus status) => status.SupportedFeatureLevel < Previous;

    /// <summary>Explains why members or standby nodes before <see cref="Previous"/> are refused, with both ways forward.</summary>
    public static string DescribeOutdated(string nodes) =>
        $"Akka.Smr on {nodes} is older than {ReleaseOf(Previous)}, and cannot run together with {ReleaseOf(Newest)}. Either roll all "
        + $"nodes to {ReleaseOf(Previous)} first, or stop all nodes and start them with {ReleaseOf(Newest)}. Keep their storage: no data "
        + "is lost.";

    /// <summary>Explains why the requests of a node before <see cref="Previous"/> are rejected, with both ways forward.</summary>
    public static string DescribeOutdatedProxy(string node) =>
        $"The requests of {node} are rejected, because its Akka.Smr is older than {ReleaseOf(Previous)}, and this member runs "
        + $"{ReleaseOf(Newest)}. Upgrade that node to {ReleaseOf(Previous)} or {ReleaseOf(Newest)}. While the group is held at feature "
        + $"level {Previous}, you can instead roll its members back to {ReleaseOf(Previous)}.";

    /// <summary>Returns the reason why a node cannot have a replica of a group, with the remedy; null if it can.</summary>
    public static string? RefusalOf(string node, int supported, int levelOfGroup) =>
        supported < Previous ? DescribeOutdated(node)
        : supported < levelOfGroup
            ? $"{node} runs Akka.Smr {ReleaseOf(supported)}, but the group is at feature level {Show(levelOfGroup)}. Upgrade {node} first."
        : null;
}
