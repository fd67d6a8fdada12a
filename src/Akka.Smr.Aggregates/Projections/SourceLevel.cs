using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Finds out when a projection's source has the level of <see cref="Feature.SparingRunners"/>. Thread-safe.</summary>
internal sealed class SourceLevel(ProjectionContext context)
{
    private volatile bool _isReached;

    public bool IsReached => _isReached;

    public async Task Watch(CancellationToken cancellation)
    {
        var feature = Feature.SparingRunners;
        if (context.Smr.Settings.HeldFeatureLevel is > 0 and var held && held < feature.Level)
            return;
        while (!_isReached)
        {
            await context.Clock.Delay(context.Settings.PollInterval, cancellation).ConfigureAwait(false);
            var group = context.Smr.Client(context.Sources.FirstGroup);
            _isReached = (await FeatureLevelRead.For(feature, group, cancellation).ConfigureAwait(false)).Value >= feature.Level;
        }
    }
}
