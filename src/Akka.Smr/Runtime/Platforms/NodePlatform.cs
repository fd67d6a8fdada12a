using System.Globalization;
using Akka.Actor;
using Akka.Actor.Setup;

namespace Akka.Smr.Runtime.Platforms;

/// <summary>The <see cref="PlatformData"/> that a node lacks, and its runtime. A test can give an actor system its own instance.</summary>
internal sealed class NodePlatform(PlatformData missing) : Setup
{
    public static NodePlatform OfProcess { get; } =
        new((HasTimeZones() ? PlatformData.None : PlatformData.TimeZones) | (HasIcu() ? PlatformData.None : PlatformData.Icu));

    public PlatformData Missing => missing;

    /// <summary>The major version of .NET.</summary>
    public int Runtime { get; init; } = Environment.Version.Major;

    public static NodePlatform Of(ActorSystem system) => system.Settings.Setup.Get<NodePlatform>().GetOrElse(OfProcess);

    /// <summary>Names the data, as in "time zones and ICU".</summary>
    public static string NameOf(PlatformData data) => data switch
    {
        PlatformData.TimeZones => "time zones",
        PlatformData.Icu => "ICU",
        _ => "time zones and ICU",
    };

    /// <summary>Says how to provide the data.</summary>
    public static string RemedyFor(PlatformData data) => data switch
    {
        PlatformData.TimeZones => "Install tzdata, and restart the node.",
        PlatformData.Icu => "Install ICU, turn InvariantGlobalization off, and restart the node.",
        _ => "Install tzdata and ICU, turn InvariantGlobalization off, and restart the node.",
    };

    /// <summary>
    /// Returns the data that another node must have to succeed where a handler has thrown on this one, or none if the exception does not
    /// come from missing data. The result includes all that this node has of that data, so two nodes never defer to each other.
    /// </summary>
    public PlatformData NeededToAvoid(Exception? thrown) => thrown switch
    {
        null => PlatformData.None,
        TimeZoneNotFoundException when missing.HasFlag(PlatformData.TimeZones) => PlatformData.TimeZones,
        TimeZoneNotFoundException when missing.HasFlag(PlatformData.Icu) => PlatformData.TimeZones | PlatformData.Icu,
        CultureNotFoundException when missing.HasFlag(PlatformData.Icu) => PlatformData.Icu,
        _ => NeededToAvoid(thrown.InnerException),
    };

    // Windows has its zones in the registry, under other names.
    private static bool HasTimeZones() => OperatingSystem.IsWindows() || TimeZoneInfo.TryFindSystemTimeZoneById("Europe/Berlin", out _);

    // Only with ICU does the id of the sort order begin with its version. Windows' own library and the invariant mode have other ids.
    private static bool HasIcu() => CultureInfo.InvariantCulture.CompareInfo.Version is { FullVersion: not 0 } sorting
        && sorting.FullVersion == BitConverter.ToInt32(sorting.SortId.ToByteArray());
}
