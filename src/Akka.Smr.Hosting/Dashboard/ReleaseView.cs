namespace Akka.Smr.Hosting.Dashboard;

/// <summary>The version and the feature levels that one replica reports.</summary>
/// <param name="Version">See <see cref="GroupStatus.Version"/>.</param>
/// <param name="FeatureLevel">See <see cref="GroupStatus.FeatureLevel"/>; null if it is unknown.</param>
/// <param name="SupportedFeatureLevel">See <see cref="GroupStatus.SupportedFeatureLevel"/>.</param>
/// <param name="HeldFeatureLevel">See <see cref="GroupStatus.HeldFeatureLevel"/>; null for none.</param>
/// <param name="FormatWarning">See <see cref="GroupStatus.FormatWarning"/>.</param>
/// <param name="VersionWarning">See <see cref="GroupStatus.VersionWarning"/>.</param>
internal sealed record ReleaseView(
    string Version, int? FeatureLevel, int SupportedFeatureLevel, int? HeldFeatureLevel, string? FormatWarning, string? VersionWarning)
{
    /// <summary>Returns null without a status.</summary>
    public static ReleaseView? Of(GroupStatus? status) => status is null
        ? null
        : new ReleaseView(
            status.Version,
            status.FeatureLevel > 0 ? status.FeatureLevel : null,
            status.SupportedFeatureLevel,
            status.HeldFeatureLevel > 0 ? status.HeldFeatureLevel : null,
            status.FormatWarning,
            status.VersionWarning);
}
