using System.Diagnostics;
using System.Reflection;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>Gives a child process a time zone that is far from that of its parent.</summary>
internal static class OtherZone
{
    private const string East = "Pacific/Kiritimati";
    private const string West = "Pacific/Pago_Pago";

    /// <summary>Passes a zone to the child, in its environment and as its argument.</summary>
    public static void Request(ProcessStartInfo child)
    {
        var zone = TimeZoneInfo.Local.BaseUtcOffset < TimeSpan.FromHours(8) ? East : West;
        child.Environment["TZ"] = zone;
        child.ArgumentList.Add(zone);
    }

    /// <summary>
    /// Makes the zone the local one of this process. <c>TZ</c> has no effect on Windows, or without a time zone database. .NET has no API
    /// for those cases, so its cached zone is replaced.
    /// </summary>
    public static void Adopt(string zone)
    {
        var offset = TimeSpan.FromHours(zone == East ? 14 : -11);
        if (IsLocal(offset))
            return;
        var cache = typeof(TimeZoneInfo).GetField("s_cachedData", BindingFlags.NonPublic | BindingFlags.Static)?.GetValue(null);
        cache?.GetType().GetField("_localTimeZone", BindingFlags.NonPublic | BindingFlags.Instance)
            ?.SetValue(cache, TimeZoneInfo.CreateCustomTimeZone(zone, offset, zone, zone));
        if (!IsLocal(offset))
        {
            throw new PlatformNotSupportedException(
                $"Cannot change the time zone to {zone} on .NET {Environment.Version}. Run the check on Linux or macOS, with tzdata.");
        }
    }

    private static bool IsLocal(TimeSpan offset) => TimeZoneInfo.Local.BaseUtcOffset == offset;
}
