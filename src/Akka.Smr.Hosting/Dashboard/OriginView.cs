using System.Text.Json;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>The event with which a group's current log began, as one replica reports it.</summary>
/// <param name="Kind">"bootstrap", "restore", or "recovery", which includes a promotion.</param>
/// <param name="Index">See <see cref="GroupStatus.OriginIndex"/>; null if there is none.</param>
/// <param name="RestoredFrom">See <see cref="GroupStatus.RestoredFrom"/>.</param>
/// <param name="Suspended">See <see cref="GroupStatus.IsScheduledWorkSuspended"/>.</param>
/// <param name="RestoreWarning">See <see cref="GroupStatus.RestoreWarning"/>.</param>
internal sealed record OriginView(string Kind, long? Index, string? RestoredFrom, bool Suspended, string? RestoreWarning)
{
    public static OriginView? Of(GroupStatus? status) => status is null or { Origin: GroupOriginKind.Unknown }
        ? null
        : new OriginView(
            JsonNamingPolicy.SnakeCaseLower.ConvertName(status.Origin.ToString()),
            status.OriginIndex > 0 ? status.OriginIndex : null,
            status.RestoredFrom,
            status.IsScheduledWorkSuspended,
            status.RestoreWarning);
}
