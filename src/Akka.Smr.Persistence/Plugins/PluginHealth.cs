using Akka.Persistence;
using Akka.Smr.Persistence.Clients;

namespace Akka.Smr.Persistence.Plugins;

/// <summary>Answers Akka.Persistence's health checks with a linearizable read, which needs a leader and a majority.</summary>
internal static class PluginHealth
{
    public static async Task<PersistenceHealthCheckResult> Check(JournalClient client, CancellationToken cancellationToken)
    {
        try
        {
            await new EventReader(client).Head(cancellationToken).ConfigureAwait(false);
            return new PersistenceHealthCheckResult(PersistenceHealthStatus.Healthy, "The journal has a leader and a majority.");
        }
        catch (Exception failure)
        {
            return new PersistenceHealthCheckResult(PersistenceHealthStatus.Unhealthy, failure.Message, failure);
        }
    }
}
