using Akka.Persistence;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Plugins;

/// <summary>
/// Answers Akka.Persistence's health checks with a linearizable read, which needs a leader and a majority. A standby reads its copy.
/// </summary>
internal static class PluginHealth
{
    public static async Task<PersistenceHealthCheckResult> Check(JournalClient client, CancellationToken cancellationToken)
    {
        try
        {
            await client.QueryLatest<HeadRow>(new GetHead(), 0, cancellationToken).ConfigureAwait(false);
            return new PersistenceHealthCheckResult(
                PersistenceHealthStatus.Healthy,
                client.IsCopy ? "The standby has a copy of the journal." : "The journal has a leader and a majority.");
        }
        catch (Exception failure)
        {
            return new PersistenceHealthCheckResult(PersistenceHealthStatus.Unhealthy, failure.Message, failure);
        }
    }
}
