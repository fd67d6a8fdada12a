using Akka.Configuration;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The section <c>akka.smr.projections</c>.</summary>
internal sealed record ProjectionSettings(TimeSpan TakeoverAfter, TimeSpan MaxLag)
{
    private const string Path = "akka.smr.projections";

    /// <summary>The time after which an idle runner checks or replaces its token.</summary>
    public TimeSpan RenewInterval => TakeoverAfter / 4;

    /// <summary>The time between two polls of a waiting runner.</summary>
    public TimeSpan PollInterval => TakeoverAfter / 10;

    /// <summary>The time that a large batch should take at most. It leaves room for much slower events.</summary>
    public TimeSpan BatchDuration => TimeSpan.FromTicks(Math.Min(TakeoverAfter.Ticks / 20, TimeSpan.TicksPerSecond / 2));

    /// <summary>The time after which the application's call is cancelled.</summary>
    public TimeSpan BatchTimeout { get; init; } = TimeSpan.FromMinutes(1);

    public static ProjectionSettings Read(Config config)
    {
        var reader = new PackageSection(Path, RegionSettings.Reference).Read(config);
        var settings = new ProjectionSettings(reader.Time("takeover-after"), reader.Time("max-lag"));
        var errors = new ValidationErrors(Path);
        errors.Between("takeover-after", settings.TakeoverAfter, TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1));
        errors.Between("max-lag", settings.MaxLag, TimeSpan.FromSeconds(1), TimeSpan.FromDays(30));
        errors.Throw();
        return settings;
    }
}
