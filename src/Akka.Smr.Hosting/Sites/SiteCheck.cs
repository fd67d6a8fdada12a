using System.Globalization;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Hosting.Sites;

/// <summary>
/// The health check of both sites. It is at worst degraded, because neither a restart nor the removal of this node from a load balancer
/// helps the standby.
/// </summary>
internal sealed class SiteCheck : IAkkaHealthCheck
{
    /// <summary>Shorter than the second that Kubernetes gives a probe by default.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(700);

    private readonly Lock _lock = new();
    private Task<HealthCheckResult>? _request;
    private HealthCheckResult _last = HealthCheckResult.Degraded("Not all nodes of both sites have answered yet.");

    /// <summary>Creates the check's registration.</summary>
    public static AkkaHealthCheckRegistration Registration() =>
        new("akka.smr.site", new SiteCheck(), HealthStatus.Degraded, ["akka", "smr", "site"]);

    /// <inheritdoc />
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        Task<HealthCheckResult> request;
        lock (_lock)
        {
            if (_request is { IsCompletedSuccessfully: true })
                _last = _request.Result;
            request = _request = _request is { IsCompleted: false } ? _request : Ask(context.ActorSystem);
        }

        try
        {
            return await request.WaitAsync(MaxWait, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // A node that is down delays the answer by site.timeout. The previous answer then names it.
            lock (_lock)
                return _last.Status == HealthStatus.Healthy ? HealthCheckResult.Degraded("A node has not answered in time.") : _last;
        }
    }

    private static async Task<HealthCheckResult> Ask(ActorSystem system)
    {
        try
        {
            var view = SitesView.Of(await Smr.Get(system).Site.Status().ConfigureAwait(false), SiteSetup.MaxLagOf(system));
            return view.Problems.Count > 0
                ? HealthCheckResult.Degraded(string.Join(' ', view.OpenProblems))
                : HealthCheckResult.Healthy(string.Create(
                    CultureInfo.InvariantCulture, $"Site {view.Primary} is the primary. The standby lags by {view.LagSeconds:0.0} s."));
        }
        catch (SmrRejectedException rejected)
        {
            return HealthCheckResult.Degraded(rejected.Message);
        }
    }
}
