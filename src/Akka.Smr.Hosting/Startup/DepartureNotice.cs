using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Model;
using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Hosting.Startup;

/// <summary>
/// Marks the node as leaving as soon as its host begins to stop. The host may finish long HTTP requests before it stops the actor system,
/// and a rollout would meanwhile stop further nodes.
/// </summary>
internal static class DepartureNotice
{
    public static void AddTo(AkkaConfigurationBuilder builder) => builder.StartActors(static (system, _, resolver) =>
    {
        var reports = FollowReports.Of(system);
        var shutdown = CoordinatedShutdown.Get(system);
        resolver.GetService<IHostApplicationLifetime>()?.ApplicationStopping.Register(() =>
        {
            // A shutdown that has begun has decided this itself. A node that was downed does not leave in order.
            if (shutdown.ShutdownReason is null)
                reports.IsLeaving = true;
        });
    });
}
