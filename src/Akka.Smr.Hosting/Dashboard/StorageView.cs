using System.Text.Json;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>An <see cref="SmrStorageStatus"/> in a response.</summary>
internal sealed record StorageView(
    string? Repair, string? Corruption, long Corruptions, long Repairs, string Disk, string? DiskWarning, SmrScrubStatus? Scrub)
{
    public static StorageView? Of(SmrStorageStatus? status) => status is null ? null : new(
        status.Repair, status.Corruption, status.Corruptions, status.Repairs,
        JsonNamingPolicy.SnakeCaseLower.ConvertName(status.Disk.ToString()), status.DiskWarning, status.Scrub);
}
